package io.byssus.dispatcher.writes;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.writes.WriterSession;
import io.byssus.dispatcher.calls.DispatcherMetrics;
import io.byssus.dispatcher.calls.NamespaceResolver;
import io.byssus.runtime.quotas.QuotaGate;
import io.byssus.wal.LogHost;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** The parts that all writes share: one writer, one budget and one log. */
public final class WriteParts {
  /** How long a dispatcher waits for the log's time before it serves without it. */
  private static final Duration LOG_TIME_TIMEOUT = Duration.ofSeconds(1);

  final NamespaceResolver namespaces;
  final QuotaGate quotas;
  final WriteRouter router;
  final WriteBudget budget;
  final WriterSession writer;
  final LogAppender appender;
  final ShardTimes shardTimes;
  final AppliedQuestions appliedQuestions;
  final WriteAnswers answers;
  final Clock clock;
  final LongSupplier nanoTime;
  final ScheduledExecutorService timer;
  final Executor handOvers;
  final Supplier<? extends ScheduledExecutorService> sendings;
  final DispatcherMetrics metrics;
  final FullNamespaces full;
  final ReplacedTables replaced;
  private final LogHost logHost;
  private final Supplier<ClusterImage> map;

  /**
   * Creates the parts and registers their gauges.
   *
   * @param lagging whether a shard's replicas are too far behind to accept more writes
   * @param reportedAgeMillis the age of the replica reports of the shard with the oldest ones
   * @param outcomes requests the outcomes of writes from replicas
   * @param writerId the source of the dispatcher's writer id
   * @param clock the clock for accept-until times, which is reported to callers
   * @param timer fires deadlines; its tasks must not block
   * @param handOvers passes records to the log, which may block for about a second
   * @param sendings returns the executor for the results of a new stream, on its gRPC thread
   * @param budgetBytes the maximum size of all writes in flight
   */
  public WriteParts(
      NamespaceResolver namespaces,
      Supplier<ClusterImage> map,
      QuotaGate quotas,
      FullNamespaces full,
      ReplacedTables replaced,
      IntPredicate lagging,
      LongSupplier reportedAgeMillis,
      LogHost logHost,
      AppliedQuestion outcomes,
      RandomGenerator writerId,
      Clock clock,
      LongSupplier nanoTime,
      ScheduledExecutorService timer,
      Executor handOvers,
      Supplier<? extends ScheduledExecutorService> sendings,
      DispatcherMetrics metrics,
      long budgetBytes) {
    RulesAnnouncer announcer = new RulesAnnouncer();
    this.namespaces = namespaces;
    this.quotas = quotas;
    this.router = new WriteRouter(map, lagging, announcer, metrics);
    this.budget = new WriteBudget(budgetBytes);
    this.writer = new WriterSession(writerId, clock::millis);
    this.appender = new LogAppender(logHost, announcer, metrics);
    this.shardTimes = new ShardTimes(logHost, reportedAgeMillis, handOvers);
    this.appliedQuestions = new AppliedQuestions(outcomes);
    this.answers = new WriteAnswers(clock);
    this.clock = clock;
    this.nanoTime = nanoTime;
    this.timer = timer;
    this.handOvers = handOvers;
    this.sendings = sendings;
    this.metrics = metrics;
    this.full = full;
    this.replaced = replaced;
    this.logHost = logHost;
    this.map = map;
    metrics.gauge(
        "byssus.dispatcher.writes.waiting",
        "Writes waiting because their shard has the maximum number of writes in flight",
        writer,
        WriterSession::waiting);
    metrics.gauge(
        "byssus.dispatcher.writes.bytes",
        "Bytes of accepted writes that have no result yet",
        budget,
        WriteBudget::inHand);
  }

  /**
   * Requests the log's time after the first check of the log. Call it once.
   *
   * @return completes when the request has succeeded, failed or timed out
   */
  public CompletableFuture<Void> requestLogTime() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    logHost
        .lookedAt()
        .thenRunAsync(
            () -> {
              timer.schedule(
                  () -> done.complete(null), LOG_TIME_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
              appender.askForTime(0).whenComplete((offset, failure) -> done.complete(null));
            },
            handOvers);
    return done;
  }

  /** Whether writes to a namespace may have to wait for a quota or a caller's limit. */
  boolean mayThrottle(String namespace) {
    return map.get().namespace(namespace).filter(QuotaGate::counts).isPresent();
  }
}
