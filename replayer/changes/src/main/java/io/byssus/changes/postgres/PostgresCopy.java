package io.byssus.changes.postgres;

import io.byssus.changes.database.DatabaseException;
import io.byssus.changes.database.LogPosition;
import io.byssus.changes.database.Row;
import io.byssus.changes.database.TableCopy;
import java.sql.SQLException;
import java.util.List;

/** The rows of a table in a transaction of their own, read while the stream continues. */
final class PostgresCopy implements TableCopy {
  private final WalFollower stream;
  private final Session session;
  private final TableDefinition table;
  private final WalPosition position;
  private final RowLayout layout;
  private final String select;
  private final LockWatcher locks;
  private RowCursor rows;

  /**
   * Opens a copy, which then owns the session.
   *
   * @param firstKeys null selects all rows
   */
  PostgresCopy(
      WalFollower stream,
      PostgresSettings settings,
      Session session,
      Catalog catalog,
      TableDefinition table,
      List<String> firstKeys)
      throws SQLException, DatabaseException {
    this.stream = stream;
    this.session = session;
    this.table = table;
    var query = new TableQuery(table, catalog.selection());
    layout = query.layout();
    select =
        query.rows(
            firstKeys == null
                ? TableQuery.ALL
                : query.hasKey(query.valid(session, firstKeys.stream().map(List::of).toList())));
    begin(session, table);
    if (!catalog.isNow(session, table, table::hasVersionOf)) {
      throw notReady();
    }
    position = stream.mark();
    locks = new LockWatcher(settings, session, 0);
  }

  /**
   * Begins a read-only transaction. It locks the table before it takes its snapshot, because a
   * table that is truncated or rewritten later would appear empty.
   */
  static void begin(Session session, TableDefinition table) throws SQLException {
    session.execute(Session.BEGIN_SNAPSHOT + "; " + lock(table));
  }

  static String lock(TableDefinition table) {
    return "LOCK TABLE " + table.sql() + " IN ACCESS SHARE MODE";
  }

  static DatabaseException notReady() {
    return new DatabaseException(
        DatabaseException.Kind.NOT_READY,
        new SQLException("capture has not reached the table's current definition yet"));
  }

  @Override
  public LogPosition position() {
    return position;
  }

  @Override
  public boolean hasKey() {
    return true;
  }

  @Override
  public boolean isReached(int taken) {
    return stream.hasPassed(position.lsn());
  }

  @Override
  public boolean isOutdated() {
    return locks.hasInterrupted() || !stream.isCurrent(table);
  }

  @Override
  public Row next() throws DatabaseException {
    try {
      if (rows == null) {
        rows = session.cursor(select);
      }
      String[] values = rows.next();
      return values == null ? null : layout.row(values);
    } catch (SQLException e) {
      throw Session.failure(e);
    }
  }

  @Override
  public void close() {
    session.close();
    locks.close();
  }
}
