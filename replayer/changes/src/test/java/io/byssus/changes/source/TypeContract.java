package io.byssus.changes.source;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.expressions.JsonValues;
import io.byssus.expressions.ValueShape.Scalar;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.SourceDatabases;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import io.byssus.tables.origin.Column;
import io.byssus.tables.origin.ColumnType;
import io.byssus.tables.origin.ColumnType.Kind;
import io.byssus.tables.origin.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Compares captured rows with the definition that views read for their table. */
public record TypeContract(Table table) {
  private static final String INTEGER = "(0|-?[1-9]\\d*)";
  private static final String DATETIME = "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d(\\.\\d*[1-9])?";

  /** Reads the definition of a table. */
  public static TypeContract of(
      ChangeSourceSpec spec, TableName name, UnaryOperator<String> secrets) throws IOException {
    return new TypeContract(
        new SourceDatabases(source -> spec, secrets).tables("source", List.of(name)).get(name));
  }

  /** Checks the row of a record, which must contain no NULL, and returns its fields. */
  Map<String, Object> check(Capture.Written record) {
    var row =
        (TableRecord.Written)
            TableRecordReader.read(record.key().getBytes(UTF_8), record.value().getBytes(UTF_8));
    return check(row.key(), row.row().toByteArray());
  }

  /** Checks a row, which must contain no NULL, and returns its fields. */
  public Map<String, Object> check(RowKey key, byte[] json) {
    Map<String, Object> row = JsonValues.readObject(json);
    List<String> problems = new ArrayList<>();
    table.columns().keySet().stream()
        .filter(name -> !row.containsKey(name))
        .forEach(name -> problems.add(name + " is declared, but not captured"));
    List<String> keyTexts = key.columns(table.primaryKey().size());
    row.forEach(
        (name, value) -> {
          ColumnType type = table.column(name).map(Column::type).orElse(null);
          int place = table.primaryKey().indexOf(name);
          if (type == null || !hasShape(type, value) || !hasForm(type, value)) {
            problems.add("%s is declared as %s, but captured as %s".formatted(name, type, value));
          } else if (place >= 0 && !keyTexts.get(place).equals(keyText(type, value))) {
            problems.add("%s is %s, but %s in the key".formatted(name, value, keyTexts.get(place)));
          }
        });
    assertEquals("", String.join("\n", problems));
    return row;
  }

  private static boolean hasShape(ColumnType type, Object value) {
    return !(type.shape() instanceof Scalar scalar)
        || switch (scalar) {
          case STRING, BIGINT, DECIMAL -> value instanceof String;
          case INT, TINYINT -> value instanceof Long;
          case DOUBLE -> value instanceof Double;
          case FLOAT -> value instanceof Number || value.toString().matches("NaN|-?Infinity");
          case BOOL -> value instanceof Boolean;
        };
  }

  /** Whether a value has the text that joins assume for its kind. */
  private static boolean hasForm(ColumnType type, Object value) {
    String text = value.toString();
    return switch (type.kind()) {
      case INTEGER -> text.matches(INTEGER);
      case DECIMAL ->
          text.matches("-?(0|[1-9]\\d*)\\.\\d{" + type.name().replaceAll("\\D", "") + "}");
      case NUMBER -> text.matches("-?(0|[1-9]\\d*)(\\.\\d+)?");
      case SHORTEST_NUMBER -> text.matches("-?(0|[1-9]\\d*)(\\.\\d*[1-9])?");
      case BINARY -> text.matches("([\\w+/]{4})*([\\w+/]{2}==|[\\w+/]{3}=)?");
      case BOOLEAN -> value instanceof Boolean;
      case DATETIME -> text.matches(DATETIME);
      case TIMESTAMP -> text.matches(DATETIME + "Z");
      case TEXT, PADDED_TEXT, LABEL, KEY, OTHER -> value instanceof String && !text.equals("***");
      case JSON -> !text.equals("***");
      case INCOMPARABLE -> true;
    };
  }

  /** The text by which a join reads a row by its key. */
  private static String keyText(ColumnType type, Object value) {
    return type.kind() == Kind.BINARY
        ? HexFormat.of().formatHex(Base64.getDecoder().decode((String) value))
        : value.toString();
  }
}
