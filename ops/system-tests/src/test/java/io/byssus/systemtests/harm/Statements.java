package io.byssus.systemtests.harm;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Executes the statements of the application and its migrations, and records those that capture
 * made fail. Thread-safe.
 *
 * <p>On a saturated machine, statements also time out behind each other. A lock timeout therefore
 * counts only if the server has named the capture user as the blocker in {@link #MIN_SAMPLES}
 * samples. Samples are counted instead of time, because a stall of this JVM stops capture as well.
 */
final class Statements implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofMillis(50);
  private static final int MIN_SAMPLES = 35;
  private static final int MAX_ATTEMPTS = 60;

  private final Database database;
  private final Runnable onHarm;
  private final Map<Connection, Long> startTimes = new ConcurrentHashMap<>();
  private final AtomicInteger blockedSamples = new AtomicInteger();
  private final List<String> harmed = new CopyOnWriteArrayList<>();
  private final FutureTask<Void> sampler = new FutureTask<>(this::sample);
  private volatile long longestWaitNanos;
  private volatile boolean closed;

  /**
   * Starts to sample the server's locks.
   *
   * @param onHarm lets capture continue, so that the failed statement can succeed
   */
  Statements(Database database, Runnable onHarm) {
    this.database = database;
    this.onHarm = onHarm;
    new Thread(sampler, "locks-" + database.name()).start();
  }

  /**
   * Runs a step, and retries it after conflicts with other sessions.
   *
   * @throws SQLException if it fails for another reason, or too often
   */
  void run(Connection session, Step step) throws SQLException, InterruptedException {
    int samplesBefore = blockedSamples.get();
    for (int attempt = 1; ; attempt++) {
      startTimes.put(session, System.nanoTime());
      try {
        step.action().run(session);
        return;
      } catch (SQLException e) {
        String failure = step.text() + ": " + e.getMessage();
        if (!database.isConflict(e) || attempt == MAX_ATTEMPTS) {
          throw new SQLException(failure, e);
        }
        if (blockedSamples.get() - samplesBefore >= MIN_SAMPLES) {
          harmed.add(failure);
          samplesBefore = blockedSamples.get();
          onHarm.run();
        }
        Database.execute(session, step.undo().toArray(String[]::new));
      } finally {
        startTimes.remove(session);
      }
    }
  }

  /** The statements that failed while capture blocked them, or blocked a statement before them. */
  List<String> harmed() {
    return List.copyOf(harmed);
  }

  /** The longest time for which one session waited for capture, to within two samples. */
  Duration longestWait() {
    return Duration.ofNanos(longestWaitNanos);
  }

  private Void sample() throws SQLException, InterruptedException {
    try (Connection session = database.connectAsAdministrator();
        Statement statement = session.createStatement()) {
      Map<Long, Long> waitingSince = Map.of();
      while (!closed) {
        TimeUnit.NANOSECONDS.sleep(INTERVAL.toNanos());
        long now = System.nanoTime();
        Map<Long, Long> waiting = new HashMap<>();
        if (startTimes.values().stream().anyMatch(start -> now - start > INTERVAL.toNanos())) {
          try (ResultSet blocked = statement.executeQuery(database.blockedByCapture())) {
            while (blocked.next()) {
              long since = waitingSince.getOrDefault(blocked.getLong(1), now - INTERVAL.toNanos());
              waiting.put(blocked.getLong(1), since);
              longestWaitNanos = Math.max(longestWaitNanos, now - since);
            }
          }
        }
        blockedSamples.addAndGet(waiting.isEmpty() ? 0 : 1);
        waitingSince = waiting;
      }
    }
    return null;
  }

  @Override
  public void close() throws InterruptedException, ExecutionException {
    closed = true;
    sampler.get();
  }
}
