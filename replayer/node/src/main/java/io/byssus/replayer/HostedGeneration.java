package io.byssus.replayer;

import io.byssus.clustermap.Backoff;
import io.byssus.clustermap.Lineage;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.LocalState;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.replayer.guard.GenerationGuard;
import io.byssus.replayer.sleep.GenerationSleep;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts, closes and removes one generation in this process. It takes one step at a time, each on
 * its own thread, so that no generation waits for another. A step that fails is retried with a
 * back-off. Thread-safe.
 */
final class HostedGeneration {
  private static final Logger log = LoggerFactory.getLogger(HostedGeneration.class);
  private static final Duration MIN_BACKOFF = Duration.ofMillis(500);
  private static final Duration MAX_BACKOFF = Duration.ofMinutes(1);

  /** How long the local state is kept after a move, in case the generation returns. */
  private static final Duration STATE_RETENTION = Duration.ofMinutes(30);

  private static final StepFailure QUEUED =
      new StepFailure(Reason.NOT_STARTED, "it waits for other definitions to finish starting");

  private final Surroundings surroundings;
  private final GenerationSleep sleep;
  private final GenerationGuard guard;
  private final Backoff pauses = new Backoff(MIN_BACKOFF, MAX_BACKOFF);
  private final GenerationReporter reporter;
  private final int connectionRevision;
  private ReadGeneration read;
  private Hosting hosting = Hosting.NONE;
  private long hostedAt = System.nanoTime();
  private boolean mayHaveState = true;
  private Optional<GenerationRun> run = Optional.empty();
  private Optional<GenerationRun> monitor = Optional.empty();
  private boolean runsPaused;
  private boolean monitored;
  private Lineage lineage;
  private Optional<StepFailure> failure = Optional.empty();
  private boolean queued;
  private boolean busy;
  private boolean ended;
  private boolean removedOnce;
  private boolean removed;
  private long notBefore = System.nanoTime();

  /**
   * What generations need of their process.
   *
   * @param context what a generation's family is given
   * @param connectorsGone whether no connector of a generation is left
   * @param lineage the cluster's current lineage
   * @param settle how long after the first removal of a generation it is removed again: by then
   *     every other replayer has heard of it, and writes nothing more
   * @param threads where steps are done
   */
  record Surroundings(
      Function<ReadGeneration, ReplayerContext> context,
      Predicate<ReadGeneration> connectorsGone,
      Supplier<Lineage> lineage,
      Duration settle,
      Executor threads) {}

  @FunctionalInterface
  private interface Step {
    void take() throws Exception;
  }

  HostedGeneration(
      ReadGeneration read,
      Surroundings surroundings,
      GenerationSleep sleep,
      GenerationGuard guard) {
    this.read = read;
    this.connectionRevision = read.generation().connection().revision();
    this.surroundings = surroundings;
    this.sleep = sleep;
    this.guard = guard;
    this.reporter = new GenerationReporter(sleep, connectionRevision);
    this.lineage = surroundings.lineage().get();
  }

  /** Takes a newer state. Other connection settings end it, so that its host restarts it. */
  synchronized void follow(ReadGeneration newest, Hosting placed) {
    if (newest.generation().paused() != read.generation().paused() || placed != hosting) {
      // Neither the error nor the back-off of an earlier start applies.
      failure = Optional.empty();
      notBefore = removedOnce ? notBefore : System.nanoTime();
    }
    read = newest;
    hosting = placed;
    if (placed != Hosting.NONE) {
      hostedAt = System.nanoTime();
      mayHaveState = true;
    }
    if (!ended && newest.generation().connection().revision() != connectionRevision) {
      end();
    }
    run.ifPresent(running -> running.follow(newest.generation().state()));
    if (newest.family().isPresent()) {
      run.ifPresent(running -> running.reconfigure(newest.generation().spec()));
    }
  }

  /** Says that it is to run here no more; what it has left stays. */
  synchronized void end() {
    ended = true;
    notBefore = System.nanoTime();
  }

