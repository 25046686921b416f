package io.byssus.changes.source;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Maps;
import io.byssus.changes.database.CopyRequest;
import io.byssus.changes.database.LogEnd;
import io.byssus.changes.database.SnapshotRate;
import io.byssus.changes.database.TableCopy;
import io.byssus.changes.database.TableNotice;
import io.byssus.changes.source.TopicRecords.Position;
import io.byssus.keys.TableName;
import io.byssus.model.Formats;
import io.byssus.tables.Probe;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.StaleColumns;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import io.byssus.testkit.Seed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Runs {@link TableCopies} and its collaborators against a {@link ModelDatabase}, with tasks that
 * die before or after a commit. No row may return to an older state, and no delete may remove a
 * current row. The end of a snapshot must find no row to remove, because subscribers need deletes.
 * A watermark must follow the deletes of earlier cascades, and at rest the mirror must equal the
 * table. A second phase adds changes that are not logged, each with a request for all tables.
 */
final class CopyModel {
  private static final TableName TABLE = new TableName("d", "t");
  private static final Map<String, ?> STREAM = Map.of("server", "model");
  private static final Map<String, ?> REQUESTS = Map.of("requests", "model");

  private static final SnapshotRequest ALL = new SnapshotRequest(Optional.empty(), List.of());

  private record Mirrored(long offset, int value) {}

  private final RandomGenerator random;
  private final Set<CopyRule> omitted;
  private final ModelDatabase database;
  private final ModelProbes probes;
  private final ModelCuts cuts;
  private final List<DueCopies.Due> requests = new ArrayList<>();
  private final Map<Map<String, ?>, Map<String, ?>> offsets = new HashMap<>();
  private final Map<String, Mirrored> mirror = new TreeMap<>();
  private final Map<String, Integer> newest = new HashMap<>();

  /** The mirror after each record of the topic. */
  private final List<Map<String, Integer>> history = new ArrayList<>(List.of(Map.of()));

  /** The table's rows when each outstanding watermark was requested, by the log's end then. */
  private final Map<String, Set<String>> watermarks = new HashMap<>();

  private final List<TableRecord> topic = new ArrayList<>();

  /** Whether changes can be missing from the log, so that no cut or probe can be exact. */
  private boolean unlogged;

  private List<Probe.Response> responses = List.of();
  private boolean loaded;
  private long topicEnd;
  private long nanos;

  private CopyModel(Seed seed, Set<CopyRule> omitted) {
    random = seed.random();
    this.omitted = omitted;
    database = new ModelDatabase(random, omitted);
    probes = new ModelProbes(TABLE, database);
    cuts = new ModelCuts(database, history, omitted);
  }

  /** Throws an {@link AssertionError} if an invariant is violated. */
  static void run(Seed seed, Set<CopyRule> omitted) {
    new CopyModel(seed, omitted).run();
  }

  private void run() {
    var task = new Task();
    for (int step = random.nextInt(60); step > 0; step--) {
      database.maybeWrite(2);
      if (random.nextInt(10) == 0) {
        String text = String.valueOf(database.log.size());
        watermarks.put(text, Set.copyOf(database.rows.keySet()));
        request(
            SnapshotRequest.ofWatermark(TABLE, text),
            omitted.contains(CopyRule.WATERMARK_WAITS) ? RequestReader.CASCADE : "");
      }
      if (random.nextInt(20) == 0) {
        request(new SnapshotRequest(Optional.of(TABLE), List.of()), "");
      }
      if (random.nextInt(20) == 0) {
        request(new SnapshotRequest(Optional.of(TABLE), List.of("" + random.nextInt(4))), "");
      }
      if (random.nextInt(30) == 0) {
        request(ALL, "");
      }
      if (random.nextInt(5) == 0) {
        probes.start();
      }
      task = step(task);
    }
    settle(task);
    if (omitted.isEmpty() || omitted.contains(CopyRule.ALL_AWAITS_END)) {
      runUnlogged(task);
    }
  }

  private void runUnlogged(Task first) {
    Task task = first;
    unlogged = true;
    database.quiet = false;
    for (int step = random.nextInt(20); step > 0; step--) {
      database.maybeWrite(1);
      if (random.nextInt(4) == 0) {
        database.writeUnlogged();
        request(ALL, "");
      }
      task = step(task);
    }
    settle(task);
  }

  /** Polls a task, and returns it or its successor. */
  private Task step(Task task) {
    List<SourceRecord> records = task.poll();
    int fate = random.nextInt(12);
    if (fate > 0 || omitted.contains(CopyRule.ONE_TRANSACTION)) {
      commit(records, fate > 0);
    }
    return fate < 2 ? new Task() : task;
  }

