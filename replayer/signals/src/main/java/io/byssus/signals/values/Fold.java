package io.byssus.signals.values;

import io.byssus.replayer.streams.Keys;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.IdOrder;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.values.Totals.Predecessors;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * Computes one key's values as of several times, in one pass over its stored items. A window at T
 * is [T - size, T). It holds an item in memory only if that leaves a window before the last time.
 */
public final class Fold {
  private final AggregateSpec spec;
  private final List<Long> timesMs;
  private final List<Totals> totals = new ArrayList<>();
  private final List<Queue<Item>> leaving = new ArrayList<>();
  private final List<String> results = new ArrayList<>();

  @SuppressWarnings("ArrayRecordComponent") // Items are never compared.
  private record Item(long timeMs, byte[] position, SessionInputs inputs) {}

  /** A fold for at least one time, in ascending order. */
  public Fold(AggregateSpec spec, List<Long> timesMs) {
    this.spec = spec;
    this.timesMs = List.copyOf(timesMs);
    Counts counts = new MemoryCounts();
    for (int w = 0; w < spec.suffixes().size(); w++) {
      totals.add(new Totals(spec.values(), counts, w, spec.suffixes().size()));
      leaving.add(new ArrayDeque<>());
    }
  }

  /** The values of a key without events or rows. */
  public static String empty(AggregateSpec spec) {
    return new Fold(spec, List.of(0L)).finish().get(0);
  }

  /** The sort key from which items are needed. */
  public String from() {
    return SignalKey.time(timesMs.get(0) - spec.longestMs());
  }

  /** The sort key from which items are no longer needed. */
  public String to() {
    return SignalKey.time(lastMs());
  }

  /** Adds a record of the items' namespace. Call it in the order of the sort keys. */
  public void add(String sortKey, byte[] value) {
    long timeMs = SignalKey.timeMs(sortKey);
    while (results.size() < timesMs.size() && timesMs.get(results.size()) <= timeMs) {
      finishNext();
    }
    if (results.size() == timesMs.size()) {
      return;
    }
    byte[] position = Keys.concat(Keys.of(timeMs), IdOrder.key(SignalKey.id(sortKey)));
    Item item = new Item(timeMs, position, SessionInputs.fromJson(value));
    for (int w = 0; w < spec.over().size(); w++) {
      long sizeMs = spec.over().get(w).sizeMs();
      if (timeMs >= timesMs.get(results.size()) - sizeMs) {
        totals.get(w).replace(position, null, item.inputs(), Predecessors.NONE);
        if (timeMs < lastMs() - sizeMs) {
          leaving.get(w).add(item);
        }
      }
    }
  }

  /** A JSON object for each time. */
  public List<String> finish() {
    while (results.size() < timesMs.size()) {
      finishNext();
    }
    return results;
  }

  private void finishNext() {
    for (int w = 0; w < spec.over().size(); w++) {
      long startMs = timesMs.get(results.size()) - spec.over().get(w).sizeMs();
      Queue<Item> items = leaving.get(w);
      while (!items.isEmpty() && items.peek().timeMs() < startMs) {
        Item item = items.remove();
        totals.get(w).replace(item.position(), item.inputs(), null, Predecessors.NONE);
      }
    }
    results.add(Totals.json(totals, spec.suffixes()));
  }

  private long lastMs() {
    return timesMs.get(timesMs.size() - 1);
  }
}
