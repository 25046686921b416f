package io.byssus.sinks.delivery;

import com.google.protobuf.ByteString;
import io.byssus.engine.KeyIndexes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Finds the last change of selected keys before an offset. It indexes keys and offsets but no
 * bodies, and reads each offset at most twice. A visit may be repeated after the index has failed.
 */
final class LatestRows {
  private static final long NOT_FOUND = -1;

  /** The key has no change, and its deletion has been output. */
  private static final long DELETED = -2;

  private final Range own;
  private final List<Range> others;

  /** From {@link Change#row} to the key, for the requested rows that have not been found. */
  private final Map<ByteString, ByteString> requested = new LinkedHashMap<>();

  private final KeyIndexes.Index index;
  private final long absentMs;
  private final BiConsumer<Change, Boolean> output;
  private final Supplier<Pass> next;

  /** The number of indexed keys that are {@link #NOT_FOUND}. */
  private long missing;

  private long firstFound = Long.MAX_VALUE;

  /**
   * Offsets whose changes select their keys.
   *
   * @param recent the changes that select their key as recent
   * @param all whether the other changes select their keys too
   */
  record Range(int generation, long from, long to, Predicate<Change> recent, boolean all) {}

  private record Found(long offset, boolean recent) {}

  /**
   * Reads nothing yet.
   *
   * @param own rows are taken from this generation, as of this range's end
   * @param index is closed at the end
   * @param absentMs the time of the deletion that stands for a key without any change
   * @param output receives each key's last change, and whether the key is recent
   */
  LatestRows(
      Range own,
      List<Range> others,
      Set<ByteString> requested,
      KeyIndexes.Index index,
      long absentMs,
      BiConsumer<Change, Boolean> output,
      Supplier<Pass> next) {
    this.own = own;
    this.others = others;
    requested.forEach(key -> this.requested.put(Change.rowOf(key), key));
    this.index = index;
    this.absentMs = absentMs;
    this.output = output;
    this.next = next;
  }

  /** The first pass. */
  Pass begin() {
    return select(0);
  }

  private Pass select(int number) {
    boolean last = number == others.size();
    Range range = last ? own : others.get(number);
    return new Pass(
        range.generation(),
        range.from(),
        range.to(),
        false,
        change -> {
          boolean recent = range.recent().test(change);
          visit(change, recent || range.all(), recent, last);
        },
        () -> last ? searchEarlier() : select(number + 1));
  }

  private Pass searchEarlier() {
    boolean complete = missing == 0 && requested.isEmpty();
    return new Pass(
        own.generation(),
        0,
        complete ? 0 : own.from(),
        false,
        change -> visit(change, false, false, true),
        this::emit);
  }

  private void visit(Change change, boolean selects, boolean recent, boolean isOwn) {
    Optional<Found> old = get(change.row());
    if (old.isEmpty() && !selects && !requested.containsKey(change.row())) {
      return;
    }
    long before = old.map(Found::offset).orElse(NOT_FOUND);
    long offset = isOwn ? Math.max(before, change.offset()) : before;
    put(change.row(), new Found(offset, recent || old.filter(Found::recent).isPresent()));
    missing += (offset == NOT_FOUND ? 1 : 0) - (old.isPresent() && before == NOT_FOUND ? 1 : 0);
    requested.remove(change.row());
    if (offset != before) {
      firstFound = Math.min(firstFound, offset);
    }
  }

  private Pass emit() {
    return new Pass(
        own.generation(),
        Math.min(firstFound, own.to()),
        own.to(),
        false,
        change ->
            get(change.row())
                .filter(row -> row.offset() == change.offset())
                .ifPresent(row -> output.accept(change, row.recent())),
        () -> emitMissing(0));
  }

  /** Reads the other ranges again, so that the deletions pause while their partition is full. */
  private Pass emitMissing(int number) {
    if (missing == 0 || number == others.size()) {
      requested.values().forEach(key -> emitDeletion(key, false));
      index.close();
      return next.get();
    }
    Range range = others.get(number);
    return new Pass(
        range.generation(),
        range.from(),
        range.to(),
        false,
        change ->
            get(change.row())
                .filter(row -> row.offset() == NOT_FOUND)
                .ifPresent(
                    row -> {
                      put(change.row(), new Found(DELETED, row.recent()));
                      emitDeletion(change.key(), row.recent());
                    }),
        () -> emitMissing(number + 1));
  }

  private void emitDeletion(ByteString key, boolean recent) {
    output.accept(Change.deletion(key, own.to() - 1, absentMs), recent);
  }

  private Optional<Found> get(ByteString key) {
    return index.get(key).map(bits -> new Found(bits >> 1, (bits & 1) == 1));
  }

  private void put(ByteString key, Found row) {
    index.put(key, (row.offset() << 1) | (row.recent() ? 1 : 0));
  }
}
