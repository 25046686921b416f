package io.byssus.changes.postgres;

import io.byssus.changes.postgres.TableDefinition.Column;
import io.byssus.tables.StaleColumns;
import io.byssus.tables.postgres.PostgresType;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The part of a table's definition that determines its captured values. Two of these show whether
 * the DDL between them has kept all values, although the statements themselves are unknown.
 *
 * <p>A stored value changes only when the table is rewritten, which gives it a new file. {@code
 * VACUUM FULL}, {@code CLUSTER} and {@code pg_repack} do so too, but only {@code ALTER COLUMN TYPE}
 * also replaces the column's row in {@code pg_attribute} and its default. So the values are the
 * same if either the file or the revisions of all captured columns are.
 *
 * @param members the versions of the members of the captured enum columns, by their OIDs
 * @param labels the labels of each captured enum column
 * @param identity the part of the shape that concerns no column
 * @param columns the captured columns by their names, in their order
 */
record TableContent(
    Fingerprint fingerprint,
    NavigableMap<Long, String> members,
    Map<String, Set<String>> labels,
    String identity,
    Map<String, ColumnContent> columns) {
  /**
   * One column's share of a {@link Fingerprint}. Any DDL on the column changes its {@code version}.
   */
  record ColumnContent(String shape, String revision, String version, Set<String> members) {}

  /**
   * What is stored of a table's content.
   *
   * @param shape a hash of what must not change: the table's identity, and the names, numbers and
   *     types of the captured columns
   * @param revisions a hash that changes when the type of a captured column is altered
   * @param key identifies the key's constraint, which a longer key column replaces
   * @param keyFile the file of the key's index, which {@code REINDEX} replaces; 0 if it has none
   * @param lastMember the highest OID among the enum members
   * @param members a hash of the enum members
   */
  record Fingerprint(
      String shape,
      long file,
      String revisions,
      long key,
      long keyFile,
      long lastMember,
      String members) {
    static Fingerprint parse(String text) {
      String[] f = text.split(",", -1);
      return new Fingerprint(
          f[0],
          Long.parseLong(f[1]),
          f[2],
          Long.parseLong(f[3]),
          Long.parseLong(f[4]),
          Long.parseLong(f[5]),
          f[6]);
    }

    String text() {
      return shape
          + ","
          + file
          + ","
          + revisions
          + ","
          + key
          + ","
          + keyFile
          + ","
          + lastMember
          + ","
          + members;
    }

    /** Whether the captured values of unchanged rows are the same under a later definition. */
    boolean isKeptBy(TableContent later) {
      return isKeptBy(later, later.fingerprint.shape, later.fingerprint.revisions);
    }

    private boolean isKeptBy(TableContent later, String laterShape, String laterRevisions) {
      Fingerprint now = later.fingerprint;
      return shape.equals(laterShape)
          && (file == now.file || revisions.equals(laterRevisions))
          && hasKeyOf(now)
          && members.equals(Catalog.version(later.members.headMap(lastMember, true).toString()));
    }

    /**
     * The last columns of a later definition, without which it keeps all values; empty if there are
     * no such columns.
     */
    Optional<Set<String>> addedBy(TableContent later) {
      Set<String> added = new HashSet<>(later.columns.keySet());
      var shapes = new StringBuilder(later.identity);
      var revised = new StringBuilder();
      for (Map.Entry<String, ColumnContent> column : later.columns.entrySet()) {
        if (isKeptBy(
            later, Catalog.version(shapes.toString()), Catalog.version(revised.toString()))) {
          return Optional.of(added);
        }
        added.remove(column.getKey());
        shapes.append(column.getValue().shape);
        revised.append(column.getValue().revision).append(',');
      }
      return Optional.empty();
    }

    private boolean hasKeyOf(Fingerprint now) {
      return key == now.key || (keyFile != 0 && keyFile == now.keyFile);
    }
  }

  /**
   * Result columns for the table {@code c} and its index {@code key}. The OID of a default is the
   * better revision, because the first rewrite after {@code ADD COLUMN} updates the column's row.
   */
  static final String SQL =
      """
      (SELECT relfilenode FROM pg_class WHERE oid = key.indexrelid) AS key_file,
      (SELECT array_agg(ARRAY[attnum::text, coalesce('default ' || d.oid, a.xmin::text), a.xmin::text]
          ORDER BY attnum)
        FROM pg_attribute a LEFT JOIN pg_attrdef d ON adrelid = attrelid AND adnum = attnum
        WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped) AS revisions
      """;

  /**
   * Reads a row of the catalog's query.
   *
   * @param identity the table's name, and its obstacle if it has one
   * @param types the OIDs of the base types of the columns
   */
  static TableContent of(
      ResultSet row,
      String identity,
      List<Column> columns,
      List<String> types,
      Predicate<String> isCaptured)
      throws SQLException {
    String table = identity + row.getLong("oid") + "|" + row.getString("published");
    var shape = new StringBuilder(table);
    Map<String, ColumnContent> contents = new LinkedHashMap<>();
    var revisions = new StringBuilder();
    var members = new TreeMap<Long, String>();
    Map<String, Set<String>> labels = new HashMap<>();
    List<Object> numbered = Catalog.elements(row.getArray("revisions"));
    List<Object> typeMembers = Catalog.elements(row.getArray("type_members"));
    for (int i = 0; i < columns.size(); i++) {
      Column column = columns.get(i);
      if (!isCaptured.test(column.name())) {
        continue;
      }
      int start = shape.length();
      Set<String> own = new HashSet<>();
      var fields = (String[]) numbered.get(i);
      String type = jsonType(column) == PostgresType.TEXT ? "text" : types.get(i);
      // A new expression changes the values of a virtual column without a rewrite.
      shape.append(List.of(fields[0], column.name(), type, column.generated() ? fields[1] : ""));
      revisions.append(fields[1]).append(',');
      for (Object element : typeMembers) {
        var member = (String[]) element;
        if (!member[0].equals(fields[0])) {
          continue;
        }
        if (member[1].equals(type) && member[3] != null) {
          members.put(Long.valueOf(member[2].substring(0, member[2].indexOf(':'))), member[2]);
          labels.computeIfAbsent(column.name(), name -> new HashSet<>()).add(member[3]);
          own.add(member[2]);
        } else {
          // Labels within arrays and composite values are not checked, so none may be added.
          shape.append(member[2]).append(',');
        }
      }
      contents.put(
          column.name(), new ColumnContent(shape.substring(start), fields[1], fields[2], own));
    }
    var fingerprint =
        new Fingerprint(
            Catalog.version(shape.toString()),
            row.getLong("relfilenode"),
            Catalog.version(revisions.toString()),
            row.getLong("key_version"),
            row.getLong("key_file"),
            members.isEmpty() ? 0 : members.lastKey(),
            Catalog.version(members.toString()));
    return new TableContent(fingerprint, members, labels, table, contents);
  }

  /**
   * Applies {@link Fingerprint#isKeptBy} to each column.
   *
   * @param displaced columns that had another name, type or position in a change. They are kept
   *     only if no DDL has touched them.
   */
  StaleColumns staleUnder(TableContent later, Set<String> displaced) {
    if (!identity.equals(later.identity) || !fingerprint.hasKeyOf(later.fingerprint)) {
      return StaleColumns.ALL;
    }
    return StaleColumns.between(
        columns.keySet(),
        later.columns.keySet(),
        name -> {
          ColumnContent old = columns.get(name);
          ColumnContent now = later.columns.get(name);
          return old.shape.equals(now.shape)
              && (fingerprint.file == later.fingerprint.file || old.revision.equals(now.revision))
              && now.members.containsAll(old.members)
              && (!displaced.contains(name) || old.version.equals(now.version));
        });
  }

  /** The type of a column, with {@code varchar} as {@code text}: their values are the same. */
  static PostgresType jsonType(Column column) {
    return column.type() == PostgresType.VARCHAR ? PostgresType.TEXT : column.type();
  }

  boolean hasLabel(String column, String label) {
    return labels.getOrDefault(column, Set.of()).contains(label);
  }
}
