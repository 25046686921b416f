package io.byssus.changes.source;

import com.google.common.collect.Maps;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A copy of a table, kept as a sink keeps it. A held table has no current rows. */
final class Mirror {
  private record Row(long version, int partition, String columns) {}

  private Mirror() {}

  /** The rows by their partition keys, after these records. */
  static Map<String, String> of(TableName table, List<Capture.Written> records) {
    Map<String, String> columns = new TreeMap<>();
    byKey(table, records).forEach((key, row) -> columns.put(key.partitionKey(), row));
    return columns;
  }

  /** The rows by their whole keys, after these records. */
  static Map<RowKey, String> byKey(TableName table, List<Capture.Written> records) {
    Map<RowKey, Row> rows = new HashMap<>();
    boolean held = false;
    for (Capture.Written record : records) {
      if (record.table().equals(table)) {
        apply(record, rows);
        held = record.leavesHeld(held);
      }
    }
    return held ? Map.of() : Maps.transformValues(rows, Row::columns);
  }

  private static void apply(Capture.Written record, Map<RowKey, Row> rows) {
    TableRecord read = TableRecordReader.read(bytes(record.key()), bytes(record.value()));
    if (read instanceof TableRecord.Written w) {
      rows.put(w.key(), new Row(record.offset() + 1, record.partition(), w.row().toStringUtf8()));
    } else if (read instanceof TableRecord.Deleted d) {
      rows.remove(d.key());
    } else if (read instanceof TableRecord.TooLarge t) {
      rows.put(t.key(), new Row(record.offset() + 1, record.partition(), "too large"));
    } else if (read instanceof TableRecord.EndOfSnapshot end) {
      rows.entrySet()
          .removeIf(
              row ->
                  isOlder(row.getValue(), record.partition(), end.begin())
                      && (end.partitionKeys().isEmpty()
                          || end.partitionKeys().contains(row.getKey().partitionKey())));
    } else if (read instanceof TableRecord.Truncated) {
      rows.values().removeIf(row -> isOlder(row, record.partition(), record.offset()));
    } else if (!(read instanceof TableRecord.Watermark)) {
      throw new AssertionError(read);
    }
  }

  private static boolean isOlder(Row row, int partition, long offset) {
    return row.partition == partition && row.version <= offset;
  }

  private static byte[] bytes(String text) {
    return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
  }
}
