package io.byssus.changes.postgres;

import com.google.common.collect.ImmutableMap;
import io.byssus.keys.TableName;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds DDL that the stream has not reported yet. It has no event, so the changes that follow it in
 * other tables would otherwise pass for a whole commit. A definition is read only if a cheap query
 * shows new catalog rows. Not thread-safe.
 */
final class UnreportedDdl {
  private static final String STAMPS =
      """
      SELECT c.oid, concat_ws(' ', c.xmin, c.relfilenode, c.relnamespace::regnamespace,
        (SELECT sum(xmin::text::bigint) FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0),
        (SELECT sum(indexrelid::bigint) FROM pg_index WHERE indrelid = c.oid),
        (SELECT sum(oid::bigint) FROM pg_publication_rel WHERE prrelid = c.oid),
        (SELECT sum(oid::bigint) FROM pg_publication_namespace),
        (SELECT sum(xmin::text::bigint) FROM pg_enum),
        (WITH RECURSIVE used (oid) AS (
           SELECT atttypid FROM pg_attribute WHERE attrelid = c.oid AND atttypid >= 16384
           UNION SELECT nested.oid FROM used JOIN pg_type t USING (oid), LATERAL (
             VALUES (t.typbasetype), (t.typelem)
             UNION ALL SELECT atttypid FROM pg_attribute WHERE attrelid = t.typrelid
             UNION ALL SELECT rngsubtype FROM pg_range WHERE t.oid IN (rngtypid, rngmultitypid))
             AS nested (oid) WHERE nested.oid >= 16384)
         SELECT sum(a.xmin::text::bigint)
         FROM used JOIN pg_type t USING (oid) JOIN pg_attribute a ON attrelid = t.typrelid),
        (WITH RECURSIVE tree (oid) AS (SELECT c.oid WHERE c.relkind = 'p'
           UNION ALL SELECT inhrelid FROM tree, pg_inherits WHERE inhparent = tree.oid)
         SELECT sum((SELECT xmin::text::bigint FROM pg_class p WHERE p.oid = tree.oid)) FROM tree))
      FROM pg_class c WHERE c.oid = ANY (?::oid[])
      """;

  /** A definition that was current while its table had a stamp. */
  private record Current(TableDefinition table, String stamp) {}

  private final Catalog catalog;
  private final Map<TableName, Current> verified = new HashMap<>();

  UnreportedDdl(Catalog catalog) {
    this.catalog = catalog;
  }

  /**
   * Returns those of some tables that were created, or whose captured values may have changed,
   * without the tracker having found that.
   */
  Set<TableName> find(Session session, TableTracker tracker, Collection<TableName> names)
      throws SQLException {
    Set<TableName> found = new HashSet<>();
    List<TableDefinition> tables = new ArrayList<>();
    for (TableName name : names) {
      if (tracker.isSkipping(name)) {
        continue;
      }
      if (tracker.definition(name) != null) {
        tables.add(tracker.definition(name));
      } else if (!tracker.exists(name)
          && catalog.selection().selects(name)
          && catalog.table(session, name).isPresent()) {
        // It may replace a dropped or renamed table, whose topic is empty.
        found.add(name);
      }
    }
    long[] oids = tables.stream().mapToLong(TableDefinition::oid).distinct().toArray();
    Map<Long, String> stamps =
        ImmutableMap.copyOf(
            session.query(
                STAMPS, row -> Map.entry(row.getLong(1), row.getString(2)), (Object) oids));
    for (TableDefinition table : tables) {
      var current = new Current(table, stamps.getOrDefault(table.oid(), ""));
      if (current.equals(verified.get(table.name()))
          || catalog.isNow(session, table, table::hasVersionOf)) {
        verified.put(table.name(), current);
      } else {
        found.add(table.name());
      }
    }
    return found;
  }
}
