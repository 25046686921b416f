package io.byssus.changes.binlog;

import com.github.shyiko.mysql.binlog.BinaryLogClient;
import io.debezium.connector.base.ChangeEventQueue;
import io.debezium.connector.binlog.jdbc.BinlogConnectorConnection;
import io.debezium.connector.mariadb.MariaDbChangeEventSourceFactory;
import io.debezium.connector.mariadb.MariaDbConnectorConfig;
import io.debezium.connector.mariadb.MariaDbOffsetContext;
import io.debezium.connector.mariadb.MariaDbPartition;
import io.debezium.connector.mariadb.MariaDbTaskContext;
import io.debezium.connector.mariadb.metrics.MariaDbStreamingChangeEventSourceMetrics;
import io.debezium.jdbc.MainConnectionProvidingConnectionFactory;
import io.debezium.pipeline.DataChangeEvent;
import io.debezium.pipeline.ErrorHandler;
import io.debezium.pipeline.EventDispatcher;
import io.debezium.pipeline.notification.NotificationService;
import io.debezium.pipeline.source.spi.SnapshotChangeEventSource;
import io.debezium.pipeline.source.spi.SnapshotProgressListener;
import io.debezium.pipeline.source.spi.StreamingChangeEventSource;
import io.debezium.relational.TableId;
import io.debezium.snapshot.SnapshotterService;
import io.debezium.util.Clock;
import java.util.Set;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/** The start of the stream, and the reader of the binlog. */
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
      Set<TableId> unknownCascades,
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
    return new StreamStart(parts);
  }

  @Override
  public StreamingChangeEventSource<MariaDbPartition, MariaDbOffsetContext>
      getStreamingChangeEventSource() {
    return new BinlogReader(parts);
  }
}
