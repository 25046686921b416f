package io.byssus.changes.postgres;

import io.byssus.runtime.ServiceLoop;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;

/**
 * Sends status messages while the task does not poll, for example because Kafka is slow. The driver
 * sends them only inside its own calls, and the server disconnects after {@code
 * wal_sender_timeout}.
 */
final class SenderKeepalive implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final int MESSAGES_PER_SHUTDOWN_CHECK = 5;

  /** The prefix of the SQLSTATE with which a server that is shutting down rejects a login. */
  private static final String SHUTDOWN = "57P";

  private final PostgresSettings settings;
  private final Connection replication;
  private final WalReader reader;
  private final ServiceLoop loop;
  private int messages;

  SenderKeepalive(PostgresSettings settings, Connection replication, WalReader reader) {
    this.settings = settings;
    this.replication = replication;
    this.reader = reader;
    loop =
        ServiceLoop.named("keepalive-" + settings.slotName()).interval(INTERVAL).build(this::run);
    loop.start();
  }

  /** Makes the server end the connection of a vanished replayer within 25 seconds. */
  static void limitTimeout(Connection replication) throws SQLException {
    try (Statement statement = replication.createStatement()) {
      statement.execute(
          "SELECT set_config(name, '25s', false) FROM pg_settings"
              + " WHERE name = 'wal_sender_timeout' AND setting::int NOT BETWEEN 1 AND 25000");
    }
  }

  private void run() throws SQLException {
    if (replication.isClosed()) {
      loop.stop();
    } else if (!reader.keepAlive()) {
      messages = 0;
    } else if (++messages % MESSAGES_PER_SHUTDOWN_CHECK == 0) {
      disconnectIfShuttingDown();
    }
  }

  /** A server that shuts down waits until a live connection has confirmed all of the WAL. */
  private void disconnectIfShuttingDown() throws SQLException {
    try {
      settings.connect().close();
    } catch (SQLException e) {
      if (!Session.state(e).startsWith(SHUTDOWN)) {
        throw e;
      }
      Session.disconnect(replication);
    }
  }

  @Override
  public void close() {
    loop.stop();
  }
}
