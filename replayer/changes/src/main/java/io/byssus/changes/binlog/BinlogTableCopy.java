package io.byssus.changes.binlog;

import io.byssus.changes.database.DatabaseException;
import io.byssus.changes.database.Row;
import io.byssus.changes.database.TableCopy;
import io.debezium.connector.base.ChangeEventQueueMetrics;
import io.debezium.relational.Table;
import io.debezium.relational.TableSchema;
import io.debezium.util.ColumnUtils;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.connect.data.Schema;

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
  private final Supplier<TableSchema> newestSchema;
  private final TableSchema schema;
  private final Table table;
  private BinlogPosition position;
  private ResultSet rows;
  private ColumnUtils.ColumnArray columns;
  private int before = -1;

  BinlogTableCopy(
      ExactConnection connection,
      BinlogProgress progress,
      ChangeEventQueueMetrics queue,
      Table table,
      Supplier<TableSchema> newestSchema) {
    this.connection = connection;
    this.progress = progress;
    this.queue = queue;
    this.table = table;
    this.newestSchema = newestSchema;
    this.schema = newestSchema.get();
  }

  /** Opens it. */
  void open(List<String> columnNames, KeyCondition condition) throws SQLException {
    Connection jdbc = connection.connection();
    jdbc.setAutoCommit(true);
    try (Statement statement = jdbc.createStatement()) {
      // Rows are fetched as fast as Kafka takes them.
      statement.execute("SET SESSION net_write_timeout = 3600");
    }
    position = ConsistentRead.start(jdbc);
    // Closed with the connection.
    PreparedStatement statement =
        jdbc.prepareStatement(ExactConnection.select(table, columnNames) + condition.sql());
    statement.setFetchSize(FETCHED_ROWS);
    condition.bind(statement);
    rows = statement.executeQuery();
    columns = ColumnUtils.toArray(rows, table);
  }

  @Override
  public BinlogPosition position() {
    return position;
  }

  @Override
  public Schema keySchema() {
    return schema.keySchema();
  }

  @Override
  public Schema envelopeSchema() {
    return schema.getEnvelopeSchema().schema();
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
    return !schema.equals(newestSchema.get());
  }

  @Override
  public Row next() throws DatabaseException {
    try {
      if (!rows.next()) {
        return null;
      }
      Object[] values = connection.rowToArray(table, rows, columns);
      return new Row(schema.keyFromColumnData(values), schema.valueFromColumnData(values));
    } catch (SQLException e) {
      throw BinlogDatabase.failure(e);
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
