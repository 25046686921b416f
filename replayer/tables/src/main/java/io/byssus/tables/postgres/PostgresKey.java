package io.byssus.tables.postgres;

/** Selects the index that identifies a table's rows. Capture and views must use the same one. */
public final class PostgresKey {
  /**
   * An SQL expression for the OID of that index of the {@code pg_class} row {@code c}, or NULL.
   *
   * <p>With {@code REPLICA IDENTITY FULL}, the WAL contains the old value of every column, so a
   * unique index of {@code NOT NULL} columns can replace a missing primary key. Candidates are
   * ordered by their columns, because {@code REINDEX CONCURRENTLY} changes an index's OID.
   */
  public static final String INDEX =
      """
      (SELECT x.indexrelid FROM pg_index x,
          LATERAL (SELECT (x.indkey::int2[])[0:x.indnkeyatts - 1] AS numbers) AS indexed
        WHERE x.indrelid = c.oid AND x.indisvalid AND CASE
          WHEN c.relreplident = 'i' THEN x.indisreplident
          WHEN x.indisprimary THEN true
          ELSE c.relreplident = 'f' AND x.indisunique AND x.indimmediate AND x.indpred IS NULL
            AND numbers <@ ARRAY(SELECT attnum FROM pg_attribute
              WHERE attrelid = c.oid AND attnum > 0 AND attnotnull AND attgenerated = ''
                AND NOT EXISTS (SELECT FROM pg_constraint WHERE conrelid = c.oid
                  AND contype = 'n' AND NOT convalidated AND attnum = ANY (conkey))) END
        ORDER BY x.indisprimary DESC, numbers, x.indexrelid LIMIT 1)
      """;

  private PostgresKey() {}
}
