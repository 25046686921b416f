package io.byssus.replayer.sleep;

import com.google.common.collect.Comparators;
import io.byssus.definitions.family.Family;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.proto.internal.v1.SleepRecord;
import io.byssus.replayer.sleep.Sleepers.Cause;
import io.byssus.replayer.sleep.Sleepers.Sleeper;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes one generation on this replayer from running to sleeping and back. Its host starts and
 * closes the runs. Only {@link #fallAsleep} blocks. Thread-safe.
 */
public final class GenerationSleep {
  private static final Logger log = LoggerFactory.getLogger(GenerationSleep.class);
  private static final Duration SHORT_CHECK_INTERVAL = Duration.ofSeconds(1);

  private final SleepHost host;
  private final int number;
  private final Executor threads;
  private final SleepReports reports = new SleepReports();
  private Optional<Asleep> asleep = Optional.empty();
  private Optional<Awake> awake = Optional.empty();

  /** The record with which the generation last slept, unless it was invalid. */
  private Optional<SleepRecord> previous = Optional.empty();

  /** Whether the next start needs no stored record and no permit. */
  private boolean admitted;

  /**
   * The current state of a generation that may sleep.
   *
   * @param digest changes with its definition, and with the state of any of its generations
   * @param primary whether this is the first replayer of its placement
   */
  public record Subject(
      RunnableGeneration generation,
      Family family,
      long digest,
      boolean primary,
      Supplier<ReplayerContext> context) {}

  private record Asleep(Sleeper sleeper, SleepingMeters meters) {}

  /** The checks of one run, for one digest. */
  private static final class Awake {
    final IdleCheck check;
    final long digest;
    Optional<IdleCheck.Result> result = Optional.empty();
    boolean checking;
    long checkedAt = System.nanoTime();

    Awake(IdleCheck check, long digest) {
      this.check = check;
      this.digest = digest;
    }
  }

  GenerationSleep(SleepHost host, int number, Executor threads) {
    this.host = host;
    this.number = number;
    this.threads = threads;
  }

  /** Whether the generation sleeps here. */
  public synchronized boolean isAsleep() {
    return asleep.isPresent();
  }

  /**
   * Returns whether a generation without a run must be started now. Otherwise it sleeps, by its own
   * or by a stored record, or waits for its permit.
   */
  public synchronized boolean mustStart(Subject subject) {
    if (asleep.isEmpty() && !admitted) {
      if (!host.watcher(subject.context().get()).isLoaded()) {
        return false;
      }
      host.sleepers
          .stored(number)
          .filter(record -> record.getDefinitionDigest() == subject.digest())
          .ifPresent(record -> adopt(subject, record));
    }
    if (asleep.isEmpty()) {
      admitted = admitted || host.starts.tryAcquire(number, false, System.nanoTime());
      return admitted;
    }
    Sleeper sleeper = asleep.get().sleeper();
    if (sleeper.record().getDefinitionDigest() != subject.digest()
        || (subject.primary() && !sleeper.isComplete())) {
      host.sleepers.wake(sleeper, Cause.RECORD_INVALID);
    }
    Cause cause = sleeper.cause();
    if (cause == Cause.NONE
        || (cause == Cause.DEFERRABLE
            && !host.starts.tryAcquire(number, true, System.nanoTime()))) {
      return false;
    }
    log.debug("Waking a definition: generation={} cause={}", number, cause);
    previous = Optional.of(sleeper.record()).filter(any -> cause != Cause.RECORD_INVALID);
    endSleep();
    admitted = true;
    return true;
  }

  /** Returns whether a run may be closed for {@link #fallAsleep}. Starts a check if one is due. */
  public synchronized boolean maySleep(Subject subject, GenerationRun run) {
    if (awake.filter(current -> current.digest == subject.digest()).isEmpty()) {
      ReplayerContext context = subject.context().get();
      var offsets = new RunOffsets(subject.generation(), run, context);
      var check = new IdleCheck(offsets, previous, host.times, host.clock);
      awake = Optional.of(new Awake(check, subject.digest()));
      previous = Optional.empty();
    }
    Awake current = awake.orElseThrow();
    boolean contended = host.starts.isContended(System.nanoTime());
    Duration interval = host.times.checkInterval();
    if (current.check.isAboutToSleep() || (contended && !current.check.hadInput())) {
      interval = Comparators.min(interval, SHORT_CHECK_INTERVAL);
    }
    if (current.result.isEmpty()
        && !current.checking
        && System.nanoTime() - current.checkedAt >= interval.toNanos()) {
      current.checking = true;
      threads.execute(() -> check(current, subject.primary(), contended));
    }
    return current.result.isPresent();
  }

  private void check(Awake current, boolean primary, boolean contended) {
    Optional<IdleCheck.Result> result = Optional.empty();
    try {
      result = current.check.check(primary, contended);
    } catch (RuntimeException e) {
      // The generation stays awake, and its run reports what is wrong.
      log.debug("Failed to check whether a definition is idle: generation={}", number, e);
    }
    synchronized (this) {
      current.result = result;
      current.checking = false;
      current.checkedAt = System.nanoTime();
    }
    if (current.check.hadInput()) {
      host.starts.release(number);
    }
    result.ifPresent(any -> host.changed.run());
  }

  /**
   * Closes a run after {@link #maySleep}, and begins to sleep. If it does not, call {@link #stop}.
   */
  public void fallAsleep(Subject subject, GenerationRun run) {
    IdleCheck.Result result;
    SleepRecord.Builder record;
    try (run) {
      synchronized (this) {
        result = awake.orElseThrow().result.orElseThrow();
      }
      record =
          result.record().toBuilder().setDefinitionDigest(subject.digest()).setReport(run.report());
      record.addAllMeters(SleepingMeters.save(subject.context().get().metrics(), number));
      reports.closing(run, record.getReport());
    }
    if (!RunOffsets.isHealthy(record.getReport())) {
      return;
    }
    synchronized (this) {
      release();
      sleep(subject, record.build(), result.complete());
    }
    if (result.complete()) {
      threads.execute(() -> store(subject, record.build()));
    }
    host.changed.run();
  }

  private void store(Subject subject, SleepRecord record) {
    try {
      host.watcher(subject.context().get()).store(record);
    } catch (KafkaException e) {
      // The generation then only starts once more after a restart, or on another replayer.
      log.info("Failed to store a sleep record: generation={} reason={}", number, e.getMessage());
    }
  }

  private void adopt(Subject subject, SleepRecord record) {
    try {
      sleep(subject, record, true);
      reports.adopt(record.getReport());
    } catch (RuntimeException e) {
      log.warn("Starting a definition whose sleep record is unusable: generation={}", number, e);
      host.sleepers.forget(number);
    }
  }

  private void sleep(Subject subject, SleepRecord record, boolean complete) {
    ReplayerContext context = subject.context().get();
    host.watcher(context);
    Sleeper sleeper = host.sleepers.add(record, complete);
    try {
      var meters = new SleepingMeters(context.metrics(), record.getMetersList());
      asleep = Optional.of(new Asleep(sleeper, meters));
    } catch (RuntimeException e) {
      host.sleepers.remove(sleeper);
      throw e;
    }
  }

  private void endSleep() {
    reports.woke(System.nanoTime());
    asleep.ifPresent(
        ended -> {
          host.sleepers.remove(ended.sleeper());
          ended.meters().close();
        });
    asleep = Optional.empty();
  }

  /** Ends a sleep, and gives up a permit. For a generation that has no run, or may not sleep. */
  public synchronized void stop() {
    endSleep();
    release();
  }

  private void release() {
    awake = Optional.empty();
    previous = Optional.empty();
    admitted = false;
    host.starts.release(number);
  }

  /** Drops the stored record of a generation that is being removed. */
  public void forget() {
    host.sleepers.forget(number);
  }

  /** The generation's report, given that of its run if it has one. */
  public synchronized Optional<GenerationReport> report(Optional<GenerationReport> ofRun) {
    return asleep
        .map(now -> reports.asleep(host.problem()))
        .or(() -> reports.awake(ofRun, System.nanoTime()));
  }

  /** The dead letters of the current run, and of those that were closed for a sleep. */
  public long deadLetters(Optional<GenerationRun> run) {
    return reports.deadLetters(run);
  }
}
