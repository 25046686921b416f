package io.byssus.tables.flow;

import java.util.List;

/**
 * Selects the rows of a table whose columns have given values.
 *
 * @param columns empty for the first rows in the order of the key
 * @param values alternatives, each with one text for each column, in the form that it has in a key
 * @param orderBy columns that the source should order by, with nulls lowest; may be empty
 * @param limit the maximum number of rows
 */
public record RowQuery(
    List<String> columns,
    List<List<String>> values,
    List<String> orderBy,
    boolean descending,
    int limit) {
  /** The time after which a database cancels such a query. */
  public static final int TIMEOUT_SECONDS = 5;

  /** The first rows of a table. */
  public static RowQuery first(int limit) {
    return new RowQuery(List.of(), List.of(), List.of(), false, limit);
  }
}
