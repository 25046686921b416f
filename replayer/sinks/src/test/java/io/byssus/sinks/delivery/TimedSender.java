package io.byssus.sinks.delivery;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.sinks.delivery.Outcome.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;

/**
 * Drives a real {@link DeliveryQueue} against a {@link ModelReceiver}, with a simulated clock. It
 * checks the limits on requests in flight, and the pauses.
 */
final class TimedSender {
  private static final int PARTITIONS = 2;
  private static final long MAX_STEP_MS = 10_000;

  final Set<ByteString> letters = new HashSet<>();
  long nowMs = 1_000_000;
  int probes;
  DeliveryQueue queue;

  private final SenderSettings settings;
  private final ModelReceiver receiver;
  private final ReceiverRule off;
  private final Random random;
  private final List<List<Change>> output = List.of(new ArrayList<>(), new ArrayList<>());
  private final List<Cursor> cursors = new ArrayList<>();
  private final Set<ByteString> cache = new HashSet<>();
  private final Queue<Request> running =
      new PriorityQueue<>(Comparator.comparingLong(Request::endMs));
  private long pausedUntilMs;
  private long activeMs;

  private record Request(Task task, Outcome outcome, long endMs) {}

  TimedSender(SenderSettings settings, ModelReceiver receiver, ReceiverRule off, Random random) {
    this.settings = settings;
    this.receiver = receiver;
    this.off = off;
    this.random = random;
    for (int partition = 0; partition < PARTITIONS; partition++) {
      cursors.add(settings.store() ? Cursor.storing(1, 0) : Cursor.notifying(1, 0, false, 0));
    }
    restart();
  }

  /** Appends a change, and returns its body, which is unique. */
  ByteString change(int key) {
    List<Change> partition = output.get(key % PARTITIONS);
    ByteString body = ByteString.copyFromUtf8(key + "@" + partition.size());
    ByteString id = ByteString.copyFromUtf8("" + key);
    partition.add(new Change(id, Change.Type.UPDATED, false, body, partition.size(), nowMs));
    return body;
  }

  /** Kills the process, and starts another one at the committed cursors. */
  void restart() {
    running.clear();
    pausedUntilMs = 0;
    queue = new DeliveryQueue(settings, off.limits(), random);
    for (int partition = 0; partition < PARTITIONS; partition++) {
      queue.open(partition, cursors.get(partition));
    }
    commit();
  }

  /** Whether the committed cursors have passed all changes. */
  boolean isDone() {
    return cursors.get(0).offset() == output.get(0).size()
        && cursors.get(1).offset() == output.get(1).size();
  }

  /** Lets time pass. The steps grow while nothing happens, as the delays of retries do. */
  void run(long durationMs) {
    long endMs = nowMs + durationMs;
    while (nowMs < endMs) {
      while (!running.isEmpty() && running.peek().endMs() <= nowMs) {
        finish(running.remove());
      }
      boolean busy;
      do {
        busy = read();
        for (Task task : queue.tasks(nowMs)) {
          busy = true;
          start(task);
        }
      } while (busy);
      long stepMs = Math.min(MAX_STEP_MS, 50 + (nowMs - activeMs));
      long nextMs = running.isEmpty() ? endMs : Math.min(endMs, running.peek().endMs());
      nowMs = Math.min(nextMs, nowMs + stepMs);
    }
    commit();
  }

  private void commit() {
    List<Commit> commits = queue.commits(false);
    commits.forEach(commit -> cursors.set(commit.partition(), commit.cursor()));
    queue.committed(commits);
  }

  private boolean read() {
    boolean found = false;
    for (var entry : queue.positions().entrySet()) {
      List<Change> all = output.get(entry.getKey());
      int from = (int) entry.getValue().offset();
      if (from < all.size()
          && (off != ReceiverRule.READ_AHEAD || queue.status().pending() < settings.maxPending())) {
        int to = Math.min(all.size(), from + 5);
        queue.read(entry.getKey(), entry.getValue(), all.subList(from, to), to);
        found = true;
      }
    }
    return found;
  }

  private void start(Task task) {
    ByteString body = task.delivery().change().body();
    switch (task.step()) {
      case SEND -> send(task);
      case LOOK_UP ->
          queue.done(
              task,
              cache.contains(body) ? new Outcome.Accepted(body) : new Outcome.Missing(),
              nowMs);
      case RECORD -> {
        cache.add(body);
        queue.done(task, task.cause(), nowMs);
      }
      case DEAD_LETTER -> {
        assertTrue(receiver.invalid.contains(body), "a valid change becomes a dead letter");
        letters.add(body);
        queue.done(task, Outcome.DONE, nowMs);
      }
    }
  }

  private void send(Task task) {
    Change change = task.delivery().change();
    assertTrue(nowMs >= pausedUntilMs, "a request ignores a pause");
    assertTrue(running.size() < settings.concurrency(), "too many requests are in flight");
    for (Request other : running) {
      boolean sameKey = other.task().delivery().change().key().equals(change.key());
      assertTrue(!sameKey, "a key has two requests in flight");
    }
    probes += task.item.probe ? 1 : 0;
    Outcome outcome =
        task.item.probe && off == ReceiverRule.PROBE
            ? ModelReceiver.ERROR
            : receiver.respond(change);
    boolean hangs = outcome.equals(ModelReceiver.TIMEOUT);
    long endMs = nowMs + (hangs ? ModelReceiver.TIMEOUT_MS : 1 + random.nextInt(40));
    running.add(new Request(task, outcome, endMs));
  }

  private void finish(Request request) {
    Outcome outcome = request.outcome();
    activeMs = nowMs;
    if (outcome instanceof Outcome.Failed failure) {
      // A key that has failed before may fail for a reason of its own, and then pauses nothing.
      boolean first = !request.task().retry;
      long pauseMs =
          switch (failure.kind()) {
            case THROTTLED -> failure.retryAfterMs();
            case GONE -> first ? 30_000 : 0;
            case ERROR, REJECTED, OVERLOADED -> 0;
          };
      pausedUntilMs = Math.max(pausedUntilMs, nowMs + pauseMs);
      outcome = weakened(failure);
    }
    queue.done(request.task(), outcome, nowMs);
  }

  private Outcome weakened(Outcome.Failed failure) {
    Kind kind = failure.kind();
    if (off == ReceiverRule.RETRY_REJECTED && kind == Kind.REJECTED) {
      return new Outcome.Rejected(failure.reason());
    }
    boolean ignored =
        (off == ReceiverRule.PAUSE && kind == Kind.THROTTLED)
            || (off == ReceiverRule.GONE && kind == Kind.GONE);
    return ignored
        ? new Outcome.Failed(failure.reason(), failure.retryAfterMs(), Kind.ERROR)
        : failure;
  }
}
