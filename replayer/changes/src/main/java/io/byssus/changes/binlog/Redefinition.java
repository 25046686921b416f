package io.byssus.changes.binlog;

import io.byssus.changes.binlog.ColumnChange.Effect;
import io.byssus.changes.columns.Widening;
import io.byssus.tables.StaleColumns;
import io.debezium.relational.Column;
import io.debezium.relational.Table;
import io.debezium.relational.TableEditor;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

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
            .or(() -> hasPrimaryKey ? appended() : Optional.empty())
            .flatMap(this::withTypes);
  }

  /** The definition right after the statement, if it is known. */
  Optional<Table> after() {
    return after;
  }

  /**
   * Derives a definition for a statement that appends columns, if no later statement replaces
   * these.
   */
  private Optional<Table> appended() {
    Optional<ColumnChange> change =
        statement
            .columns()
            .filter(
                c ->
                    c.dropped().isEmpty()
                        && !c.has(Effect.INEXACT)
                        && !c.has(Effect.PLACES_COLUMN));
    if (before.isEmpty() || change.isEmpty()) {
      return Optional.empty();
    }
    Ahead newest = ahead.orElseThrow();
    TableEditor editor = before.get().edit();
    for (String name : change.get().added()) {
      Column column = newest.definition.table().columnWithName(name);
      if (column == null
          || editor.columnWithName(name) != null
          || !newest.all(c -> !c.addsOrDrops(name))) {
        return Optional.empty();
      }
      editor.addColumn(column);
    }
    return Optional.of(editor.create());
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
    return stale(isCaptured).equals(StaleColumns.NONE)
        && !statement.columns().orElseThrow().has(Effect.INEXACT)
        && captured(before.orElseThrow(), isCaptured)
            .equals(captured(after.orElseThrow(), isCaptured));
  }

  /** The captured columns whose values the statement may have changed. */
  StaleColumns stale(Predicate<String> isCaptured) {
    if (before.isEmpty() || after.isEmpty() || statement.columns().isEmpty()) {
      return StaleColumns.ALL;
    }
    ColumnChange change = statement.columns().get();
    List<String> key = before.get().primaryKeyColumnNames();
    if (statement.ignoresErrors()
        || change.has(Effect.MOVES_ROWS)
        || !key.equals(after.get().primaryKeyColumnNames())) {
      return StaleColumns.ALL;
    }
    StaleColumns stale =
        StaleColumns.between(
            captured(before.get(), isCaptured),
            captured(after.get(), isCaptured),
            name -> keepsColumn(name, change));
    return Collections.disjoint(stale.names(), key) ? stale : StaleColumns.ALL;
  }

  private boolean keepsColumn(String name, ColumnChange change) {
    Column old = before.orElseThrow().columnWithName(name);
    // A generated column may depend on a new collation, or on a left-out column with new values.
    boolean changesInputs =
        (!change.added().isEmpty() && !change.dropped().isEmpty()) || !change.modified().isEmpty();
    boolean generated = ahead.filter(a -> !a.definition.generated().contains(name)).isEmpty();
    // If a statement copies the table, a non-strict mode turns invalid dates into zero dates.
    boolean zeroed = !statement.isStrict() && old.typeName().startsWith("DATE");
    return !(changesInputs && generated)
        && !zeroed
        && !change.addsOrDrops(name)
        && keepsType(old, after.orElseThrow().columnWithName(name), change.declaration(name));
  }

  private boolean keepsType(Column old, Column now, Optional<ColumnDeclaration> declaration) {
    if (declaration.isEmpty()) {
      return TableDefinition.same(old, now);
    }
    return old.name().equals(now.name())
        && !declaration.get().isComputed()
        && Widening.keepsValues(old, now, statement.isStrict());
  }

  private static List<String> captured(Table table, Predicate<String> isCaptured) {
    return table.retrieveColumnNames().stream().filter(isCaptured).toList();
  }
}
