package io.byssus.tables.origin;

import io.byssus.expressions.ValueShape;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The definition of a table.
 *
 * @param columns the declared columns by name; empty if the table is absent or not captured
 * @param primaryKey its columns in order; empty if there is no primary key
 * @param uniqueKeys the columns of each unique key, including the primary key
 * @param fields of a schemaless table: returns an undeclared field, unless it is not captured
 * @param rereads why ordinary writes can make capture read rows again
 */
public record Table(
    Map<String, Column> columns,
    List<String> primaryKey,
    List<Set<String>> uniqueKeys,
    List<ForeignKey> foreignKeys,
    Optional<Function<String, Optional<Column>>> fields,
    List<Reread> rereads) {
  /** A table that does not exist or is not captured. */
  public static final Table ABSENT = new Table(Map.of(), List.of(), List.of(), List.of());

  /**
   * A foreign key.
   *
   * @param target the referenced table, as {@code DATABASE.TABLE}
   * @param columns the referenced column of each own column
   */
  public record ForeignKey(String target, Map<String, String> columns) {}

  /** A table that has only the declared columns. */
  public Table(
      Map<String, Column> columns,
      List<String> primaryKey,
      List<Set<String>> uniqueKeys,
      List<ForeignKey> foreignKeys) {
    this(columns, primaryKey, uniqueKeys, foreignKeys, Optional.empty(), List.of());
  }

  /** Returns a table that declares only its key. */
  public static Table schemaless(List<Column> key) {
    Map<String, Column> columns = new LinkedHashMap<>();
    key.forEach(column -> columns.put(column.name(), column));
    return new Table(
        columns,
        List.copyOf(columns.keySet()),
        List.of(Set.copyOf(columns.keySet())),
        List.of(),
        Optional.of(name -> Optional.of(new Column(name, ColumnType.JSON, Collation.EXACT))),
        List.of());
  }

  /** Returns the table as a change source captures it that leaves out and masks these columns. */
  public Table captured(Predicate<String> leftOut, Predicate<String> masked) {
    Function<String, Optional<Column>> captured =
        name ->
            column(name)
                .filter(column -> primaryKey.contains(name) || !leftOut.test(name))
                .map(
                    c ->
                        masked.test(name) ? new Column(name, c.type().masked(), c.collation()) : c);
    Map<String, Column> kept = new LinkedHashMap<>();
    for (String name : columns.keySet()) {
      captured.apply(name).ifPresent(column -> kept.put(name, column));
    }
    return new Table(
        kept,
        primaryKey,
        uniqueKeys,
        foreignKeys,
        fields.map(all -> captured),
        rereads.stream().filter(reread -> reread.applies(leftOut, masked)).toList());
  }

  /**
   * Returns why ordinary writes can hold a reader of whole transactions, such as "has a foreign key
   * with an ON DELETE action".
   *
   * @param used the columns of the reader
   */
  public Optional<String> rereadCause(Predicate<String> used) {
    return rereads.stream().flatMap(reread -> reread.cause(used).stream()).findFirst();
  }

  /** Whether rows can have undeclared fields. */
  public boolean isSchemaless() {
    return fields.isPresent();
  }

  /** Returns a declared column or an undeclared field; empty if no captured row has it. */
  public Optional<Column> column(String name) {
    return Optional.ofNullable(columns.get(name))
        .or(() -> fields.flatMap(field -> field.apply(name)));
  }

  /** Returns the shape of its rows as JSON, with the table's name for messages. */
  public ValueShape.Row row(String name) {
    return row(name, ColumnType::shape);
  }

  /** As {@link #row(String)}, with the shapes that a function gives the columns' types. */
  public ValueShape.Row row(String name, Function<ColumnType, ValueShape> shape) {
    Map<String, ValueShape> shapes = new LinkedHashMap<>();
    columns.values().forEach(column -> shapes.put(column.name(), shape.apply(column.type())));
    return new ValueShape.Row(name, shapes, isSchemaless());
  }

  /** Returns a column's name as rows have it. A foreign key may spell it in another case. */
  public String spelling(String column) {
    return columns.containsKey(column)
        ? column
        : columns.keySet().stream().filter(column::equalsIgnoreCase).findFirst().orElse(column);
  }
}
