package io.byssus.changes.binlog;

import io.debezium.relational.TableId;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Finds the tables that the names in logged statements refer to. */
final class TableNames {
  private final ExactSchema schema;
  private final Supplier<ExactConnection> connections;

  TableNames(ExactSchema schema, Supplier<ExactConnection> connections) {
    this.schema = schema;
    this.connections = connections;
  }

  /** The captured tables that a statement affects. */
  Set<TableId> captured(LoggedStatement statement) {
    Set<TableId> tables = new LinkedHashSet<>();
    statement.tables().stream().filter(schema::isSelected).map(this::spelled).forEach(tables::add);
    schema.tableIds().stream()
        .filter(id -> statement.affects(id, schema.ignoresCase()))
        .forEach(tables::add);
    return tables;
  }

  /** Returns a name in the letter case in which the server stores it. */
  TableId spelled(TableId id) {
    if (!schema.ignoresCase()) {
      return id;
    }
    Predicate<TableId> same = other -> other.toString().equalsIgnoreCase(id.toString());
    Optional<TableId> found = schema.tableIds().stream().filter(same).findFirst();
    try {
      return found.isPresent() ? found.get() : list().stream().filter(same).findFirst().orElse(id);
    } catch (SQLException e) {
      throw new IllegalStateException("the list of tables cannot be read", e);
    }
  }

  /** The tables that the catalog has now. */
  List<TableId> list() throws SQLException {
    try (ExactConnection connection = connections.get();
        Statement session = connection.connection().createStatement()) {
      return Catalog.tables(session);
    }
  }
}
