package io.byssus.changes.binlog;

import io.byssus.changes.binlog.Cascades.Path;
import io.byssus.changes.columns.ColumnTypes;
import io.byssus.keys.RowKey;
import io.debezium.relational.Column;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import java.io.Serializable;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Reports the rows that a cascade may have changed. If the foreign keys lead from a column of the
 * parent to the first key column of the child, these are the rows with the parent's values as their
 * partition keys. Otherwise they are all rows.
 */
final class CascadedRows {
  /** Keeps a request with the maximum number of keys below the size limit of a record. */
  private static final int MAX_KEY_BYTES = 128;

  /**
   * The changed rows of a parent table.
   *
   * @param rows the states before and after each change
   */
  record Parents(Table table, List<Serializable[]> rows) {}

  private final TableTracker tracker;
  private final ChangeOutput out;

  CascadedRows(TableTracker tracker, ChangeOutput out) {
    this.tracker = tracker;
    this.out = out;
  }

  /**
   * Reports the rows at the end of a path.
   *
   * @param parents empty if the changed rows could not be decoded
   * @param cause the change of the parent, for users
   */
  void report(Path path, Optional<Parents> parents, String cause) throws InterruptedException {
    TableId child = path.key().child();
    if (!tracker.isCaptured(child)) {
      return;
    }
    String reason =
        "%s at %s may have cascaded to this table by foreign key %s, and the binlog does not record cascaded changes"
            .formatted(cause, out.where(), path.key().name());
    Optional<Set<String>> keys = parents.flatMap(known -> partitionKeys(path, known));
    if (keys.isPresent()) {
      out.suspectRows(child, List.copyOf(keys.get()), reason);
    } else {
      out.suspect(child, reason);
    }
  }

  private Optional<Set<String>> partitionKeys(Path path, Parents parents) {
    TableId child = path.key().child();
    Optional<Column> first =
        tracker.known(child).flatMap(t -> t.primaryKeyColumns().stream().findFirst());
    Optional<Column> origin =
        first.flatMap(c -> path.origin(c.name())).map(parents.table::columnWithName);
    if (origin.isEmpty() || !hasSameText(origin.get(), first.get(), child)) {
      return Optional.empty();
    }
    Function<Object, String> text = out.keyText(first.get());
    Set<String> keys = new LinkedHashSet<>();
    for (Serializable[] row : parents.rows) {
      Serializable value = row[origin.get().position() - 1];
      if (value != null) {
        RowKey key = RowKey.of(List.of(text.apply(value)));
        if (key.bytes() > MAX_KEY_BYTES) {
          return Optional.empty();
        }
        keys.add(key.partitionKey());
      }
    }
    return Optional.of(keys);
  }

  /**
   * Whether values of two columns that compare equal have the same text. Under most collations, the
   * child {@code 'A '} refers to the parent {@code 'a'}, and its deleted rows would not be found.
   */
  private boolean hasSameText(Column parent, Column column, TableId child) {
    if (!parent.typeName().equals(column.typeName())) {
      return false;
    }
    String collation = tracker.newest(child).map(d -> d.collation(column.name())).orElse("");
    return switch (ColumnTypes.of(column)) {
      case TINYINT, SMALLINT, MEDIUMINT, INT, BIGINT, DATE, UUID, BLOB -> true;
      case DECIMAL, BINARY, DATETIME, TIMESTAMP, TIME, YEAR ->
          parent.length() == column.length() && parent.scale().equals(column.scale());
      // A CHAR has no trailing spaces; a VARCHAR needs a collation that does not ignore them.
      case TEXT ->
          Objects.equals(parent.charsetName(), column.charsetName())
              && collation.matches("(ascii|latin1|utf8\\w*?)_(nopad_|0900_)?bin")
              && (column.typeName().equals("CHAR") || collation.matches(".*_(nopad|0900)_bin"));
      default -> false;
    };
  }
}
