package io.byssus.changes.postgres;

import java.sql.SQLException;
import java.util.List;

/**
 * Keeps tables with {@code REPLICA IDENTITY FULL} and a stored generated column writable. Since
 * version 18, PostgreSQL rejects their updates and deletes unless the publication includes
 * generated columns. Earlier versions lack that option, so it is off after an upgrade.
 */
final class GeneratedColumns {
  private static final int FIRST_VERSION = 180_000;

  private static final String OMITTED =
      "SELECT 1 FROM pg_publication WHERE pubname = ? AND pubgencols <> 's'"
          + " AND pg_has_role(pubowner, 'USAGE') AND NOT pg_is_in_recovery()";

  private static final String AFFECTED =
      """
      SELECT min(c.oid::regclass::text), count(*) FROM pg_class c
      WHERE relreplident = 'f' AND coalesce(pg_partition_root(c.oid)::oid, c.oid) = ANY (?::oid[])
        AND EXISTS (SELECT FROM pg_attribute
          WHERE attrelid = c.oid AND attgenerated = 's' AND NOT attisdropped)
      HAVING count(*) > 0
      """;

  private GeneratedColumns() {}

  /** Sets the option on capture's own publication, if that exists and the server supports it. */
  static void publish(Session session, String publication) throws SQLException {
    if (session.version() >= FIRST_VERSION && session.text(OMITTED, publication) != null) {
      session.execute(statement(publication));
    }
  }

  /** Returns a warning if an upgrade to version 18 would affect any of these tables. */
  static List<String> warnings(Session session, String publication, long[] tables)
      throws SQLException {
    if (session.version() >= FIRST_VERSION) {
      return List.of();
    }
    return session.query(
        AFFECTED,
        row ->
            ("PostgreSQL 18 will reject updates and deletes in tables with REPLICA IDENTITY FULL"
                    + " and a generated column (%d, such as %s); after an upgrade to that version,"
                    + " execute %s before the application starts")
                .formatted(row.getInt(2), row.getString(1), statement(publication)),
        (Object) tables);
  }

  private static String statement(String publication) {
    return "ALTER PUBLICATION %s SET (publish_generated_columns = stored)"
        .formatted(Session.identifier(publication));
  }
}
