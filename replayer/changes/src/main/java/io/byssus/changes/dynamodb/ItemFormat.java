package io.byssus.changes.dynamodb;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import io.byssus.changes.database.Row;
import io.byssus.changes.database.RowJson;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.tables.TablePatterns;
import io.byssus.tables.dynamodb.DynamoDbClients;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;

/**
 * Converts the items of a table to rows. DynamoDB returns attributes and set members in any order,
 * so they are sorted: equal items have equal bytes.
 */
final class ItemFormat {
  private static final AttributeValue MASK = AttributeValue.fromS(RowJson.MASK);

  /** DynamoDB's limits of the partition key and the sort key. */
  private static final int[] MAX_KEY_BYTES = {2048, 1024};

  private static final int MAX_DIGITS = 38;
  private static final int MIN_EXPONENT = -130;
  private static final int MAX_EXPONENT = 125;

  private final TableName table;
  private final List<String> keyNames;
  private final Map<String, String> types;
  private final Predicate<String> leftOut;
  private final Predicate<String> masked;

  ItemFormat(TableDescription description, DynamoDbSettings settings) {
    table = DynamoDbSettings.table(description.tableName());
    types = DynamoDbClients.keys(description);
    keyNames = List.copyOf(types.keySet());
    leftOut = matcher(settings.leftOut());
    masked = matcher(settings.masked());
  }

  private Predicate<String> matcher(List<String> columns) {
    var patterns = new TablePatterns(columns);
    return name -> !columns.isEmpty() && patterns.matchColumn(table, name);
  }

  TableName table() {
    return table;
  }

  /** The partition key, and the sort key if the table has one. */
  List<String> keyNames() {
    return keyNames;
  }

  /** The problem of a definition that masks or leaves out a key attribute. */
  Optional<String> hiddenKey() {
    return keyNames.stream()
        .filter(leftOut.or(masked))
        .findFirst()
        .map(
            name ->
                "%s.%s is part of the primary key and cannot be excluded or masked"
                    .formatted(table, name));
  }

  /** Converts an item, or with {@code item} null a delete. */
  Row row(Map<String, AttributeValue> key, Map<String, AttributeValue> item) {
    List<String> texts = keyTexts(key);
    Map<String, AttributeValue> columns = new LinkedHashMap<>();
    for (int i = 0; i < texts.size(); i++) {
      columns.put(keyNames.get(i), AttributeValue.fromS(texts.get(i)));
    }
    return new Row(RowKey.of(texts), json(columns), item == null ? null : columns(item));
  }

  List<String> keyTexts(Map<String, AttributeValue> item) {
    return keyNames.stream().map(name -> keyText(name, item.get(name))).toList();
  }

  private String keyText(String name, AttributeValue value) {
    return switch (value == null ? AttributeValue.Type.NUL : value.type()) {
      case S -> value.s();
      case N -> plain(new BigDecimal(value.n()));
      case B -> HexFormat.of().formatHex(value.b().asByteArrayUnsafe());
      default ->
          throw new IllegalArgumentException(
              "an item of %s lacks the key attribute %s".formatted(table, name));
    };
  }

  /** Returns the first key attributes that have these texts; empty if no item can have them. */
  Optional<Map<String, AttributeValue>> key(List<String> texts) {
    Map<String, AttributeValue> key = new HashMap<>();
    for (int i = 0; i < texts.size(); i++) {
      String name = keyNames.get(i);
      AttributeValue value = keyValue(types.get(name), texts.get(i), MAX_KEY_BYTES[i]);
      if (value == null || !keyText(name, value).equals(texts.get(i))) {
        return Optional.empty();
      }
      key.put(name, value);
    }
    return Optional.of(key);
  }

  private static AttributeValue keyValue(String type, String text, int maxBytes) {
    int bytes = text.getBytes(UTF_8).length / (type.equals("B") ? 2 : 1);
    if (bytes == 0 || bytes > maxBytes) {
      return null;
    }
    try {
      return switch (type) {
        case "B" ->
            AttributeValue.fromB(SdkBytes.fromByteArrayUnsafe(HexFormat.of().parseHex(text)));
        case "N" -> isStorable(new BigDecimal(text)) ? AttributeValue.fromN(text) : null;
        default -> AttributeValue.fromS(text);
      };
    } catch (IllegalArgumentException malformed) {
      return null;
    }
  }

  private static boolean isStorable(BigDecimal number) {
    long exponent = (long) number.precision() - number.scale() - 1;
    return exponent >= MIN_EXPONENT
        && exponent <= MAX_EXPONENT
        && number.stripTrailingZeros().precision() <= MAX_DIGITS;
  }

  /** The JSON of an item, after masking and leaving out its top-level attributes. */
  byte[] columns(Map<String, AttributeValue> item) {
    Map<String, AttributeValue> columns = new TreeMap<>(item);
    columns.keySet().removeIf(leftOut);
    columns.replaceAll(
        (name, value) ->
            masked.test(name) && value.type() != AttributeValue.Type.NUL ? MASK : value);
    return json(columns);
  }

  private static byte[] json(Map<String, AttributeValue> fields) {
    return RowJson.object(json -> write(json, fields));
  }

  private static void write(JsonGenerator json, Map<String, AttributeValue> fields)
      throws IOException {
    for (Map.Entry<String, AttributeValue> field : fields.entrySet()) {
      json.writeFieldName(field.getKey());
      write(json, field.getValue());
    }
  }

  private static void write(JsonGenerator json, AttributeValue value) throws IOException {
    switch (value.type()) {
      case S -> json.writeString(value.s());
      case N -> json.writeString(plain(new BigDecimal(value.n())));
      case B -> json.writeString(base64(value.b()));
      case BOOL -> json.writeBoolean(value.bool());
      case NUL -> json.writeNull();
      case M -> {
        json.writeStartObject();
        write(json, new TreeMap<>(value.m()));
        json.writeEndObject();
      }
      case L -> {
        json.writeStartArray();
        for (AttributeValue element : value.l()) {
          write(json, element);
        }
        json.writeEndArray();
      }
      case SS -> write(json, value.ss().stream().sorted());
      case NS -> write(json, value.ns().stream().map(BigDecimal::new).sorted().map(n -> plain(n)));
      case BS -> write(json, value.bs().stream().map(ItemFormat::base64).sorted());
      default ->
          throw new IllegalArgumentException(
              "an attribute has a type that this release cannot read; add it to 'leaveOutColumns'");
    }
  }

  private static void write(JsonGenerator json, Stream<String> members) throws IOException {
    String[] texts = members.toArray(String[]::new);
    json.writeArray(texts, 0, texts.length);
  }

  private static String plain(BigDecimal number) {
    return number.stripTrailingZeros().toPlainString();
  }

  private static String base64(SdkBytes bytes) {
    return Base64.getEncoder().encodeToString(bytes.asByteArrayUnsafe());
  }
}
