package io.byssus.simulation.graph;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.expressions.ValueShape.Scalar;
import io.byssus.keys.TableName;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.TableInput;
import io.byssus.tables.origin.Collation;
import io.byssus.tables.origin.Column;
import io.byssus.tables.origin.ColumnType;
import io.byssus.tables.origin.ColumnType.Kind;
import io.byssus.tables.origin.Table;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/** Random events and table changes. They are written to topics, and recorded for the oracle. */
final class Sources {
  static final List<String> TOPICS = List.of("clicks", "searches");
  static final List<String> TABLES = List.of("shop.bookings", "shop.listings");
  static final int MAX_LATE_HOURS = 3;

  /** The definition of both tables. */
  static final Table SCHEMA =
      new Table(
          Map.of(
              "id", column("id", "bigint", Kind.INTEGER, Scalar.STRING),
              "guest", column("guest", "bigint", Kind.INTEGER, Scalar.STRING),
              "item", column("item", "int", Kind.INTEGER, Scalar.INT),
              "n", column("n", "int", Kind.INTEGER, Scalar.INT),
              "created", column("created", "timestamp", Kind.TIMESTAMP, Scalar.STRING)),
          List.of("id"),
          List.of(Set.of("id")),
          List.of());

  private static final int KEYS = 5;
  private static final int ROWS = 7;

  /** An event, or a row of a table; {@code guest} and {@code item} of a row can be null. */
  record Row(String source, int id, Integer guest, Integer item, int n, long timeMs) {}

  /** The place of a record. */
  record Place(String topic, int partition, long offset) {}

  /**
   * A record of a table's topic.
   *
   * @param op that of its envelope, or "tombstone" or "sweep"
   * @param row only its source and id count, unless {@code op} is "c", "u" or "r"
   * @param before the offset before which a sweep deletes rows
   */
  record Logged(Place place, String op, Row row, long commitMs, long before) {}

  final List<Row> events = new ArrayList<>();
  final List<Logged> log = new ArrayList<>();
  final Map<String, Map<Integer, Row>> tables = new TreeMap<>();

  /** The number of the compaction that removed a record, from 1. */
  final Map<Place, Integer> removedBy = new HashMap<>();

  private final GraphRun run;
  private final Random random;

  Sources(GraphRun run) {
    this.run = run;
    this.random = run.random;
    TOPICS.forEach(name -> run.create(name, 1 + random.nextInt(3)));
    for (String table : TABLES) {
      run.create(topicName(table), 1 + random.nextInt(3));
      tables.put(table, new TreeMap<>());
      snapshot(table, random.nextInt(12));
    }
  }

  private static Column column(String name, String type, Kind kind, Scalar shape) {
    return new Column(name, ColumnType.of(type, kind, 0, shape), Collation.EXACT);
  }

  private static String topicName(String table) {
    return TableInput.captured("shop", TableName.parse(table)).topic(GraphRun.CLUSTER, 0);
  }

  /** Sends an event or changes a table. */
  void change() {
    String table = TABLES.get(random.nextInt(TABLES.size()));
    int choice = random.nextInt(100);
    if (choice < 50) {
      send();
    } else if (choice < 95) {
      change(table, true);
    } else if (choice < 99) {
      run.count("re-snapshots", 1);
      snapshot(table, random.nextInt(5));
    } else {
      run.count("truncations", 1);
      tables.get(table).clear();
      MemoryTopic topic = run.topic(topicName(table));
      for (int i = 0; i < topic.partitions(); i++) {
        sweep(table, i, ControlRecords.truncated(), ControlRecords.truncated(), topic.end(i));
      }
    }
  }

  private void send() {
    String name = TOPICS.get(random.nextInt(TOPICS.size()));
    long earliestMs = run.hourMs() - MAX_LATE_HOURS * GraphRun.HOUR;
    Row event = new Row(name, events.size(), key(), key(), random.nextInt(6), recentMs());
    if (!events.isEmpty() && random.nextInt(8) == 0) {
      Row repeated = events.get(random.nextInt(events.size()));
      event = repeated.timeMs() >= earliestMs ? repeated : event;
    }
    events.add(event);
    String json =
        "{\"user\":%d,\"time\":%d,\"id\":%d,\"item\":%d,\"n\":%d}"
            .formatted(event.guest(), event.timeMs(), event.id(), event.item(), event.n());
    MemoryTopic topic = run.topic(event.source());
    topic.append(random.nextInt(topic.partitions()), null, json.getBytes(UTF_8), run.nowMs());
  }

