package io.byssus.connect;

import io.byssus.client.Key;
import io.byssus.keys.KeyExpression;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Date;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.sink.SinkRecord;

/** What becomes of a record's key and value in the store, whatever converter has read them. */
final class RecordFormat {
  /** The name by which expressions know a key without fields. */
  private static final String PLAIN = "text";

  private final Optional<KeyExpression> partitionKey;
  private final Optional<KeyExpression> sortKey;
  private final JsonConverter json = new JsonConverter();

  RecordFormat(Optional<KeyExpression> partitionKey, Optional<KeyExpression> sortKey) {
    this.partitionKey = partitionKey;
    this.sortKey = sortKey;
    json.configure(
        Map.of(
            "schemas.enable",
            "false",
            "decimal.format",
            "NUMERIC",
            "replace.null.with.default",
            "false"),
        false);
  }

  /**
   * Where a record stands in the store.
   *
   * @throws DataException where its key has no such place; says why
   */
  Key key(SinkRecord record) {
    if (record.key() == null) {
      throw new DataException(
          "it has no key; use Kafka Connect's ValueToKey transform to derive one from"
              + " the value");
    }
    if (partitionKey.isEmpty() && record.key() instanceof byte[] bytes) {
      return Key.of(bytes);
    }
    Map<String, String> fields = fields(record.key());
    if (partitionKey.isEmpty()) {
      RowKey key = RowKey.of(List.copyOf(fields.values()));
      return Key.of(key.partitionKey(), key.sortKey());
    }
    TableName topic = new TableName("", record.topic());
    try {
      return Key.of(
          partitionKey.get().name(topic, fields),
          sortKey.map(expression -> expression.name(topic, fields)).orElse(""));
    } catch (IllegalArgumentException e) {
      throw new DataException(e.getMessage(), e);
    }
  }

  /** In the schema's order; without a schema nothing is known but the names. */
  private static Map<String, String> fields(Object key) {
    Map<String, String> fields = new LinkedHashMap<>();
    if (key instanceof Struct struct) {
      for (Field field : struct.schema().fields()) {
        fields.put(field.name(), text(field.name(), struct.get(field)));
      }
    } else if (key instanceof Map<?, ?> map) {
      new TreeMap<>(map)
          .forEach((name, value) -> fields.put(name.toString(), text(name.toString(), value)));
    } else {
      fields.put(PLAIN, text(PLAIN, key));
    }
    if (fields.isEmpty()) {
      throw new DataException("its key has no fields");
    }
    return fields;
  }

  private static String text(String field, Object value) {
    if (value instanceof byte[] bytes) {
      return HexFormat.of().formatHex(bytes);
    }
    if (value instanceof ByteBuffer buffer) {
      return HexFormat.of().formatHex(bytes(buffer));
    }
    if (value instanceof BigDecimal decimal) {
      return decimal.toPlainString();
    }
    if (value instanceof Date date) {
      return date.toInstant().toString();
    }
    if (value instanceof String || value instanceof Number || value instanceof Boolean) {
      return value.toString();
    }
    throw new DataException(
        "field " + field + " of its key is " + (value == null ? "null" : "not a scalar value"));
  }

  /** The bytes that are stored: texts and bytes as they are, everything else as JSON. */
  byte[] value(SinkRecord record) {
    Object value = record.value();
    if (value instanceof byte[] bytes) {
      return bytes;
    }
    if (value instanceof ByteBuffer buffer) {
      return bytes(buffer);
    }
    if (value instanceof String text) {
      return text.getBytes(StandardCharsets.UTF_8);
    }
    return json.fromConnectData(record.topic(), record.valueSchema(), value);
  }

  private static byte[] bytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }
}
