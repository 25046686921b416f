package io.byssus.changes.database;

import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.net.ResolvedNames;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that a source's address still leads to the server that its stream reads. After a
 * switch-over, open connections can stay on the former primary, which may even accept writes, so
 * only a new connection is evidence.
 *
 * <p>Owns one thread, so that a slow login does not delay changes. Requests share checks, and one
 * check runs at a time. The methods are for the thread that polls the stream.
 */
public final class AddressCheck implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(AddressCheck.class);

  /** The interval between checks without a request. */
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(5);

  /** The minimum interval for passive requests, and after a failure. */
  private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);

  private final String host;
  private final Login login;
  private final ServiceLoop loop;

  // Checks are numbered from 1.
  private final AtomicLong started = new AtomicLong();
  private volatile long passed;
  private volatile long awaited;
  private volatile long awaitedUrgently;

  private volatile SQLException failure;
  private long startedAt = System.nanoTime();

  /** One check. */
  public interface Login {
    /** Opens and closes a connection. Fails unless it has reached the stream's server. */
    void verify() throws SQLException;
  }

  /** Creates a check of the address with this host name, which is not started yet. */
  public AddressCheck(String host, Login login) {
    this.host = host;
    this.login = login;
    loop = ServiceLoop.named("address-check-" + host).build(this::step);
  }

  /** Starts the thread. */
  public void start() {
    loop.start();
  }

  /**
   * Requests a check that starts after this call.
   *
   * @param passive whether the check may be delayed to limit the load on the database
   * @return supplies the obstacle, until such a check has passed
   */
  public Supplier<Optional<String>> request(boolean passive) {
    long next = started.get() + 1;
    awaited = next;
    if (!passive) {
      awaitedUrgently = next;
    }
    loop.wakeUp();
    return () -> passed >= next ? Optional.empty() : Optional.of(obstacle());
  }

  private String obstacle() {
    return failure == null
        ? "it is checking which server its address leads to"
        : "a new connection to its database has failed (the replayer's log has the cause)";
  }

  /** The failure of the latest check. */
  public Optional<SQLException> failure() {
    return Optional.ofNullable(failure);
  }

  private void step() {
    Duration left = interval().minusNanos(System.nanoTime() - startedAt);
    if (left.compareTo(Duration.ZERO) > 0) {
      loop.pause(left);
      return;
    }
    long number = started.incrementAndGet();
    startedAt = System.nanoTime();
    try {
      ResolvedNames.forget(host);
      login.verify();
      failure = null;
      passed = number;
    } catch (SQLException e) {
      if (failure == null && loop.isOpen()) {
        log.warn("Failed to confirm the database server at {}: {}", host, e.getMessage());
      }
      failure = e;
    }
  }

  private Duration interval() {
    if (awaitedUrgently > passed && failure == null) {
      return Duration.ZERO;
    }
    return awaited > passed ? MIN_INTERVAL : IDLE_INTERVAL;
  }

  /** Does not wait for a running check, which ends within its connection's timeouts. */
  @Override
  public void close() {
    loop.stop();
  }
}