  /** Whether it was ended, and nothing runs here any more. */
  synchronized boolean over() {
    return ended && !busy && run.isEmpty() && monitor.isEmpty() && !sleep.isAsleep();
  }

  /** Waits until it is over; false where it is not by this {@link System#nanoTime}. */
  synchronized boolean awaitOver(long end) throws InterruptedException {
    for (long left = end - System.nanoTime(); !over() && left > 0; left = end - System.nanoTime()) {
      step();
      // Ended by the end of a step, or by the pause after one that failed.
      TimeUnit.NANOSECONDS.timedWait(this, over() ? 0 : Math.min(left, MIN_BACKOFF.toNanos()));
    }
    return over();
  }

  /** Begins what is due next; returns at once. */
  synchronized void step() {
    if (busy) {
      return;
    }
    Lineage current = surroundings.lineage().get();
    if (!current.equals(lineage)) {
      lineage = current;
      notBefore = removedOnce && !current.fenced() ? notBefore : System.nanoTime();
    }
    if (System.nanoTime() - notBefore < 0) {
      return;
    }
    due()
        .ifPresent(
            step -> {
              busy = true;
              surroundings.threads().execute(() -> take(step));
            });
  }

  private Optional<Step> due() {
    // A clone has the original's id, and possibly its Kafka, so even a reader would disturb it.
    boolean active = !ended && !lineage.fenced() && hosting != Hosting.NONE;
    boolean runs = active && read.runs() && guard.mayRun();
    boolean sleeps = runs && read.canSleep();
    queued = false;
    if (read.generation().paused() && sleep.isAsleep()) {
      reporter.pausing(sleep.report(Optional.empty()));
    }
    if (!sleeps) {
      sleep.stop();
    }
    if (run.isPresent()) {
      if (!runs || runsPaused != read.generation().paused()) {
        return Optional.of(this::close);
      }
      GenerationSleep.Subject subject = subject();
      return when(sleeps && sleep.maySleep(subject, run.get()), () -> fallAsleep(subject));
    }
    if (monitor.isPresent() && (!active || runs)) {
      return Optional.of(this::closeMonitor);
    }
    if (runs && read.family().isPresent()) {
      boolean starts = !sleeps || sleep.mustStart(subject());
      queued = !starts && !sleep.isAsleep();
      return when(starts, this::start);
    }
    guard.stopped(read.generation().paused() || read.removing());
    if (hosting == Hosting.NONE && mayHaveState && !ended && !lineage.fenced()) {
      boolean expired = System.nanoTime() - hostedAt > STATE_RETENTION.toNanos();
      return when(expired || read.removing(), this::deleteLocalState);
    }
    if (!active || removed || read.family().isEmpty()) {
      return Optional.empty();
    }
    if (!monitored) {
      return Optional.of(this::startMonitor);
    }
    return when(read.removing() && surroundings.connectorsGone().test(read), this::remove);
  }

  private static Optional<Step> when(boolean due, Step step) {
    return due ? Optional.of(step) : Optional.empty();
  }

  private GenerationSleep.Subject subject() {
    ReadGeneration now = read;
    return new GenerationSleep.Subject(
        now.generation(),
        now.family().orElseThrow(),
        now.settings().digest(),
        hosting == Hosting.PRIMARY,
        () -> context(now));
  }

  private ReplayerContext context(ReadGeneration now) {
    return surroundings.context().apply(now);
  }

  private void take(Step step) {
    Optional<StepFailure> failed = Optional.empty();
    try {
      step.take();
    } catch (Exception | LinkageError e) {
      failed = Optional.of(StepFailure.of(e));
      if (!failed.get().awaitsTakeOver()) {
        log.warn(
            "Failed to start, stop or remove a definition's generation: generation={}", name(), e);
      }
    }
    synchronized (this) {
      busy = false;
      notifyAll();
      failure = failed;
      if (failed.isPresent()) {
        notBefore =
            System.nanoTime()
                + (failed.get().awaitsTakeOver() ? MAX_BACKOFF.toNanos() : pauses.nextNanos());
      }
    }
  }

