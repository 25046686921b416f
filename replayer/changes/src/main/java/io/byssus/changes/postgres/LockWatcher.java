package io.byssus.changes.postgres;

import io.byssus.runtime.ServiceLoop;
import java.sql.SQLException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Interrupts a snapshot whose lock blocks another session. A waiting {@code ALTER TABLE} blocks all
 * later queries of its table, so the application would otherwise stall until the snapshot ends. The
 * watcher has its own thread, because the task's thread may be waiting for Kafka.
 */
final class LockWatcher implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(LockWatcher.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);

  private static final String BLOCKED =
      """
      SELECT relation::regclass FROM pg_locks
      WHERE locktype = 'relation' AND NOT granted AND ? = ANY (pg_blocking_pids(pid))
      """;

  private final PostgresSettings settings;
  private final int process;
  private final int maxCancellations;
  private final ServiceLoop loop;
  private Session session;
  private volatile boolean interrupted;
  private int cancellations;

  /**
   * Starts to watch a snapshot's session.
   *
   * @param maxCancellations how often in a row to cancel the statement before ending the session.
   *     Cancellation has no effect while the session is idle or cannot send its rows.
   */
  LockWatcher(PostgresSettings settings, Session snapshot, int maxCancellations)
      throws SQLException {
    this.settings = settings;
    this.maxCancellations = maxCancellations;
    process = snapshot.process();
    loop =
        ServiceLoop.named("locks-" + settings.slotName())
            .initialDelay(INTERVAL)
            .interval(INTERVAL)
            .onFailure(failure -> disconnect())
            .onExit(this::disconnect)
            .build(this::check);
    loop.start();
  }

  private void check() throws SQLException {
    if (session == null) {
      session = settings.connect();
    }
    String table = session.text(BLOCKED, process);
    if (table == null) {
      cancellations = 0;
      return;
    }
    log.info("Interrupting the snapshot of {}, because another session needs its lock", table);
    interrupted = true;
    boolean cancels = cancellations++ < maxCancellations;
    session.text(
        cancels ? "SELECT pg_cancel_backend(?)" : "SELECT pg_terminate_backend(?)", process);
  }

  /** Whether the snapshot was interrupted at least once. */
  boolean hasInterrupted() {
    return interrupted;
  }

  private void disconnect() {
    if (session != null) {
      session.close();
      session = null;
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
