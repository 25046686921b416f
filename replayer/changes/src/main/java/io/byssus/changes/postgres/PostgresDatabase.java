package io.byssus.changes.postgres;

import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.database.Database;
import io.byssus.changes.database.DatabaseCheck;
import io.byssus.changes.database.TableReader;
import io.byssus.changes.database.UnmatchedEntries;
import io.byssus.keys.TableName;
import io.byssus.runtime.certs.TrustedCertificates;
import io.byssus.tables.TableSelection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.connect.errors.ConnectException;

/** A PostgreSQL database. Not thread-safe. */
public final class PostgresDatabase implements Database {
  private final Map<String, String> config;
  private final PostgresSettings settings;
  private final Catalog catalog;
  private final ReplicationSlot slot;

  /**
   * Why tables are left out, as of the last check and then as of the stream's position. The task
   * and the stream must agree on this, or a table could stay empty after its obstacle is gone.
   */
  private final Map<TableName, String> obstacles = new HashMap<>();

  private Set<TableName> captured = Set.of();

  /** The database that a connector's configuration names, with secrets resolved. */
  public PostgresDatabase(Map<String, String> config) {
    this.config = config;
    settings = new PostgresSettings(config);
    catalog = new Catalog(settings);
    slot = new ReplicationSlot(settings);
  }

  @Override
  public String name() {
    return settings.serverName();
  }

  @Override
  public DatabaseCheck check() {
    var result = new DatabaseCheck();
    try {
      settings.certificates().ifPresent(TrustedCertificates::sslContext);
    } catch (IllegalArgumentException e) {
      result.problems().add(e.getMessage());
      return result;
    }
    try (Session session = settings.connect()) {
      if (settings.existingPublication().isEmpty()) {
        // This comes first, because an upgraded server often has other problems, such as wal_level.
        GeneratedColumns.publish(session, settings.publicationName());
      }
      result.problems().addAll(ServerCheck.problems(session, settings));
      if (result.problems().isEmpty()) {
        Collection<TableDefinition> tables = catalog.tables(session).values();
        addTables(tables, result);
        result.warnOfShadowTables(catalog.selection().entries(), Catalog.names(session));
        long[] oids =
            tables.stream()
                .filter(t -> t.obstacle() == null)
                .mapToLong(TableDefinition::oid)
                .toArray();
        result
            .warnings()
            .addAll(GeneratedColumns.warnings(session, settings.publicationName(), oids));
        result.warnings().addAll(Catalog.inheritanceWarnings(session, tables));
        slot.foreignPublication(session).ifPresent(result.warnings()::add);
      }
    } catch (SQLException e) {
      result
          .problems()
          .add(
              settings.isUnreachable(e)
                  ? name() + DatabaseCheck.NO_CONNECTION + e.getMessage()
                  : settings.explain(e));
    }
    captured = Set.copyOf(result.tables().values());
    obstacles.clear();
    obstacles.putAll(result.leftOut());
    return result;
  }

  private void addTables(Collection<TableDefinition> tables, DatabaseCheck result) {
    for (TableDefinition table : tables) {
      result.columns().put(table.name(), table.numbered());
      if (table.obstacle() == null) {
        result.tables().put(table.name().toString(), table.name());
      } else {
        result.leftOut().put(table.name(), table.obstacle());
        if (table.obstacle().endsWith(Catalog.HIDDEN_KEY)) {
          result.problems().add(table.obstacle());
        }
      }
    }
    result.warnings().addAll(catalog.selection().unmatched(tables));
    result.warnings().addAll(unmatchedEntries(result));
    if (tables.isEmpty()) {
      result.problems().add(DatabaseCheck.NO_TABLES);
    }
  }

  @Override
  public List<String> unmatchedEntries(DatabaseCheck check) {
    return UnmatchedEntries.of(catalog.selection().entries(), config, check);
  }

  @Override
  public Optional<TableSelection> selection() {
    return Optional.of(catalog.selection().entries());
  }

  @Override
  public Optional<String> check(TableName table) {
    return Optional.ofNullable(obstacles.get(table));
  }

  @Override
  public List<TableName> dropped(Collection<TableName> tables) {
    // The check has found every selected table, whether the user may read it or not.
    return tables.stream().filter(t -> !captured.contains(t) && !obstacles.containsKey(t)).toList();
  }

  @Override
  public Optional<String> obstacle(Map<String, ?> offset) {
    try (Session session = settings.connect()) {
      return slot.obstacle(session, WalOffset.of(offset));
    } catch (SQLException e) {
      throw new ConnectException(settings.explain(e));
    }
  }

  @Override
  public Optional<String> denial(DatabaseCheck check, Set<TableName> tables) {
    return check.leftOut().entrySet().stream()
        .filter(table -> tables.contains(table.getKey()))
        .filter(
            table ->
                table.getValue().equals(Catalog.ROW_SECURITY)
                    || table.getValue().startsWith(ExistingPublication.UNREADABLE))
        .findFirst()
        .map(table -> table.getKey() + ": " + table.getValue());
  }

  @Override
  public ChangeStream stream() {
    return new PostgresStream(settings, captured, obstacles);
  }

  @Override
  public TableReader reader() {
    return new PostgresReader(settings);
  }

  /** Whether the generation's replication slot exists. */
  public boolean hasSlot() {
    try (Session session = settings.connect()) {
      return slot.state(session).isPresent();
    } catch (SQLException e) {
      throw new ConnectException(
          "replication slot %s was not checked: %s".formatted(slot.name(), settings.explain(e)));
    }
  }

  @Override
  public void remove() {
    try (Session session = settings.connect()) {
      slot.drop(session);
    } catch (SQLException e) {
      throw new ConnectException(
          "replication slot %s was not dropped: %s".formatted(slot.name(), settings.explain(e)));
    }
  }
}
