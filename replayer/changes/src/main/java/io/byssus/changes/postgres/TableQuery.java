package io.byssus.changes.postgres;

import io.byssus.changes.postgres.TableDefinition.Column;
import io.byssus.changes.postgres.TableDefinition.KeyColumn;
import io.byssus.tables.postgres.PostgresType;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Builds the queries that read a table, whose alias is {@code t}. Keys are compared with the
 * operators of their index, which may belong to an extension outside the search path.
 */
final class TableQuery {
  static final String ALL = "true";

  private final TableDefinition table;
  private final Selection selection;
  private final List<Column> columns;

  TableQuery(TableDefinition table, Selection selection) {
    this.table = table;
    this.selection = selection;
    columns =
        table.columns().stream().filter(c -> !selection.leavesOut(table.name(), c.name())).toList();
  }

  /** The captured columns. */
  List<Column> columns() {
    return columns;
  }

  /** The layout of the rows that {@link #rows} selects. */
  RowLayout layout() {
    return new RowLayout(table, columns, selection);
  }

  /** Selects the captured columns, followed by the ID of the transaction that wrote the row. */
  String rows(String condition) {
    return select(
        join(columns.size(), ", ", i -> column(columns.get(i).name())) + ", t.xmin", condition);
  }

  String select(String expressions, String condition) {
    return "SELECT " + expressions + " FROM " + table.sql() + " AS t WHERE " + condition;
  }

  static String column(String name) {
    return "t." + Session.identifier(name);
  }

  /** The condition that a row's key begins with one of these equally long lists of texts. */
  String hasKey(Collection<List<String>> keys) {
    if (keys.isEmpty()) {
      return "false";
    }
    int length = keys.iterator().next().size();
    return "EXISTS (SELECT FROM (%s) AS k WHERE %s)"
        .formatted(
            values(keys),
            join(length, " AND ", i -> compare(i, KeyOrder::equal, "k.column" + (i + 1))));
  }

  /** The condition that a row is not in a partition that is newer than the definition. */
  String isInKnownPartition() {
    return table.partitioned()
        ? table.partitions().keySet().stream()
            .map(String::valueOf)
            .collect(Collectors.joining(",", "t.tableoid = ANY ('{", "}')"))
        : ALL;
  }

  /** The condition that a row equals all but the last of a key's first columns, and follows it. */
  String after(List<String> key) {
    int last = key.size() - 1;
    return key.isEmpty()
        ? ALL
        : join(
            key.size(),
            " AND ",
            i -> compare(i, i < last ? KeyOrder::equal : KeyOrder::after, literal(i, key)));
  }

  /** The {@code ORDER BY} clause that agrees with {@link #after}. */
  String keyOrder() {
    return table.key().stream()
        .map(
            c ->
                "%s USING OPERATOR(%s)%s"
                    .formatted(operand(c), c.order().before(), c.order().nulls()))
        .collect(Collectors.joining(", ", " ORDER BY ", ""));
  }

  /**
   * Removes the keys that are not values of the key's types, and that would make a query fail. The
   * session must not be in a transaction.
   */
  List<List<String>> valid(Session session, List<List<String>> keys) throws SQLException {
    return valid(session, keys, some -> "SELECT FROM (" + values(some) + ") AS k");
  }

  /** The condition that columns have one of these lists of texts; see {@link #valid}. */
  String hasValues(Session session, List<Column> compared, List<List<String>> values)
      throws SQLException {
    return hasValues(
        compared, valid(session, values, some -> select("", hasValues(compared, some))));
  }

  private static String hasValues(List<Column> compared, List<List<String>> values) {
    var any = new StringJoiner(" OR ").setEmptyValue("false");
    for (List<String> texts : values) {
      any.add(
          join(
              texts.size(),
              " AND ",
              i ->
                  column(compared.get(i).name())
                      + " = "
                      + literal(compared.get(i).type(), texts.get(i))));
    }
    return any.toString();
  }

  private static List<List<String>> valid(
      Session session, List<List<String>> keys, Function<List<List<String>>, String> select)
      throws SQLException {
    try {
      if (!keys.isEmpty()) {
        session.execute(select.apply(keys) + " LIMIT 0");
      }
      return keys;
    } catch (SQLException e) {
      // Class 22 is "data exception". Some types of extensions report a syntax error instead.
      if (!Session.state(e).startsWith("22") && !Session.state(e).equals("42601")) {
        throw e;
      }
      List<List<String>> valid = new ArrayList<>();
      if (keys.size() > 1) {
        valid.addAll(valid(session, keys.subList(0, keys.size() / 2), select));
        valid.addAll(valid(session, keys.subList(keys.size() / 2, keys.size()), select));
      }
      return valid;
    }
  }

  private String values(Collection<List<String>> keys) {
    return keys.stream()
        .map(key -> "(" + join(key.size(), ", ", i -> literal(i, key)) + ")")
        .collect(Collectors.joining(", ", "VALUES ", ""));
  }

  private String literal(int index, List<String> key) {
    KeyColumn column = table.key().get(index);
    return literal(column.type(), key.get(index)) + "::" + column.sqlType();
  }

  private static String literal(PostgresType type, String text) {
    // The protocol cannot carry NUL.
    return Session.literal(type.input(text).replace('\0', '\uFFFD'));
  }

  private String compare(int index, Function<KeyOrder, String> operator, String value) {
    KeyColumn column = table.key().get(index);
    return "%s OPERATOR(%s) %s".formatted(operand(column), operator.apply(column.order()), value);
  }

  private static String operand(KeyColumn column) {
    return column(column.name()) + "::" + column.sqlType() + column.order().collation();
  }

  private static String join(int count, String separator, IntFunction<String> part) {
    return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining(separator));
  }
}
