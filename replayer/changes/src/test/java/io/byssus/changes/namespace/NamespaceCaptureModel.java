package io.byssus.changes.namespace;

import static io.byssus.changes.namespace.ModelShard.ABSENT;

import io.byssus.changes.namespace.ModelShard.Change;
import io.byssus.testkit.Seed;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * One random run of the capture of a namespace: writes, expiry, lagging replicas, crashes, trimmed
 * changes, log recovery, a recreated namespace, and requests for snapshots and watermarks.
 *
 * <p>The mirror must never show an older state of a record after a newer one, and must equal the
 * namespace at the end. The topic must have each change since the last first snapshot once and in
 * order, and a watermark must follow all changes that preceded its request. Fencing, transactions
 * and sinks are covered by {@code CaptureModel}, so the mirror applies each record at once here.
 */
final class NamespaceCaptureModel {
  static final int SHARDS = 2;
  static final int KEYS = 3;

  /** An invariant does not hold. */
  static final class Violation extends AssertionError {
    private static final long serialVersionUID = 1;

    Violation(String message) {
      super(message);
    }
  }

  /** The committed offset. */
  @SuppressWarnings("ArrayRecordComponent")
  record Offset(int id, int[] positions, boolean snapshot) {}

  /**
   * A request from the topic of requests.
   *
   * @param watermark the end of each shard at the time of the request; null for a snapshot
   */
  record Request(List<Integer> watermark) {
    static final Request COPY = new Request(null);
  }

  /** One key: its states in order, and its row in the mirror. */
  private static final class Cell {
    final List<Integer> history = new ArrayList<>(List.of(ABSENT));
    boolean expired;
    int shown;
    int offset;

    int current() {
      return history.get(history.size() - 1);
    }
  }

  final RandomGenerator random;
  final List<ModelShard> shards = List.of(new ModelShard(), new ModelShard());
  final Queue<Request> requests = new ArrayDeque<>();
  int id;
  int topicEnd;
  Offset offset;

  private final Set<NamespaceRule> without;
  private final Cell[][] cells = new Cell[SHARDS][KEYS];
  private final List<List<Change>> emitted = List.of(new ArrayList<>(), new ArrayList<>());
  private int[] since;
  private int revisions;

  private NamespaceCaptureModel(Seed seed, Set<NamespaceRule> without) {
    this.random = seed.random();
    this.without = without;
    for (Cell[] shard : cells) {
      Arrays.setAll(shard, key -> new Cell());
    }
  }

  /** Does one run without the given rules. */
  static void run(Seed seed, Set<NamespaceRule> without) {
    new NamespaceCaptureModel(seed, without).run();
  }

  boolean keeps(NamespaceRule rule) {
    return !without.contains(rule);
  }

  private void run() {
    for (int n = random.nextInt(6); n > 0; n--) {
      write();
    }
    int writes = random.nextInt(30);
    int faults = random.nextInt(7);
    int pace = 1 + random.nextInt(6);
    var task = new ModelTask(this);
    while (writes > 0 || !task.isIdle()) {
      if (writes > 0 && random.nextInt(pace) == 0) {
        writes--;
        write();
      }
      ModelShard shard = shards.get(random.nextInt(SHARDS));
      if (shard.slowest < shard.end() && random.nextInt(4) == 0) {
        shard.slowest++;
      }
      boolean crashed = random.nextInt(10) == 0 && faults-- > 0 && fault(shard);
      if (crashed || !task.step()) {
        task = new ModelTask(this);
      }
      if (writes == 0) {
        removeExpired();
      }
    }
    compare();
  }

