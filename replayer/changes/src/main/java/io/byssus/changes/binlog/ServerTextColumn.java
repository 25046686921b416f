package io.byssus.changes.binlog;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * A column as verification reads it. The server converts each value to text, and this class only
 * applies the spelling rules in ops/docs/details/capture.md. It must not use the classes that
 * decode values for capture: verification would then confirm their mistakes.
 */
final class ServerTextColumn {
  private enum Form {
    INTEGER,
    DECIMAL,
    FLOAT,
    DOUBLE,
    BYTES,
    TIME,
    TIMESTAMP,
    GEOMETRY,
    TEXT
  }

  private static final Pattern TRAILING_ZEROS = Pattern.compile("\\.0+$|(\\.\\d*[1-9])0+$");
  private static final Pattern COORDINATE = Pattern.compile("(?<=[(, ])[-.\\d][^ ,)]*");

  /** MySQL puts each point of a MULTIPOINT in parentheses. */
  private static final Pattern ENCLOSED_POINT = Pattern.compile("(?<=[(,])\\(([^(),]+)\\)");

  private final String name;
  private final String declared;
  private final Form form;
  private final boolean masked;

  /**
   * @param declared the type as {@code SHOW COLUMNS} prints it
   * @param masked whether the change source masks a text column of this name
   */
  ServerTextColumn(String name, String declared, boolean masked) {
    this.name = name;
    this.declared = declared;
    String type = declared.split("\\W", 2)[0];
    this.masked = masked && type.matches(".*char|.*text|enum|set|inet.");
    form =
        switch (type) {
          case "tinyint", "smallint", "mediumint", "int", "year" -> Form.INTEGER;
          case "bigint", "decimal" -> Form.DECIMAL;
          case "float" -> Form.FLOAT;
          case "double" -> Form.DOUBLE;
          case "time", "datetime" -> Form.TIME;
          case "timestamp" -> Form.TIMESTAMP;
          default -> {
            if (type.matches("bit|.*binary|.*blob|vector")) {
              yield Form.BYTES;
            }
            yield type.matches("geom.*|.*point|.*linestring|.*polygon") ? Form.GEOMETRY : Form.TEXT;
          }
        };
  }

  String name() {
    return name;
  }

  String declared() {
    return declared;
  }

  /** The expression to select; mostly bytes, so that the driver converts nothing. */
  String expression(boolean mysql) {
    String column = Catalog.quoted(name);
    if (isFloating()) {
      // The plain text of a FLOAT has only six digits, and MySQL rounds a number that it casts.
      return column + " + 0e0";
    }
    String value =
        switch (form) {
          case BYTES -> column;
          // The plain text of a YEAR(2) lacks the century.
          case INTEGER -> declared.equals("year(2)") ? "YEAR(" + column + ")" : column;
          case GEOMETRY ->
              ("CONCAT(IF(ST_SRID(%1$s) = 0, '', CONCAT('SRID=', ST_SRID(%1$s), ';')),"
                      + " ST_AsText(%1$s%2$s))")
                  .formatted(column, mysql ? ", 'axis-order=long-lat'" : "");
          default -> "CONVERT(" + column + " USING utf8mb4)";
        };
    return masked ? "CAST('***' AS BINARY)" : "CAST(" + value + " AS BINARY)";
  }

  private boolean isFloating() {
    return form == Form.FLOAT || form == Form.DOUBLE;
  }

  /** Reads the result of {@link #expression}; null for NULL. */
  byte[] read(ResultSet row, int index) throws SQLException {
    if (!isFloating()) {
      return row.getBytes(index);
    }
    String text = row.getString(index);
    return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
  }

  /** The text that a result of {@link #read} has in a key. */
  String keyText(byte[] value) {
    return form == Form.BYTES ? HexFormat.of().formatHex(value) : text(value);
  }

  /** Writes a result of {@link #read} as a field of a row. */
  void write(byte[] value, JsonGenerator json) throws IOException {
    json.writeFieldName(name);
    if (value == null) {
      json.writeNull();
    } else if (form == Form.INTEGER || isFloating()) {
      json.writeNumber(text(value));
    } else {
      json.writeString(text(value));
    }
  }

  private String text(byte[] value) {
    if (form == Form.BYTES) {
      return Base64.getEncoder().encodeToString(value);
    }
    String text = new String(value, StandardCharsets.UTF_8);
    return switch (form) {
      case INTEGER, DECIMAL -> new BigDecimal(text).toPlainString();
      case FLOAT -> Float.toString((float) Double.parseDouble(text) + 0f);
      case DOUBLE -> Double.toString(Double.parseDouble(text) + 0d);
      case TIME, TIMESTAMP ->
          TRAILING_ZEROS.matcher(text.replace(' ', 'T')).replaceFirst("$1")
              + (form == Form.TIMESTAMP ? "Z" : "");
      case GEOMETRY ->
          COORDINATE
              .matcher(ENCLOSED_POINT.matcher(text).replaceAll("$1"))
              .replaceAll(number -> coordinate(Double.parseDouble(number.group())));
      case BYTES, TEXT -> text;
    };
  }

  private static String coordinate(double value) {
    boolean whole = value % 1 == 0 && Math.abs(value) < 1e15;
    return whole ? Long.toString((long) value) : Double.toString(value);
  }
}
