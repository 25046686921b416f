package io.byssus.changes.postgres;

import io.byssus.tables.TableName;
import java.util.List;
import java.util.Set;

/**
 * A table as the catalog describes it at one moment.
 *
 * @param columns all columns, including those that are not captured
 * @param key the columns of the replica identity in index order; empty if there is none
 * @param partitions the OIDs of all partitions at any depth
 * @param fullIdentity whether the table and all partitions have {@code REPLICA IDENTITY FULL}
 * @param published whether the table is in the source's publication
 * @param obstacle why the table cannot be captured; null if it can
 * @param version differs after any DDL that may have changed the rows or their text, even if later
 *     DDL has restored the earlier definition
 */
record TableDefinition(
    long oid,
    TableName name,
    boolean partitioned,
    List<Column> columns,
    List<KeyColumn> key,
    Set<Long> partitions,
    boolean fullIdentity,
    boolean published,
    String obstacle,
    String version) {

  record Column(String name, ValueType type, boolean generated) {}

  /**
   * A column of the key.
   *
   * @param sqlType the base type as SQL, without a length
   * @param operatorSchema the schema of the comparison operators of the key's index, as SQL
   */
  record KeyColumn(String name, ValueType type, String sqlType, String operatorSchema) {}

  boolean isCaptured() {
    return obstacle == null && published;
  }

  List<String> keyNames() {
    return key.stream().map(KeyColumn::name).toList();
  }

  /** The table in SQL. A table that inherits from this one is captured separately. */
  String sql() {
    return (partitioned ? "" : "ONLY ") + Session.identifier(name);
  }
}
