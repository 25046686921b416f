package io.byssus.sinks.delivery;

import static java.util.stream.Collectors.toSet;

import com.google.protobuf.ByteString;
import io.byssus.engine.KeyIndexes;
import io.byssus.sinks.delivery.Delivery.Condition;
import io.byssus.sinks.delivery.Lane.Item;
import io.byssus.sinks.delivery.Lane.Row;
import io.byssus.sinks.delivery.Task.Step;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Schedules the deliveries of the partitions that one sender owns. Thread-safe.
 *
 * <p>The caller reads what {@link #positions} names, performs {@link #tasks}, and stores {@link
 * #commits}. Each key has one request in flight, and keys are independent of each other. A request
 * waits neither for a commit nor for the ledger entry of the previous one; a cursor passes a
 * delivery only after that entry is written.
 */
public final class DeliveryQueue {
  private static final int MAX_LOOK_UPS = 64;
  private static final int MAX_WRITES = 256;
  private static final long MAX_RESULT_BYTES = 16 << 20;

  /** How long a kept generation leaves an input to the serving one, before it calls by itself. */
  private static final long DEFERRAL_MS = 2_000;

  /** The sum of {@link Lane#excess} up to which partitions read past their failing keys. */
  private static final int MAX_EXCESS = 8;

  private final SenderSettings settings;
  private final RequestQueue requests;
  private final RetryPlanner retries;
  private final KeyIndexes indexes;
  private final Map<Integer, Lane> lanes = new TreeMap<>();
  private final Queue<Row> toLookUp = new ArrayDeque<>();
  private final Queue<Row> deferred = new ArrayDeque<>();
  private final Queue<Task> toWrite = new ArrayDeque<>();
  private int lookUps;
  private int writes;
  private long resultBytes;
  private boolean draining;

  /**
   * A summary for status reports.
   *
   * @param pending the deliveries that are read and not finished
   * @param failingKeys the keys whose last request failed
   * @param oldest the key that has been failing for the longest time
   */
  public record Status(
      long pending, long failingKeys, Optional<Failure> oldest, ReceiverState receiver) {}

  /** A key whose request is being retried, and the reason of its last failure. */
  public record Failure(ByteString key, String reason) {}

  /** Has no partitions yet. */
  public DeliveryQueue(SenderSettings settings, RandomGenerator random) {
    this(settings, BlameLimits.DEFAULT, random);
  }

  DeliveryQueue(SenderSettings settings, BlameLimits limits, RandomGenerator random) {
    this.settings = settings;
    this.requests = new RequestQueue(settings.concurrency(), random);
    this.retries = new RetryPlanner(limits, requests, random);
    this.indexes = new KeyIndexes(settings.maxKeys());
  }

  /** Adds a partition. It is read once its cursor has been committed. */
  public synchronized void open(int partition, Cursor cursor) {
    lanes.put(partition, new Lane(partition, cursor, settings, indexes, this::advance));
  }

  /** Starts no more requests, so that those in flight can be finished and committed. */
  public synchronized void drain() {
    draining = true;
  }

  /** Whether no request or write is unfinished. */
  public synchronized boolean isDrained() {
    return requests.isIdle() && writes == 0 && toWrite.isEmpty();
  }

  /** Whether no delivery is unfinished. */
  public synchronized boolean isIdle() {
    return lanes.values().stream().allMatch(lane -> lane.size() == 0);
  }

  /** Drops all partitions. Tasks in flight must still be reported as {@link #done}. */
  public synchronized void closeAll() {
    lanes.values().forEach(lane -> lane.closed = true);
    lanes.clear();
    indexes.clear();
    List.of(toLookUp, deferred, toWrite).forEach(Queue::clear);
    requests.clear();
    resultBytes = 0;
    draining = false;
  }

  /** Where to read next, for each partition that can take more changes. */
  public synchronized Map<Integer, ReadPosition> positions() {
    Map<Integer, ReadPosition> all = new HashMap<>();
    for (Lane lane : lanes.values()) {
      lane.reader
          .position()
          .filter(at -> !isFull(lane))
          .ifPresent(at -> all.put(lane.partition, at));
    }
    return all;
  }

  /** The partitions that take no more changes until some deliveries are finished. */
  public synchronized Set<Integer> fullPartitions() {
    return lanes.values().stream().filter(this::isFull).map(it -> it.partition).collect(toSet());
  }

  private boolean isFull(Lane lane) {
    return lane.isFull()
        && (!lane.isStalled()
            || lanes.values().stream().mapToDouble(Lane::excess).sum() >= MAX_EXCESS);
  }

  /** Adds the changes before offset {@code next}, unless the partition has moved since the read. */
  public synchronized void read(int partition, ReadPosition from, List<Change> changes, long next) {
    Lane lane = lanes.get(partition);
    if (lane != null && lane.reader.position().filter(from::equals).isPresent()) {
      lane.reader.accept(changes, next);
    }
  }

  /** Sends the current rows of dead letters; {@code next} is the offset after their requests. */
  public synchronized void replay(int partition, List<ByteString> keys, long next) {
    lanes.get(partition).reader.replay(keys, next);
  }

  /** Whether a partition has not yet begun the last {@link #replay}. */
  public synchronized boolean hasReplays(int partition) {
    return lanes.containsKey(partition) && lanes.get(partition).reader.hasReplays();
  }

  /** The cursors of the partitions that wait for a handover from another generation. */
  public synchronized Map<Integer, Cursor> awaitingHandover() {
    Map<Integer, Cursor> all = new TreeMap<>();
    for (Lane lane : lanes.values()) {
      if (lane.reader.awaitsHandover() && lane.size() == 0) {
        all.put(lane.partition, lane.reader.cursor());
      }
    }
    return all;
  }

  /** Begins a handover, if the partition still waits at the cursor for which it was planned. */
  public synchronized void handOver(int partition, Cursor waiting, Cursor planned) {
    if (waiting.equals(awaitingHandover().get(partition))) {
      lanes.get(partition).reader.handOver(planned);
    }
  }

  /** Takes the tasks that may begin now. */
  public synchronized List<Task> tasks(long nowMs) {
    while (!deferred.isEmpty() && deferred.peek().retryMs <= nowMs) {
      toLookUp.add(deferred.remove());
    }
    List<Task> tasks = new ArrayList<>();
    boolean open = !draining && resultBytes < MAX_RESULT_BYTES;
    if (open && toWrite.size() < MAX_WRITES) {
      for (var next = requests.poll(nowMs); next.isPresent(); next = requests.poll(nowMs)) {
        send(next.get(), nowMs).ifPresent(tasks::add);
      }
      probe(nowMs).ifPresent(tasks::add);
    }
    for (; open && lookUps < MAX_LOOK_UPS && !toLookUp.isEmpty(); lookUps++) {
      tasks.add(new Task(Step.LOOK_UP, toLookUp.remove().waiting.getFirst(), Outcome.DONE, nowMs));
    }
    for (; writes < MAX_WRITES && !toWrite.isEmpty(); writes++) {
      tasks.add(toWrite.remove());
    }
    return tasks;
  }

  private Optional<Task> send(Row row, long nowMs) {
    Item first = row.waiting.getFirst();
    // Only once for each attempt, or a row that keeps changing would never be sent.
    boolean outdated = settings.store() && row.waiting.size() > 1 && !first.superseded;
    if (!outdated || retries.awaitsLastAttempt(row)) {
      return Optional.of(requests.start(first, nowMs));
    }
    first.superseded = true;
    row.lane.supersede(row);
    release(row);
    return Optional.empty();
  }

  /** Full partitions come last, because they may not have read the deletion of their probe. */
  private Optional<Task> probe(long nowMs) {
    if (!retries.needsProbe(nowMs)) {
      return Optional.empty();
    }
    for (Lane lane : lanes.values().stream().sorted(Comparator.comparing(Lane::isFull)).toList()) {
      Optional<Item> probe = lane.probe(requests::withdraw);
      if (probe.isPresent()) {
        retries.probeStarted();
        return Optional.of(requests.start(probe.get(), nowMs));
      }
    }
    return Optional.empty();
  }

  /** Reports the end of a task. */
  public synchronized void done(Task task, Outcome outcome, long nowMs) {
    Row row = task.item.row;
    switch (task.step()) {
      case LOOK_UP -> lookUps--;
      case SEND -> requests.ended(task);
      case RECORD, DEAD_LETTER -> writes--;
    }
    if (task.item.probe) {
      probed(task, outcome, nowMs);
      return;
    } else if (row.lane.closed) {
      return;
    }
    switch (task.step()) {
      case LOOK_UP -> lookedUp(task.item, outcome, nowMs);
      case SEND -> responded(task, outcome, nowMs);
      case RECORD, DEAD_LETTER -> {
        row.writes--;
        finish(task.item, ((Outcome.Accepted) outcome).response());
        advance(row);
      }
    }
  }

  private void lookedUp(Item item, Outcome outcome, long nowMs) {
    Row row = item.row;
    if (outcome instanceof Outcome.Deferred && !item.deferred) {
      item.deferred = true;
      row.retryMs = nowMs + DEFERRAL_MS;
      deferred.add(row);
      return;
    }
    item.lookedUp = true;
    if (outcome instanceof Outcome.Accepted known) {
      row.retry = null;
      finish(row.waiting.remove(), known.response());
    }
    release(row);
  }

  private void responded(Task task, Outcome outcome, long nowMs) {
    Row row = task.item.row;
    if (outcome instanceof Outcome.Failed failure) {
      if (retries.retries(task, failure, nowMs)) {
        task.item.superseded = false;
        requests.delay(row);
        return;
      }
      String reason = failure.reason() + ", while it accepted other requests";
      write(row, Step.DEAD_LETTER, new Outcome.Rejected(reason));
    } else if (outcome instanceof Outcome.Rejected) {
      row.retry = null;
      write(row, Step.DEAD_LETTER, outcome);
    } else {
      retries.accepted(task, nowMs);
      if (!settings.store()) {
        row.lane.answered = task.delivery();
      }
      write(row, Step.RECORD, outcome);
    }
    release(row);
  }

  private void probed(Task task, Outcome outcome, long nowMs) {
    retries.probeEnded(task, outcome, nowMs);
    Row row = task.item.row;
    if (row.lane.closed) {
      return;
    }
    if (task.retry) {
      requests.delay(row);
    } else {
      release(row);
    }
  }

  private void release(Row row) {
    row.busy = false;
    advance(row);
  }

  /** Queues the next step of a row's first delivery. */
  private void advance(Row row) {
    while (!row.busy && !row.waiting.isEmpty()) {
      Item first = row.waiting.getFirst();
      Change change = first.delivery.change();
      boolean conditional = settings.store() || first.delivery.condition() != Condition.ALWAYS;
      if (conditional && row.writes > 0) {
        return;
      } else if (!change.sendable()) {
        write(row, Step.DEAD_LETTER, new Outcome.Rejected(change.body().toStringUtf8()));
      } else if (settings.store() && change.deleted()) {
        row.retry = null;
        write(row, Step.RECORD, Outcome.DONE);
      } else if (conditional && !first.lookedUp) {
        row.busy = true;
        toLookUp.add(row);
      } else {
        row.busy = true;
        requests.add(row);
      }
    }
    if (row.waiting.isEmpty() && row.writes == 0) {
      row.lane.rows.remove(row.id);
    }
  }

  private void write(Row row, Step step, Outcome cause) {
    Delivery delivery = row.waiting.getFirst().delivery;
    if (step == Step.DEAD_LETTER && delivery.change().deleted()) {
      row.lane.forget(delivery);
    }
    row.writes++;
    toWrite.add(new Task(step, row.waiting.remove(), cause, 0));
  }

  private void finish(Item item, ByteString response) {
    Change change = item.delivery.change();
    item.row.lane.remove(item);
    if (settings.store() && change.type() != Change.Type.UNREADABLE) {
      var result = new Commit.Result(change.key(), response, change.timeMs());
      item.row.lane.addResult(result, item.delivery);
      resultBytes += result.bytes();
    }
  }

  /** Whether readers or partitions are waiting for the next commit. */
  public synchronized boolean needsCommit() {
    return resultBytes > 0 || lanes.values().stream().anyMatch(lane -> lane.reader.awaitsCommit());
  }

  /**
   * Takes what has changed since the last commit. If that cannot be stored, call {@link #closeAll}.
   *
   * @param all whether unchanged partitions are included
   */
  public synchronized List<Commit> commits(boolean all) {
    List<Commit> commits = new ArrayList<>();
    for (Lane lane : lanes.values()) {
      Cursor cursor = lane.cursor();
      boolean changed = !cursor.equals(lane.committed) || !lane.results.isEmpty();
      if (all || changed || lane.reader.awaitsCommit()) {
        boolean endsLoad = cursor.loaded() && !lane.committed.loaded();
        commits.add(new Commit(lane.partition, cursor, List.copyOf(lane.results), endsLoad));
        lane.results.clear();
      }
    }
    resultBytes = 0;
    return commits;
  }

  /** Reports that {@link #commits} are stored. */
  public synchronized void committed(List<Commit> commits) {
    for (Commit commit : commits) {
      Lane lane = lanes.get(commit.partition());
      lane.committed = commit.cursor();
      lane.reader.committed(commit.cursor());
    }
  }

  /** The current state. */
  public synchronized Status status() {
    List<Row> failing =
        lanes.values().stream()
            .flatMap(lane -> lane.rows.values().stream())
            .filter(row -> row.retry != null)
            .toList();
    return new Status(
        lanes.values().stream().mapToLong(Lane::size).sum(),
        failing.size(),
        failing.stream()
            .min(Comparator.comparingLong(row -> row.retry.sinceMs))
            .map(row -> new Failure(row.key, row.retry.failure.reason())),
        failing.isEmpty() ? ReceiverState.AVAILABLE : retries.receiverState());
  }
}
