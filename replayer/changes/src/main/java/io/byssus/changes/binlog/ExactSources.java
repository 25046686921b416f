package io.byssus.changes.binlog;

import com.github.shyiko.mysql.binlog.BinaryLogClient;
import com.google.common.base.Throwables;
import io.byssus.changes.database.TableNotice;
import io.byssus.tables.TableName;
import io.debezium.connector.base.ChangeEventQueue;
import io.debezium.connector.binlog.jdbc.BinlogConnectorConnection;
import io.debezium.connector.mariadb.MariaDbChangeEventSourceFactory;
import io.debezium.connector.mariadb.MariaDbConnectorConfig;
import io.debezium.connector.mariadb.MariaDbOffsetContext;
import io.debezium.connector.mariadb.MariaDbPartition;
import io.debezium.connector.mariadb.MariaDbSnapshotChangeEventSource;
import io.debezium.connector.mariadb.MariaDbTaskContext;
import io.debezium.connector.mariadb.metrics.MariaDbSnapshotChangeEventSourceMetrics;
import io.debezium.connector.mariadb.metrics.MariaDbStreamingChangeEventSourceMetrics;
import io.debezium.jdbc.JdbcConnection;
import io.debezium.jdbc.MainConnectionProvidingConnectionFactory;
import io.debezium.pipeline.DataChangeEvent;
import io.debezium.pipeline.ErrorHandler;
import io.debezium.pipeline.EventDispatcher;
import io.debezium.pipeline.notification.NotificationService;
import io.debezium.pipeline.source.spi.SnapshotChangeEventSource;
import io.debezium.pipeline.source.spi.SnapshotProgressListener;
import io.debezium.pipeline.source.spi.StreamingChangeEventSource;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import io.debezium.snapshot.SnapshotterService;
import io.debezium.util.Clock;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/** The readers of tables and of the binlog. */
final class ExactSources extends MariaDbChangeEventSourceFactory {
  /** What they are made of. */
  record Parts(
      MariaDbConnectorConfig config,
      MainConnectionProvidingConnectionFactory<BinlogConnectorConnection> connections,
      ErrorHandler errorHandler,
      EventDispatcher<MariaDbPartition, TableId> dispatcher,
      Clock clock,
      ExactSchema schema,
      MariaDbTaskContext context,
      MariaDbStreamingChangeEventSourceMetrics metrics,
      ChangeEventQueue<DataChangeEvent> queue,
      SnapshotterService snapshots,
      BinaryLogClient binlog,
      Set<TableId> rechecks,
      OffsetStorageReader offsets) {}

  private final Parts parts;

  ExactSources(Parts parts) {
    super(
        parts.config,
        parts.connections,
        parts.errorHandler,
        parts.dispatcher,
        parts.clock,
        parts.schema,
        parts.context,
        parts.metrics,
        parts.queue,
        parts.snapshots,
        parts.binlog);
    this.parts = parts;
  }

  @Override
  public SnapshotChangeEventSource<MariaDbPartition, MariaDbOffsetContext>
      getSnapshotChangeEventSource(
          SnapshotProgressListener<MariaDbPartition> progress,
          NotificationService<MariaDbPartition, MariaDbOffsetContext> notifications) {
    return new TableReader(
        parts, (MariaDbSnapshotChangeEventSourceMetrics) progress, notifications);
  }

  @Override
  public StreamingChangeEventSource<MariaDbPartition, MariaDbOffsetContext>
      getStreamingChangeEventSource() {
    parts.queue.disableBuffering();
    return new BinlogReader(parts);
  }

  private static void flushLast(Parts parts, Function<SourceRecord, SourceRecord> change)
      throws InterruptedException {
    parts.queue.flushBuffer(last -> new DataChangeEvent(change.apply(last.getRecord())));
    parts.queue.disableBuffering();
  }

  private static final class TableReader extends MariaDbSnapshotChangeEventSource {
    private final Parts parts;

    TableReader(
        Parts parts,
        MariaDbSnapshotChangeEventSourceMetrics metrics,
        NotificationService<MariaDbPartition, MariaDbOffsetContext> notifications) {
      super(
          parts.config,
          parts.connections,
          parts.schema,
          parts.dispatcher,
          parts.clock,
          metrics,
          change -> flushLast(parts, change),
          parts.queue::enableBuffering,
          notifications,
          parts.snapshots);
      this.parts = parts;
    }

    @Override
    protected void setOffsetContextBinlogPositionAndGtidDetailsForSnapshot(
        MariaDbOffsetContext offset,
        BinlogConnectorConnection connection,
        SnapshotterService unused)
        throws SQLException {
      var server = new ServerState(connection.connection());
      BinlogPosition end = server.binlogEnd();
      offset.setBinlogStartPoint(end.file(), end.offset());
      offset.setCompletedGtidSet(server.gtidPosition());
    }

    /** A table that fails is reported as suspect, and the snapshot continues with the next. */
    @Override
    protected void doCreateDataEventsForTable(
        ChangeEventSourceContext context,
        RelationalSnapshotContext<MariaDbPartition, MariaDbOffsetContext> snapshot,
        MariaDbOffsetContext offset,
        EventDispatcher.SnapshotReceiver<MariaDbPartition> receiver,
        Table table,
        boolean first,
        boolean last,
        int order,
        int count,
        String select,
        OptionalLong rows,
        Set<TableId> all,
        JdbcConnection connection)
        throws InterruptedException, SQLException {
      try {
        super.doCreateDataEventsForTable(
            context,
            snapshot,
            offset,
            receiver,
            table,
            first,
            last,
            order,
            count,
            select,
            rows,
            all,
            connection);
      } catch (SQLException | RuntimeException e) {
        if (!context.isRunning() || !connection.isValid()) {
          throw e;
        }
        Throwable cause = Throwables.getRootCause(e);
        parts.dispatcher.enqueueNotification(
            new TableNotice(
                snapshot.partition.getSourcePartition(),
                snapshot.offset.getOffset(),
                TableNotice.Kind.SUSPECT,
                new TableName(table.id().catalog(), table.id().table()),
                "its first snapshot failed: "
                    + Objects.toString(cause.getMessage(), cause.toString()),
                new BinlogPosition(offset.getSource().binlogFilename(), 0)));
      }
    }

    @Override
    protected Optional<String> getSnapshotSelect(
        RelationalSnapshotContext<MariaDbPartition, MariaDbOffsetContext> snapshot,
        TableId id,
        List<String> columns) {
      if (parts.schema.failure(id).isPresent()) {
        // The table becomes suspect once the binlog is read.
        return Optional.empty();
      }
      Table table = snapshot.tables.forTable(id);
      return super.getSnapshotSelect(
          snapshot, id, columns.stream().map(c -> ExactConnection.selected(table, c)).toList());
    }
  }
}
