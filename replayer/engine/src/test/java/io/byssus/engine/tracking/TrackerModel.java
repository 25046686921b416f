package io.byssus.engine.tracking;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.engine.streams.SortedStore;
import io.byssus.engine.tracking.TrackedChange.Cause;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.TableRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * Runs a {@link RowTracker} on a table with snapshots, missed changes, migrations, truncations,
 * expiry and compaction. Kills lose what is not committed. A consumer checks each change that it
 * reports.
 */
final class TrackerModel implements RowProjection, RowTracker.Output {
  /** The model breaks a rule by withholding from the tracker what the rule needs. */
  enum Rule {
    /** The consumer gets the tracker's last output, not the envelope's {@code before}. */
    REMEMBER_OUTPUT,
    /** State, output and offset are committed together. */
    ATOMIC_COMMIT,
    /** A repeated row is no change. */
    DROP_EQUAL,
    /** A repeated row's offset is stored. */
    REFRESH_OFFSET,
    /** Sweeps and truncations become deletions. */
    SWEEP_RETRACTS,
    /** A sweep skips the rows that were written after its control record. */
    SWEEP_RECHECKS,
    /** Rows are deleted when they expire. */
    EXPIRY,
    /** The consumer gets the tracker's times, not the records'. */
    TIMES_NEVER_DECREASE,
    /** A snapshot with the schema of the previous one reports the changes that it finds. */
    SAME_SCHEMA_REPORTS,
    /** A snapshot with another schema reports none. */
    OTHER_SCHEMA_IS_QUIET
  }

  private static final long NEVER = Long.MAX_VALUE;
  private static final int PARTITION_KEYS = 3;

  private record Row(int value, long expiresMs, int schema) {
    String json() {
      return "{\"n" + schema + "\":" + value + "}";
    }
  }

  /** A record. {@code row} is null for a deletion, and {@code key} for a control record. */
  private record Entry(
      String key, Row row, Row before, boolean snapshot, long timeMs, TableRecord control) {}

  private final Random random;
  private final Set<Rule> off;
  private final boolean derived;
  private final int sortKeys;
  private final Map<String, Row> table = new TreeMap<>();

  /** Compaction leaves nulls. */
  private final List<Entry> topic = new ArrayList<>();

  /** The schemas of the snapshots that have ended, by the offsets of their ends. */
  private final Map<Integer, Integer> endSchemas = new HashMap<>();

  private int schema;
  private long nowMs = 1_000;
  private MemoryStore store = new MemoryStore();
  private MemoryStore committedStore = new MemoryStore();
  private RowTracker tracker;
  private int offset;
  private int committedOffset;
  private final List<Runnable> uncommitted = new ArrayList<>();
  private final Map<String, Entry> applied = new HashMap<>();
  private final Map<String, Integer> appliedAt = new HashMap<>();
  private final Map<String, String> copy = new TreeMap<>();
  private final Map<String, Long> times = new HashMap<>();
  private final List<TableRecord> passed = new ArrayList<>();

  TrackerModel(Random random, Set<Rule> off) {
    this.random = random;
    this.off = off;
    derived = random.nextBoolean();
    // Only a table of more than one page is swept in several steps.
    sortKeys = random.nextInt(10) == 0 ? 80 : 2;
  }

  private boolean on(Rule rule) {
    return !off.contains(rule);
  }

  void run() {
    for (int i = random.nextInt(4 * sortKeys); i > 0; i--) {
      change(false);
    }
    for (int i = random.nextInt(6); i > 0; i--) {
      act();
    }
    compact();
    restart();
    for (int round = 5 + random.nextInt(25); round > 0; round--) {
      act();
      for (int i = random.nextInt(4 * sortKeys); i > 0; i--) {
        step();
      }
      if (random.nextInt(5) == 0) {
        restart();
      }
    }
    while (offset < topic.size() || tracker.isBehind(clock())) {
      step();
    }
    commit();
    Map<String, String> expected = new TreeMap<>();
    table.values().removeIf(row -> row.expiresMs() <= nowMs);
    table.forEach((key, row) -> expected.put(key, row.json()));
    assertEquals(expected, copy, "the copy is wrong at rest");
    List<TableRecord> controls =
        topic.stream().filter(e -> e != null && e.control() != null).map(Entry::control).toList();
    assertTrue(!on(Rule.SWEEP_RETRACTS) || controls.equals(passed), "control records are lost");
  }

