package io.byssus.changes.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Strings;
import io.byssus.changes.database.ColumnNotice;
import io.byssus.changes.database.DatabaseCheck;
import io.byssus.changes.postgres.TableDefinition.Column;
import io.byssus.changes.postgres.TableDefinition.KeyColumn;
import io.byssus.keys.TableName;
import io.byssus.model.XxHash64;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.postgres.PostgresKey;
import io.byssus.tables.postgres.PostgresType;
import java.sql.Array;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Reads table definitions. It locks no table for that, so that DDL never blocks it. */
final class Catalog {
  static final String HIDDEN_KEY = "remove it from 'leaveOutColumns' and 'maskColumns'";

  static final String ROW_SECURITY =
      "row-level security hides rows from the capture user; give that user BYPASSRLS";

  private static final String NO_KEY =
      DatabaseCheck.NO_KEY
          + ", or set REPLICA IDENTITY FULL if it has a unique index of NOT NULL columns";

  /** OIDs below 16384 belong to the system. */
  private static final String TABLES =
      """
      SELECT c.oid, n.nspname, c.relname FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
      WHERE c.oid >= 16384 AND relkind IN ('r', 'p') AND NOT relispartition AND relpersistence <> 't'
      """;

  /**
   * The {@code xmin} of a catalog row changes with each update. So the versions reveal a rewrite
   * with {@code ALTER COLUMN TYPE}, a renamed enum value, and a partition that was attached again.
   * The truncation of a partition has no message; it changes the partition's file. A table that
   * leaves a published schema and returns has a new row in {@code pg_depend}.
   */
  private static final String DEFINITIONS =
      """
      SELECT c.oid, n.nspname, c.relname, c.relkind = 'p' AS partitioned, c.relreplident,
        c.relfilenode, c.relpersistence, pg_has_role(c.relowner, 'USAGE') AS owned, c.relowner::regrole AS owner,
        (SELECT rolsuper FROM pg_roles WHERE oid = c.relowner) AS superuser_owns,
        row_security_active(c.oid) AS filtered, published.oid AS published, pubviaroot,
        has_table_privilege(c.oid, 'SELECT') AND has_schema_privilege(n.oid, 'USAGE') AS readable,
        has_schema_privilege(n.oid, 'USAGE') AS schema_usable, quote_ident(current_user) AS role,
        to_jsonb(pub) ->> 'pubgencols' = 'n' AS omits_generated,
        listed.prqual IS NOT NULL AS row_filter,
        (SELECT array_agg(attname::text) FROM pg_attribute
          WHERE attrelid = c.oid AND attnum = ANY (listed.prattrs)) AS column_list,
        key.indisprimary OR key.indisreplident AS key_is_identity,
        ARRAY(SELECT CASE WHEN attisdropped THEN '' ELSE attname::text END FROM pg_attribute
          WHERE attrelid = c.oid AND attnum > 0 ORDER BY attnum) AS numbered,
        columns.*, parts.*, key.indimmediate,
        concat_ws('|', c.oid, published.oid, column_versions, type_versions, key_version) AS versions,
        key_version, type_members, %s
      FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
      LEFT JOIN pg_publication pub ON pubname = ?
      LEFT JOIN pg_publication_rel listed ON prrelid = c.oid AND prpubid = pub.oid
      LEFT JOIN pg_publication_namespace whole ON pnnspid = n.oid AND pnpubid = pub.oid
      LEFT JOIN pg_index key ON key.indexrelid = %s,
      LATERAL (
        SELECT CASE WHEN puballtables THEN 'all'
          WHEN whole.oid IS NOT NULL THEN concat(whole.oid, ':', (SELECT min(xmin::text) FROM pg_depend
            WHERE classid = 'pg_class'::regclass AND objid = c.oid
              AND refclassid = 'pg_namespace'::regclass))
          WHEN listed.prqual IS NULL THEN listed.oid::text END AS oid) AS published,
      LATERAL (
        SELECT string_agg(attnum || ':' || a.xmin, ',' ORDER BY attnum) AS column_versions,
          array_agg(ARRAY[attname::text, base::text, attgenerated::text, format_type(base, -1),
            position::text] || CASE WHEN position IS NULL THEN array_fill(''::text, '{5}')
              ELSE %s END ORDER BY attnum)
            FILTER (WHERE NOT attisdropped) AS columns
        FROM pg_attribute a, LATERAL (
          SELECT nullif(least(array_position(key.indkey::int2[], attnum), key.indnkeyatts),
              key.indnkeyatts) AS position,
            (WITH RECURSIVE types (oid) AS (SELECT atttypid UNION ALL
                SELECT typbasetype FROM types JOIN pg_type USING (oid) WHERE typtype = 'd')
              SELECT oid FROM types JOIN pg_type USING (oid) WHERE typtype <> 'd') AS base
          OFFSET 0) AS details
        WHERE attrelid = c.oid AND attnum > 0) AS columns,
      LATERAL (
        WITH RECURSIVE tree (oid, version) AS (
          SELECT inhrelid, xmin::text FROM pg_inherits WHERE inhparent = c.oid AND c.relkind = 'p'
          UNION ALL SELECT inhrelid, i.xmin::text FROM tree, pg_inherits i WHERE inhparent = tree.oid)
        SELECT array_agg(ARRAY[p.oid::text, version || ':' || p.relfilenode]) AS partitions,
          coalesce(bool_or(p.relpersistence <> 'p'), false) AS unlogged_part,
          coalesce(string_agg(DISTINCT p.relreplident::text, ''), '') AS part_identities
        FROM tree JOIN pg_class p USING (oid)) AS parts,
      LATERAL (
        SELECT coalesce(min(oid), key.indexrelid) AS key_version FROM pg_constraint
        WHERE conrelid = c.oid AND conindid = key.indexrelid AND contype IN ('p', 'u')) AS keys,
      LATERAL (
        WITH RECURSIVE used (number, oid) AS (
          SELECT attnum, atttypid FROM pg_attribute WHERE attrelid = c.oid AND atttypid >= 16384
          UNION SELECT number, nested.oid FROM used JOIN pg_type t USING (oid), LATERAL (
            VALUES (t.typbasetype), (t.typelem)
            UNION ALL SELECT atttypid FROM pg_attribute WHERE attrelid = t.typrelid
            UNION ALL SELECT rngsubtype FROM pg_range WHERE t.oid IN (rngtypid, rngmultitypid))
            AS nested (oid) WHERE nested.oid >= 16384)
        SELECT string_agg(DISTINCT version, ',' ORDER BY version) AS type_versions,
          array_agg(ARRAY[number::text, t.oid::text, version, label] ORDER BY version) AS type_members
        FROM used JOIN pg_type t USING (oid), LATERAL (
          SELECT e.oid || ':' || e.xmin, enumlabel::text FROM pg_enum e WHERE enumtypid = t.oid
          UNION ALL SELECT attrelid || '.' || attnum || ':' || a.xmin, NULL FROM pg_attribute a
            WHERE attrelid = t.typrelid) AS members (version, label)) AS types
      WHERE c.oid = ANY (?::oid[]) AND NOT c.relispartition ORDER BY n.nspname, c.relname
      """
          .formatted(TableContent.SQL, PostgresKey.INDEX, KeyOrder.SQL);

