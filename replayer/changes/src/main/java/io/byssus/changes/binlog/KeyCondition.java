package io.byssus.changes.binlog;

import io.debezium.connector.mariadb.antlr.MariaDbAntlrDdlParser;
import io.debezium.relational.Column;
import io.debezium.relational.Table;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;

/**
 * Finds rows by the texts that their primary keys have in the topics.
 *
 * @param sql what follows the table's name; begins with a space where it is not empty
 * @param arguments of its question marks
 */
record KeyCondition(String sql, List<Object> arguments) {
  /** Every row. */
  static final KeyCondition ALL = new KeyCondition("", List.of());

  /** No row. */
  static final KeyCondition NONE = new KeyCondition(" WHERE FALSE", List.of());

  /**
   * Some rows. A text that its column cannot hold is no row's.
   *
   * @param keys the texts of the key's columns each; of its first ones, where there are fewer
   */
  static KeyCondition of(Table table, Collection<List<String>> keys) {
    List<Object> arguments = new ArrayList<>();
    StringJoiner any = new StringJoiner(" OR ", " WHERE ", "");
    for (List<String> key : keys) {
      StringJoiner all = new StringJoiner(" AND ", "(", ")");
      List<Object> values = new ArrayList<>();
      try {
        for (int i = 0; i < key.size(); i++) {
          all.add(quoted(column(table, i)) + " = ?");
          values.add(argument(column(table, i), key.get(i)));
        }
      } catch (IllegalArgumentException | IndexOutOfBoundsException | ArithmeticException e) {
        continue;
      }
      any.add(all.toString());
      arguments.addAll(values);
    }
    return arguments.isEmpty() ? NONE : new KeyCondition(any.toString(), arguments);
  }

  /**
   * The next rows in the order of their keys.
   *
   * @param last the texts of the key behind which they begin; empty: with the first row
   * @param most how many rows
   */
  static KeyCondition after(Table table, List<String> last, int most) {
    List<Object> arguments = new ArrayList<>();
    // Conditions on whole tuples would not use the key's index.
    StringJoiner any = new StringJoiner(" OR ", " WHERE ", "");
    for (int greater = 0; greater < last.size(); greater++) {
      StringJoiner all = new StringJoiner(" AND ", "(", ")");
      for (int i = 0; i <= greater; i++) {
        all.add(quoted(column(table, i)) + (i < greater ? " = ?" : " > ?"));
        arguments.add(argument(column(table, i), last.get(i)));
      }
      any.add(all.toString());
    }
    StringJoiner order = new StringJoiner(", ", " ORDER BY ", " LIMIT " + most);
    table.primaryKeyColumns().forEach(column -> order.add(quoted(column)));
    return new KeyCondition((last.isEmpty() ? "" : any.toString()) + order, arguments);
  }

  /** Fills in the question marks. */
  void bind(PreparedStatement statement) throws SQLException {
    for (int i = 0; i < arguments.size(); i++) {
      statement.setObject(i + 1, arguments.get(i));
    }
  }

  private static Column column(Table table, int index) {
    return table.primaryKeyColumns().get(index);
  }

  private static String quoted(Column column) {
    return "`" + column.name().replace("`", "``") + "`";
  }

  /** The value of a column with which the server compares by the column's own order. */
  private static Object argument(Column column, String text) {
    String type = column.typeName().toUpperCase(Locale.ROOT).split("[ (]", 2)[0];
    return switch (type) {
      case "TINYINT", "SMALLINT", "MEDIUMINT", "INT", "INTEGER", "BIGINT", "YEAR" ->
          new BigDecimal(text);
      case "DECIMAL", "NUMERIC", "DEC", "FIXED" -> new BigDecimal(text);
      case "FLOAT" -> (double) Float.parseFloat(text);
      case "DOUBLE", "REAL" -> Double.parseDouble(text);
      case "BIT" -> new BigDecimal(new BigInteger(text, 16));
      case "BINARY", "VARBINARY", "TINYBLOB", "BLOB", "MEDIUMBLOB", "LONGBLOB" ->
          HexFormat.of().parseHex(text);
      // Texts would be compared by their letters, while the table orders by the options' numbers.
      case "ENUM" -> BigDecimal.valueOf(option(column, text));
      case "SET" -> set(column, text);
      case "TIMESTAMP" -> text.substring(0, text.length() - 1);
      default -> text;
    };
  }

  private static BigDecimal set(Column column, String text) {
    BigInteger bits = BigInteger.ZERO;
    for (String option : text.isEmpty() ? new String[0] : text.split(",")) {
      bits = bits.setBit(option(column, option) - 1);
    }
    return new BigDecimal(bits);
  }

  /** The option's number from 1 on; 0: none, as the empty text of a wrong value. */
  private static int option(Column column, String text) {
    return MariaDbAntlrDdlParser.extractEnumAndSetOptions(column.enumValues()).stream()
            .map(option -> option.replace("\\,", ","))
            .toList()
            .indexOf(text)
        + 1;
  }
}
