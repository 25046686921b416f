package io.byssus.changes.postgres;

import io.byssus.changes.postgres.TableDefinition.Column;
import io.byssus.keys.TableName;
import java.sql.Array;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Finds the changes that a database administrator's publication omits. Capture never alters or
 * drops such a publication, so each message names the statement for the administrator. That
 * statement must not make an application's writes fail, so tables are added one by one after their
 * checks.
 */
record ExistingPublication(String name) {
  static final String USE_NEW =
      "set 'publication' to a new name such as cdc, and execute " + create("cdc");

  static final String UNREADABLE = "the capture user may not read it";

  private static final String MISSING_OPERATIONS =
      """
      SELECT concat_ws(', ', CASE WHEN NOT pubinsert THEN 'insert' END,
        CASE WHEN NOT pubupdate THEN 'update' END, CASE WHEN NOT pubdelete THEN 'delete' END,
        CASE WHEN NOT pubtruncate THEN 'truncate' END)
      FROM pg_publication WHERE pubname = ?
      """;

  /** Returns why no table can be captured. */
  Optional<String> problem(Session session) throws SQLException {
    String missing = session.text(MISSING_OPERATIONS, name);
    if (missing == null) {
      return Optional.of(
          "publication %1$s does not exist in this database; correct 'publication', or execute %2$s"
              .formatted(Session.identifier(name), create(Session.identifier(name))));
    }
    // Publishing updates would make them fail in any of its tables that has no replica identity.
    return missing.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "publication %s does not publish %s; %s"
                .formatted(Session.identifier(name), missing, USE_NEW));
  }

  /**
   * Returns why a table cannot be captured; null if it can.
   *
   * @param row the table's row in the query of {@link Catalog}
   * @param captured the columns that are not left out
   * @param generatedInIdentity whether the replica identity includes a generated column
   */
  String gap(ResultSet row, TableName table, List<Column> captured, boolean generatedInIdentity)
      throws SQLException {
    String publication = "publication " + Session.identifier(name);
    String sql = Session.identifier(table);
    String again = "%s DROP TABLE ONLY %s, and add the table again".formatted(alter(), sql);
    if (!row.getBoolean("readable")) {
      return (UNREADABLE
              + "; execute GRANT USAGE ON SCHEMA %1$s TO %3$s; GRANT SELECT ON %2$s TO %3$s")
          .formatted(Session.identifier(table.database()), sql, row.getString("role"));
    }
    if (row.getString("published") == null) {
      if (generatedInIdentity && row.getBoolean("omits_generated")) {
        return "its updates would fail in %s, which omits generated columns; %s SET (publish_generated_columns = stored)"
            .formatted(publication, alter());
      }
      return row.getBoolean("row_filter")
          ? "%s has a row filter for it; %s without WHERE".formatted(publication, again)
          : "it is not in %s; %s ADD TABLE ONLY %s".formatted(publication, alter(), sql);
    }
    if (row.getBoolean("partitioned") && !row.getBoolean("pubviaroot")) {
      return "%s publishes its partitions separately; %s SET (publish_via_partition_root = true)"
          .formatted(publication, alter());
    }
    Array list = row.getArray("column_list");
    if (list == null) {
      return null;
    }
    List<String> listed = List.of((String[]) list.getArray());
    // Capture reads generated columns from the table if a change lacks them.
    List<String> omitted =
        captured.stream()
            .filter(column -> !column.generated() && !listed.contains(column.name()))
            .map(Column::name)
            .toList();
    return omitted.isEmpty()
        ? null
        : "the column list of %s omits %s; add those columns to 'leaveOutColumns', or %s with them"
            .formatted(publication, String.join(", ", omitted), again);
  }

  private static String create(String identifier) {
    return "CREATE PUBLICATION " + identifier + " WITH (publish_via_partition_root = true)";
  }

  private String alter() {
    return "if only Byssus uses that publication, execute ALTER PUBLICATION "
        + Session.identifier(name);
  }
}