  private static final String INHERITING =
      """
      SELECT inhparent, min(inhrelid::regclass::text), count(*) FROM pg_inherits
      JOIN pg_class c ON c.oid = inhrelid WHERE NOT relispartition GROUP BY inhparent
      """;

  private final Selection selection;
  private final String publication;
  private final Optional<ExistingPublication> existing;
  private final ChangeTopics topics;

  Catalog(PostgresSettings settings) {
    selection = settings.selection();
    publication = settings.publicationName();
    existing = settings.existingPublication();
    topics = settings.topics();
  }

  Selection selection() {
    return selection;
  }

  /** The selected tables, whether they can be captured or not. */
  Map<TableName, TableDefinition> tables(Session session) throws SQLException {
    record Listed(long oid, TableName name) {}
    long[] oids =
        session.query(TABLES, row -> new Listed(row.getLong("oid"), name(row))).stream()
            .filter(table -> selection.selects(table.name))
            .mapToLong(Listed::oid)
            .toArray();
    Map<TableName, TableDefinition> tables = new LinkedHashMap<>();
    for (TableDefinition table : definitions(session, oids)) {
      // It may have been renamed between the two queries.
      if (selection.selects(table.name())) {
        tables.put(table.name(), table);
      }
    }
    return tables;
  }

  /** The names of all tables, selected or not. */
  static List<TableName> names(Session session) throws SQLException {
    return session.query(TABLES, Catalog::name);
  }