  private void settle(Task task) {
    database.quiet = true;
    for (int step = 0; !task.isIdle(); step++) {
      assertTrue(step < 1_000, "the snapshots do not end");
      commit(task.poll(), true);
    }
    assertEquals(database.rows, Maps.transformValues(mirror, Mirrored::value));
    assertEquals(Map.of(), watermarks);
  }

  private void request(SnapshotRequest request, String key) {
    requests.add(new DueCopies.Due(TABLE, request, requests.size() + 1L, key));
  }

  private void commit(List<SourceRecord> records, boolean withRows) {
    for (SourceRecord record : records) {
      offsets.put(record.sourcePartition(), record.sourceOffset());
      if (record.topic().equals("requests")) {
        request(
            SnapshotRequest.fromJson((byte[]) record.value()),
            new String((byte[]) record.key(), UTF_8));
      } else if (record.topic().equals("rows")) {
        TableRecord read = TableRecordReader.read((byte[]) record.key(), (byte[]) record.value());
        if (withRows || !isFromSnapshot(record)) {
          cuts.planner().written(record, topicEnd);
          apply(read, topicEnd++);
          topic.add(read);
          history.add(Map.copyOf(Maps.transformValues(mirror, Mirrored::value)));
        }
      }
    }
    responses.forEach(one -> probes.check(one, Maps.transformValues(mirror, Mirrored::value)));
  }

  private static boolean isFromSnapshot(SourceRecord record) {
    return record.value() instanceof byte[] json
        && new String(json, UTF_8).startsWith("{\"op\":\"r\"");
  }

  private void apply(TableRecord record, long offset) {
    if (record instanceof TableRecord.Written row) {
      String key = row.key().partitionKey() + row.key().sortKey();
      int value = Integer.parseInt(row.row().toStringUtf8().replaceAll("\\D", ""));
      assertTrue(value >= newest.getOrDefault(key, 0), "row " + key + " went back");
      newest.put(key, value);
      mirror.put(key, new Mirrored(offset, value));
    } else if (record instanceof TableRecord.Deleted row) {
      String key = row.key().partitionKey() + row.key().sortKey();
      Mirrored old = mirror.remove(key);
      if (old != null) {
        assertNotEquals(old.value, database.rows.get(key), "the current row was deleted");
        // The deleted state must not return.
        newest.put(key, old.value + 1);
      }
    } else if (record instanceof TableRecord.Watermark watermark) {
      Set<String> existing = watermarks.remove(watermark.text());
      int position = Integer.parseInt(watermark.text());
      assertTrue(loaded, "the watermark precedes the end of the first snapshot");
      mirror.forEach(
          (key, row) ->
              assertTrue(
                  existing == null || existing.contains(key) || row.value > position,
                  "the watermark precedes the delete of row " + key));
    } else if (record instanceof TableRecord.Truncated) {
      mirror.clear();
    } else if (record instanceof TableRecord.EndOfSnapshot end) {
      List<String> keys = end.partitionKeys();
      for (String key : List.copyOf(mirror.keySet())) {
        if (mirror.get(key).offset < end.begin()
            && (keys.isEmpty() || keys.contains(key.substring(0, 1)))) {
          int value = mirror.remove(key).value;
          assertNotEquals(value, database.rows.get(key), "the snapshot skipped row " + key);
          assertTrue(unlogged && end.afterMigration(), "row " + key + " has no delete");
        }
      }
      loaded |= keys.isEmpty();
    }
  }

  /** The steps of {@link ChangeSourceTask#poll}, and the stream that they read. */
  private final class Task implements ModelStream {
    private final TableTopics topics = new ModelTopics(TABLE, () -> topicEnd);
    private final CaptureStatus status = CaptureStatus.start("model");
    private final TopicRecords out =
        new TopicRecords(topics, any -> Set.of(), () -> Formats.HIGHEST);
    private final CopyProgress progress = new CopyProgress(offsets.getOrDefault(STREAM, Map.of()));
    private final DueCopies due = new DueCopies(() -> nanos, progress);
    private final TableCopies copies;
    private final SourceSnapshots snapshots;
    private final ProbeResponder responder;
    private boolean starting = !offsets.containsKey(STREAM);
    private int streamed;
    private int nextRequest;

    Task() {
      streamed = starting ? database.log.size() : (Integer) offsets.get(STREAM).get("index");
      nextRequest = offsets.containsKey(REQUESTS) ? (Integer) offsets.get(REQUESTS).get("next") : 0;
      var rate = new SnapshotRate(0, 1 + random.nextInt(5), () -> nanos);
      LongFunction<Position> mark = next -> new Position(REQUESTS, Map.of("next", (int) next));
      status.exists(TABLE, true);
      snapshots = new SourceSnapshots(this, due, out, status, List::of, mark, () -> nanos);
      copies =
          new TableCopies(
              this,
              topics,
              new ModelKeys(topic, random, omitted),
              out,
              status,
              due,
              rate,
              () -> 0,
              mark);
      readRequests();
      if (!omitted.contains(CopyRule.UNSETTLED_AFTER_RESTART)) {
        due.restoreStale();
      }
      LongSupplier end =
          () -> omitted.contains(CopyRule.PROBE_AWAITS_REQUESTS) ? nextRequest : requests.size();
      responder =
          new ProbeResponder(
              this, due, ModelTopics.holds(status), end, () -> nextRequest, () -> nanos);
      cuts.start(this, topics, due);
    }

