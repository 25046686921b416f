package io.byssus.replayer.sleep;

import io.byssus.definitions.family.ReplayerContext;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * What the generations of a replayer share in order to sleep. It has no thread and no connection
 * until the first generation that can sleep is placed here. Thread-safe.
 */
public final class SleepHost implements AutoCloseable {
  final SleepTimes times;
  final Sleepers sleepers;
  final StartLimiter starts = new StartLimiter(System.nanoTime());
  final Clock clock = Clock.systemUTC();
  final Runnable changed;
  private SleepWatcher watcher;

  /**
   * Creates the host.
   *
   * @param sleepAfter how long a generation must have had no input
   * @param changed called when a generation may have to sleep or to wake; must not block
   */
  public SleepHost(Duration sleepAfter, Runnable changed) {
    this.times = new SleepTimes(sleepAfter);
    this.changed = changed;
    this.sleepers = new Sleepers(times, changed);
  }

  /** Creates the sleep state of a generation, whose checks run on {@code threads}. */
  public GenerationSleep newGeneration(int number, Executor threads) {
    return new GenerationSleep(this, number, threads);
  }

  synchronized SleepWatcher watcher(ReplayerContext context) {
    if (watcher == null) {
      String clusterId = context.ownership().get().lineage().clusterId();
      watcher =
          new SleepWatcher(
                  context.kafka(), context.clusterName(), clusterId, sleepers, clock, changed)
              .start();
    }
    return watcher;
  }

  /** Why sleeping generations may not wake now; empty if they do. */
  synchronized String problem() {
    return watcher == null ? "" : watcher.problem();
  }

  @Override
  public synchronized void close() {
    if (watcher != null) {
      watcher.close();
    }
  }
}
