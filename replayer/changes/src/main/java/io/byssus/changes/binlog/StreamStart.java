package io.byssus.changes.binlog;

import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.database.StreamMark;
import io.byssus.keys.TableName;
import io.debezium.DebeziumException;
import io.debezium.connector.mariadb.MariaDbOffsetContext;
import io.debezium.connector.mariadb.MariaDbPartition;
import io.debezium.pipeline.DataChangeEvent;
import io.debezium.pipeline.signal.actions.snapshotting.SnapshotConfiguration;
import io.debezium.pipeline.source.SnapshottingTask;
import io.debezium.pipeline.source.spi.SnapshotChangeEventSource;
import io.debezium.pipeline.spi.SnapshotResult;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the place of Debezium's snapshot. It finds the position at which a new stream starts and
 * the tables' definitions at that position, without a lock, and reads no rows.
 */
final class StreamStart
    implements SnapshotChangeEventSource<MariaDbPartition, MariaDbOffsetContext> {
  private static final Logger log = LoggerFactory.getLogger(StreamStart.class);

  private final ExactSources.Parts parts;

  StreamStart(ExactSources.Parts parts) {
    this.parts = parts;
  }

  @Override
  public SnapshotResult<MariaDbOffsetContext> execute(
      ChangeEventSourceContext context,
      MariaDbPartition partition,
      MariaDbOffsetContext stored,
      SnapshottingTask task)
      throws InterruptedException {
    if (stored != null) {
      return SnapshotResult.skipped(stored);
    }
    MariaDbOffsetContext offset = MariaDbOffsetContext.initial(parts.config());
    List<TableId> ids;
    Map<TableId, Table> before;
    Map<TableId, Table> after;
    try (var connection = (ExactConnection) parts.connections().newConnection();
        Statement session = connection.connection().createStatement()) {
      Catalog.prepare(session);
      ids = Catalog.tables(session).stream().filter(parts.schema()::isSelected).toList();
      before = definitions(session, ids);
      locate(connection.state(), offset);
      after = definitions(session, ids);
    } catch (SQLException e) {
      throw new DebeziumException("the database cannot be queried: " + e.getMessage(), e);
    }
    Map<String, Object> recorded = new HashMap<>(offset.getOffset());
    recorded.put(ChangeStream.SNAPSHOT, true);
    for (TableId id : ids) {
      // A definition that has changed meanwhile stays unknown, until the tracker reads it.
      Optional<Table> table =
          Optional.ofNullable(before.get(id)).filter(t -> TableDefinition.same(t, after.get(id)));
      parts.schema().define(id, table, partition.getSourcePartition(), recorded);
    }
    List<TableName> names =
        ids.stream().map(id -> new TableName(id.catalog(), id.table())).toList();
    var started = StreamMark.started(partition.getSourcePartition(), offset.getOffset(), names);
    parts.queue().enqueue(new DataChangeEvent(started));
    return SnapshotResult.completed(offset);
  }

  /** Queries must see every transaction before the start, because the stream returns none. */
  private static void locate(ServerState server, MariaDbOffsetContext offset) throws SQLException {
    BinlogPosition start;
    String gtids;
    if (server.isMySql()) {
      start = server.binlogEnd();
      VisibleCommits.await(server.connection());
      // These can include later transactions, which every snapshot then includes too.
      gtids = server.gtidPosition();
    } else {
      start = server.visibleEnd();
      gtids = server.gtidsAt(start);
    }
    offset.setBinlogStartPoint(start.file(), start.offset());
    offset.setCompletedGtidSet(gtids);
  }

  private static Map<TableId, Table> definitions(Statement session, List<TableId> ids)
      throws SQLException {
    Map<TableId, Table> tables = new HashMap<>();
    for (TableId id : ids) {
      try {
        Catalog.read(session, id).ifPresent(definition -> tables.put(id, definition.table()));
      } catch (SQLException e) {
        if (Catalog.isDisconnect(e)) {
          throw e;
        }
        log.warn("Failed to read the definition of {}; it is read later: {}", id, e.getMessage());
      }
    }
    return tables;
  }

  @Override
  public SnapshottingTask getSnapshottingTask(
      MariaDbPartition partition, MariaDbOffsetContext stored) {
    return new SnapshottingTask(stored == null, false, List.of(), Map.of(), false);
  }

  @Override
  public SnapshottingTask getBlockingSnapshottingTask(
      MariaDbPartition partition, MariaDbOffsetContext stored, SnapshotConfiguration unused) {
    return getSnapshottingTask(partition, stored);
  }
}
