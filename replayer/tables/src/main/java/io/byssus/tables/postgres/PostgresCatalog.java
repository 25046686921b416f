package io.byssus.tables.postgres;

import io.byssus.expressions.ValueShape.Scalar;
import io.byssus.tables.origin.Collation;
import io.byssus.tables.origin.Column;
import io.byssus.tables.origin.ColumnType;
import io.byssus.tables.origin.ColumnType.Kind;
import io.byssus.tables.origin.Reread;
import io.byssus.tables.origin.SqlCatalog;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The catalog of PostgreSQL. A domain is treated as its base type. */
final class PostgresCatalog extends SqlCatalog {
  private static final Logger log = LoggerFactory.getLogger(PostgresCatalog.class);

  /** PostgreSQL moves the largest values out of a row until it has about four times this size. */
  private static final int LARGE_BYTES = 500;

  private static final String TABLE =
      """
      (SELECT c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
        WHERE n.nspname = ? AND c.relname = ? AND c.relkind IN ('r', 'p'))
      """;

  private static final String COLUMNS =
      """
      WITH RECURSIVE typed AS (
        SELECT attnum, attname, attcollation, atttypid AS typid, atttypmod AS typmod
          FROM pg_attribute WHERE attrelid = %s AND attnum > 0 AND NOT attisdropped
        UNION ALL
        SELECT attnum, attname, attcollation, t.typbasetype, t.typtypmod
          FROM typed JOIN pg_type t ON t.oid = typid WHERE t.typtype = 'd')
      SELECT attname,
          CASE WHEN t.typtype = 'e' THEN 'enum'
            WHEN t.typnamespace = 'pg_catalog'::regnamespace THEN format_type(t.oid, NULL)
            ELSE t.typnamespace::regnamespace || '.' || t.typname END,
          typmod, CASE WHEN NOT c.collisdeterministic THEN c.collname END, t.oid
        FROM typed JOIN pg_type t ON t.oid = typid
          LEFT JOIN pg_collation c ON c.oid = attcollation
        WHERE t.typtype <> 'd' ORDER BY attnum
      """
          .formatted(TABLE);

  /**
   * Rows are captured by the index of {@link PostgresKey}. A partial index does not make its
   * columns unique, and INCLUDE columns are not in its key.
   */
  private static final String UNIQUE_KEYS =
      """
      SELECT CASE WHEN i.indexrelid = %s THEN 'PRIMARY' ELSE i.indexrelid::text END, a.attname
        FROM pg_index i JOIN pg_class c ON c.oid = i.indrelid
          CROSS JOIN unnest(i.indkey) WITH ORDINALITY k(attnum, place)
          LEFT JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = k.attnum
        WHERE i.indrelid = %s AND i.indisunique AND i.indisvalid AND i.indpred IS NULL
          AND k.place <= i.indnkeyatts
        ORDER BY i.indexrelid, k.place
      """
          .formatted(PostgresKey.INDEX, TABLE);

  private static final String FOREIGN_KEYS =
      """
      SELECT f.oid, n.nspname, t.relname, own.attname, other.attname
        FROM pg_constraint f CROSS JOIN unnest(f.conkey, f.confkey) k(own, other)
          JOIN pg_class t ON t.oid = f.confrelid JOIN pg_namespace n ON n.oid = t.relnamespace
          JOIN pg_attribute own ON own.attrelid = f.conrelid AND own.attnum = k.own
          JOIN pg_attribute other ON other.attrelid = f.confrelid AND other.attnum = k.other
        WHERE f.conrelid = %s AND f.contype = 'f'
      """
          .formatted(TABLE);

  /**
   * The generated columns that the WAL omits. Version 18 can publish stored ones, and capture's own
   * publication, whose name is empty here, always does.
   */
  private static final String UNLOGGED_GENERATED =
      """
      SELECT attname FROM pg_attribute CROSS JOIN (SELECT ?::text AS name) AS own
        LEFT JOIN pg_publication p ON pubname = own.name
        LEFT JOIN pg_publication_rel ON prpubid = p.oid AND prrelid = attrelid
      WHERE attrelid = %s AND attgenerated <> '' AND NOT attisdropped
        AND NOT (attgenerated = 's' AND current_setting('server_version_num')::int >= 180000
          AND coalesce(attnum = ANY (prattrs), to_jsonb(p) ->> 'pubgencols' = 's', own.name = ''))
      ORDER BY attnum
      """
          .formatted(TABLE);

