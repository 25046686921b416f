package io.byssus.sinks.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.byssus.client.Namespace;
import io.byssus.clustermap.Threads;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.engine.letters.DeadLetterReader;
import io.byssus.engine.letters.DeadLetterTopic;
import io.byssus.sinks.delivery.Change;
import io.byssus.sinks.delivery.Delivery;
import io.byssus.sinks.delivery.DeliveryQueue;
import io.byssus.sinks.delivery.Outcome;
import io.byssus.sinks.delivery.Task;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Performs the tasks of a {@link DeliveryQueue}. The end of one task starts the next ones on the
 * same thread, so requests continue while the sender's loops read or commit. Thread-safe.
 */
final class TaskRunner implements AutoCloseable {
  private static final long RETRY_MS = 1_000;

  private final SenderPlan plan;
  private final DeliveryQueue queue;
  private final WebhookMeters meters;
  private final BooleanSupplier defers;
  private final Runnable progressed;
  private final Clock clock;

  /** The queue bounds the number of tasks, and so the number of threads. */
  private final ExecutorService threads;

  private final Receiver receiver;
  private final DeliveryStore store;
  private final DeadLetterTopic letters;
  private volatile long leaseEndNanos = System.nanoTime();
  private volatile String problem = "";

  /**
   * Starts no task before {@link #extendLease}.
   *
   * @param defers whether a cache miss waits for the serving generation's response
   * @param progressed called after each task
   */
  TaskRunner(
      SenderPlan plan,
      DeliveryQueue queue,
      WebhookMeters meters,
      BooleanSupplier defers,
      Runnable progressed,
      ReplayerContext context,
      Clock clock) {
    this.plan = plan;
    this.queue = queue;
    this.meters = meters;
    this.defers = defers;
    this.progressed = progressed;
    this.clock = clock;
    this.threads = Threads.perTask("webhook-" + plan.names().sink());
    this.receiver = new Receiver(plan.spec(), context.secrets(), clock, threads);
    Namespace namespace = context.client().namespace(plan.names().namespace(plan.series()));
    this.store =
        plan.spec().store()
            ? new ResponseCache(namespace, plan.spec().url())
            : new Ledger(namespace, plan.spec().url(), plan.spec().replay());
    this.letters = new DeadLetterTopic(context, plan.deadLetters(), meters::deadLetter);
  }

  /** Whether tasks may start. A process that was paused may have lost its partitions. */
  boolean hasLease() {
    return System.nanoTime() - leaseEndNanos < 0;
  }

  void extendLease(long sinceNanos, Duration length) {
    leaseEndNanos = sinceNanos + length.toNanos();
  }

  /** Why the ledger, the cache or the dead letters are unavailable; empty if they are not. */
  String problem() {
    return problem;
  }

  /** Starts the tasks that are due. */
  void startDueTasks() {
    if (!hasLease() || threads.isShutdown()) {
      return;
    }
    for (Task task : queue.tasks(clock.millis())) {
      start(task, threads);
    }
  }

  private void start(Task task, Executor on) {
    // After close, the executor refuses the task, and the future is dropped with the queue.
    var _ =
        run(() -> perform(task), on)
            .whenComplete(
                (outcome, failure) -> {
                  if (failure == null) {
                    finished(task, outcome);
                  } else if (!threads.isShutdown()) {
                    problem = describe(task, failure);
                    start(task, CompletableFuture.delayedExecutor(RETRY_MS, MILLISECONDS, threads));
                  }
                });
  }

  private void finished(Task task, Outcome outcome) {
    if (task.step() != Task.Step.SEND) {
      problem = "";
    }
    queue.done(task, outcome, clock.millis());
    startDueTasks();
    progressed.run();
  }

  private CompletableFuture<Outcome> perform(Task task) {
    Delivery delivery = task.delivery();
    return switch (task.step()) {
      case LOOK_UP -> store.lookUp(delivery).thenApply(this::deferMiss);
      case SEND -> send(delivery);
      case RECORD -> store.record(delivery, (Outcome.Accepted) task.cause());
      case DEAD_LETTER -> deadLetter(task);
    };
  }

  private Outcome deferMiss(Outcome found) {
    return found instanceof Outcome.Missing && plan.spec().store() && defers.getAsBoolean()
        ? new Outcome.Deferred()
        : found;
  }

  private CompletableFuture<Outcome> send(Delivery delivery) {
    long start = System.nanoTime();
    return receiver
        .send(
            plan.spec().store()
                ? Message.call(plan.spec().url(), delivery.change())
                : Message.notification(plan.names(), delivery))
        .thenApply(
            outcome -> {
              meters.request(outcome, Duration.ofNanos(System.nanoTime() - start));
              return outcome;
            });
  }

  /** A dead letter has no body, because a replay sends the row's current state. */
  private CompletableFuture<Outcome> deadLetter(Task task) {
    Change change = task.delivery().change();
    String output = plan.names().changes(task.delivery().generation());
    var letter =
        new ConsumerRecord<byte[], byte[]>(
            output, task.partition(), change.offset(), change.key().toByteArray(), null);
    letter.headers().add(DeadLetterReader.TABLE_TOPIC, plan.input().getBytes(UTF_8));
    letter.headers().add(WebhookLetters.REPLAY_TOPIC, plan.replays().getBytes(UTF_8));
    return letters
        .append(letter, ((Outcome.Rejected) task.cause()).reason())
        .thenApply(written -> Outcome.DONE);
  }

  private static CompletableFuture<Outcome> run(
      Supplier<CompletableFuture<Outcome>> action, Executor on) {
    return completedFuture(action).thenComposeAsync(Supplier::get, on);
  }

  private String describe(Task task, Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    String action =
        switch (task.step()) {
          case LOOK_UP, RECORD -> "access namespace " + plan.names().namespace(plan.series());
          case SEND -> "send a request";
          case DEAD_LETTER -> "write a dead letter";
        };
    return "failed to " + action + ", and will retry: " + cause.getMessage();
  }

  @Override
  public void close() {
    threads.shutdownNow();
    letters.close();
  }
}
