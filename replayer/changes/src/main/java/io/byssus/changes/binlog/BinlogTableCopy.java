package io.byssus.changes.binlog;

import com.google.common.hash.Hashing;
import io.byssus.changes.columns.ColumnTypes;
import io.byssus.changes.columns.Widening;
import io.byssus.changes.database.ChunkedCopy;
import io.byssus.changes.database.CopyRequest;
import io.byssus.changes.database.LogPosition;
import io.byssus.changes.database.Row;
import io.byssus.changes.database.RowFormat;
import io.byssus.tables.origin.DatabaseException;
import io.debezium.connector.base.ChangeEventQueueMetrics;
import io.debezium.connector.mariadb.MariaDbConnectorConfig;
import io.debezium.relational.Column;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import io.debezium.relational.TableSchema;
import io.debezium.util.ColumnUtils;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.connect.data.Field;

/**
 * A copy of a MariaDB or MySQL table. Each query commits by itself, so no lock outlasts it.
 *
 * <p>The server logs DDL before it unlocks the table. DDL that precedes a chunk therefore precedes
 * the chunk's position, and outdates the copy before the chunk is emitted.
 */
final class BinlogTableCopy extends ChunkedCopy {
  /** They may be large. */
  private static final int FETCHED_ROWS = 16;

  /** MariaDB's and MySQL's errors for an expired statement; the last is from a sort. */
  private static final Set<Integer> TIMEOUTS = Set.of(1969, 3024, 1028);

  /**
   * Invalid dates can be keys, a sort must compare whole keys, and a blocked query holds a lock.
   */
  private static final String SESSION =
      "SET SESSION sql_mode = 'ALLOW_INVALID_DATES', max_sort_length = 65536,"
          + " sort_buffer_size = 4194304, net_write_timeout = 2";

  private final CopyRequest request;
  private final ExactConnection connection;
  private final BinlogProgress progress;
  private final ChangeEventQueueMetrics queue;
  private final ExactSchema known;
  private final TableId id;
  private final TableSchema schema;
  private final Table table;
  private final long revision;
  private final long serverId;
  private String lock;
  private Connection jdbc;
  private List<String> columns;
  private KeyCondition condition;
  private KeyOrder order;
  private RowFormat format;

  /** Null until it is needed for the current position. */
  private BinlogBarrier barrier;

  BinlogTableCopy(
      CopyRequest request,
      ServerConnections server,
      BinlogProgress progress,
      ChangeEventQueueMetrics queue,
      ExactSchema known,
      TableId id) {
    super(request);
    this.request = request;
    this.progress = progress;
    this.queue = queue;
    this.known = known;
    this.id = id;
    connection = server.open();
    serverId = server.id();
    revision = known.revision(id);
    schema = known.schemaFor(id);
    table = known.tableFor(id);
  }

  /**
   * Connects.
   *
   * @param topic identifies the table to {@code commits}
   * @return false if the table does not exist
   * @throws DatabaseException if the table's definition is not the one that the stream uses
   */
  boolean open(MariaDbConnectorConfig config, VisibleCommits commits, String topic)
      throws SQLException, DatabaseException {
    // The server id distinguishes clusters of the same name, whose sessions must not be ended.
    String reader = config.getLogicalName() + config.getServerId();
    lock = "byssus-" + Hashing.murmur3_128().hashString(reader, StandardCharsets.UTF_8);
    try (Statement session = jdbc().createStatement()) {
      if (!isKnown(Catalog.read(session, id))) {
        return false;
      }
    }
    if (hasKey()) {
      columns = ExactSchema.captured(config, table);
      format = new RowFormat(schema.keySchema(), schema.getEnvelopeSchema().schema());
      List<String> keys = request.firstKeys();
      condition =
          keys == null
              ? KeyCondition.ALL
              : KeyCondition.of(table, keys.stream().map(List::of).toList());
      start(request.isEmpty() ? mark() : commits.position(jdbc(), topic).on(serverId));
    }
    return true;
  }

  private Connection jdbc() throws SQLException {
    if (jdbc == null) {
      jdbc = connection.connection();
      jdbc.setAutoCommit(true);
      try (Statement session = jdbc.createStatement()) {
        Catalog.prepare(session);
        session.execute(SESSION);
        session.execute(ServerConnections.READ_COMMITTED);
        ServerConnections.replaceSession(session, lock);
      }
    }
    return jdbc;
  }

