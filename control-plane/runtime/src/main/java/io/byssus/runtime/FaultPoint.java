package io.byssus.runtime;

import java.util.ServiceLoader;

/**
 * A place where a test can plant a fault. Without a {@link FaultInjector} on the class path, no
 * setting enables a fault, and the JIT compiler removes each check because it is constant.
 */
public enum FaultPoint {
  /** A dispatcher acknowledges a write before the log has it. */
  ACKNOWLEDGE_EARLY,
  /** A dispatcher serves reads of every consistency level from its cache. */
  CACHE_LINEARIZABLE,
  /** A server serves LINEARIZABLE reads without a barrier. */
  SKIP_BARRIERS,
  /** A replica does not apply a write. */
  SKIP_WRITE,
  /** A replica applies writes that their writer's window rejects. */
  IGNORE_WRITER_WINDOWS,
  /** A replica treats the records in a damaged file as absent. */
  IGNORE_DAMAGE,
  /** A change source commits each change with the position of the previous one. */
  LATE_POSITIONS,
  /** A namespace sink keeps deleted rows, and those that a snapshot did not find. */
  SKIP_DELETES,
  /** A change source adds 1 to every SMALLINT of MariaDB or MySQL. */
  SMALLINT_ERROR,

  /** A definition changes its number of threads at every Nth check, whether it lags or not. */
  THREAD_CHURN,

  /** Timers ignore how far the copy of another cluster's topic is. */
  IGNORE_COPY_TIME,
  /** Kafka Connect is slow to accept the records that a change source has polled. */
  SLOW_CONSUMER;

  private static final FaultInjector INJECTOR =
      ServiceLoader.load(FaultInjector.class, FaultInjector.class.getClassLoader())
          .findFirst()
          .orElse(null);

  /** Returns whether a test has planted this fault. */
  public boolean isPlanted() {
    return isPlantedAt(0);
  }

  /** Returns whether a test has planted this fault for the log record at an offset. */
  public boolean isPlantedAt(long offset) {
    return INJECTOR != null && INJECTOR.injects(this, offset);
  }

  /** Blocks for as long as a test delays this number of records of a definition. */
  public void delay(String definition, int records) throws InterruptedException {
    if (INJECTOR != null) {
      INJECTOR.delay(this, definition, records);
    }
  }
}
