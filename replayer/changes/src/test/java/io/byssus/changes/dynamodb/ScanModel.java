package io.byssus.changes.dynamodb;

import io.byssus.testkit.Seed;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Models the capture of a table whose scans have no position and whose stream consists of shards. A
 * random schedule interleaves the task's steps with writes, splits, outages, replaced streams and
 * restarts. Each step commits its records together with its offset. The model ends at the topic;
 * the sinks' CaptureModel covers everything after it.
 *
 * <p>No key may show an older state after a newer one, the topic must finally equal the table, and
 * a stream that delivers its records on time must not cause an additional scan.
 */
final class ScanModel {
  /** The rules of the algorithm. */
  enum Rule {
    READ_PARENTS_FIRST,
    HOLD_PAGES_UNTIL_THE_STREAM_HAS_PASSED_THEM,
    SKIP_SCANNED_ROWS_THAT_THE_STREAM_CHANGED,
    DROP_RECORDS_UP_TO_THE_HORIZON,
    SCAN_AGAIN_AFTER_A_DROP,
    STORE_THE_HORIZON,
    RAISE_THE_HORIZON_AT_A_RESET,
    RESET_IF_RECORDS_MAY_BE_TRIMMED,
    SCAN_AGAIN_AFTER_A_RESET
  }

  private static final int KEYS = 3;
  private static final int RETENTION = 1_000;
  private static final int FINISHED = -1;

  private record Change(int key, int value, long time) {}

  private static final class Shard {
    final List<Change> changes = new ArrayList<>();
    Shard parent;
    int id;
    int trimmed;
    boolean closed;
  }

  /** One scanned key, or with the key {@link #KEYS} the end of the scan. */
  private record Page(int key, int value, long time) {}

  private final RandomGenerator random;
  private final Set<Rule> without;
  private final boolean timely;
  private long now = 1;

  // DynamoDB. The value 0 is an absent item.
  private final List<List<Integer>> history = new ArrayList<>();
  private final List<Shard> shards = new ArrayList<>();
  private final Shard[] owners = new Shard[KEYS];
  private int stream;
  private int values;

  // The topic: each key's value, the offset of its record, and its index in the history.
  private final int[] mirrored = new int[KEYS];
  private final int[] offsets = new int[KEYS];
  private final int[] shown = new int[KEYS];
  private int end;

  // What the task stores.
  private final Map<Integer, Integer> cursors = new TreeMap<>();
  private int followed = -1;
  private long horizon;
  private long reached;
  private int requests;

  // What a restart discards.
  private final Deque<Page> pages = new ArrayDeque<>();
  private final Set<Integer> changed = new HashSet<>();
  private int nextKey = -1;
  private int begin;
  private int served;

  private ScanModel(Seed seed, Set<Rule> without) {
    this.random = seed.random();
    this.without = without;
    timely = random.nextBoolean();
    for (int key = 0; key < KEYS; key++) {
      history.add(new ArrayList<>(List.of(0)));
    }
    replaceStream();
  }

  /** Runs one schedule, and throws an {@link AssertionError} if it violates an invariant. */
  static void run(Seed seed, Set<Rule> without) {
    new ScanModel(seed, without).run();
  }

  private void run() {
    int pace = 1 + random.nextInt(12);
    for (int events = 5 + random.nextInt(40); events > 0 || isBusy(); now += random.nextInt(2)) {
      if (events > 0 && random.nextInt(pace) == 0) {
        events--;
        event();
      } else {
        step();
      }
    }
    for (int key = 0; key < KEYS; key++) {
      check(mirrored[key] == current(key), "key " + key + " is wrong at the end");
    }
  }

  private boolean isBusy() {
    return requests > 0
        || needsReset()
        || cursors.size() < shards.size()
        || shards.stream().anyMatch(shard -> unread(shard) != null);
  }

  private void event() {
    switch (random.nextInt(16)) {
      case 0, 1 -> split(owners[random.nextInt(KEYS)]);
      case 2 -> requests++;
      case 3, 4 -> restart();
      case 5 -> {
        write();
        replaceStream();
      }
      case 6 -> {
        now += RETENTION;
        shards.forEach(shard -> shard.trimmed = shard.changes.size());
      }
      case 7 -> {
        // The stored offset is discarded, as for a table that was left out.
        followed = -1;
        horizon = 0;
      }
      default -> write();
    }
  }

  private void write() {
    int key = random.nextInt(KEYS);
    int value = current(key) != 0 && random.nextInt(3) == 0 ? 0 : ++values;
    history.get(key).add(value);
    owners[key].changes.add(new Change(key, value, now));
  }

  private int current(int key) {
    return history.get(key).get(history.get(key).size() - 1);
  }

  private Shard newShard(Shard parent) {
    var shard = new Shard();
    shard.id = shards.size();
    shard.parent = parent;
    shards.add(shard);
    return shard;
  }

  private void split(Shard parent) {
    parent.closed = true;
    List<Shard> children = List.of(newShard(parent), newShard(parent));
    for (int key = 0; key < KEYS; key++) {
      owners[key] = owners[key] == parent ? children.get(random.nextInt(2)) : owners[key];
    }
  }

