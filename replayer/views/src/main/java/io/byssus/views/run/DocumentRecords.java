package io.byssus.views.run;

import io.byssus.expressions.JsonValues;
import io.byssus.keys.RowKey;
import io.byssus.model.Limits;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Documents and their keys as records of a topic that has the form of a table's. */
final class DocumentRecords {
  private static final byte[] BEFORE = "{\"op\":\"u\",\"after\":".getBytes(StandardCharsets.UTF_8);

  private DocumentRecords() {}

  /** The record's key. */
  static byte[] key(RowKey document) {
    Map<String, Object> columns = new LinkedHashMap<>();
    columns.put("id", RowKey.firstColumn(document.partitionKey()));
    if (!document.sortKey().isEmpty()) {
      columns.put("more", document.sortKey());
    }
    return JsonValues.write(columns);
  }

  /** Reads {@link #key}, or the key of a root row. */
  static RowKey document(byte[] key) {
    return ((TableRecord.Deleted) TableRecordReader.read(key, null)).key();
  }

  /** The record's value; null: there is no document any more. */
  static byte[] value(Optional<byte[]> document) {
    if (document.isEmpty()) {
      return null;
    }
    int bytes = document.get().length;
    if (bytes > Limits.MAX_VALUE_BYTES) {
      String tooLarge = "{\"op\":\"u\",\"after\":null,\"too_large\":" + bytes + "}";
      return tooLarge.getBytes(StandardCharsets.UTF_8);
    }
    var value = new ByteArrayOutputStream(BEFORE.length + bytes + 1);
    value.writeBytes(BEFORE);
    value.writeBytes(document.get());
    value.write('}');
    return value.toByteArray();
  }
}