  /**
   * If the WAL can omit TOASTed values of the table: its columns of variable length, each with its
   * SQL name and whether its type is meant for long values. The query uses statistics, because the
   * size of a file can only be read under a lock.
   */
  private static final String TOASTABLE =
      """
      WITH root (oid) AS (SELECT %s)
      SELECT attname, quote_ident(attname), root.oid::regclass,
          attstorage <> 'm' AND (atttypid NOT IN ('varchar'::regtype, 'bpchar'::regtype)
            OR atttypmod NOT BETWEEN 0 AND %d)
        FROM root JOIN pg_attribute ON attrelid = root.oid
      WHERE attnum > 0 AND NOT attisdropped AND attstorage <> 'p' AND attgenerated <> 'v'
        AND EXISTS (SELECT FROM pg_class c JOIN pg_class t ON t.oid = c.reltoastrelid
          WHERE c.oid IN (SELECT root.oid UNION SELECT inhrelid FROM pg_inherits WHERE inhparent = root.oid)
            AND c.relreplident <> 'f' AND (t.relpages > 0 OR pg_stat_get_tuples_inserted(t.oid) > 0))
      ORDER BY attnum
      """
          .formatted(TABLE, LARGE_BYTES);

  /** The stored size of a value is known without reading the value. */
  @SuppressWarnings("InlineFormatString")
  private static final String SAMPLE = "SELECT %s FROM (SELECT %s FROM %s LIMIT 1000) AS sample";

  private static final String SAMPLE_TIMEOUT = "SELECT set_config('statement_timeout', ?, false)";

  /** A type modifier counts the header of a variable-length value. */
  private static final int MODIFIER_OFFSET = 4;

  /** The scale is the lowest 11 bits of a modifier, in two's complement. */
  private static final int SCALE_MASK = 0x7ff;

  private static final int MAX_SCALE = 1_000;

  private final Optional<String> publication;

  /** {@code publication} is empty if capture maintains its own. */
  PostgresCatalog(Connection connection, Optional<String> publication) {
    super(connection, COLUMNS, UNIQUE_KEYS, FOREIGN_KEYS);
    this.publication = publication;
  }

  @Override
  protected List<Reread> rereads(String schema, String table) throws SQLException {
    List<Reread> rereads = new ArrayList<>();
    select(UNLOGGED_GENERATED, publication.orElse(""), schema, table)
        .forEach(row -> rereads.add(new Reread(Reread.Kind.GENERATED, row.get(0))));
    List<List<String>> toastable = select(TOASTABLE, schema, table);
    List<List<String>> sampled = toastable.isEmpty() ? List.of() : withLargeValues(toastable);
    // The catalog does not show which columns are TOASTed. Without a sample, their types decide.
    toastable.stream()
        .filter(row -> sampled.isEmpty() ? row.get(3).equals("t") : sampled.contains(row))
        .forEach(row -> rereads.add(new Reread(Reread.Kind.TOASTED, row.get(0))));
    return rereads;
  }

  /**
   * Returns the results of {@link #TOASTABLE} that have a large value in the table's first rows.
   */
  private List<List<String>> withLargeValues(List<List<String>> columns) throws SQLException {
    List<String> names = columns.stream().map(row -> row.get(1)).toList();
    String sizes =
        names.stream()
            .map(name -> "max(pg_column_size(%s)) > %d".formatted(name, LARGE_BYTES))
            .collect(Collectors.joining(", "));
    select(SAMPLE_TIMEOUT, "250ms");
    try {
      List<String> large =
          select(SAMPLE.formatted(sizes, String.join(", ", names), columns.get(0).get(2))).get(0);
      return IntStream.range(0, columns.size())
          .filter(i -> large.get(i).equals("t"))
          .mapToObj(columns::get)
          .toList();
    } catch (SQLException e) {
      log.debug("Failed to sample table {}", columns.get(0).get(2), e);
      return List.of();
    } finally {
      select(SAMPLE_TIMEOUT, "0");
    }
  }

  @Override
  protected Column column(List<String> row) {
    String declared = row.get(1);
    int modifier = Integer.parseInt(row.get(2));
    PostgresType type =
        declared.equals("enum") ? PostgresType.ENUM : PostgresType.of(Long.parseLong(row.get(4)));
    Kind kind = type.kind();
    if (!row.get(3).isEmpty()) {
      declared += " with the nondeterministic collation " + row.get(3);
      kind = Kind.INCOMPARABLE;
    } else if (kind == Kind.DECIMAL && modifier < 0) {
      kind = Kind.NUMBER;
    }
    int scale = (modifier - MODIFIER_OFFSET) & SCALE_MASK;
    ColumnType captured =
        ColumnType.of(declared, kind, scale > MAX_SCALE ? 0 : scale, type.shape());
    boolean floating = type == PostgresType.FLOAT4 || type == PostgresType.FLOAT8;
    var column =
        new Column(
            row.get(0), floating ? captured.withOperand(Scalar.FLOAT) : captured, Collation.EXACT);
    return kind == Kind.DECIMAL
        ? column.exportedAsDecimal((modifier - MODIFIER_OFFSET) >> 16, scale)
        : column;
  }
}
