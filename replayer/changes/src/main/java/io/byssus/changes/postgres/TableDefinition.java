package io.byssus.changes.postgres;

import io.byssus.changes.database.ColumnNotice;
import io.byssus.keys.TableName;
import io.byssus.tables.StaleColumns;
import io.byssus.tables.postgres.PostgresType;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * A table as the catalog describes it at one moment.
 *
 * @param columns all columns, including those that are not captured
 * @param numbered the names of the columns by their numbers, which a rename does not change
 * @param key the columns of the replica identity in index order; empty if there is none
 * @param partitions the versions of all partitions at any depth, by their OIDs
 * @param file changes when an unpartitioned table is truncated or rewritten
 * @param membership identifies the table's entry in the source's publication; empty if it has none
 * @param obstacle why the table cannot be captured; null if it can
 * @param content shows whether DDL that changed the version has kept all captured values
 * @param version differs after any DDL that may have changed the rows or their text, even if later
 *     DDL has restored the earlier definition
 */
record TableDefinition(
    long oid,
    TableName name,
    boolean partitioned,
    List<Column> columns,
    ColumnNotice.Columns numbered,
    List<KeyColumn> key,
    Map<Long, String> partitions,
    long file,
    String membership,
    String obstacle,
    TableContent content,
    String version) {

  record Column(String name, PostgresType type, boolean generated) {}

  /**
   * A column of the key.
   *
   * @param sqlType the base type as SQL, without a length
   */
  record KeyColumn(String name, PostgresType type, String sqlType, KeyOrder order) {}

  boolean published() {
    return !membership.isEmpty();
  }

  /** Differs once the table was replaced, published again, or given other partitions. */
  String origin() {
    return Catalog.version(oid + "|" + membership + new TreeSet<>(partitions.keySet()));
  }

  boolean isCaptured() {
    return obstacle == null && published();
  }

  /** Whether the DDL between two definitions, in either order, has kept all captured values. */
  boolean hasVersionOf(TableDefinition other) {
    return partitions.equals(other.partitions)
        && (isContainedIn(other) || other.isContainedIn(this));
  }

  /** Whether a later definition has the same captured values, apart from new partitions. */
  boolean isContainedIn(TableDefinition later) {
    return content.fingerprint().isKeptBy(later.content)
        && later.partitions.entrySet().containsAll(partitions.entrySet());
  }

  /** What the DDL up to a later definition has made stale; see {@link TableContent#staleUnder}. */
  StaleColumns staleUnder(TableDefinition later, Set<String> displaced) {
    StaleColumns stale = content.staleUnder(later.content, displaced);
    return partitions.equals(later.partitions) && Collections.disjoint(stale.names(), keyNames())
        ? stale
        : StaleColumns.ALL;
  }

  List<String> keyNames() {
    return key.stream().map(KeyColumn::name).toList();
  }

  /** The table in SQL. A table that inherits from this one is captured separately. */
  String sql() {
    return (partitioned ? "" : "ONLY ") + Session.identifier(name);
  }
}