  private void act() {
    nowMs += random.nextInt(20);
    int choice = random.nextInt(20);
    if (choice < 1 && !derived) {
      migrate();
    } else if (choice < 14) {
      change(false);
    } else if (choice < 16) {
      change(true);
    } else if (choice < 17) {
      snapshot(List.of());
    } else if (choice < 18) {
      table.clear();
      topic.add(new Entry(null, null, null, false, nowMs, new TableRecord.Truncated()));
    } else {
      // A view repeats its documents after a takeover.
      table.forEach((key, row) -> topic.add(new Entry(key, row, row, false, nowMs, null)));
    }
  }

  private void migrate() {
    toggleSchema();
    if (random.nextBoolean()) {
      // The migration is undone before its snapshot ends.
      table.forEach((key, row) -> topic.add(new Entry(key, row, null, true, nowMs, null)));
      toggleSchema();
    }
    snapshot(List.of());
  }

  private void toggleSchema() {
    schema = 1 - schema;
    table.replaceAll((key, row) -> new Row(row.value(), row.expiresMs(), schema));
  }

  private void change(boolean missed) {
    int partitionKey = random.nextInt(PARTITION_KEYS);
    String key = "{\"a\":%d,\"b\":%d}".formatted(partitionKey, random.nextInt(sortKeys));
    long expiresMs = random.nextInt(3) == 0 ? nowMs - 10 + random.nextInt(100) : NEVER;
    Row row = random.nextInt(4) == 0 ? null : new Row(random.nextInt(3), expiresMs, schema);
    Row before = row == null ? table.remove(key) : table.put(key, row);
    if (missed) {
      snapshot(random.nextBoolean() ? List.of() : List.of("" + partitionKey, "0"));
    } else {
      // The clocks of a source's servers differ.
      topic.add(new Entry(key, row, before, false, nowMs - random.nextInt(40), null));
    }
  }

  private void snapshot(List<String> partitionKeys) {
    var end = new TableRecord.EndOfSnapshot(topic.size(), partitionKeys);
    table.forEach(
        (key, row) -> {
          if (covers(end, key)) {
            topic.add(new Entry(key, row, null, true, nowMs, null));
          }
        });
    endSchemas.put(topic.size(), schema);
    topic.add(new Entry(null, null, null, false, nowMs, end));
  }

  private static boolean covers(TableRecord.EndOfSnapshot end, String key) {
    return end.partitionKeys().isEmpty()
        || end.partitionKeys().stream().anyMatch(one -> key.startsWith("{\"a\":" + one + ","));
  }

  private void compact() {
    Map<String, Integer> last = new HashMap<>();
    for (int at = 0; at < topic.size(); at++) {
      Integer earlier = last.put(new String(key(topic.get(at)), UTF_8), at);
      if (earlier != null) {
        topic.set(earlier, null);
      }
    }
  }

  private long clock() {
    return on(Rule.EXPIRY) ? nowMs : 0;
  }

  private void restart() {
    store = committedStore.copy();
    offset = committedOffset;
    uncommitted.clear();
    applied.clear();
    appliedAt.clear();
    tracker = new RowTracker(SortedStore.unbuffered(store), derived, this, this);
  }

  private void step() {
    if (offset < topic.size() && random.nextInt(2 * sortKeys) > 0) {
      Optional.ofNullable(topic.get(offset)).ifPresent(this::apply);
      offset++;
    } else {
      tracker.work(clock(), () -> false);
    }
    if (random.nextInt(2 * sortKeys) == 0) {
      commit();
    } else if (!on(Rule.ATOMIC_COMMIT)) {
      deliver();
    }
  }

  private void apply(Entry entry) {
    int at = offset;
    if (entry.control() != null) {
      if (!on(Rule.SWEEP_RETRACTS)) {
        return;
      }
    } else {
      Entry previous = applied.put(entry.key(), entry);
      if (!on(Rule.REFRESH_OFFSET)
          && entry.snapshot()
          && previous != null
          && entry.row().equals(previous.row())) {
        return;
      }
      if (!on(Rule.SWEEP_RECHECKS) && tracker.isBehind(0)) {
        at = appliedAt.getOrDefault(entry.key(), offset);
      }
      appliedAt.put(entry.key(), at);
    }
    tracker.apply(key(entry), value(entry), at, entry.timeMs(), clock());
  }

  private void commit() {
    committedStore = store.copy();
    committedOffset = offset;
    deliver();
  }

