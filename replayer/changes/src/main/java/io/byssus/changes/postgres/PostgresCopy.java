package io.byssus.changes.postgres;

import io.byssus.changes.database.ChunkedCopy;
import io.byssus.changes.database.CopyRequest;
import io.byssus.changes.database.LogPosition;
import io.byssus.changes.database.Row;
import io.byssus.tables.origin.DatabaseException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A copy of a PostgreSQL table. Each chunk has a short transaction of its own. */
final class PostgresCopy extends ChunkedCopy {
  /**
   * The wait for a lock is shorter than the default {@code deadlock_timeout}, so that the server
   * never ends a migration because of a deadlock with a chunk.
   */
  @SuppressWarnings("InlineFormatString")
  private static final String CHUNK =
      "SET LOCAL lock_timeout = '250ms'; SET LOCAL statement_timeout = %d; SET LOCAL enable_sort ="
          + " %b";

  private static final String ORDER =
      """
      SELECT string_agg(atttypid || '.' || attcollation, '-' ORDER BY attnum) FROM pg_attribute
      WHERE attrelid = ?::oid AND attname = ANY (?)
      """;

  /** The length of a varchar and the precision of a numeric do not affect a value's text. */
  private static final String COLUMNS =
      """
      SELECT string_agg(attname || ' ' || CASE atttypid
          WHEN 'varchar'::regtype THEN 'text'
          WHEN 'numeric'::regtype THEN 'numeric ' || ((atttypmod - 4) & 2047)
          ELSE format_type(atttypid, atttypmod) END, ', ' ORDER BY attnum)
      FROM pg_attribute WHERE attrelid = ?::oid AND attname = ANY (?)
      """;

  private final WalFollower stream;
  private final Catalog catalog;
  private final TableDefinition table;
  private final TableQuery query;
  private final RowLayout layout;
  private final boolean whole;
  private String condition = TableQuery.ALL;
  private Session session;
  private String schema;

  PostgresCopy(CopyRequest request, WalFollower stream, Catalog catalog, TableDefinition table) {
    super(request);
    this.stream = stream;
    this.catalog = catalog;
    this.table = table;
    whole = request.firstKeys() == null;
    query = new TableQuery(table, catalog.selection());
    layout = query.layout();
  }

  /** Connects. The stream returns only changes that queries can see, so it need not wait. */
  void open(List<String> firstKeys) throws SQLException, DatabaseException {
    if (!whole) {
      condition = query.hasKey(query.valid(session(), firstKeys.stream().map(List::of).toList()));
    }
    String[] captured =
        query.columns().stream().map(TableDefinition.Column::name).toArray(String[]::new);
    schema = table.keyNames() + " " + session().text(COLUMNS, table.oid(), captured);
    if (!catalog.isNow(session(), table, table::hasVersionOf)) {
      throw notReady();
    }
    start(stream.mark());
  }

  private Session session() throws SQLException {
    if (session == null) {
      session = stream.connect();
    }
    return session;
  }

  /**
   * Begins a read-only transaction. It locks the table before it takes its snapshot, because a
   * table that is truncated or rewritten later would appear empty.
   */
  static void begin(Session session, TableDefinition table) throws SQLException {
    session.execute(Session.BEGIN_SNAPSHOT + "; " + lock(table));
  }

  @Override
  protected void begin(Duration timeout) throws SQLException, DatabaseException {
    String settings = CHUNK.formatted(timeout.toMillis(), !whole);
    session().execute(String.join("; ", Session.BEGIN_SNAPSHOT, settings, lock(table)));
    if (!catalog.isNow(session, table, table::isContainedIn)) {
      throw notReady();
    }
  }

  private static String lock(TableDefinition table) {
    return "LOCK TABLE " + table.sql() + " IN ACCESS SHARE MODE";
  }

  static DatabaseException notReady() {
    return new DatabaseException(
        DatabaseException.Kind.NOT_READY,
        new SQLException("capture has not reached the table's current definition yet"));
  }

  @Override
  protected String order() throws SQLException {
    String[] key = table.keyNames().toArray(String[]::new);
    int operators = table.key().toString().hashCode();
    return Integer.toHexString(operators) + "-" + session().text(ORDER, table.oid(), key);
  }

  @Override
  protected Rows query(List<String> after, int limit) throws SQLException {
    String where = String.join(" AND ", condition, query.isInKnownPartition(), query.after(after));
    RowCursor cursor = session.cursor(query.rows(where + query.keyOrder() + " LIMIT " + limit));
    return new Rows() {
      private List<String> key;

      @Override
      public Row next() throws SQLException {
        String[] values = cursor.next();
        if (values == null) {
          return null;
        }
        key = layout.key(values);
        return layout.row(key, values);
      }

      @Override
      public List<String> key() {
        return key;
      }
    };
  }

  @Override
  protected void end(boolean interrupted) throws SQLException {
    if (interrupted) {
      close();
    } else {
      session.execute("COMMIT");
    }
  }

  @Override
  protected LogPosition mark() throws SQLException {
    return stream.mark();
  }

  @Override
  protected boolean isTimeout(SQLException e) {
    return Session.isCancelled(e);
  }

  @Override
  protected DatabaseException failure(SQLException e) {
    return Session.failure(e);
  }

  @Override
  public boolean hasKey() {
    return true;
  }

  @Override
  public Optional<List<String>> keyColumns() {
    return Optional.of(table.keyNames());
  }

  @Override
  public String schema() {
    return schema;
  }

  @Override
  public boolean isReached(int taken) {
    return stream.hasPassed(((WalPosition) position()).lsn());
  }

  @Override
  public boolean isOutdated() {
    return !stream.isCurrent(table);
  }

  @Override
  public void close() {
    if (session != null) {
      session.close();
      session = null;
    }
  }
}
