package io.byssus.changes.postgres;

import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tracks the transactions that may have written to a table before it joined the publication. The
 * stream omits those writes, so the table's snapshot must start after the transactions have ended.
 * Takes no lock on the table. Not thread-safe.
 */
final class OpenWriters {
  /** The open transactions, including prepared ones, that have a write lock on some tables. */
  private static final String WRITERS =
      """
      WITH locks AS MATERIALIZED (SELECT * FROM pg_locks WHERE granted)
      SELECT DISTINCT own.transactionid::text FROM locks own JOIN locks held USING (virtualtransaction)
      WHERE own.locktype = 'transactionid' AND own.mode = 'ExclusiveLock'
        AND held.mode = 'RowExclusiveLock' AND held.relation = ANY (?::oid[])
        AND held.database = (SELECT oid FROM pg_database WHERE datname = current_database())
      """;

  /** A subtransaction can end before its parent, which is then still in the list. */
  private static final String OPEN =
      """
      SELECT concat('transaction ', transactionid, ' (process ' || pid || ')') FROM pg_locks
      WHERE granted AND mode = 'ExclusiveLock' AND transactionid::text = ANY (?::text[])
      """;

  private record Writers(String version, List<String> transactions) {}

  private final Map<Long, Writers> tables = new HashMap<>();

  /**
   * Describes a writer that has been open since the first call for this version of the table. The
   * table must have been in the publication before that call.
   */
  Optional<String> find(Session session, TableDefinition table) throws SQLException {
    Writers writers = tables.get(table.oid());
    if (writers == null || !writers.version.equals(table.version())) {
      long[] relations =
          Stream.concat(Stream.of(table.oid()), table.partitions().keySet().stream())
              .mapToLong(Long::longValue)
              .toArray();
      writers =
          new Writers(
              table.version(), session.query(WRITERS, row -> row.getString(1), (Object) relations));
      tables.put(table.oid(), writers);
    }
    if (writers.transactions.isEmpty()) {
      return Optional.empty();
    }
    String open = session.text(OPEN, (Object) writers.transactions.toArray(String[]::new));
    if (open == null) {
      tables.put(table.oid(), new Writers(table.version(), List.of()));
    }
    return Optional.ofNullable(open);
  }

  /** Makes the next {@link #find} for a table list its writers again. */
  void forget(TableDefinition table) {
    tables.remove(table.oid());
  }

  /** Forgets all other tables. */
  void retain(Collection<TableDefinition> existing) {
    tables
        .keySet()
        .retainAll(existing.stream().map(TableDefinition::oid).collect(Collectors.toSet()));
  }
}
