package io.byssus.views.rows;

import com.google.protobuf.ByteString;
import io.byssus.views.pipeline.RowId;
import io.byssus.views.pipeline.RowStore;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Mirrored rows in memory, with the store's order of keys and its conflict rule VERSION. */
public final class MemoryRows implements RowStore {
  private final Map<RowId, NavigableMap<ByteString, RowWrite>> records = new HashMap<>();

  /** The number of rows and references that were requested or returned. */
  public long reads;

  private NavigableMap<ByteString, RowWrite> of(RowId row) {
    return records.computeIfAbsent(
        row, none -> new TreeMap<>(ByteString.unsignedLexicographicalComparator()));
  }

  @Override
  public Map<RowId, StoredRow> rows(Collection<RowId> ids) {
    reads += ids.size();
    Map<RowId, StoredRow> rows = new LinkedHashMap<>();
    for (RowId id : ids) {
      RowWrite last = of(id).get(ByteString.EMPTY);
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
    var range =
        of(scan.target())
            .subMap(
                ByteString.copyFromUtf8(scan.start()),
                true,
                ByteString.copyFromUtf8(scan.end()),
                false);
    List<String> found =
        (scan.descending() ? range.descendingMap() : range)
            .values().stream()
                .filter(record -> record.value().isPresent())
                .limit(scan.limit())
                .map(RowWrite::sortKey)
                .toList();
    reads += 1L + found.size();
    return found;
  }

  @Override
  public void write(List<RowWrite> writes) {
    for (RowWrite write : writes) {
      of(write.target()).merge(ByteString.copyFromUtf8(write.sortKey()), write, MemoryRows::winner);
    }
  }

  private static RowWrite winner(RowWrite old, RowWrite next) {
    if (old.version() != next.version()) {
      return old.version() > next.version() ? old : next;
    }
    if (old.value().isEmpty() || next.value().isEmpty()) {
      return old.value().isEmpty() ? old : next;
    }
    return ByteString.unsignedLexicographicalComparator()
                .compare(old.value().get(), next.value().get())
            > 0
        ? old
        : next;
  }
}