    private void readRequests() {
      while (nextRequest < requests.size()) {
        DueCopies.Due next = requests.get(nextRequest++);
        if (next.request().equals(ALL)) {
          due.addAll(next.next());
        } else {
          copies.add(next);
        }
      }
    }

    private Position position() {
      return new Position(STREAM, Map.of("index", streamed));
    }

    @Override
    public List<SourceRecord> poll() {
      nanos += TimeUnit.SECONDS.toNanos(random.nextInt(3));
      List<SourceRecord> records = new ArrayList<>();
      if (random.nextBoolean()) {
        readRequests();
      }
      if (starting) {
        starting = false;
        copies.load(List.of(TABLE), position(), records);
        snapshots.loaded(position(), records);
      } else {
        if (unlogged) {
          cuts.planner().begin();
        } else {
          cuts.begin(random.nextBoolean());
        }
        copies.open(position(), records);
      }
      int taken = Math.min(random.nextInt(4), database.log.size() - streamed);
      for (int i = 0; i < taken; i++) {
        translate(database.log.get(streamed++), records);
        cuts.streamed(streamed, records.size());
      }
      snapshots.poll(taken, position(), records);
      copies.poll(taken, position(), records);
      cuts.planner().end(taken, copies.missingTables(), records);
      responses = responder.poll(random.nextInt(4) > 0 ? probes.repeat() : List.of(), taken);
      TopicRecords.extend(STREAM, progress.fields(), records);
      return records;
    }

    private void translate(ModelDatabase.Event event, List<SourceRecord> records) {
      out.position(position(), records);
      if (event.equals(ModelDatabase.UNRELATED)) {
        return;
      }
      if (event.row() != null) {
        var source = new Change.Source(TABLE, new ModelDatabase.Position(streamed), 0);
        String op = event.row().columns() == null ? "d" : "u";
        out.row(new Change(op, null, event.row(), source, 0), position(), records);
        if (!omitted.contains(CopyRule.CHANGED_KEYS)) {
          copies.changed(TABLE, event.row().key());
        }
      } else if (event.notice() == TableNotice.Kind.TRUNCATED) {
        copies.outdated(TABLE);
        out.truncated(TABLE, 0, position(), records);
      } else if (event.notice() == TableNotice.Kind.REDEFINED) {
        if (!omitted.contains(CopyRule.REDEFINITION_RESTARTS)) {
          copies.outdated(TABLE);
        } else if (isUnfinished()) {
          return;
        }
        StaleColumns stale =
            event.names().isEmpty()
                ? StaleColumns.ALL
                : new StaleColumns(false, Set.of(), Set.copyOf(event.names()));
        if (omitted.contains(CopyRule.CAUSES_ADD_UP)) {
          progress.clearStale(TABLE);
        }
        copies.suspect(TABLE, stale, "redefined", false, position(), records);
      } else if (!omitted.contains(CopyRule.LATER_REQUEST) || !isUnfinished()) {
        var at = new ModelDatabase.Position(streamed);
        var notice =
            new TableNotice(STREAM, Map.of(), event.notice(), TABLE, event.names(), "", at);
        copies.suspect(notice, position(), records);
      }
    }

    private boolean isUnfinished() {
      return progress.fields().toString().contains("cursor");
    }

    boolean isIdle() {
      return !starting
          && streamed == database.log.size()
          && nextRequest == requests.size()
          && !due.isSuspect(TABLE)
          && watermarks.isEmpty()
          && !snapshots.isWaiting()
          && (unlogged || cuts.isAtEnd())
          && probes.repeat().isEmpty()
          && progress.fields().isEmpty()
          && due.next().isEmpty();
    }

    @Override
    public Optional<TableCopy> copy(CopyRequest request) {
      return Optional.of(database.copy(request, () -> streamed));
    }

    @Override
    public Optional<LogEnd> end() {
      int end =
          omitted.contains(unlogged ? CopyRule.ALL_AWAITS_END : CopyRule.PROBE_QUERIES_DATABASE)
                  || cuts.ignoresEnd()
              ? streamed
              : database.log.size();
      return Optional.of(new LogEnd(List.of("" + end), taken -> streamed >= end));
    }
  }
}
