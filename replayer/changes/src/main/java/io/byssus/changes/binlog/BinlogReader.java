package io.byssus.changes.binlog;

import com.github.shyiko.mysql.binlog.event.Event;
import com.github.shyiko.mysql.binlog.event.EventHeaderV4;
import com.github.shyiko.mysql.binlog.event.EventType;
import com.github.shyiko.mysql.binlog.event.deserialization.EventDeserializer;
import io.debezium.DebeziumException;
import io.debezium.connector.mariadb.MariaDbOffsetContext;
import io.debezium.connector.mariadb.MariaDbPartition;
import io.debezium.connector.mariadb.MariaDbStreamingChangeEventSource;
import io.debezium.pipeline.ErrorHandler;
import io.debezium.pipeline.source.spi.ChangeEventSource.ChangeEventSourceContext;
import java.util.function.Predicate;

/** Turns binlog events into changes. */
final class BinlogReader extends MariaDbStreamingChangeEventSource {
  /** The beginning of an encrypted file, with its checksum: unknown too, and of no account. */
  private static final int ENCRYPTION_BYTES = 21;

  private final ErrorHandler errorHandler;
  private final CurrentRows rows;
  private Gtids executed;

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
  protected void initializeGtidSet(String ignored) {
    executed = new Gtids(getOffsetContext().gtidSet());
  }

  @Override
  protected void handleGtidEvent(
      MariaDbPartition partition,
      MariaDbOffsetContext position,
      Event event,
      Predicate<String> sources)
      throws InterruptedException {
    String gtid = Gtids.of(event);
    position.startGtid(gtid, executed.add(gtid));
    handleTransactionBegin(partition, position, event, null);
  }

  @Override
  protected EventDeserializer createEventDeserializer() {
    return BinlogRows.readBy(super.createEventDeserializer());
  }
}
