package io.byssus.signals.topology;

import static io.byssus.keys.KeyExpression.PARTITION_KEY;
import static io.byssus.keys.KeyExpression.SORT_KEY;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.byssus.engine.tracking.TrackedChange;
import io.byssus.expressions.JsonValues;
import io.byssus.keys.RowKey;
import io.byssus.model.ErrorValue;
import io.byssus.model.Limits;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.spec.TableSource;
import io.byssus.signals.spec.TableSource.Mode;
import io.byssus.signals.values.Failures;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.streams.processor.api.Record;

/**
 * A row of a table as an event, before the definition's expressions are evaluated.
 *
 * @param fields the value of the variable {@code event}, before its values get their types
 * @param key the row's key
 * @param id the event's id if the definition sets none
 * @param timeMs the commit time; empty if the expression {@code time} applies
 * @param writtenMs when a row that no longer exists was last written; else {@link Long#MAX_VALUE}
 */
record TableRow(
    Map<String, Object> fields, RowKey key, String id, OptionalLong timeMs, long writtenMs) {
  /** The header with which a {@link RowStep} passes on a record that it cannot read. */
  static final String UNREADABLE = "unreadable";

  private static final String BEFORE = "before";
  private static final String AFTER = "after";
  private static final String CHANGE = "change";
  private static final String TIME = "time_ms";
  private static final String BEFORE_TIME = "before_ms";
  private static final String OFFSET = "offset";

  /**
   * The value that a {@link RowStep} passes on for a change. It is stored only as a dead letter.
   */
  static byte[] encode(TrackedChange change, String kind, TableSource table) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put(CHANGE, kind);
    fields.put(TIME, change.timeMs());
    fields.put(BEFORE_TIME, change.beforeMs());
    fields.put(OFFSET, change.offset());
    change
        .before()
        .filter(row -> table.mode() == Mode.VERSIONS || change.after().isEmpty())
        .ifPresent(row -> fields.put(BEFORE, row.toStringUtf8()));
    // As text, so that a row that is nested too deeply does not make the other one unreadable.
    change.after().ifPresent(row -> fields.put(AFTER, row.toStringUtf8()));
    return JsonValues.write(fields);
  }

  /**
   * The row that a record makes an event of; empty if there is none.
   *
   * @param record of the table's topic in the mode {@code ROWS}, and otherwise of a {@link RowStep}
   * @throws IllegalArgumentException if it cannot be read
   */
  static Optional<TableRow> read(EventSource source, Record<byte[], byte[]> record) {
    TableSource table = source.table().orElseThrow();
    if (table.mode() == Mode.ROWS) {
      return ControlRecords.isKey(record.key()) ? Optional.empty() : stored(source, record);
    }
    Header problem = record.headers().lastHeader(UNREADABLE);
    if (problem != null) {
      throw new IllegalArgumentException(new String(problem.value(), UTF_8));
    }
    Map<String, Object> change = JsonValues.readObject(record.value());
    boolean deleted = table.mode() == Mode.CHANGES && !change.containsKey(AFTER);
    return changed(source, record.key(), change, deleted ? BEFORE : AFTER);
  }

  /** The version that a record of a {@link RowStep} ends; throws as {@link #read} does. */
  static Optional<TableRow> ended(EventSource source, Record<byte[], byte[]> record) {
    return record.headers().lastHeader(UNREADABLE) == null
        ? changed(source, record.key(), JsonValues.readObject(record.value()), BEFORE)
        : Optional.empty();
  }

  /** The key of the row that a record with this Kafka key belongs to. */
  static RowKey key(byte[] key) {
    return ((TableRecord.Deleted) TableRecordReader.read(key, null)).key();
  }

  /** The JSON of a row, or the marker of one that is too large; empty for other records. */
  static Optional<ByteString> json(TableRecord record) {
    if (record instanceof TableRecord.TooLarge large) {
      return Optional.of(TableRecord.TooLarge.marker(large.bytes()));
    }
    return record instanceof TableRecord.Written written
        ? Optional.of(written.row())
        : Optional.empty();
  }

  /**
   * The marker of a row that is too large, with the columns of the row's last version. They show
   * the user or group whose results are unknown now.
   */
  static ByteString withLastColumns(ByteString marker, ByteString last) {
    try {
      Map<String, Object> fields = JsonValues.readExact(last.toByteArray());
      fields.putAll(JsonValues.readExact(marker.toByteArray()));
      return ByteString.copyFrom(JsonValues.write(fields));
    } catch (IllegalArgumentException unreadable) {
      return marker;
    }
  }

  /** Whether these fields are those of a row that is too large. */
  static boolean isTooLarge(Map<String, Object> fields) {
    return "ROW_TOO_LARGE".equals(fields.get(ErrorValue.FIELD));
  }

  /** Why no expression is evaluated for a row, if the whole row is an error value. */
  static Optional<String> problem(Map<String, Object> fields) {
    if (isTooLarge(fields)) {
      return Optional.of(
          ("the row has %s bytes; the limit is %d. Remove large columns from the table, for"
                  + " example with 'leaveOutColumns'")
              .formatted(fields.get("bytes"), Limits.MAX_VALUE_BYTES));
    }
    return ErrorValue.of(fields)
        .map(error -> "the row is the error value " + error.code() + ": " + error.message());
  }

  private static Optional<TableRow> stored(EventSource source, Record<byte[], byte[]> record) {
    RowKey key = key(record.key());
    return json(TableRecordReader.read(record.key(), record.value()))
        .map(
            json ->
                new TableRow(
                    fields(source, key, json.toByteArray()),
                    key,
                    id(key),
                    OptionalLong.empty(),
                    Long.MAX_VALUE));
  }

  private static Optional<TableRow> changed(
      EventSource source, byte[] kafkaKey, Map<String, Object> change, String which) {
    if (!(change.get(which) instanceof String json)) {
      return Optional.empty();
    }
    TableSource table = source.table().orElseThrow();
    RowKey key = key(kafkaKey);
    Map<String, Object> fields = fields(source, key, json.getBytes(UTF_8));
    String id = id(key);
    if (table.mode() == Mode.CHANGES) {
      fields.put("_change", change.get(CHANGE));
      // MySQL's commit times have a precision of a second, so the offset orders a row's changes.
      id += "/" + change.get(OFFSET);
    }
    // The forgotten rows of a captured table remain, so their later deletion is an event.
    boolean gone =
        which.equals(BEFORE) && (table.mode() == Mode.VERSIONS || table.input().isDerived());
    return Optional.of(
        new TableRow(
            fields,
            key,
            id,
            OptionalLong.of((Long) change.get(TIME)),
            gone ? (Long) change.get(BEFORE_TIME) : Long.MAX_VALUE));
  }

  private static Map<String, Object> fields(EventSource source, RowKey key, byte[] json) {
    Map<String, Object> fields;
    try {
      fields = source.parse(json);
    } catch (IllegalArgumentException e) {
      fields = new ErrorValue(ErrorValue.EVALUATION_FAILED, BadEventException.why(e)).toMap();
    }
    if (source.input().orElseThrow().isDerived()) {
      fields.put(PARTITION_KEY, RowKey.firstColumn(key.partitionKey()));
      fields.put(SORT_KEY, key.sortKey());
      if (key.partitionKey().equals(SignalKey.UNASSIGNED) && ErrorValue.find(fields).isPresent()) {
        // It stands for any number of groups, so it cannot even be counted.
        fields.putAll(Failures.ROW.toMap());
      }
    }
    return fields;
  }

  private static String id(RowKey key) {
    String first = RowKey.escaped(key.partitionKey());
    return key.sortKey().isEmpty() ? first : first + "/" + key.sortKey();
  }
}
