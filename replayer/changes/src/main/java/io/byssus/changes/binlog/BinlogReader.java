package io.byssus.changes.binlog;

import com.github.shyiko.mysql.binlog.BinaryLogClient;
import com.github.shyiko.mysql.binlog.event.Event;
import com.github.shyiko.mysql.binlog.event.EventHeaderV4;
import com.github.shyiko.mysql.binlog.event.EventType;
import com.github.shyiko.mysql.binlog.event.MariadbGtidEventData;
import com.github.shyiko.mysql.binlog.event.deserialization.EventDeserializer;
import io.byssus.changes.database.UnreadableLogException;
import io.debezium.DebeziumException;
import io.debezium.connector.mariadb.MariaDbOffsetContext;
import io.debezium.connector.mariadb.MariaDbPartition;
import io.debezium.connector.mariadb.MariaDbStreamingChangeEventSource;
import io.debezium.jdbc.JdbcConnection;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Turns binlog events into changes. Debezium's reader keeps the connection, the GTIDs and the
 * heartbeats. The content of transactions goes to {@link Transactions} instead.
 */
final class BinlogReader extends MariaDbStreamingChangeEventSource {
  /** The size of the event that starts an encrypted file. It is unknown too, and irrelevant. */
  private static final int ENCRYPTION_BYTES = 21;

  private final ExactSources.Parts parts;
  private Gtids executed;
  private ChangeOutput out;
  private TableTracker tracker;
  private Transactions transactions;
  private boolean stopped;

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
    this.parts = parts;
  }

  @Override
  public void init(MariaDbOffsetContext offset) {
    super.init(offset);
    setEffectiveOffsetContext(new StreamOffset(getOffsetContext()));
  }

  @Override
  public void execute(
      ChangeEventSourceContext context, MariaDbPartition partition, MariaDbOffsetContext stored)
      throws InterruptedException {
    MariaDbOffsetContext offset = getOffsetContext();
    out = new ChangeOutput(parts, partition, offset);
    tracker =
        new TableTracker(
            parts.schema(),
            () -> (ExactConnection) parts.connections().newConnection(),
            new LookAhead(this::secondClient),
            out,
            parts.rechecks(),
            parts.unknownCascades());
    try (var prepared = new PreparedTransactions(out, parts.offsets());
        var closing =
            new Transactions(
                tracker,
                prepared,
                out,
                offset.eventsToSkipUponRestart(),
                offset.rowsToSkipUponRestart())) {
      transactions = closing;
      offset.setInitialSkips(0, 0);
      tracker.start();
      Map<String, Object> committed = parts.offsets().offset(out.partition());
      // Offsets of earlier releases have no stamp.
      if (committed != null && !committed.containsKey(FileStamps.KEY)) {
        prepared.discard(tracker);
      }
      closeWhenConnected(parts.connections().mainConnection());
      super.execute(context, partition, stored);
    } catch (IOException | SQLException e) {
      throw new DebeziumException("Failed to start or stop the binlog reader", e);
    }
  }

  /** Debezium needs its SQL connection only until then, and the server ends idle sessions. */
  private void closeWhenConnected(JdbcConnection connection) throws SQLException {
    connection.close();
    parts
        .binlog()
        .registerLifecycleListener(
            new BinaryLogClient.AbstractLifecycleListener() {
              @Override
              public void onConnect(BinaryLogClient client) {
                ServerConnections.close(connection);
              }
            });
  }

  private BinaryLogClient secondClient() {
    var client = new BinlogClient(parts.context().getRawConfig());
    configureReplicaCompatibility(client);
    client.setKeepAlive(false);
    client.setEventDeserializer(RawEvent.deserializer());
    return client;
  }

  @Override
  protected void handleEvent(
      MariaDbPartition partition,
      MariaDbOffsetContext offset,
      ChangeEventSourceContext context,
      Event event) {
    if (stopped) {
      return;
    }
    EventHeaderV4 header = event.getHeader();
    EventType type = header.getEventType();
    if (type == EventType.UNKNOWN && header.getDataLength() > ENCRYPTION_BYTES) {
      stop(
          new UnreadableLogException(
              "the binlog after %s has an event of an unknown type, so capture does not support this version of the database server"
                  .formatted(out.where()),
              null));
      return;
    }
    try {
      if (type == EventType.MARIADB_GTID) {
        super.handleEvent(partition, offset, context, event);
        int flags = event.<MariadbGtidEventData>getData().getFlags();
        transactions.begin((flags & MariadbGtidEventData.FL_STANDALONE) != 0);
      } else if (type == EventType.INCIDENT) {
        transactions.incident();
      } else if (transactions.isOpen() && type != EventType.ROTATE) {
        ((StreamOffset) offset).read(header.getNextPosition());
        transactions.add(event);
      } else {
        transactions.abandon();
        super.handleEvent(partition, offset, context, event);
      }
      // The position in a ROTATE event belongs to the previous file.
      if (!transactions.isOpen() && type != EventType.ROTATE && tracker.isWaiting()) {
        tracker.reach(out.position(header.getNextPosition()));
      }
      if (!transactions.isOpen()) {
        out.markCommit();
      }
    } catch (InterruptedException e) {
      stopped = true;
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      stop(
          new DebeziumException(
              "the transaction at %s could not be buffered; free disk space in %s"
                  .formatted(out.where(), System.getProperty("java.io.tmpdir")),
              e));
    } catch (RuntimeException e) {
      stop(
          new UnreadableLogException(
              "the binlog event at " + out.where() + " could not be processed", e));
    }
  }

  /** Fails the task. No later event may move the offset. */
  private void stop(RuntimeException failure) {
    stopped = true;
    parts.errorHandler().setProducerThrowable(failure);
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
      Predicate<String> sources) {
    String gtid = Gtids.of(event);
    position.startGtid(gtid, executed.add(gtid));
    position.startNextTransaction();
  }

  @Override
  protected EventDeserializer createEventDeserializer() {
    return RawEvent.deserializer();
  }
}
