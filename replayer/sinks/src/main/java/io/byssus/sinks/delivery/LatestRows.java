package io.byssus.sinks.delivery;

import com.google.protobuf.ByteString;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Finds the last change of selected keys before an offset. It holds keys and offsets but no bodies.
 * If there may be too many keys, it divides them by their hash and repeats its passes for each
 * part.
 */
final class LatestRows {
  private static final long NOT_FOUND = -1;

  private final Range own;
  private final List<Range> others;
  private final Set<ByteString> requested;
  private final long absentMs;
  private final BiConsumer<Change, Boolean> output;
  private final Supplier<Pass> next;
  private final long parts;
  private final Map<ByteString, Found> found = new LinkedHashMap<>();
  private long part;

  /**
   * Offsets whose changes select their keys.
   *
   * @param recent the changes that select their key as recent
   * @param all whether the other changes select their keys too
   */
  record Range(int generation, long from, long to, Predicate<Change> recent, boolean all) {}

  private static final class Found {
    long offset = NOT_FOUND;
    boolean recent;
  }

  /**
   * Reads nothing yet.
   *
   * @param own rows are taken from this generation, as of this range's end
   * @param absentMs the time of the deletion that stands for a key without any change
   * @param output receives each key's last change, and whether the key is recent
   */
  LatestRows(
      Range own,
      List<Range> others,
      Set<ByteString> requested,
      int maxKeys,
      long absentMs,
      BiConsumer<Change, Boolean> output,
      Supplier<Pass> next) {
    this.own = own;
    this.others = others;
    this.requested = requested;
    this.absentMs = absentMs;
    this.output = output;
    this.next = next;
    long offsets = own.to() - own.from() + others.stream().mapToLong(r -> r.to() - r.from()).sum();
    this.parts = 1 + offsets / maxKeys;
  }

  /** The first pass. */
  Pass begin() {
    found.clear();
    requested.stream().filter(this::isInPart).forEach(key -> found.put(key, new Found()));
    return select(0);
  }

  private Pass select(int index) {
    boolean last = index == others.size();
    Range range = last ? own : others.get(index);
    return new Pass(
        range.generation(),
        range.from(),
        range.to(),
        false,
        change -> {
          boolean recent = range.recent().test(change);
          if ((recent || range.all()) && isInPart(change.key())) {
            found.computeIfAbsent(change.key(), key -> new Found()).recent |= recent;
          }
          if (last) {
            locate(change);
          }
        },
        () -> last ? searchEarlier() : select(index + 1));
  }

  private Pass searchEarlier() {
    boolean complete = found.values().stream().allMatch(row -> row.offset != NOT_FOUND);
    return new Pass(
        own.generation(), 0, complete ? 0 : own.from(), false, this::locate, this::emit);
  }

  private void locate(Change change) {
    Found row = found.get(change.key());
    if (row != null) {
      row.offset = Math.max(row.offset, change.offset());
    }
  }

  private Pass emit() {
    long first =
        found.values().stream()
            .mapToLong(row -> row.offset)
            .filter(offset -> offset != NOT_FOUND)
            .min()
            .orElse(own.to());
    return new Pass(
        own.generation(),
        first,
        own.to(),
        false,
        change -> {
          Found row = found.get(change.key());
          if (row != null && row.offset == change.offset()) {
            output.accept(change, row.recent);
          }
        },
        this::finishPart);
  }

  private Pass finishPart() {
    found.forEach(
        (key, row) -> {
          if (row.offset == NOT_FOUND) {
            output.accept(Change.deletion(key, own.to() - 1, absentMs), row.recent);
          }
        });
    return ++part < parts ? begin() : next.get();
  }

  private boolean isInPart(ByteString key) {
    return Math.floorMod(key.hashCode(), parts) == part;
  }
}