  private boolean isKnown(Optional<TableDefinition> now) throws DatabaseException {
    if (now.filter(definition -> !definition.isSequence()).isEmpty()) {
      return false;
    }
    if (known.failure(id).isPresent()) {
      throw new DatabaseException(DatabaseException.Kind.OTHER, known.failure(id).orElseThrow());
    }
    if (schema == null || !TableDefinition.same(table, now.get().table())) {
      throw new DatabaseException(
          DatabaseException.Kind.NOT_READY,
          new IllegalStateException(
              "capture has not yet reached the table's latest schema change in the binlog"));
    }
    return true;
  }

  @Override
  protected String order() throws SQLException {
    try (Statement session = jdbc().createStatement()) {
      order = KeyOrder.read(session, table);
    }
    return order.signature();
  }

  @Override
  protected void begin(Duration timeout) throws SQLException {
    try (Statement session = jdbc().createStatement()) {
      // Each engine ignores the other's comment.
      session.execute(
          "SET SESSION autocommit = 1 /*M! , max_statement_time = %d */ /*!80000 , max_execution_time = %d */"
              .formatted(timeout.toSeconds(), timeout.toMillis()));
    }
  }

  @Override
  protected Rows query(List<String> after, int limit) throws SQLException {
    List<String> selected = new ArrayList<>();
    columns.forEach(
        c -> selected.add(ColumnTypes.selected(table.columnWithName(c), Catalog.quoted(c))));
    selected.addAll(order.selected());
    PreparedStatement statement =
        jdbc()
            .prepareStatement(
                "SELECT %s FROM %s AS t%s"
                    .formatted(
                        String.join(", ", selected),
                        Catalog.quoted(id),
                        order.page("t", after, condition, limit)));
    statement.setFetchSize(FETCHED_ROWS);
    condition.bind(statement);
    return new Result(statement);
  }

  /** A statement that is not read to its end is closed with the connection. */
  private final class Result implements Rows {
    private final PreparedStatement statement;
    private final ResultSet rows;
    private final ColumnUtils.ColumnArray array;
    private List<String> key;

    Result(PreparedStatement statement) throws SQLException {
      this.statement = statement;
      rows = statement.executeQuery();
      var captured = columns.stream().map(table::columnWithName).toArray(Column[]::new);
      array = new ColumnUtils.ColumnArray(captured, table.columns().size());
    }

    @Override
    public Row next() throws SQLException {
      if (!rows.next()) {
        statement.close();
        return null;
      }
      var texts = new String[order.parts().size()];
      for (int i = 0; i < texts.length; i++) {
        texts[i] = rows.getString(columns.size() + i + 1);
      }
      key = List.of(texts);
      try {
        Object[] values = connection.rowToArray(table, rows, array);
        return format.row(schema.keyFromColumnData(values), schema.valueFromColumnData(values));
      } catch (RuntimeException e) {
        throw new SQLException(e.getMessage(), e);
      }
    }

    @Override
    public List<String> key() {
      return key;
    }
  }

  @Override
  protected void end(boolean interrupted) throws SQLException {
    if (interrupted) {
      jdbc = null;
      connection.close();
    } else {
      begin(Duration.ZERO);
    }
  }

  @Override
  protected LogPosition mark() throws SQLException {
    barrier = null;
    return new ServerState(jdbc()).binlogEnd().on(serverId);
  }

  @Override
  protected boolean isTimeout(SQLException e) {
    return TIMEOUTS.contains(e.getErrorCode());
  }

  @Override
  protected DatabaseException failure(SQLException e) {
    return BinlogDatabase.failure(e);
  }

  @Override
  public boolean hasKey() {
    return schema.keySchema() != null;
  }

  @Override
  public Optional<List<String>> keyColumns() {
    return Optional.of(schema.keySchema().fields().stream().map(Field::name).toList());
  }

  @Override
  public String schema() {
    return table.primaryKeyColumnNames()
        + " "
        + columns.stream().map(c -> c + " " + Widening.form(table.columnWithName(c))).toList();
  }

  @Override
  public boolean isReached(int taken) {
    if (barrier == null) {
      barrier = new BinlogBarrier((BinlogPosition) position(), progress, queue);
    }
    return barrier.isReached(taken);
  }

  @Override
  public boolean isOutdated() {
    return revision != known.revision(id);
  }

  @Override
  public void close() {
    ServerConnections.close(connection);
  }
}
