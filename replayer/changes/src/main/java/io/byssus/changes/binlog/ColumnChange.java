package io.byssus.changes.binlog;

import io.debezium.relational.Table;
import io.debezium.relational.TableEditor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The effect of a statement that only adds or drops columns and secondary indexes. Such a statement
 * can be applied or undone by removing columns, without reading a column type from it.
 *
 * @param addsUnique whether it adds a unique key, which may become the table's key
 * @param dropsIndex whether it drops an index, which may have been the table's key
 */
record ColumnChange(
    List<String> added, List<String> dropped, boolean addsUnique, boolean dropsIndex) {
  static final ColumnChange NONE = new ColumnChange(List.of(), List.of(), false, false);

  /** Reads the clauses of an {@code ALTER TABLE}; empty if any of them may do something else. */
  static Optional<ColumnChange> parse(SqlTokens sql) {
    List<String> added = new ArrayList<>();
    List<String> dropped = new ArrayList<>();
    boolean addsUnique = false;
    boolean dropsIndex = false;
    do {
      if (sql.accept("ADD")) {
        if (sql.accept("CONSTRAINT") && !sql.at("UNIQUE", "PRIMARY", "FOREIGN", "CHECK", "IF")) {
          sql.skip();
        }
        if (!sql.at("INDEX", "KEY", "UNIQUE", "FULLTEXT", "SPATIAL", "FOREIGN", "CHECK")
            && !column(sql, added)) {
          return Optional.empty();
        }
      } else if (sql.accept("DROP")) {
        dropsIndex |= sql.at("INDEX", "KEY", "CONSTRAINT");
        if (!sql.at("INDEX", "KEY", "CONSTRAINT", "FOREIGN", "CHECK") && !column(sql, dropped)) {
          return Optional.empty();
        }
      } else if (!sql.at(
          "ALTER",
          "ALGORITHM",
          "LOCK",
          "FORCE",
          "COMMENT",
          "AUTO_INCREMENT",
          "ENABLE",
          "DISABLE")) {
        return Optional.empty();
      }
      while (!sql.atElementEnd()) {
        addsUnique |= sql.at("UNIQUE", "SERIAL");
        if (sql.at("PRIMARY", "`PRIMARY`", "VERSIONING", "CONVERT")) {
          return Optional.empty();
        }
        sql.skip();
      }
    } while (sql.accept(","));
    return Optional.of(new ColumnChange(added, dropped, addsUnique, dropsIndex));
  }

  private static boolean column(SqlTokens sql, List<String> names) {
    sql.accept("COLUMN");
    if (sql.at("(", "IF", "PRIMARY", "PARTITION", "SYSTEM", "PERIOD", "VECTOR")) {
      return false;
    }
    names.add(sql.name());
    return true;
  }

  /** Returns the table after the statement, if that follows from the table before it. */
  Optional<Table> apply(Table before) {
    return added.isEmpty() && !dropsIndex ? without(before, dropped) : Optional.empty();
  }

  /** Returns the table before the statement, if that follows from the table after it. */
  Optional<Table> undo(Table after, boolean hasPrimaryKey) {
    return dropped.isEmpty() && (hasPrimaryKey || !addsUnique)
        ? without(after, added)
        : Optional.empty();
  }

  private static Optional<Table> without(Table table, List<String> names) {
    TableEditor editor = table.edit();
    for (String name : names) {
      if (table.columnWithName(name) == null || table.isPrimaryKeyColumn(name)) {
        return Optional.empty();
      }
      editor.removeColumn(name);
    }
    return Optional.of(names.isEmpty() ? table : editor.create());
  }
}