  private void start() {
    ReadGeneration now = read();
    log.info("Starting a definition: generation={}", name());
    GenerationRun started = now.family().orElseThrow().start(now.generation(), context(now));
    synchronized (this) {
      run = Optional.of(started);
      runsPaused = now.generation().paused();
      monitored = false;
    }
  }

  private void fallAsleep(GenerationSleep.Subject subject) {
    log.info("Putting an idle definition to sleep: generation={}", name());
    try {
      sleep.fallAsleep(subject, run());
    } finally {
      synchronized (this) {
        if (!sleep.isAsleep()) {
          sleep.stop();
        }
        run = Optional.empty();
      }
    }
  }

  private void close() {
    log.info("Stopping a definition: generation={}", name());
    try (GenerationRun ending = run()) {
      reporter.pausing(
          read().generation().paused()
              ? sleep.report(Optional.of(ending.report()))
              : Optional.empty());
    } finally {
      synchronized (this) {
        sleep.stop();
        run = Optional.empty();
      }
    }
  }

  private void startMonitor() {
    ReadGeneration now = read();
    Optional<GenerationRun> started =
        now.family().orElseThrow().monitor(now.generation(), context(now));
    synchronized (this) {
      monitor = started;
      monitored = true;
    }
  }

  private void closeMonitor() {
    GenerationRun closed;
    synchronized (this) {
      closed = monitor.orElseThrow();
      monitor = Optional.empty();
      monitored = false;
    }
    closed.close();
  }

  private void remove() {
    ReadGeneration now = read();
    log.info("Removing the data of a definition's generation: generation={}", name());
    now.family().orElseThrow().remove(now.generation(), context(now));
    sleep.forget();
    synchronized (this) {
      removed = removedOnce;
      removedOnce = true;
      notBefore = System.nanoTime() + surroundings.settle().toNanos();
    }
  }

  private void deleteLocalState() throws IOException {
    ReadGeneration now = read();
    LocalState.delete(context(now), now.generation()::isNamedIn);
    synchronized (this) {
      mayHaveState = hosting != Hosting.NONE;
    }
  }

  private synchronized ReadGeneration read() {
    return read;
  }

  private synchronized GenerationRun run() {
    return run.orElseThrow();
  }

  private String name() {
    ReadGeneration now = read();
    return now.generation().definition() + " " + Integer.toUnsignedString(now.number());
  }

  /** The connectors that it wants; empty where it does not run here, or cannot say. */
  Optional<Map<String, Map<String, String>>> connectors() {
    Optional<GenerationRun> running;
    synchronized (this) {
      running = read.runs() ? run : Optional.empty();
    }
    try {
      return running.map(GenerationRun::connectors);
    } catch (RuntimeException e) {
      log.warn(
          "Failed to determine which Kafka Connect connectors a definition needs: generation={}",
          name(),
          e);
      return Optional.empty();
    }
  }

  boolean isAsleep() {
    return sleep.isAsleep();
  }

  /**
   * Whether there is something to report. A removal must not wait for a process that does not know
   * the generation's kind, because it never ran there.
   */
  synchronized boolean hasReport() {
    return hosting == Hosting.NONE
        ? run.isPresent() || guard.suspicion().isPresent()
        : !read.removing() || read.family().isPresent();
  }

  GenerationReport report() {
    GenerationReporter.Snapshot now;
    synchronized (this) {
      boolean runs = run.isPresent() || (read.runs() && !lineage.fenced());
      now = new GenerationReporter.Snapshot(read, run.or(() -> monitor), runs, problem(), removed);
    }
    return reporter.report(now);
  }

  private Optional<StepFailure> problem() {
    if (lineage.fenced()) {
      return Optional.of(StepFailure.FENCED);
    } else if (!read.problem().isEmpty()) {
      return Optional.of(new StepFailure(Reason.GENERATION_FAILED, read.problem()));
    }
    return guard
        .suspicion()
        .map(why -> new StepFailure(Reason.CRASH_SUSPECT, why))
        .or(() -> queued ? Optional.of(QUEUED) : failure);
  }
}
