package io.byssus.views.run;

import com.google.protobuf.ByteString;
import io.byssus.keys.RowKey;
import io.byssus.views.pipeline.RowId;
import io.byssus.views.pipeline.RowStore;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A view's namespace of rows, with the conflict rule VERSION. Keys must have no character from
 * U+E000 to U+FFFF.
 */
public final class MemoryRowStore implements RowStore {
  private final Map<RowId, NavigableMap<String, RowWrite>> records = new LinkedHashMap<>();

  private NavigableMap<String, RowWrite> of(RowId row) {
    return records.computeIfAbsent(row, none -> new TreeMap<>());
  }

  /** The rows of a table up to a version, as a sweep lists them. */
  List<RowKey> keys(int table, long until) {
    return rows(List.copyOf(records.keySet())).entrySet().stream()
        .filter(row -> row.getKey().table() == table && row.getValue().version() <= until)
        .map(row -> row.getKey().key())
        .toList();
  }

  @Override
  public Map<RowId, StoredRow> rows(Collection<RowId> ids) {
    Map<RowId, StoredRow> rows = new LinkedHashMap<>();
    for (RowId id : ids) {
      RowWrite last = of(id).get("");
      if (last != null && last.value().isPresent()) {
        rows.put(id, StoredRow.of(last.version(), last.value().get().toByteArray()));
      }
    }
    return rows;
  }

  @Override
  public List<List<String>> referring(List<Referring> questions) {
    return questions.stream().map(this::scan).toList();
  }

  private List<String> scan(Referring scan) {
    var range = of(scan.target()).subMap(scan.start(), true, scan.end(), false);
    return (scan.descending() ? range.descendingMap() : range)
        .values().stream()
            .filter(record -> record.value().isPresent())
            .limit(scan.limit())
            .map(RowWrite::sortKey)
            .toList();
  }

  @Override
  public void write(List<RowWrite> writes) {
    writes.forEach(
        write -> of(write.target()).merge(write.sortKey(), write, MemoryRowStore::winner));
  }

  private static RowWrite winner(RowWrite old, RowWrite next) {
    if (old.version() != next.version()) {
      return old.version() > next.version() ? old : next;
    }
    if (old.value().isEmpty() || next.value().isEmpty()) {
      return old.value().isEmpty() ? old : next;
    }
    var order = ByteString.unsignedLexicographicalComparator();
    return order.compare(old.value().get(), next.value().get()) > 0 ? old : next;
  }
}