  Optional<TableDefinition> table(Session session, TableName name) throws SQLException {
    String oid =
        session.text(TABLES + " AND nspname = ? AND relname = ?", name.database(), name.table());
    return oid == null ? Optional.empty() : table(session, Long.parseLong(oid));
  }

  Optional<TableDefinition> table(Session session, long oid) throws SQLException {
    return definitions(session, new long[] {oid}).stream().findFirst();
  }

  /** Returns a warning for each of these tables that other tables inherit from. */
  static List<String> inheritanceWarnings(Session session, Collection<TableDefinition> tables)
      throws SQLException {
    record Parent(long oid, String child, int children) {}
    List<String> warnings = new ArrayList<>();
    for (Parent parent :
        session.query(INHERITING, r -> new Parent(r.getLong(1), r.getString(2), r.getInt(3)))) {
      for (TableDefinition table : tables) {
        if (table.oid() == parent.oid) {
          warnings.add(
              "%s is captured without the rows of the tables that inherit from it (%d, such as %s); each of those is captured separately if 'tables' selects it"
                  .formatted(table.name(), parent.children, parent.child));
        }
      }
    }
    return warnings;
  }

  /** Whether the current definition of a table meets a condition. */
  boolean isNow(Session session, TableDefinition table, Predicate<TableDefinition> condition)
      throws SQLException {
    return table(session, table.oid()).filter(condition).isPresent();
  }

  /**
   * Whether an administrator has changed a table's entry in the publication since its definition.
   */
  boolean isRepublished(Session session, TableDefinition table) throws SQLException {
    return existing.isPresent()
        && isNow(session, table, now -> !now.membership().equals(table.membership()));
  }

  /** Returns those of some tables whose file is empty; none if one of them is locked. */
  static Set<Long> emptyTables(Session session, List<Long> oids) throws SQLException {
    try {
      return Set.copyOf(
          session.query(
              "SELECT oid FROM unnest(?::oid[]) AS oid WHERE pg_relation_size(oid) = 0",
              row -> row.getLong(1),
              (Object) oids.stream().mapToLong(Long::longValue).toArray()));
    } catch (SQLException e) {
      if (Session.isLockTimeout(e)) {
        return Set.of();
      }
      throw e;
    }
  }

  private List<TableDefinition> definitions(Session session, long[] oids) throws SQLException {
    return session.query(DEFINITIONS, this::definition, publication, oids);
  }

  private TableDefinition definition(ResultSet row) throws SQLException {
    TableName name = name(row);
    List<Column> columns = new ArrayList<>();
    List<String> types = new ArrayList<>();
    var key = new TreeMap<Integer, KeyColumn>();
    boolean virtual = false;
    String keyObstacle = null;
    for (Object element : elements(row.getArray("columns"))) {
      var fields = (String[]) element;
      var column =
          new Column(fields[0], PostgresType.of(Long.parseLong(fields[1])), !fields[2].isEmpty());
      columns.add(column);
      types.add(fields[1]);
      virtual |= fields[2].equals("v");
      if (fields[4] != null) {
        key.put(
            Integer.valueOf(fields[4]),
            new KeyColumn(column.name(), column.type(), fields[3], KeyOrder.of(fields, 5)));
        keyObstacle = keyObstacle == null ? keyObstacle(row, name, column) : keyObstacle;
      }
    }
    String identities = row.getString("relreplident") + row.getString("part_identities");
    String obstacle = key.isEmpty() ? NO_KEY : obstacle(row, identities, virtual);
    obstacle = obstacle == null ? keyObstacle : obstacle;
    obstacle = obstacle == null ? publicationObstacle(row, name, columns, identities) : obstacle;
    if (obstacle == null) {
      List<String> keyNames = key.values().stream().map(KeyColumn::name).toList();
      obstacle = DatabaseCheck.unsupportedName(topics, name, keyNames).orElse(null);
    }
    var partitions = new TreeMap<Long, String>();
    for (Object element : elements(row.getArray("partitions"))) {
      var fields = (String[]) element;
      partitions.put(Long.valueOf(fields[0]), fields[1]);
    }
    String rootVersion = name + row.getString("versions");
    return new TableDefinition(
        row.getLong("oid"),
        name,
        row.getBoolean("partitioned"),
        List.copyOf(columns),
        new ColumnNotice.Columns(
            row.getString("oid"), List.of((String[]) row.getArray("numbered").getArray())),
        List.copyOf(key.values()),
        Map.copyOf(partitions),
        row.getLong("relfilenode"),
        Strings.nullToEmpty(row.getString("published")),
        obstacle,
        TableContent.of(
            row, name + "|" + obstacle + "|", columns, types, c -> !selection.leavesOut(name, c)),
        version(obstacle == null ? rootVersion + partitions : obstacle));
  }