  private void replaceStream() {
    stream++;
    shards.clear();
    Arrays.fill(owners, newShard(null));
  }

  private void restart() {
    closeScan();
    horizon = keeps(Rule.STORE_THE_HORIZON) ? horizon : 0;
  }

  private boolean needsReset() {
    boolean old = now - Math.max(reached, horizon) >= RETENTION;
    return followed != stream || (old && keeps(Rule.RESET_IF_RECORDS_MAY_BE_TRIMMED));
  }

  private void step() {
    if (needsReset()) {
      reset();
      return;
    }
    Shard shard = shards.get(random.nextInt(shards.size()));
    switch (random.nextInt(6)) {
      case 0 -> {
        // A listing can contain one child of a split and not yet the other.
        if (shard.parent == null || cursors.containsKey(shard.parent.id)) {
          cursors.putIfAbsent(shard.id, 0);
        }
      }
      case 1, 2 -> read(shard);
      case 3 -> estimateProgress();
      case 4 -> scan();
      default -> release();
    }
  }

  private void reset() {
    boolean first = followed < 0;
    followed = stream;
    cursors.clear();
    shards.forEach(shard -> cursors.put(shard.id, shard.closed ? FINISHED : 0));
    boolean raise = keeps(Rule.RAISE_THE_HORIZON_AT_A_RESET);
    horizon = raise ? now : horizon;
    reached = raise ? 0 : now;
    closeScan();
    requests += first || keeps(Rule.SCAN_AGAIN_AFTER_A_RESET) ? 1 : 0;
  }

  /** The next record of a shard. Like TRIM_HORIZON, it skips trimmed records without an error. */
  private Change unread(Shard shard) {
    int cursor = cursors.getOrDefault(shard.id, 0);
    int next = Math.max(cursor, shard.trimmed);
    return cursor == FINISHED || next == shard.changes.size() ? null : shard.changes.get(next);
  }

  private void read(Shard shard) {
    boolean early = shard.parent != null && cursors.getOrDefault(shard.parent.id, 0) != FINISHED;
    if (!cursors.containsKey(shard.id) || (early && keeps(Rule.READ_PARENTS_FIRST))) {
      return;
    }
    Change change = unread(shard);
    if (change == null) {
      cursors.compute(shard.id, (id, cursor) -> shard.closed ? FINISHED : cursor);
      return;
    }
    cursors.put(shard.id, Math.max(cursors.get(shard.id), shard.trimmed) + 1);
    if (change.time > horizon || !keeps(Rule.DROP_RECORDS_UP_TO_THE_HORIZON)) {
      emit(change.key, change.value);
      changed.add(change.key);
    } else if (keeps(Rule.SCAN_AGAIN_AFTER_A_DROP) && requests == served) {
      check(!timely, "a record that arrived on time caused another scan");
      requests++;
    }
  }

  /** A stream that is not timely hides records behind empty pages, so the estimate can be wrong. */
  private void estimateProgress() {
    long estimate = now;
    for (Shard shard : shards) {
      Change next = unread(shard);
      if (next != null && (timely || now - next.time > 50 || random.nextBoolean())) {
        estimate = Math.min(estimate, next.time);
      }
    }
    reached = Math.max(reached, estimate);
  }

  private void scan() {
    if (nextKey < 0 && requests > 0 && reached > horizon) {
      served = requests;
      begin = end;
      changed.clear();
      nextKey = 0;
    } else if (nextKey >= 0 && nextKey <= KEYS) {
      pages.add(new Page(nextKey, nextKey < KEYS ? current(nextKey) : 0, now));
      nextKey++;
    }
  }

  private void release() {
    Page page = pages.peek();
    if (page == null
        || (reached <= page.time && keeps(Rule.HOLD_PAGES_UNTIL_THE_STREAM_HAS_PASSED_THEM))) {
      return;
    }
    pages.remove();
    horizon = Math.max(horizon, page.time);
    if (page.key == KEYS) {
      for (int key = 0; key < KEYS; key++) {
        if (offsets[key] < begin) {
          emit(key, 0);
        }
      }
      requests -= served;
      closeScan();
    } else if (page.value != 0
        && !(changed.contains(page.key) && keeps(Rule.SKIP_SCANNED_ROWS_THAT_THE_STREAM_CHANGED))) {
      emit(page.key, page.value);
    }
  }

  private void closeScan() {
    pages.clear();
    nextKey = -1;
    served = 0;
  }

  private void emit(int key, int value) {
    List<Integer> states = history.get(key);
    int later = states.subList(shown[key], states.size()).indexOf(value);
    check(later >= 0, "key %d shows %d after %d".formatted(key, value, mirrored[key]));
    shown[key] += later;
    mirrored[key] = value;
    offsets[key] = end++;
  }

  private boolean keeps(Rule rule) {
    return !without.contains(rule);
  }

  private void check(boolean holds, String violation) {
    if (!holds) {
      throw new AssertionError("at time %d, %s; history: %s".formatted(now, violation, history));
    }
  }
}
