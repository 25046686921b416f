package io.byssus.signals.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.engine.streams.Keys;
import io.byssus.model.ErrorValue;
import io.byssus.signals.spec.AggregateSpec;
import java.util.BitSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/**
 * Computes one key's values as reads returned them at several past times: each row counts as it was
 * committed then. Where the past of a row is unknown, its earliest version stands for it.
 */
public final class PastValues {
  private final AggregateSpec spec;
  private final Fold fold;
  private final long knownFromMs;
  private final BitSet estimated = new BitSet();
  private final BitSet incomplete = new BitSet();

  /** The versions of each event, by the times of their commits. */
  private final NavigableMap<byte[], NavigableMap<Long, ItemVersion>> events =
      new TreeMap<>(Keys.ORDER);

  /** Reads the records of one partition key in the namespace of items. */
  public interface Items {
    /**
     * Visits the sort key and value of each record from {@code from} up to {@code to}, excluded.
     */
    void scan(String from, String to, BiConsumer<String, byte[]> visitor);
  }

  /**
   * The values at one time.
   *
   * @param json the values
   * @param estimated whether they may include later commits, or lack rows that were deleted later
   * @param incomplete whether they depend on a version that could not be evaluated
   */
  public record Result(String json, boolean estimated, boolean incomplete) {}

  private PastValues(AggregateSpec spec, Fold fold, long knownFromMs) {
    this.spec = spec;
    this.fold = fold;
    this.knownFromMs = knownFromMs;
  }

  /**
   * Computes the values.
   *
   * @param spec with its generation's types
   * @param timesMs at least one time, in ascending order
   * @param knownFromMs the generation has read every commit after this time
   */
  public static List<Result> read(
      AggregateSpec spec, List<Long> timesMs, long knownFromMs, Items items) {
    boolean hasVersions = spec.events().stream().anyMatch(spec::keepsVersions);
    var fold = new Fold(spec, timesMs, hasVersions);
    var past = new PastValues(spec, fold, knownFromMs);
    if (hasVersions) {
      past.foldVersions(items);
    } else {
      items.scan(fold.from(), fold.to(), fold::add);
    }
    if (spec.events().stream().anyMatch(spec::lacksVersions)) {
      past.estimated.set(0, timesMs.size());
    }
    List<String> values = fold.finish();
    return IntStream.range(0, values.size())
        .mapToObj(
            i ->
                new Result(
                    values.get(i),
                    past.estimated.get(i),
                    past.incomplete.get(i) || ErrorValue.occursIn(values.get(i).getBytes(UTF_8))))
        .toList();
  }

  private void foldVersions(Items items) {
    // A version that ends between the two scans is found twice, and in the other order not at all.
    items.scan(fold.from(), fold.to(), this::add);
    items.scan(ItemVersion.ENDED + fold.from(), ItemVersion.ENDED + fold.to(), this::add);
    estimated.set(0, fold.firstAfter(knownFromMs));
    events.values().forEach(this::fold);
  }

  private void add(String sortKey, byte[] value) {
    ItemVersion version = ItemVersion.read(sortKey, value);
    events
        .computeIfAbsent(version.position(), none -> new TreeMap<>())
        .put(version.sinceMs(), version);
  }

  private void fold(NavigableMap<Long, ItemVersion> versions) {
    for (ItemVersion version : versions.values()) {
      long sinceMs = version.sinceMs();
      Long nextMs = versions.higherKey(sinceMs);
      long untilMs = nextMs == null ? version.untilMs() : Math.min(nextMs, version.untilMs());
      if (sinceMs == versions.firstKey() && (version.snapshot() || sinceMs <= knownFromMs)) {
        int first = fold.firstAfter(version.timeMs());
        long lastMs =
            spec.isOverTable() ? sinceMs : Math.min(sinceMs, version.timeMs() + spec.longestMs());
        estimated.set(first, Math.max(first, fold.firstAfter(lastMs)));
        sinceMs = ItemVersion.ALWAYS;
      }
      if (version.inputs().isIncomplete()) {
        int first = fold.firstAfter(Math.max(sinceMs, version.timeMs()));
        long lastMs =
            spec.isOverTable() ? untilMs : Math.min(untilMs, version.timeMs() + spec.longestMs());
        incomplete.set(first, Math.max(first, fold.firstAfter(lastMs)));
      }
      fold.add(version.during(sinceMs, untilMs));
    }
  }
}
