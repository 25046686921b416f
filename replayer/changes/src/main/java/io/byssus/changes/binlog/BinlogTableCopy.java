package io.byssus.changes.binlog;

import io.byssus.changes.database.DatabaseException;
import io.byssus.changes.database.Row;
import io.byssus.changes.database.RowFormat;
import io.byssus.changes.database.TableCopy;
import io.debezium.connector.base.ChangeEventQueueMetrics;
import io.debezium.connector.mariadb.MariaDbConnectorConfig;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import io.debezium.relational.TableSchema;
import io.debezium.util.ColumnUtils;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A table read in one consistent snapshot. The server keeps the old versions of changed rows until
 * the copy is closed.
 */
final class BinlogTableCopy implements TableCopy {
  /** They may be large. */
  private static final int FETCHED_ROWS = 16;

  private final ExactConnection connection;
  private final BinlogProgress progress;
  private final ChangeEventQueueMetrics queue;
  private final ExactSchema known;
  private final TableId id;
  private final TableSchema schema;
  private final Table table;
  private BinlogPosition position;
  private ResultSet rows;
  private ColumnUtils.ColumnArray columns;
  private RowFormat format;
  private int before = -1;

  BinlogTableCopy(
      ExactConnection connection,
      BinlogProgress progress,
      ChangeEventQueueMetrics queue,
      ExactSchema known,
      TableId id) {
    this.connection = connection;
    this.progress = progress;
    this.queue = queue;
    this.known = known;
    this.id = id;
    schema = known.schemaFor(id);
    table = known.tableFor(id);
  }

  /**
   * Starts reading.
   *
   * @return false if the table does not exist
   * @throws DatabaseException if the table's definition is not the one that the stream uses
   */
  boolean open(MariaDbConnectorConfig config, Function<Table, KeyCondition> selection)
      throws SQLException, DatabaseException {
    Connection jdbc = connection.connection();
    jdbc.setAutoCommit(true);
    try (Statement session = jdbc.createStatement()) {
      // Rows are fetched as fast as Kafka takes them.
      session.execute("SET SESSION net_write_timeout = 3600");
      Catalog.prepare(session);
      if (!isKnown(Catalog.read(session, id))) {
        return false;
      }
      position = ConsistentRead.start(jdbc);
      if (!isKnown(Catalog.lock(session, id))) {
        return false;
      }
    }
    List<String> columnNames = ExactSchema.captured(config, table);
    KeyCondition condition = selection.apply(table);
    // Closed with the connection.
    PreparedStatement statement =
        jdbc.prepareStatement(ExactConnection.select(table, columnNames) + condition.sql());
    statement.setFetchSize(FETCHED_ROWS);
    condition.bind(statement);
    rows = statement.executeQuery();
    columns = ColumnUtils.toArray(rows, table);
    return true;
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
  public BinlogPosition position() {
    return position;
  }

  @Override
  public boolean hasKey() {
    return schema.keySchema() != null;
  }

  @Override
  public boolean isReached(int taken) {
    if (before > 0) {
      before = Math.max(0, before - taken);
    } else if (before < 0 && progress.isPast(position)) {
      before = queue.totalCapacity() - queue.remainingCapacity();
    }
    return before == 0;
  }

  @Override
  public boolean isOutdated() {
    return !schema.equals(known.schemaFor(id));
  }

  @Override
  public Row next() throws DatabaseException {
    try {
      if (!rows.next()) {
        return null;
      }
      Object[] values = connection.rowToArray(table, rows, columns);
      if (format == null) {
        format = new RowFormat(schema.keySchema(), schema.getEnvelopeSchema().schema());
      }
      return format.row(schema.keyFromColumnData(values), schema.valueFromColumnData(values));
    } catch (SQLException e) {
      throw BinlogDatabase.failure(e);
    } catch (RuntimeException e) {
      throw new DatabaseException(DatabaseException.Kind.OTHER, e);
    }
  }

  @Override
  public void close() throws DatabaseException {
    try {
      connection.close();
    } catch (SQLException e) {
      throw BinlogDatabase.failure(e);
    }
  }
}
