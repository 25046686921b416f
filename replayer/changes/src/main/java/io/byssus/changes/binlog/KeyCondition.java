package io.byssus.changes.binlog;

import io.byssus.changes.columns.ColumnTypes;
import io.byssus.changes.columns.Options;
import io.byssus.tables.flow.RowQuery.Collations;
import io.byssus.tables.mysql.MySqlType;
import io.byssus.tables.origin.Collation;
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
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds rows by the texts that their primary keys have in the topics.
 *
 * @param sql what follows the table's name; begins with a space where it is not empty
 * @param arguments of its question marks
 */
record KeyCondition(String sql, List<Object> arguments) {
  /**
   * A column of a key.
   *
   * @param type begins with the name of its type
   * @param options those of an ENUM or SET
   * @param descending the direction of the index, which only {@link KeyCondition#after} needs
   */
  record Part(String name, String type, List<String> options, boolean descending) {
    private static Part of(Column column) {
      MySqlType type = ColumnTypes.of(column);
      boolean hasOptions = type == MySqlType.ENUM || type == MySqlType.SET;
      return new Part(
          column.name(), type.name(), hasOptions ? Options.of(column).labels() : List.of(), false);
    }
  }

  /** Every row. */
  static final KeyCondition ALL = new KeyCondition("", List.of());

  /** No row. */
  static final KeyCondition NONE = new KeyCondition(" WHERE FALSE", List.of());

  /** As {@link #of(List, Collection)}, for the key of a table. */
  static KeyCondition of(Table table, Collection<List<String>> keys) {
    return of(table.primaryKeyColumns().stream().map(Part::of).toList(), keys);
  }

  /**
   * Some rows. A text that its column cannot hold is no row's.
   *
   * @param keys the texts of the key's columns each; of its first ones, where there are fewer
   */
  static KeyCondition of(List<Part> parts, Collection<List<String>> keys) {
    return of(parts, keys, Map.of());
  }

