package io.byssus.replayer;

import io.byssus.clustermap.Backoff;
import io.byssus.clustermap.Lineage;
import io.byssus.clustermap.health.DefinitionHealth;
import io.byssus.clustermap.health.PartStates;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.PartFailureException;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.TakeOverRequiredException;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.proto.internal.v1.GenerationReport;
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
 * One generation in this process: started, closed and removed, a step at a time and each on a
 * thread of its own, so that none waits for another. What fails is tried again after growing
 * pauses. Thread-safe.
 */
final class HostedGeneration {
  private static final Logger log = LoggerFactory.getLogger(HostedGeneration.class);
  private static final Duration FIRST_PAUSE = Duration.ofMillis(500);
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);
  private static final String FENCED =
      "nothing runs, because another cluster owns this cluster's outside objects; see 'byssus admin"
          + " status'";

  private final Surroundings surroundings;
  private final Backoff pauses = new Backoff(FIRST_PAUSE, LONGEST_PAUSE);
  private final PartRates rates = new PartRates();
  private final HourlyIncrease deadLetters = new HourlyIncrease();
  private final RepeatedFailures failures = new RepeatedFailures();
  private final int connectionRevision;
  private ReadGeneration read;
  private Optional<GenerationRun> run = Optional.empty();
  private Optional<GenerationRun> monitor = Optional.empty();
  private boolean runsPaused;
  private PausedReport lastReport = PausedReport.NEVER_RAN;
  private boolean monitored;
  private Lineage lineage;
  private String failure = "";
  private Reason failureReason = Reason.GENERATION_FAILED;
  private String takeOverReason = "";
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

  HostedGeneration(ReadGeneration read, Surroundings surroundings) {
    this.read = read;
    this.connectionRevision = read.generation().connection().revision();
    this.surroundings = surroundings;
    this.lineage = surroundings.lineage().get();
  }

  /**
   * Takes note of a newer state. Other connection settings end it, so that its host restarts it.
   */
  synchronized void follow(ReadGeneration newest) {
    if (newest.generation().paused() != read.generation().paused()) {
      // Neither the error nor the back-off of an earlier start applies.
      failure = "";
      notBefore = removedOnce ? notBefore : System.nanoTime();
    }
    read = newest;
    if (!ended && newest.generation().connection().revision() != connectionRevision) {
      end();
    }
    run.ifPresent(running -> running.follow(newest.generation().state()));
  }

  /** Says that it is to run here no more; what it has left stays. */
  synchronized void end() {
    ended = true;
    notBefore = System.nanoTime();
  }

  /** Whether it was ended, and nothing runs here any more. */
  synchronized boolean over() {
    return ended && !busy && run.isEmpty() && monitor.isEmpty();
  }

  /** Waits until it is over; false where it is not by this {@link System#nanoTime}. */
  synchronized boolean awaitOver(long end) throws InterruptedException {
    for (long left = end - System.nanoTime(); !over() && left > 0; left = end - System.nanoTime()) {
      step();
      // Ended by the end of a step, or by the pause after one that failed.
      TimeUnit.NANOSECONDS.timedWait(this, Math.min(left, FIRST_PAUSE.toNanos()));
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
    boolean active = !ended && !lineage.fenced();
    boolean runs = active && read.runs();
    if (run.isPresent()) {
      return runs && runsPaused == read.generation().paused()
          ? Optional.empty()
          : Optional.of(this::close);
    }
    if (monitor.isPresent() && (!active || runs)) {
      return Optional.of(this::closeMonitor);
    }
    if (!active || removed || read.family().isEmpty()) {
      return Optional.empty();
    }
    if (runs) {
      return Optional.of(this::start);
    }
    if (!monitored) {
      return Optional.of(this::startMonitor);
    }
    return read.removing() && surroundings.connectorsGone().test(read)
        ? Optional.of(this::remove)
        : Optional.empty();
  }

  private void take(Step step) {
    String problem = "";
    String reason = "";
    Reason code = Reason.GENERATION_FAILED;
    try {
      step.take();
    } catch (TakeOverRequiredException e) {
      reason = e.getMessage();
    } catch (Exception | LinkageError e) {
      problem = e.toString();
      if (e instanceof PartFailureException known) {
        problem = known.getMessage();
        code = known.reason();
      }
      log.warn(
          "Failed to start, stop or remove a definition's generation: generation={}", name(), e);
    }
    synchronized (this) {
      busy = false;
      notifyAll();
      failure = problem;
      failureReason = code;
      takeOverReason = reason;
      if (!reason.isEmpty()) {
        notBefore = System.nanoTime() + LONGEST_PAUSE.toNanos();
      } else if (!problem.isEmpty()) {
        notBefore = System.nanoTime() + pauses.nextNanos();
      }
    }
  }

  private void start() {
    ReadGeneration now = read();
    log.info("Starting a definition: generation={}", name());
    GenerationRun started =
        now.family().orElseThrow().start(now.generation(), surroundings.context().apply(now));
    synchronized (this) {
      run = Optional.of(started);
      runsPaused = now.generation().paused();
      monitored = false;
    }
  }

  private void close() throws Exception {
    log.info("Stopping a definition: generation={}", name());
    Optional<GenerationRun> closed;
    synchronized (this) {
      closed = run;
    }
    PausedReport last = PausedReport.NEVER_RAN;
    try (GenerationRun ending = closed.orElseThrow()) {
      if (read().generation().paused()) {
        last = new PausedReport(ending.report().getPartsList(), System.nanoTime());
      }
    } finally {
      synchronized (this) {
        lastReport = last;
        run = Optional.empty();
      }
    }
  }

  private void startMonitor() {
    ReadGeneration now = read();
    Optional<GenerationRun> started =
        now.family().orElseThrow().monitor(now.generation(), surroundings.context().apply(now));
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
    now.family().orElseThrow().remove(now.generation(), surroundings.context().apply(now));
    synchronized (this) {
      removed = removedOnce;
      removedOnce = true;
      notBefore = System.nanoTime() + surroundings.settle().toNanos();
    }
  }

  private synchronized ReadGeneration read() {
    return read;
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

  /**
   * Whether there is something to report. What is being removed and is of a kind that is not known
   * here never ran here: its end must not wait for this process.
   */
  synchronized boolean concerned() {
    return !read.removing() || read.family().isPresent();
  }

  /** How it goes. */
  GenerationReport report() {
    Optional<GenerationRun> running;
    GenerationReport.Builder report = GenerationReport.newBuilder();
    String problem;
    Reason reason;
    synchronized (this) {
      running = run.or(() -> monitor);
      problem = read.problem().isEmpty() ? failure : read.problem();
      reason = read.problem().isEmpty() ? failureReason : Reason.GENERATION_FAILED;
      if (read.generation().paused() && run.isEmpty() && !read.removing()) {
        report.addAllParts(lastReport.parts(System.nanoTime()));
      }
      if (lineage.fenced()) {
        problem = FENCED;
        reason = Reason.FENCED;
      } else if (!takeOverReason.isEmpty()) {
        report.addParts(
            PartStates.failing(
                DefinitionHealth.TAKE_OVER_PART,
                Role.AUXILIARY,
                Reason.TAKE_OVER_REQUIRED,
                takeOverReason));
      }
      report.setRemoved(removed).putAllAlertLimits(read.alertLimits());
    }
    try {
      running.map(GenerationRun::report).ifPresent(report::mergeFrom);
      running
          .filter(any -> connectionRevision != 0)
          .ifPresent(
              one ->
                  report
                      .setConnectionRevision(connectionRevision)
                      .setConnectionCheck(one.connectionCheck()));
      report.setRecentDeadLetters(
          deadLetters.update(
              () -> running.map(GenerationRun::deadLetters).orElse(0L), System.nanoTime()));
    } catch (RuntimeException e) {
      problem = "failed to determine the definition's status: " + e;
    }
    if (!problem.isEmpty()) {
      report.addParts(PartStates.failing("definition", Role.AUXILIARY, reason, problem));
    }
    if (!read().generation().paused()) {
      failures.addTo(report, System.nanoTime());
    }
    rates.addTo(report, System.nanoTime());
    return ReportLimits.keep(report.setGeneration(read().number()));
  }
}
