package io.byssus.systemtests.answers;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.regex.Pattern;

/**
 * Converts results and SQL rows to one form: a flat JSON object of texts, in which equal numbers
 * have equal texts.
 */
final class Values {
  static final JsonNode ABSENT = MissingNode.getInstance();

  /** An error value in a result, or a value that SQL cannot compute. */
  static final JsonNode UNKNOWN = TextNode.valueOf("?");

  private static final int MAX_LENGTH = 1 << 20;
  private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?");
  private static final JsonMapper JSON =
      JsonMapper.builder().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS).build();

  private Values() {}

  static JsonNode parse(String json) {
    try {
      return of(JSON.readTree(json));
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  static JsonNode of(JsonNode value) {
    if (value.has("byssus_error")) {
      return UNKNOWN;
    }
    if (value.isObject()) {
      ObjectNode fields = JSON.createObjectNode();
      value.properties().forEach(field -> fields.set(field.getKey(), of(field.getValue())));
      return fields;
    }
    if (value.isNumber()) {
      return scalar(value.decimalValue().toPlainString());
    }
    return value.isTextual() ? scalar(value.asText()) : value;
  }

  /** Converts the current row of a {@link Reader}'s query, from the given column on. */
  static JsonNode of(ResultSet row, int firstColumn) throws SQLException {
    ObjectNode fields = JSON.createObjectNode();
    ResultSetMetaData columns = row.getMetaData();
    for (int i = firstColumn; i <= columns.getColumnCount(); i++) {
      String column = columns.getColumnLabel(i);
      fields.set(column, scalar(column.equals(Table.SECRET) ? "***" : row.getString(i)));
    }
    return UNKNOWN.equals(fields.remove("matches")) ? UNKNOWN : fields;
  }

  private static JsonNode scalar(String text) {
    if (text == null) {
      return NullNode.getInstance();
    }
    if (text.length() > MAX_LENGTH) {
      return UNKNOWN;
    }
    return TextNode.valueOf(
        NUMBER.matcher(text).matches()
            ? new BigDecimal(text).stripTrailingZeros().toPlainString()
            : text);
  }

  /**
   * Whether a result is right for a SQL row. An error may replace a whole value of which a field is
   * unknown.
   *
   * @param marked whether the response has a condition, which is the only way for a list to report
   *     that it lacks an entry
   */
  static boolean matches(JsonNode sql, JsonNode result, boolean marked) {
    if (sql.equals(result)) {
      return true;
    }
    boolean unknown = sql.equals(UNKNOWN) || sql.valueStream().anyMatch(UNKNOWN::equals);
    return unknown && (result.equals(UNKNOWN) || (marked && result.isMissingNode()));
  }

  static JsonNode without(String field, JsonNode value) {
    return value instanceof ObjectNode fields ? fields.deepCopy().without(field) : value;
  }

  static String show(JsonNode value) {
    return value.isMissingNode() ? "absent" : value.equals(UNKNOWN) ? "an error" : value.toString();
  }
}
