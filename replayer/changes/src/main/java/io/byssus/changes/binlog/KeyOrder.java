package io.byssus.changes.binlog;

import io.byssus.changes.columns.ColumnTypes;
import io.byssus.changes.columns.Options;
import io.byssus.tables.mysql.MySqlType;
import io.debezium.relational.Table;
import java.math.BigDecimal;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;

/**
 * The order of a table's key, and the SQL that pages through the table in that order. A page
 * continues after the stored bytes of a key, because the conversion of text to Unicode and the
 * labels of an ENUM can lose information.
 */
record KeyOrder(List<Part> parts) {
  /**
   * A column of the key.
   *
   * @param declared the type as the server shows it
   * @param collation null unless the column has text
   */
  record Part(String name, MySqlType type, String declared, String collation, boolean descending) {
    private String quoted() {
      return Catalog.quoted(name);
    }

    /** The expression whose text {@link #literal} takes. */
    private String selected() {
      return switch (type) {
        case TINYINT, SMALLINT, MEDIUMINT, INT, BIGINT, DECIMAL -> "CONCAT(" + quoted() + ")";
        case FLOAT, DOUBLE -> "CONCAT(" + quoted() + " + 0e0)";
        case YEAR, BIT, ENUM, SET -> "CONCAT(CAST(" + quoted() + " AS UNSIGNED))";
        case DATE, TIME, DATETIME, TIMESTAMP, UUID, INET4, INET6 ->
            "HEX(CONVERT(" + quoted() + " USING ascii))";
        default -> "HEX(" + quoted() + ")";
      };
    }

    private String literal(String text) {
      return switch (type) {
        case TINYINT, SMALLINT, MEDIUMINT, INT, BIGINT, DECIMAL, YEAR, BIT, ENUM, SET ->
            new BigDecimal(text).toPlainString();
        case FLOAT, DOUBLE -> String.format(Locale.ROOT, "%.16e", new BigDecimal(text));
        case DATE, TIME, DATETIME, TIMESTAMP, UUID, INET4, INET6 -> string("ascii", text);
        default -> string(collation == null ? "binary" : collation.split("_", 2)[0], text);
      };
    }

    private static String string(String characterSet, String hex) {
      return "_%s x'%s'"
          .formatted(characterSet, HexFormat.of().formatHex(HexFormat.of().parseHex(hex)));
    }

    private String compare(String operator, String text) {
      if (type == MySqlType.ENUM && !operator.equals("=")) {
        return KeyCondition.compareEnum(
            quoted(), Options.labels(declared).size(), operator, Integer.parseInt(text));
      }
      // The server compares a SET with a number as a double.
      String column = type == MySqlType.SET ? "CAST(" + quoted() + " AS UNSIGNED)" : quoted();
      return column + " " + operator + " " + literal(text);
    }
  }

  /** Reads the order of the key that a definition names. */
  static KeyOrder read(Statement session, Table table) throws SQLException {
    String name = Catalog.quoted(table.id());
    Map<String, Boolean> descending = new HashMap<>();
    try (ResultSet rows = session.executeQuery("SHOW INDEX FROM " + name)) {
      while (rows.next()) {
        // The key is listed first.
        descending.putIfAbsent(
            rows.getString("Column_name"), "D".equals(rows.getString("Collation")));
      }
    }
    Map<String, Part> columns = new HashMap<>();
    try (ResultSet rows = session.executeQuery("SHOW FULL COLUMNS FROM " + name)) {
      while (rows.next()) {
        String column = rows.getString("Field");
        if (table.primaryKeyColumnNames().contains(column)) {
          columns.put(
              column,
              new Part(
                  column,
                  ColumnTypes.of(table.columnWithName(column)),
                  rows.getString("Type"),
                  rows.getString("Collation"),
                  descending.getOrDefault(column, false)));
        }
      }
    }
    List<Part> parts = new ArrayList<>();
    for (String column : table.primaryKeyColumnNames()) {
      if (!columns.containsKey(column)) {
        throw new SQLException("the key column " + column + " no longer exists");
      }
      parts.add(columns.get(column));
    }
    return new KeyOrder(parts);
  }

  /** A text that changes if the order does. A longer type keeps the order. */
  String signature() {
    List<String> texts = new ArrayList<>();
    for (Part part : parts) {
      boolean listed = part.type == MySqlType.ENUM || part.type == MySqlType.SET;
      String type = listed ? Integer.toHexString(part.declared.hashCode()) : part.type.name();
      texts.add(type + "." + part.collation + (part.descending ? ".desc" : ""));
    }
    return String.join("-", texts);
  }

  /** The expressions that select a row's key for {@link #page}. */
  List<String> selected() {
    return parts.stream().map(Part::selected).toList();
  }

  /**
   * The end of a query for the next rows.
   *
   * @param after the first columns of a key; a row equals all but the last, and follows the last
   * @param condition selects the rows to read
   */
  String page(String alias, List<String> after, KeyCondition condition, int limit) {
    var where = new StringJoiner(" AND ", " WHERE ", "");
    where.add(
        condition.sql().isEmpty() ? "TRUE" : condition.sql().replaceFirst(" WHERE ", "(") + ")");
    int equal = Math.max(0, after.size() - 1);
    for (int i = 0; i < after.size(); i++) {
      Part part = parts.get(i);
      where.add(part.compare(i < equal ? "=" : part.descending ? "<" : ">", after.get(i)));
    }
    // Without the alias, the server would sort by a selected expression of the same name.
    var order = new StringJoiner(", ", " ORDER BY ", " LIMIT " + limit);
    for (Part part : parts.subList(equal, parts.size())) {
      order.add(alias + "." + part.quoted() + (part.descending ? " DESC" : ""));
    }
    return where + order.toString();
  }
}
