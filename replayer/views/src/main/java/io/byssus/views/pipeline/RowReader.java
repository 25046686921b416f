package io.byssus.views.pipeline;

import com.google.protobuf.ByteString;
import io.byssus.views.pipeline.RowStore.StoredRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Reads rows within a budget of memory. How many it asks for at once follows from how large the
 * last rows of their tables were. For one thread.
 */
final class RowReader {
  /** What a row takes in memory beside its columns. */
  private static final int ROW_BYTES = 100;

  private static final long BYTES_AT_ONCE = 4 << 20;

  /** Assumed for the rows of a table of which none was read yet. */
  private static final double UNKNOWN_BYTES = 128 << 10;

  private final RowStore store;
  private final Map<Integer, Double> usualBytes = new HashMap<>();

  RowReader(RowStore store) {
    this.store = store;
  }

  /** What a row counts as; null: one that is not there. */
  static long bytes(StoredRow row) {
    return ROW_BYTES + (row == null ? 0L : row.json().map(ByteString::size).orElse(0));
  }

  /** Returns the bytes that were read; if they are above the budget, rows may be missing. */
  long read(Collection<RowId> ids, long budget, Map<RowId, StoredRow> into) {
    long bytes = 0;
    Iterator<RowId> left = ids.iterator();
    while (left.hasNext() && bytes <= budget) {
      List<RowId> some = new ArrayList<>();
      double expected = 0;
      while (left.hasNext() && expected < BYTES_AT_ONCE) {
        RowId id = left.next();
        some.add(id);
        expected += usualBytes.getOrDefault(id.table(), UNKNOWN_BYTES);
      }
      Map<RowId, StoredRow> found = store.rows(some);
      into.putAll(found);
      Map<Integer, LongSummaryStatistics> sizes =
          some.stream()
              .collect(
                  Collectors.groupingBy(
                      RowId::table, Collectors.summarizingLong(id -> bytes(found.get(id)))));
      for (var table : sizes.entrySet()) {
        // A few small or absent rows say little about the next ones.
        double before = usualBytes.getOrDefault(table.getKey(), UNKNOWN_BYTES);
        usualBytes.put(table.getKey(), Math.max(table.getValue().getAverage(), before / 2));
        bytes += table.getValue().getSum();
      }
    }
    return bytes;
  }
}
