package io.byssus.views.run;

import io.byssus.expressions.ValueShape;
import io.byssus.expressions.ValueShape.Scalar;
import io.byssus.views.run.TableCatalog.Column;
import java.util.List;

/**
 * The catalog of PostgreSQL. A type can be joined only if equal values have equal texts in captured
 * rows. A domain is treated as its base type.
 */
final class PostgresDialect implements SqlDialect {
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
          typmod, CASE WHEN NOT c.collisdeterministic THEN c.collname END
        FROM typed JOIN pg_type t ON t.oid = typid
          LEFT JOIN pg_collation c ON c.oid = attcollation
        WHERE t.typtype <> 'd' ORDER BY attnum
      """
          .formatted(TABLE);

  /**
   * Rows are captured by the replica identity index, if there is one. A partial index does not make
   * its columns unique, and INCLUDE columns are not in its key.
   */
  private static final String UNIQUE_KEYS =
      """
      SELECT CASE WHEN i.indisreplident OR (i.indisprimary AND NOT EXISTS (
            SELECT FROM pg_index WHERE indrelid = i.indrelid AND indisreplident))
          THEN 'PRIMARY' ELSE i.indexrelid::text END, a.attname
        FROM pg_index i CROSS JOIN unnest(i.indkey) WITH ORDINALITY k(attnum, place)
          LEFT JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = k.attnum
        WHERE i.indrelid = %s AND i.indisunique AND i.indisvalid AND i.indpred IS NULL
          AND k.place <= i.indnkeyatts
        ORDER BY i.indexrelid, k.place
      """
          .formatted(TABLE);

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

  /** A type modifier counts the header of a variable-length value. */
  private static final int MODIFIER_OFFSET = 4;

  /** The scale is the lowest 11 bits of a modifier, in two's complement. */
  private static final int SCALE_MASK = 0x7ff;

  private static final int MAX_SCALE = 1_000;

  @Override
  public String columns() {
    return COLUMNS;
  }

  @Override
  public String uniqueKeys() {
    return UNIQUE_KEYS;
  }

  @Override
  public String foreignKeys() {
    return FOREIGN_KEYS;
  }

  @Override
  public Column column(List<String> row) {
    String name = row.get(0);
    String type = row.get(1);
    String nondeterministic = row.get(3);
    if (!nondeterministic.isEmpty()) {
      return other(name, type + " with the nondeterministic collation " + nondeterministic, type);
    }
    return switch (type) {
      case "smallint", "integer", "bigint" -> joinable(name, TableCatalog.WHOLE, type);
      case "numeric" -> joinable(name, numeric(Integer.parseInt(row.get(2))), type);
      case "text", "character varying", "name" -> joinable(name, TableCatalog.TEXT, type);
      case "character" -> joinable(name, TableCatalog.PADDED, type);
      case "bytea" -> joinable(name, TableCatalog.BINARY, type);
      case "uuid",
          "enum",
          "boolean",
          "date",
          "time without time zone",
          "timestamp without time zone",
          "timestamp with time zone" ->
          joinable(name, type, type);
      default -> other(name, type, type);
    };
  }

  private static Column joinable(String name, String joinedAs, String type) {
    return new Column(name, joinedAs, Collation.EXACT, value(type));
  }

  private static Column other(String name, String description, String type) {
    return new Column(name, description, Collation.NONE, value(type), false);
  }

  private static String numeric(int modifier) {
    int scale = (modifier - MODIFIER_OFFSET) & SCALE_MASK;
    if (modifier < 0) {
      return TableCatalog.NUMBER;
    }
    return TableCatalog.decimal(String.valueOf(scale > MAX_SCALE ? 0 : scale));
  }

  private static ValueShape value(String type) {
    return switch (type) {
      case "smallint", "integer" -> Scalar.INT;
      case "boolean" -> Scalar.BOOL;
      case "bigint", "numeric", "text", "character varying", "character", "uuid", "enum", "date" ->
          Scalar.STRING;
      default -> ValueShape.ANY;
    };
  }
}