  private void change(String table, boolean captured) {
    Map<Integer, Row> rows = tables.get(table);
    int id = 1 + random.nextInt(ROWS);
    Row old = rows.get(id);
    if (old == null) {
      put(new Row(table, id, keyOrNull(), keyOrNull(), random.nextInt(6), recentMs()), captured);
    } else if (random.nextInt(3) > 0) {
      put(
          new Row(
              table,
              id,
              random.nextInt(3) == 0 ? keyOrNull() : old.guest(),
              random.nextInt(3) == 0 ? keyOrNull() : old.item(),
              random.nextBoolean() ? random.nextInt(6) : old.n(),
              random.nextInt(6) == 0 ? recentMs() : old.timeMs()),
          captured);
    } else {
      rows.remove(id);
      if (captured) {
        write("d", old);
        write("tombstone", old);
      }
      int moved = 1 + random.nextInt(ROWS);
      if (!rows.containsKey(moved)) {
        put(new Row(table, moved, old.guest(), old.item(), old.n(), old.timeMs()), captured);
      }
    }
  }

  private void put(Row row, boolean captured) {
    Row old = tables.get(row.source()).put(row.id(), row);
    if (captured) {
      write(old == null ? "c" : "u", row);
    }
  }

  /** Reads all rows while they change, after some changes that are never captured. */
  private void snapshot(String table, int missed) {
    for (int i = 0; i < missed; i++) {
      change(table, false);
    }
    MemoryTopic topic = run.topic(topicName(table));
    long[] begins = new long[topic.partitions()];
    for (int i = 0; i < begins.length; i++) {
      begins[i] = topic.end(i);
    }
    for (int id = 1; id <= ROWS; id++) {
      if (tables.get(table).containsKey(id)) {
        write("r", tables.get(table).get(id));
      }
      if (random.nextInt(8) == 0) {
        change(table, true);
      }
    }
    for (int i = 0; i < begins.length; i++) {
      byte[] key = ControlRecords.endOfSnapshotKey(List.of());
      sweep(table, i, key, ControlRecords.endOfSnapshot(begins[i], List.of()), begins[i]);
    }
  }

  private void write(String op, Row row) {
    String after =
        "{\"id\":\"%d\",\"guest\":%s,\"item\":%s,\"n\":%d,\"created\":\"%s\"}"
            .formatted(
                row.id(),
                row.guest() == null ? null : "\"" + row.guest() + "\"",
                row.item(),
                row.n(),
                Instant.ofEpochMilli(row.timeMs()).toString().replace("Z", ".000Z"));
    String value =
        "{\"op\":\"%s\",\"before\":null,\"after\":%s,\"source\":{\"ts_ms\":%d}}"
            .formatted(op, op.equals("d") ? null : after, run.hourMs());
    byte[] key = ("{\"id\":\"" + row.id() + "\"}").getBytes(UTF_8);
    MemoryTopic topic = run.topic(topicName(row.source()));
    int partition = topic.partitionOf(key);
    byte[] bytes = op.equals("tombstone") ? null : value.getBytes(UTF_8);
    long offset = topic.append(partition, key, bytes, run.hourMs());
    log.add(new Logged(new Place(topic.name, partition, offset), op, row, run.hourMs(), 0));
  }

  private void sweep(String table, int partition, byte[] key, byte[] value, long before) {
    MemoryTopic topic = run.topic(topicName(table));
    var place = new Place(topic.name, partition, topic.append(partition, key, value, run.hourMs()));
    log.add(new Logged(place, "sweep", new Row(table, 0, 0, 0, 0, 0), run.hourMs(), before));
  }

  private int key() {
    return 1 + random.nextInt(KEYS);
  }

  private Integer keyOrNull() {
    return random.nextInt(8) == 0 ? null : Integer.valueOf(key());
  }

  private long recentMs() {
    return run.hourMs() - random.nextInt(MAX_LATE_HOURS + 1) * GraphRun.HOUR;
  }
}