  /** As {@link #of(List, Collection)}, but compares the named columns under given collations. */
  static KeyCondition of(
      List<Part> parts, Collection<List<String>> keys, Map<String, Collations> collations) {
    List<Object> arguments = new ArrayList<>();
    StringJoiner any = new StringJoiner(" OR ", " WHERE ", "");
    for (List<String> key : keys) {
      StringJoiner all = new StringJoiner(" AND ", "(", ")");
      List<Object> values = new ArrayList<>();
      try {
        for (int i = 0; i < key.size(); i++) {
          Part part = parts.get(i);
          for (String test : equalities(quoted(part), collations.get(part.name()), key.get(i))) {
            all.add(test);
            values.add(argument(part, key.get(i)));
          }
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
   * The conditions under which a column equals a text, each with one question mark. The text is
   * converted, because the server rejects one that the column's character set cannot hold.
   *
   * @param collations null for the server's own comparison
   */
  private static List<String> equalities(String column, Collations collations, String text) {
    if (collations == null) {
      return List.of(column + " = ?");
    }
    Collation declared = collations.declared();
    Collation compared = collations.compared();
    String indexed = column + " = " + converted("?", declared);
    if (compared.name().equals(declared.name())) {
      return List.of(indexed);
    }
    String exact = converted(column, compared) + " = " + converted("?", compared);
    // The collations of utf8mb3 and utf8mb4 with one name differ only in other characters.
    boolean narrows =
        compared.name().equals(declared.name().replaceFirst("^utf8(mb3)?_", "utf8mb4_"))
            && text.chars().allMatch(c -> !Character.isSurrogate((char) c));
    return narrows || compared.equals(Collation.EXACT) || compared.distinguishesAllOf(declared)
        ? List.of(indexed, exact)
        : List.of(exact);
  }

  private static String converted(String value, Collation collation) {
    return collation.equals(Collation.EXACT)
        ? "CAST(CONVERT(%s USING utf8mb4) AS BINARY)".formatted(value)
        : "CONVERT(%s USING %s) COLLATE `%s`"
            .formatted(value, collation.charset(), collation.name());
  }

  /**
   * The next rows in the order of their keys.
   *
   * @param last the texts of the key behind which they begin; empty: with the first row
   * @param most how many rows
   */
  static KeyCondition after(List<Part> parts, List<String> last, int most) {
    List<Object> arguments = new ArrayList<>();
    // Conditions on whole tuples would not use the key's index.
    StringJoiner any = new StringJoiner(" OR ", " WHERE ", "");
    for (int greater = 0; greater < last.size(); greater++) {
      StringJoiner all = new StringJoiner(" AND ", "(", ")");
      for (int i = 0; i <= greater; i++) {
        Part part = parts.get(i);
        String operator = i < greater ? "=" : part.descending() ? "<" : ">";
        if (MySqlType.named(part.type()).equals(Optional.of(MySqlType.ENUM))) {
          all.add(
              compareEnum(
                  quoted(part), part.options().size(), operator, option(part, last.get(i))));
        } else {
          all.add(quoted(part) + " " + operator + " ?");
          arguments.add(argument(part, last.get(i)));
        }
      }
      any.add(all.toString());
    }
    StringJoiner order = new StringJoiner(", ", " ORDER BY ", " LIMIT " + most);
    parts.forEach(column -> order.add(quoted(column) + (column.descending() ? " DESC" : "")));
    return new KeyCondition((last.isEmpty() ? "" : any.toString()) + order, arguments);
  }

  /**
   * Compares an ENUM column with the number of a member. The condition lists the matching members,
   * because the server scans the whole index for an inequality.
   *
   * @param operator {@code <}, {@code =} or {@code >}
   */
  static String compareEnum(String column, int members, String operator, int number) {
    int first = operator.equals("<") ? 0 : operator.equals(">") ? number + 1 : number;
    int last = operator.equals(">") ? members : operator.equals("<") ? number - 1 : number;
    if (first > last) {
      return "FALSE";
    }
    // The last number is repeated, because MySQL sorts the rows if the list has only one entry.
    return IntStream.rangeClosed(first, last)
        .mapToObj(String::valueOf)
        .collect(Collectors.joining(", ", column + " IN (", ", " + last + ")"));
  }

  /** Fills in the question marks. */
  void bind(PreparedStatement statement) throws SQLException {
    for (int i = 0; i < arguments.size(); i++) {
      statement.setObject(i + 1, arguments.get(i));
    }
  }

  private static String quoted(Part column) {
    return Catalog.quoted(column.name());
  }

  /** The value of a column with which the server compares by the column's own order. */
  private static Object argument(Part column, String text) {
    return switch (MySqlType.named(column.type()).orElse(MySqlType.TEXT)) {
      case TINYINT, SMALLINT, MEDIUMINT, INT, BIGINT, YEAR, DECIMAL -> new BigDecimal(text);
      case FLOAT -> (double) Float.parseFloat(text);
      case DOUBLE -> Double.parseDouble(text);
      case BIT -> new BigDecimal(new BigInteger(text, 16));
      case BINARY, VARBINARY, BLOB -> HexFormat.of().parseHex(text);
      // Texts would be compared by their letters, while the table orders by the options' numbers.
      case ENUM -> BigDecimal.valueOf(option(column, text));
      case SET -> set(column, text);
      case TIMESTAMP -> text.substring(0, text.length() - 1);
      default -> text;
    };
  }

  private static BigDecimal set(Part column, String text) {
    BigInteger bits = BigInteger.ZERO;
    for (String option : text.isEmpty() ? new String[0] : text.split(",")) {
      bits = bits.setBit(option(column, option) - 1);
    }
    return new BigDecimal(bits);
  }

  /** The option's number from 1 on, or 0 for the empty text that an invalid value has. */
  private static int option(Part column, String text) {
    int number = column.options().indexOf(text) + 1;
    if (number == 0 && !text.isEmpty()) {
      throw new IllegalArgumentException(
          "the ENUM or SET key column "
              + column.name()
              + " does not allow the value '"
              + text
              + "'");
    }
    return number;
  }
}
