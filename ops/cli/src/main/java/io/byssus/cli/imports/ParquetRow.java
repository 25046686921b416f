package io.byssus.cli.imports;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.io.NumberOutput;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.byssus.parquet.ParquetValue;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetTime;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A Parquet row, converted to a JSON line. It therefore maps to a record as a JSON line does, and a
 * rejected row can be corrected in a text editor.
 *
 * @param values as the file has them
 * @param problems for each column that has no exact JSON form, the reason. It rejects the row only
 *     if the record uses that column.
 */
record ParquetRow(JsonRow json, Map<String, Object> values, Map<String, String> problems)
    implements Row {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final double MAX_WITHOUT_EXPONENT = 1e21;

  static ParquetRow of(long number, Map<String, Object> values) {
    ObjectNode object = NODES.objectNode();
    Map<String, String> problems = new LinkedHashMap<>();
    values.forEach(
        (name, value) -> {
          var column = new Column(name, problems);
          Object stored = value instanceof ParquetValue.Undecoded bad ? bad.stored() : value;
          boolean binary = stored instanceof byte[];
          if (binary && values.containsKey(name + JsonRow.BASE64)) {
            column.reject("is binary, and its JSON name " + name + JsonRow.BASE64 + " is taken");
            binary = false;
          }
          object.set(binary ? name + JsonRow.BASE64 : name, column.node(value));
        });
    return new ParquetRow(new JsonRow(number, object, object.toString()), values, problems);
  }

  @Override
  public long line() {
    return json.line();
  }

  @Override
  public Collection<String> fields() {
    return json.fields();
  }

  @Override
  public byte[] bytes(String field) throws BadRowException {
    check(List.of(field));
    return json.bytes(field);
  }

  @Override
  public byte[] object() throws BadRowException {
    check(problems.keySet());
    return json.object();
  }

  @Override
  public byte[] object(Collection<String> fields) throws BadRowException {
    check(fields);
    return json.object(fields);
  }

  @Override
  public String source() {
    return json.source();
  }

  private void check(Collection<String> used) throws BadRowException {
    for (String field : used) {
      if (problems.containsKey(field)) {
        throw new BadRowException(
            line(),
            "the column "
                + field
                + " "
                + problems.get(field)
                + "; convert the column, or select other columns with --value");
      }
    }
  }

  /** Converts the value of one column. */
  private record Column(String name, Map<String, String> problems) {
    void reject(String problem) {
      problems.putIfAbsent(name, problem);
    }

    JsonNode node(Object value) {
      return switch (value) {
        case null -> NODES.nullNode();
        case String text -> NODES.textNode(text);
        case Long number -> NODES.numberNode(number);
        case Boolean flag -> NODES.booleanNode(flag);
        case BigDecimal number -> raw(number.toPlainString());
        // Unlike Double.toString, this gives the same digits, and so the same key, on every JDK.
        case Double number -> floating(NumberOutput.toString(number.doubleValue(), true), number);
        case Float number -> floating(NumberOutput.toString(number.floatValue(), true), number);
        case List<?> list -> NODES.arrayNode().addAll(list.stream().map(this::node).toList());
        case Map<?, ?> struct -> object(struct);
        case ParquetValue.Entries map -> object(map.entries());
        case ParquetValue.Json embedded -> embedded(embedded.text());
        case ParquetValue.Undecoded bad -> {
          reject(bad.problem());
          yield node(bad.stored());
        }
        default -> NODES.textNode(text(value));
      };
    }

    private ObjectNode object(Map<?, ?> entries) {
      ObjectNode object = NODES.objectNode();
      entries.forEach(
          (key, value) -> {
            if (key == null) {
              reject("has a map with a null key");
            }
            JsonNode field = node(key);
            object.set(field.isTextual() ? field.textValue() : field.toString(), node(value));
          });
      return object;
    }

    private JsonNode embedded(String text) {
      try {
        JsonNode parsed = JsonRows.JSON.readTree(text);
        if (parsed.isTextual() || parsed.isNull()) {
          return parsed;
        }
        if (!parsed.isMissingNode()) {
          // Valid JSON has line breaks only between tokens, and a rejected row must be one line.
          return raw(text.strip().replace('\n', ' ').replace('\r', ' '));
        }
        reject("has an empty text instead of JSON");
      } catch (JsonProcessingException e) {
        reject("has invalid JSON (" + JsonRows.reason(e) + ")");
      }
      return NODES.textNode(text);
    }
  }

  private static JsonNode raw(String json) {
    return NODES.rawValueNode(new RawValue(json));
  }

  /** Uses the notation that {@link JsonRow} preserves, so a rejected row keeps its key. */
  private static JsonNode floating(String text, double number) {
    if (!Double.isFinite(number)) {
      return NODES.textNode(text);
    }
    if (text.indexOf('E') < 0) {
      return raw(text);
    }
    BigDecimal digits = new BigDecimal(text);
    boolean whole = digits.scale() <= 0 && Math.abs(number) < MAX_WITHOUT_EXPONENT;
    return raw(whole ? digits.toPlainString() + ".0" : digits.toString());
  }

  /** Times always have seconds, and a fraction has 3, 6 or 9 digits, as in an {@code Instant}. */
  private static String text(Object value) {
    return switch (value) {
      case byte[] bytes -> Base64.getEncoder().encodeToString(bytes);
      case LocalDateTime local -> local.toInstant(ZoneOffset.UTC).toString().replace("Z", "");
      case LocalTime time -> text(time.atDate(LocalDate.EPOCH)).substring("1970-01-01T".length());
      case OffsetTime time -> text(time.toLocalTime()) + time.getOffset();
      default -> value.toString();
    };
  }
}