  private void write() {
    int s = random.nextInt(SHARDS);
    ModelShard shard = shards.get(s);
    shard.advance();
    for (int n = random.nextInt(3); n > 0; n--) {
      int key = random.nextInt(KEYS);
      Cell cell = cells[s][key];
      if (cell.expired) {
        cell.expired = false;
        shard.retain(key, ABSENT);
      }
      if (cell.current() == ABSENT || random.nextBoolean()) {
        set(s, key, ++revisions);
        shard.retain(key, revisions);
      } else {
        set(s, key, ABSENT);
        // Reads omit an expired record before the shard retains its deletion.
        cell.expired = random.nextInt(3) == 0;
        if (!cell.expired) {
          shard.retain(key, ABSENT);
        }
      }
    }
  }

  private void removeExpired() {
    for (int s = 0; s < SHARDS; s++) {
      for (int key = 0; key < KEYS; key++) {
        if (cells[s][key].expired) {
          cells[s][key].expired = false;
          shards.get(s).advance();
          shards.get(s).retain(key, ABSENT);
        }
      }
    }
  }

  private void set(int s, int key, int revision) {
    shards.get(s).set(key, revision);
    cells[s][key].history.add(revision);
  }

  /** Returns whether the task crashes. */
  private boolean fault(ModelShard shard) {
    switch (random.nextInt(8)) {
      case 0 -> shard.lost = random.nextInt(shard.lost, shard.end() + 1);
      case 1 -> {
        replaceRecords();
        shards.forEach(each -> each.lost = each.end());
      }
      case 2 -> {
        replaceRecords();
        id++;
      }
      case 3, 4 -> requests.add(Request.COPY);
      case 5 -> requests.add(new Request(shards.stream().map(ModelShard::end).toList()));
      default -> {
        return true;
      }
    }
    return false;
  }

  /** Log recovery and a recreated namespace change records without retaining changes. */
  private void replaceRecords() {
    for (int s = 0; s < SHARDS; s++) {
      ModelShard shard = shards.get(s);
      shard.advance();
      shard.slowest = shard.end();
      for (int key = 0; key < KEYS; key++) {
        cells[s][key].expired = false;
        set(s, key, random.nextBoolean() ? ABSENT : ++revisions);
      }
    }
  }

  /** The position of any replica that has applied {@code atLeast}. */
  int replica(int s, int atLeast) {
    ModelShard shard = shards.get(s);
    return random.nextInt(Math.max(atLeast, shard.slowest), shard.end() + 1);
  }

  void snapshotStarts(int[] positions) {
    since = positions.clone();
    emitted.forEach(List::clear);
  }

  void change(int s, Change change) {
    emitted.get(s).add(change);
    row(s, change.key(), change.revision());
  }

  void row(int s, int key, int revision) {
    show(cells[s][key], revision);
    cells[s][key].offset = topicEnd++;
  }

  void endOfSnapshot(int begin) {
    for (Cell[] shard : cells) {
      for (Cell cell : shard) {
        if (cell.offset < begin) {
          show(cell, ABSENT);
        }
      }
    }
  }

  void watermark(Request request) {
    for (int s = 0; s < SHARDS; s++) {
      if (!emitted.get(s).containsAll(shards.get(s).changes(since[s], request.watermark.get(s)))) {
        throw new Violation("a watermark precedes changes of shard " + s);
      }
    }
  }

  private static void show(Cell cell, int revision) {
    int later = cell.history.subList(cell.shown, cell.history.size()).indexOf(revision);
    if (later < 0) {
      throw new Violation(
          "the mirror shows revision %d after state %d of %s"
              .formatted(revision, cell.shown, cell.history));
    }
    cell.shown += later;
  }

  private void compare() {
    for (int s = 0; s < SHARDS; s++) {
      for (Cell cell : cells[s]) {
        if (cell.history.get(cell.shown) != cell.current()) {
          throw new Violation("the mirror ends at state " + cell.shown + " of " + cell.history);
        }
      }
      List<Change> expected = shards.get(s).changes(since[s], shards.get(s).end());
      if (!emitted.get(s).equals(expected)) {
        throw new Violation("the topic has " + emitted.get(s) + ", expected " + expected);
      }
    }
  }
}
