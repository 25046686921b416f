package io.byssus.changes.postgres;

/**
 * How the index of a table's key compares one column. Each component is SQL.
 *
 * <p>The operators come from the operator family of the index. They can have any name and schema,
 * which need not be that of the operator class. The GiST index of a {@code WITHOUT OVERLAPS} key
 * has no order, so its columns use the default B-tree family of their type.
 *
 * @param collation the {@code COLLATE} clause, or empty if the index uses the column's collation
 * @param nulls the {@code NULLS} clause that lets the index return the rows in this order
 * @param before true if the left value precedes the right one in the index
 * @param after true if the left value follows the right one in the index
 */
record KeyOrder(String collation, String nulls, String before, String equal, String after) {
  /**
   * An array of the components, for the attribute {@code a} at {@code position} in the index {@code
   * key}. The B-tree strategies 1 to 5 are {@code <, <=, =, >=, >}. The bits 1 and 2 of {@code
   * indoption} are {@code DESC} and {@code NULLS FIRST}.
   */
  static final String SQL =
      """
      (SELECT ARRAY[
          coalesce(' COLLATE ' || nullif(nullif(key.indcollation[position], 0), a.attcollation)
            ::regcollation::text, ''),
          CASE key.indoption[position] & 2 WHEN 0 THEN ' NULLS LAST' ELSE ' NULLS FIRST' END]
        || array_agg(coalesce(oprnamespace::regnamespace::text || '.' || oprname, 'pg_catalog.' || usual)
          ORDER BY strategy)
      FROM (VALUES (1, '<'), (3, '='), (5, '>')) AS wanted (strategy, usual)
      LEFT JOIN (
        SELECT btree.opcfamily, btree.opcintype FROM pg_opclass own, pg_opclass btree
        WHERE own.oid = key.indclass[position]
          AND btree.opcmethod = (SELECT oid FROM pg_am WHERE amname = 'btree')
          AND CASE WHEN own.opcmethod = btree.opcmethod THEN own.oid = btree.oid
            ELSE btree.opcdefault AND btree.opcintype = own.opcintype END) AS family ON true
      LEFT JOIN pg_amop ON amopfamily = opcfamily AND amoplefttype = opcintype
        AND amoprighttype = opcintype
        AND amopstrategy = CASE key.indoption[position] & 1 WHEN 0 THEN strategy ELSE 6 - strategy END
      LEFT JOIN pg_operator ON pg_operator.oid = amopopr)
      """;

  /** Reads the elements of {@link #SQL}, which start at an index of a larger array. */
  static KeyOrder of(String[] fields, int start) {
    return new KeyOrder(
        fields[start], fields[start + 1], fields[start + 2], fields[start + 3], fields[start + 4]);
  }
}
