package io.byssus.changes.binlog;

import io.byssus.changes.binlog.ColumnChange.Effect;
import io.byssus.changes.columns.Widening;
import io.debezium.relational.Column;
import io.debezium.relational.Table;
import io.debezium.relational.TableEditor;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The effect of one DDL statement on one table: the definition after it, and whether it kept every
 * captured value. Whatever does not follow from the inputs counts as unknown, or as changed.
 */
final class Redefinition {
  /**
   * A definition from the catalog.
   *
   * @param later the table's DDL between the statement and that definition, the latest first
   */
  record Ahead(TableDefinition definition, List<LoggedStatement> later) {
    private boolean all(Predicate<ColumnChange> condition) {
      return later.stream().allMatch(s -> s.columns().filter(condition).isPresent());
    }

    private Optional<ColumnDeclaration> lastDeclaration(String column) {
      return later.stream()
          .flatMap(s -> s.columns().flatMap(c -> c.declaration(column)).stream())
          .findFirst();
    }

    private Optional<Table> undo() {
      Optional<Table> table = Optional.of(definition.table());
      for (LoggedStatement statement : later) {
        table =
            table.flatMap(
                t -> statement.columns().flatMap(c -> c.undo(t, definition.hasPrimaryKey())));
      }
      return table;
    }
  }

  private final LoggedStatement statement;
  private final Optional<Table> before;
  private final Optional<Ahead> ahead;
  private final Optional<Table> after;

  Redefinition(LoggedStatement statement, Optional<Table> before, Optional<Ahead> ahead) {
    this.statement = statement;
    this.before = before;
    this.ahead = ahead;
    boolean hasPrimaryKey =
        ahead.filter(a -> a.definition.hasPrimaryKey() && a.all(change -> true)).isPresent();
    after =
        ahead
            .flatMap(Ahead::undo)
            .or(
                () ->
                    before.flatMap(
                        t -> statement.columns().flatMap(c -> c.apply(t, hasPrimaryKey))))
            .flatMap(this::withTypes);
  }

  /** The definition right after the statement, if it is known. */
  Optional<Table> after() {
    return after;
  }

  private Optional<Table> withTypes(Table table) {
    TableEditor editor = table.edit();
    for (Column column : table.columns()) {
      Optional<Column> typed = typed(column);
      if (typed.isEmpty()) {
        return Optional.empty();
      }
      editor.addColumn(typed.get());
    }
    return Optional.of(editor.create());
  }

  /** Returns a column with the type that it had right after the statement. */
  private Optional<Column> typed(Column column) {
    String name = column.name();
    Optional<ColumnChange> change = statement.columns().filter(c -> !c.addsOrDrops(name));
    Optional<ColumnDeclaration> own = change.flatMap(c -> c.declaration(name));
    Optional<ColumnDeclaration> last = ahead.flatMap(a -> a.lastDeclaration(name));
    if (own.isEmpty()) {
      return last.isEmpty()
          ? Optional.of(column)
          : before.filter(t -> change.isPresent()).map(t -> t.columnWithName(name));
    }
    Optional<Column> newest =
        ahead
            .filter(a -> a.all(c -> !c.addsOrDrops(name)))
            .map(a -> a.definition.table().columnWithName(name));
    if (last.isEmpty()) {
      return newest;
    }
    return ahead.orElseThrow().all(c -> !c.has(Effect.SETS_CHARSET))
        ? newest.flatMap(result -> own.get().deriveFrom(last.get(), result))
        : Optional.empty();
  }

  /**
   * Whether the table has the same rows as before the statement, and each has the same JSON.
   *
   * @param isCaptured rejects the names of left-out columns
   */
  boolean keepsValues(Predicate<String> isCaptured) {
    if (before.isEmpty() || after.isEmpty() || statement.columns().isEmpty()) {
      return false;
    }
    ColumnChange change = statement.columns().get();
    if (statement.ignoresErrors()
        || change.has(Effect.MOVES_ROWS)
        || Stream.concat(change.added().stream(), change.dropped().stream()).anyMatch(isCaptured)
        || !before.get().primaryKeyColumnNames().equals(after.get().primaryKeyColumnNames())) {
      return false;
    }
    // A generated column may depend on a new collation, or on a left-out column with new values.
    boolean changesInputs =
        (!change.added().isEmpty() && !change.dropped().isEmpty()) || !change.modified().isEmpty();
    if (changesInputs
        && ahead.filter(a -> a.definition.generated().stream().noneMatch(isCaptured)).isEmpty()) {
      return false;
    }
    List<Column> old = captured(before.get(), isCaptured);
    List<Column> now = captured(after.get(), isCaptured);
    // If a statement copies the table, a non-strict mode turns invalid dates into zero dates.
    if (!statement.isStrict() && old.stream().anyMatch(c -> c.typeName().startsWith("DATE"))) {
      return false;
    }
    boolean kept = old.size() == now.size();
    for (int i = 0; kept && i < old.size(); i++) {
      kept = keepsValues(old.get(i), now.get(i), change.declaration(old.get(i).name()));
    }
    return kept;
  }

  private boolean keepsValues(Column old, Column now, Optional<ColumnDeclaration> declaration) {
    if (declaration.isEmpty()) {
      return TableDefinition.same(old, now);
    }
    return old.name().equals(now.name())
        && !declaration.get().isComputed()
        && Widening.keepsValues(old, now, statement.isStrict());
  }

  private static List<Column> captured(Table table, Predicate<String> isCaptured) {
    return table.columns().stream().filter(column -> isCaptured.test(column.name())).toList();
  }
}
