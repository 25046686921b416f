package io.byssus.changes.binlog;

import io.debezium.relational.Table;
import io.debezium.relational.TableEditor;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The effect of a statement that only adds, drops or modifies columns, secondary indexes,
 * constraints and table options. Its effect on the list of columns can be applied or undone by
 * removing columns, without reading a column type from it.
 */
record ColumnChange(
    List<String> added,
    List<String> dropped,
    List<ColumnDeclaration> modified,
    Set<Effect> effects) {
  /** What a statement may do apart from changing columns. */
  enum Effect {
    /** A unique key may become the table's key. */
    ADDS_UNIQUE,
    /** The dropped index may have been the table's key. */
    DROPS_INDEX,
    DROPS_FOREIGN_KEY,
    /** Adds a column with {@code FIRST} or {@code AFTER}. */
    PLACES_COLUMN,
    /**
     * Renames a column, which counts as dropped and added, or has {@code IF [NOT] EXISTS}. It
     * cannot be applied or undone.
     */
    INEXACT,
    /** Changes the default character set of later declarations. */
    SETS_CHARSET,
    /** Repartitions the table, or moves it to an engine that may not keep all rows and values. */
    MOVES_ROWS
  }

  static final ColumnChange NONE = of(Set.of());

  /** The general-purpose storage engines, in upper case. */
  static final List<String> ENGINES = List.of("INNODB", "MYISAM", "ARIA");

  private static final String[] OPTIONS =
      """
      ALGORITHM LOCK COMMENT AUTO_INCREMENT ROW_FORMAT KEY_BLOCK_SIZE AVG_ROW_LENGTH CHECKSUM
      PACK_KEYS STATS_AUTO_RECALC STATS_PERSISTENT STATS_SAMPLE_PAGES COMPRESSION ENCRYPTION
      ENCRYPTED PAGE_COMPRESSED PAGE_CHECKSUM\
      """
          .split("\\s", -1);

  /** Returns the change of a statement that affects no column. */
  static ColumnChange of(Set<Effect> effects) {
    return new ColumnChange(List.of(), List.of(), List.of(), effects);
  }

  /** Reads the clauses of an {@code ALTER TABLE}; empty if any of them may do something else. */
  static Optional<ColumnChange> parse(SqlTokens sql) {
    var change =
        new ColumnChange(
            new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), EnumSet.noneOf(Effect.class));
    if (!sql.accept("NOWAIT") && sql.accept("WAIT")) {
      sql.skip();
    }
    do {
      if (!change.clause(sql)) {
        return Optional.empty();
      }
      while (!sql.atElementEnd()) {
        if (sql.at("PRIMARY", "`PRIMARY`", "\"PRIMARY\"", "VERSIONING", "CONVERT")) {
          return Optional.empty();
        }
        change.note(sql.at("FIRST", "AFTER"), Effect.PLACES_COLUMN);
        change.note(sql.at("UNIQUE", "SERIAL"), Effect.ADDS_UNIQUE);
        change.note(sql.at("PARTITION", "PARTITIONING"), Effect.MOVES_ROWS);
        sql.skip();
      }
    } while (sql.accept(","));
    return Optional.of(change);
  }

  /** Reads the start of a clause; returns false if it is of an unknown kind. */
  private boolean clause(SqlTokens sql) {
    if (sql.accept("ADD")) {
      if (sql.accept("CONSTRAINT") && !sql.at("UNIQUE", "PRIMARY", "FOREIGN", "CHECK", "IF")) {
        sql.skip();
      }
      return sql.at("INDEX", "KEY", "UNIQUE", "FULLTEXT", "SPATIAL", "FOREIGN", "CHECK")
          || column(sql).map(added::add).isPresent();
    }
    if (sql.accept("DROP")) {
      note(sql.at("INDEX", "KEY", "CONSTRAINT"), Effect.DROPS_INDEX);
      note(sql.at("FOREIGN", "CONSTRAINT"), Effect.DROPS_FOREIGN_KEY);
      return sql.at("INDEX", "KEY", "CONSTRAINT", "FOREIGN", "CHECK")
          || column(sql).map(dropped::add).isPresent();
    }
    if (sql.at("MODIFY", "CHANGE")) {
      boolean repeatsName = sql.keyword().equals("CHANGE");
      Optional<String> old = column(sql);
      String name = repeatsName ? sql.name() : old.orElse("");
      Optional<ColumnDeclaration> declaration =
          old.flatMap(any -> ColumnDeclaration.parse(name, sql));
      // A unique key serves as the table's key once its columns are NOT NULL.
      note(declaration.filter(d -> d.notNull() || d.isComputed()).isPresent(), Effect.ADDS_UNIQUE);
      declaration.ifPresent(
          found -> {
            if (old.get().equals(name) && !has(Effect.INEXACT)) {
              modified.add(found);
            } else {
              rename(old.get(), name);
            }
          });
      return declaration.isPresent();
    }
    if (sql.accept("RENAME", "COLUMN")) {
      Optional<String> old = column(sql).filter(any -> sql.accept("TO"));
      old.ifPresent(name -> rename(name, sql.name()));
      return old.isPresent();
    }
    return sql.at("ALTER", "FORCE", "ENABLE", "DISABLE")
        || sql.accept("RENAME", "INDEX")
        || sql.accept("RENAME", "KEY")
        || options(sql);
  }

  /** Reads table options, which need no commas between them. */
  private boolean options(SqlTokens sql) {
    while (!sql.atElementEnd()) {
      sql.accept("DEFAULT");
      boolean charset = sql.accept("CHARACTER") || sql.at("CHARSET", "COLLATE");
      boolean engine = sql.at("ENGINE");
      if (!charset && !engine && !sql.at(OPTIONS)) {
        return false;
      }
      sql.skip();
      sql.accept("=");
      String value = sql.name();
      note(charset, Effect.SETS_CHARSET);
      note(engine && ENGINES.stream().noneMatch(value::equalsIgnoreCase), Effect.MOVES_ROWS);
    }
    return true;
  }

  private void note(boolean applies, Effect effect) {
    if (applies) {
      effects.add(effect);
    }
  }

  private void rename(String from, String to) {
    dropped.add(from);
    added.add(to);
    effects.add(Effect.INEXACT);
  }

  private Optional<String> column(SqlTokens sql) {
    sql.accept("COLUMN");
    note(sql.accept("IF", "EXISTS") || sql.accept("IF", "NOT", "EXISTS"), Effect.INEXACT);
    return sql.at("(", "IF", "PRIMARY", "PARTITION", "SYSTEM", "PERIOD", "VECTOR")
        ? Optional.empty()
        : Optional.of(sql.name());
  }

  boolean has(Effect effect) {
    return effects.contains(effect);
  }

  /** The new declaration of a column, if the statement modifies it. */
  Optional<ColumnDeclaration> declaration(String column) {
    return modified.stream().filter(d -> d.name().equalsIgnoreCase(column)).findFirst();
  }

  boolean affectsColumns() {
    return !added.isEmpty() || !dropped.isEmpty() || !modified.isEmpty();
  }

  boolean addsOrDrops(String column) {
    return added.stream().anyMatch(column::equalsIgnoreCase)
        || dropped.stream().anyMatch(column::equalsIgnoreCase);
  }

  /**
   * Returns the columns and the key after the statement, if they follow from the table before it.
   * Modified columns keep their old types.
   */
  Optional<Table> apply(Table before, boolean hasPrimaryKey) {
    return added.isEmpty() && !has(Effect.INEXACT) && (hasPrimaryKey || !has(Effect.DROPS_INDEX))
        ? without(before, dropped)
        : Optional.empty();
  }

  /**
   * Returns the columns and the key before the statement, if they follow from the table after it.
   * Modified columns keep their new types.
   */
  Optional<Table> undo(Table after, boolean hasPrimaryKey) {
    return dropped.isEmpty() && !has(Effect.INEXACT) && (hasPrimaryKey || !has(Effect.ADDS_UNIQUE))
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