  /** The version of a table that has this obstacle, or these catalog rows. */
  static String version(String text) {
    return Long.toHexString(XxHash64.hash(text.getBytes(UTF_8), 0));
  }

  private String keyObstacle(ResultSet row, TableName table, Column column) throws SQLException {
    if (selection.leavesOut(table, column.name()) || selection.masks(table, column.name())) {
      String step = row.getBoolean("key_is_identity") ? HIDDEN_KEY : "add a primary key";
      return "%s.%s is a key column and cannot be hidden; %s".formatted(table, column.name(), step);
    }
    return column.generated()
        ? "its key contains the generated column %s; use a key of ordinary columns"
            .formatted(column.name())
        : null;
  }

  /** In the first four cases, the application's updates could fail if the table were published. */
  private String obstacle(ResultSet row, String identities, boolean virtual) throws SQLException {
    if (identities.contains("n") || (row.getBoolean("partitioned") && identities.contains("i"))) {
      return "its replica identity, or that of a partition, is not supported; set REPLICA IDENTITY"
          + " DEFAULT or FULL with ALTER TABLE";
    }
    // A new partition has the default replica identity, whatever its parent has.
    if (row.getBoolean("partitioned")
        && !row.getBoolean("key_is_identity")
        && (existing.isEmpty() || identities.contains("d"))) {
      return "it is partitioned and has no primary key, so a partition can lack a replica identity;"
          + " add a primary key"
          + (existing.isEmpty() ? "" : ", or set REPLICA IDENTITY FULL on every partition");
    }
    if (!row.getBoolean("indimmediate")) {
      return "its primary key is DEFERRABLE; create the key again as NOT DEFERRABLE";
    }
    if (virtual && identities.contains("f")) {
      return "it has a virtual generated column and REPLICA IDENTITY FULL; set REPLICA IDENTITY"
          + " DEFAULT with ALTER TABLE";
    }
    if (!row.getString("relpersistence").equals("p") || row.getBoolean("unlogged_part")) {
      return "it is unlogged, or has an unlogged partition; execute ALTER TABLE ... SET LOGGED";
    }
    if (row.getBoolean("filtered")) {
      return ROW_SECURITY;
    }
    return null;
  }

  private String publicationObstacle(
      ResultSet row, TableName table, List<Column> columns, String identities) throws SQLException {
    if (existing.isPresent()) {
      List<Column> captured =
          columns.stream().filter(column -> !selection.leavesOut(table, column.name())).toList();
      return existing
          .get()
          .gap(
              row,
              table,
              captured,
              identities.contains("f") && columns.stream().anyMatch(Column::generated));
    }
    if (row.getString("published") != null) {
      return null;
    }
    if (!row.getBoolean("owned")) {
      // A member of a superuser role can become a superuser. A change of owner is unsafe too: an
      // owner bypasses row-level security, and foreign keys are checked with its rights.
      return "only its owner can add it to a publication; "
          + (row.getBoolean("superuser_owns")
              ? "the owner is a superuser, so " + ExistingPublication.USE_NEW
              : "GRANT %s TO the capture user".formatted(row.getString("owner")));
    }
    return row.getBoolean("schema_usable")
        ? null
        : "the capture user may not use its schema; execute GRANT USAGE ON SCHEMA %s TO %s"
            .formatted(Session.identifier(table.database()), row.getString("role"));
  }

  private static TableName name(ResultSet row) throws SQLException {
    return new TableName(row.getString("nspname"), row.getString("relname"));
  }

  static List<Object> elements(Array array) throws SQLException {
    return array == null ? List.of() : List.of((Object[]) array.getArray());
  }
}
