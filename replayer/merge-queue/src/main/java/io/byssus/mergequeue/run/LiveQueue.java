package io.byssus.mergequeue.run;

import io.byssus.mergequeue.state.Lines;
import io.byssus.mergequeue.state.MergeQueueState;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.mergequeue.v1.Action;
import io.byssus.proto.mergequeue.v1.CheckStatus;
import io.byssus.proto.mergequeue.v1.Checked;
import io.byssus.proto.mergequeue.v1.QueueEvent;
import io.byssus.proto.mergequeue.v1.QueueSettings;
import io.byssus.proto.mergequeue.v1.RecordedEvent;
import io.byssus.proto.mergequeue.v1.Verdict;
import io.byssus.runtime.Meters;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A queue in the process that runs it now: what callers see of it, and the leases of its workers.
 * The state follows from the history alone, so that callers may see it before its transaction has
 * ended: a process that does it again comes to the same. Thread-safe.
 */
public final class LiveQueue implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(LiveQueue.class);
  private static final long APPEND_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final EventLog events;
  private final Meters meters;
  private final boolean idle;
  private final LeaseTable leases = new LeaseTable();
  private final WorkerBoard workers = new WorkerBoard();
  private final Waiters waiters = new Waiters();
  private final AtomicLong revision =
      new AtomicLong(ThreadLocalRandom.current().nextLong(1, 1L << 52));
  private volatile QueueView view;
  private volatile boolean closed;
  private volatile CompletableFuture<Long> configured = CompletableFuture.completedFuture(-1L);

  /**
   * Takes ownership of {@code events} and {@code meters}.
   *
   * @param idle whether it grants and renews no leases
   */
  LiveQueue(EventLog events, QueueView first, Meters meters, boolean idle) {
    this.idle = idle;
    this.events = events;
    this.meters = meters;
    publish(first);
    meters
        .gauge(
            "byssus.mergequeue.waiting",
            "Changes that are waiting in the merge queue",
            () -> view.state().waiting().size())
        .gauge(
            "byssus.mergequeue.ended",
            "Changes that have left the merge queue since its creation, merged or not",
            this::ended)
        .gauge(
            "byssus.mergequeue.workers",
            "Merge queue workers that were recently active",
            this::workers)
        .gauge(
            "byssus.mergequeue.paused",
            "1 if the merging of queued changes is paused",
            () -> view.state().queue().getPaused() ? 1 : 0);
  }

  private long ended() {
    MergeQueueState state = view.state();
    return state.queue().getLastChange() - state.waiting().size();
  }

  QueueView view() {
    return view;
  }

  /** Rises with all that callers may see. */
  long revision() {
    return revision.get();
  }

  /** Takes the state after another event. */
  final void publish(QueueView newest) {
    view = newest;
    leases.follow(newest.actions(), newest.tipFailures(), System.nanoTime());
    changed();
  }

  private void changed() {
    revision.incrementAndGet();
    waiters.ask(System.nanoTime());
  }

  /** Called twice a second: ends leases, and answers those who have waited long enough. */
  void look() {
    for (Action action : leases.expire(System.nanoTime())) {
      log.info(
          "A merge queue worker stopped responding while it ran checks: candidate={}",
          Lines.last(action.getLineList()));
      report(
          QueueEvent.newBuilder()
              .setChecked(
                  Checked.newBuilder()
                      .addAllLine(action.getLineList())
                      .setAttempt(action.getAttempt())
                      .setVersion(action.getVersion())
                      .setVerdict(Verdict.LOST)
                      .setReason("the worker was lost while it ran the checks")
                      .setWorker(leases.worker(action)))
              .build());
    }
    waiters.ask(System.nanoTime());
  }

  private void report(QueueEvent event) {
    var _ =
        events
            .append(event)
            .exceptionally(
                failure -> {
                  log.warn(
                      "Failed to append an event to the merge queue's history; retrying", failure);
                  return -1L;
                });
  }

  /** Has these settings hold, unless they do. */
  void configure(QueueSettings settings) {
    if (!view.state().queue().getSettings().equals(settings) && configured.isDone()) {
      configured =
          append(QueueEvent.newBuilder().setConfigured(settings).build())
              .thenApply(QueueView::nextOffset)
              .exceptionally(failure -> -1L);
    }
  }

  /** Appends an event; the state once it follows from it, too. */
  CompletableFuture<QueueView> append(QueueEvent event) {
    return events
        .append(event)
        .thenCompose(
            offset ->
                await(
                    APPEND_NANOS,
                    () -> view.nextOffset() > offset ? Optional.of(view) : Optional.empty(),
                    () -> {
                      throw elsewhere();
                    }));
  }

  <T> CompletableFuture<T> await(long nanos, Supplier<Optional<T>> question, Supplier<T> atLast) {
    if (closed) {
      return CompletableFuture.failedFuture(elsewhere());
    }
    CompletableFuture<T> answer = waiters.await(System.nanoTime(), nanos, question, atLast);
    if (closed) {
      waiters.fail(elsewhere());
    }
    return answer;
  }

  private static ByssusException elsewhere() {
    return new ByssusException(ErrorCode.NOT_LEADER, "another replayer runs this queue now");
  }

  Optional<Action> lease(String worker, boolean checks) {
    Optional<Action> action =
        idle ? Optional.empty() : leases.lease(worker, checks, System.nanoTime());
    if (action.isPresent()) {
      revision.incrementAndGet();
    }
    return action;
  }

  boolean renew(String worker, Action action, List<CheckStatus> finished) {
    boolean wanted = !idle && leases.renew(worker, action, System.nanoTime());
    if (wanted && leases.progress(action, finished)) {
      changed();
    }
    return wanted;
  }

  void giveBack(String worker, Action action) {
    leases.giveBack(worker, action, System.nanoTime());
    changed();
  }

  void heard(String worker, String problem) {
    workers.heard(worker, problem, System.nanoTime());
  }

  int workers() {
    return workers.count(System.nanoTime());
  }

  /** What callers are shown. */
  QueueBoard board() {
    QueueView now = view;
    Map<Action, String> who = new LinkedHashMap<>();
    now.actions().forEach(action -> who.put(action, leases.worker(action)));
    return new QueueBoard(now, who, workers.list(who, System.nanoTime()), leases::finishedChecks);
  }

  List<RecordedEvent> history(long from) {
    return events.read(from);
  }

  @Override
  public void close() {
    closed = true;
    waiters.fail(elsewhere());
    meters.close();
    events.close();
  }
}