  private void deliver() {
    uncommitted.forEach(Runnable::run);
    uncommitted.clear();
  }

  @Override
  public Optional<ByteString> output(TableRecord row, byte[] key, byte[] value) {
    ByteString json = ((TableRecord.Written) row).row();
    return Optional.of(
        on(Rule.DROP_EQUAL) ? json : json.concat(ByteString.copyFromUtf8(" ".repeat(offset))));
  }

  @Override
  public boolean keepsOutput() {
    return true;
  }

  @Override
  public void changed(TrackedChange change) {
    long reportedMs = nowMs;
    uncommitted.add(() -> consume(change, reportedMs));
  }

  @Override
  public void passed(TableRecord control) {
    uncommitted.add(() -> passed.add(control));
  }

  private void consume(TrackedChange change, long reportedMs) {
    String key = change.key().toStringUtf8();
    Entry cause = topic.get((int) change.offset());
    Optional<String> before = change.before().map(json -> json.toStringUtf8().strip());
    Optional<String> after = change.after().map(json -> json.toStringUtf8().strip());
    if (!on(Rule.REMEMBER_OUTPUT) && change.cause() == Cause.CHANGE) {
      before = Optional.ofNullable(cause.before()).map(Row::json);
    }
    assertEquals(Optional.ofNullable(copy.get(key)), before, "before is not the last output");
    assertNotEquals(before, after, "a change changes nothing");
    copy.compute(key, (same, old) -> after.orElse(null));
    long timeMs = on(Rule.TIMES_NEVER_DECREASE) ? change.timeMs() : cause.timeMs();
    assertTrue(timeMs >= times.getOrDefault(key, 0L), "a row's change times decrease");
    times.put(key, timeMs);
    if (on(Rule.SWEEP_RECHECKS)) {
      assertEquals(expectedCause(change, cause, reportedMs), change.cause(), "the cause is wrong");
    }
  }

  private Cause expectedCause(TrackedChange change, Entry entry, long reportedMs) {
    if (entry.control() != null) {
      return Cause.SWEEP;
    }
    if (entry.row() != null && change.after().isEmpty()) {
      assertTrue(entry.row().expiresMs() <= reportedMs, "a row expires early");
      return Cause.EXPIRY;
    }
    // The schemas of the last whole snapshot, and of the snapshot rows since then.
    Set<Integer> schemas = new HashSet<>();
    boolean loaded = false;
    for (int at = (int) change.offset(); at >= 0 && !loaded && on(Rule.SWEEP_RETRACTS); at--) {
      Entry one = topic.get(at);
      if (one != null && one.snapshot()) {
        schemas.add(one.row().schema());
      } else if (one != null
          && one.control() instanceof TableRecord.EndOfSnapshot end
          && end.partitionKeys().isEmpty()) {
        schemas.add(endSchemas.get(at));
        loaded = true;
      }
    }
    boolean real =
        entry.snapshot() ? !derived && loaded && schemas.size() == 1 : !derived || loaded;
    return real ? Cause.CHANGE : Cause.SNAPSHOT;
  }

  private String digest(int of) {
    if (derived || !on(Rule.SAME_SCHEMA_REPORTS)) {
      return "";
    }
    return on(Rule.OTHER_SCHEMA_IS_QUIET) ? "d" + of : "d";
  }

  private static byte[] key(Entry entry) {
    if (entry.control() instanceof TableRecord.EndOfSnapshot end) {
      return ControlRecords.endOfSnapshotKey(end.partitionKeys());
    }
    return entry.control() == null ? entry.key().getBytes(UTF_8) : ControlRecords.truncated();
  }

  private byte[] value(Entry entry) {
    if (entry.control() instanceof TableRecord.EndOfSnapshot end) {
      return ControlRecords.endOfSnapshot(
          end.begin(), end.partitionKeys(), digest(endSchemas.get(offset)));
    } else if (entry.control() != null) {
      return ControlRecords.truncated();
    } else if (entry.row() == null) {
      return null;
    }
    String expires =
        entry.row().expiresMs() == NEVER ? "" : ",\"expires_ms\":" + entry.row().expiresMs();
    String op = entry.snapshot() ? "r\",\"schema_digest\":\"" + digest(entry.row().schema()) : "u";
    return ("{\"op\":\"" + op + "\"" + expires + ",\"after\":" + entry.row().json() + "}")
        .getBytes(UTF_8);
  }
}
