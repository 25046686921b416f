package io.byssus.changes.source;

import io.byssus.changes.database.LogPosition;
import io.byssus.changes.database.Row;
import io.byssus.changes.database.RowChange;
import io.byssus.changes.database.RowJson;
import io.byssus.keys.TableName;
import io.byssus.model.Limits;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.LargeValues;
import io.byssus.tables.LoggedRow;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;

/**
 * The value of a record in a table's topic.
 *
 * @param op c, u, d or r, as in Debezium
 * @param before the previous row as JSON, or null
 * @param millis when the change was captured
 */
@SuppressWarnings("ArrayRecordComponent")
record Change(String op, byte[] before, Row row, Source source, long millis) {
  private static final byte[] NULL = utf8("null");

  /**
   * Where in the database a change comes from.
   *
   * @param millis when the change was made, according to the database
   * @param schemaDigest that of the snapshot that read the row; empty for a change from the log
   * @param reread see {@link RowChange#isReread}
   * @param logged see {@link RowChange#logged}
   */
  record Source(
      TableName table,
      LogPosition position,
      long millis,
      String schemaDigest,
      boolean reread,
      LoggedRow logged) {
    Source(TableName table, LogPosition position, long millis, String schemaDigest) {
      this(table, position, millis, schemaDigest, false, null);
    }

    Source(TableName table, LogPosition position, long millis) {
      this(table, position, millis, "");
    }

    boolean snapshot() {
      return !schemaDigest.isEmpty();
    }

    private byte[] json() {
      return RowJson.object(
          json -> {
            json.writeStringField("db", table.database());
            json.writeStringField("table", table.table());
            position.write(json);
            json.writeNumberField("ts_ms", millis);
            json.writeBooleanField("snapshot", snapshot());
          });
    }
  }

  static Change of(RowChange change, long millis, Supplier<String> schemaDigest) {
    String op =
        switch (change.op()) {
          case CREATE -> "c";
          case UPDATE -> "u";
          case DELETE -> "d";
          case READ -> "r";
        };
    String digest = change.op() == RowChange.Op.READ ? schemaDigest.get() : "";
    var source =
        new Source(
            change.table(),
            change.position(),
            change.millis(),
            digest,
            change.isReread(),
            change.logged());
    return new Change(op, change.before(), change.row(), source, millis);
  }

  /** Whether the row, or the previous row, exceeds the limit of a value. */
  boolean isOversized() {
    return (before != null && before.length > Limits.MAX_VALUE_BYTES)
        || (row.columns() != null && row.columns().length > Limits.MAX_VALUE_BYTES);
  }

  /** Returns this change with error values in place of the largest columns of oversized rows. */
  Change withoutLargeValues() {
    try {
      List<String> key = RowJson.names(row.keyJson());
      var after = new Row(row.key(), row.keyJson(), fit(row.columns(), key));
      return new Change(op, fit(before, key), after, source, millis);
    } catch (IOException e) {
      throw new UncheckedIOException("a key is not a JSON object", e);
    }
  }

  private static byte[] fit(byte[] columns, List<String> key) {
    return columns == null ? null : LargeValues.fit(columns, Limits.MAX_VALUE_BYTES, key);
  }

  /** Writes the change. Rows are most of it, and are not copied through a generator. */
  byte[] json() {
    byte[] old = before == null || before.length > Limits.MAX_VALUE_BYTES ? NULL : before;
    byte[] after = row.columns() == null ? NULL : row.columns();
    byte[] origin = source.json();
    boolean tooLarge = after.length > Limits.MAX_VALUE_BYTES;
    var json = new ByteArrayOutputStream(old.length + after.length + origin.length + 120);
    String logged = source.logged == null ? "" : LoggedRow.PREFIX + source.logged.toJson();
    json.writeBytes(utf8("{\"op\":\"" + op + "\"" + logged + ",\"before\":"));
    json.writeBytes(old);
    json.writeBytes(utf8(",\"after\":"));
    json.writeBytes(tooLarge ? NULL : after);
    if (tooLarge) {
      json.writeBytes(utf8(",\"too_large\":" + after.length));
    }
    if (source.snapshot()) {
      json.writeBytes(
          utf8(",\"" + ControlRecords.SCHEMA_DIGEST + "\":\"" + source.schemaDigest + "\""));
    }
    if (source.reread) {
      json.writeBytes(utf8(",\"" + ControlRecords.REREAD + "\":true"));
    }
    json.writeBytes(utf8(",\"source\":"));
    json.writeBytes(origin);
    json.writeBytes(utf8(",\"ts_ms\":" + millis + "}"));
    return json.toByteArray();
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
