package io.byssus.views.run;

import io.byssus.views.run.TableCatalog.Column;
import java.sql.SQLException;
import java.util.List;

/**
 * The catalog queries of one kind of database. Each takes the two parts of a table's name as
 * parameters.
 */
interface SqlDialect {
  /** Selects the columns in their order, as {@link #column} reads them. */
  String columns();

  /** Selects index name and column of unique keys, in key order. The primary key is PRIMARY. */
  String uniqueKeys();

  /** Selects constraint, referenced schema, referenced table, column and referenced column. */
  String foreignKeys();

  /** Reads a result row of {@link #columns}. */
  Column column(List<String> row) throws SQLException;
}
