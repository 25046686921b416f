package io.byssus.tables.flow;

import io.byssus.tables.origin.Collation;
import java.util.List;
import java.util.Map;

/**
 * Selects the rows of a table whose columns have given values.
 *
 * @param columns empty for the first rows in the order of the key
 * @param values alternatives, each with one text for each column, in the form that it has in a key
 * @param collations of those columns that are text in MariaDB or MySQL, by name
 * @param orderBy columns that the source should order by, with nulls lowest; may be empty
 * @param limit the maximum number of rows
 */
public record RowQuery(
    List<String> columns,
    List<List<String>> values,
    Map<String, Collations> collations,
    List<String> orderBy,
    boolean descending,
    int limit) {
  /** The time after which a database cancels such a query. */
  public static final int TIMEOUT_SECONDS = 5;

  /**
   * How a text column is compared with the values.
   *
   * @param declared the column's own collation, which its indexes use
   * @param compared the collation under which the texts must be equal
   */
  public record Collations(Collation declared, Collation compared) {}

  /** At most {@code limit} rows in any order, by the database's own comparison. */
  public static RowQuery of(List<String> columns, List<List<String>> values, int limit) {
    return new RowQuery(columns, values, Map.of(), List.of(), false, limit);
  }

  /** The first rows of a table. */
  public static RowQuery first(int limit) {
    return of(List.of(), List.of(), limit);
  }
}
