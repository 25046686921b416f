package io.byssus.changes.binlog;

import com.github.shyiko.mysql.binlog.BinaryLogClient;
import com.github.shyiko.mysql.binlog.event.Event;
import com.github.shyiko.mysql.binlog.event.EventHeaderV4;
import com.github.shyiko.mysql.binlog.event.EventType;
import com.github.shyiko.mysql.binlog.event.deserialization.EventDeserializer;
import io.debezium.DebeziumException;
import io.debezium.connector.base.ChangeEventQueue;
import io.debezium.connector.binlog.jdbc.BinlogConnectorConnection;
import io.debezium.connector.mariadb.MariaDbChangeEventSourceFactory;
import io.debezium.connector.mariadb.MariaDbConnectorConfig;
import io.debezium.connector.mariadb.MariaDbDatabaseSchema;
import io.debezium.connector.mariadb.MariaDbOffsetContext;
import io.debezium.connector.mariadb.MariaDbPartition;
import io.debezium.connector.mariadb.MariaDbSnapshotChangeEventSource;
import io.debezium.connector.mariadb.MariaDbStreamingChangeEventSource;
import io.debezium.connector.mariadb.MariaDbTaskContext;
import io.debezium.connector.mariadb.metrics.MariaDbSnapshotChangeEventSourceMetrics;
import io.debezium.connector.mariadb.metrics.MariaDbStreamingChangeEventSourceMetrics;
import io.debezium.jdbc.MainConnectionProvidingConnectionFactory;
import io.debezium.pipeline.DataChangeEvent;
import io.debezium.pipeline.ErrorHandler;
import io.debezium.pipeline.EventDispatcher;
import io.debezium.pipeline.notification.NotificationService;
import io.debezium.pipeline.source.spi.ChangeEventSource.ChangeEventSourceContext;
import io.debezium.pipeline.source.spi.SnapshotChangeEventSource;
import io.debezium.pipeline.source.spi.SnapshotProgressListener;
import io.debezium.pipeline.source.spi.StreamingChangeEventSource;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import io.debezium.snapshot.SnapshotterService;
import io.debezium.util.Clock;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.connect.source.SourceRecord;

/** Turns binlog events into changes. */
final class BinlogReader extends MariaDbStreamingChangeEventSource {
    /** The beginning of an encrypted file, with its checksum: unknown too, and of no account. */
    private static final int ENCRYPTION_BYTES = 21;

    private final ErrorHandler errorHandler;
    private final CurrentRows rows;

    BinlogReader(ExactSources.Parts parts) {
      super(
          parts.config(),
          parts.connections().mainConnection(),
          parts.dispatcher(),
          parts.errorHandler(),
          parts.clock(),
          parts.context(),
          parts.schema(),
          parts.metrics(),
          parts.snapshots(),
          parts.binlog());
      errorHandler = parts.errorHandler();
      rows = new CurrentRows(parts.schema()::tableFor);
    }

    @Override
    protected void handleEvent(
        MariaDbPartition partition,
        MariaDbOffsetContext position,
        ChangeEventSourceContext context,
        Event event) {
      EventHeaderV4 header = event.getHeader();
      if (header.getEventType() == EventType.UNKNOWN && header.getDataLength() > ENCRYPTION_BYTES) {
        errorHandler.setProducerThrowable(
            new DebeziumException(
                "the binlog is compressed, which cannot be read; execute SET GLOBAL"
                    + " log_bin_compress = OFF, then take a new snapshot: byssus changes"
                    + " snapshot"));
        return;
      }
      super.handleEvent(partition, position, context, rows.of(event));
    }

    @Override
    protected EventDeserializer createEventDeserializer() {
      return BinlogRows.readBy(super.createEventDeserializer());
    }
  }
