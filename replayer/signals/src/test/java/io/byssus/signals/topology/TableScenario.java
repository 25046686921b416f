package io.byssus.signals.topology;

import io.byssus.signals.topology.Scenario.Arrival;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.streams.test.TestRecord;

/** A random history of a table, some clicks, and a definition that reads the table. */
final class TableScenario {
  static final String CLICKS = "Clicks";
  static final long SPAN_MS = 3_000;
  private static final long SECOND = 1_000;

  enum Use {
    ROWS,
    CHANGES,
    LATEST,
    WHILE
  }

  /**
   * A record of the table's topic.
   *
   * @param op that of its envelope, or "tombstone", "end" or "truncated"
   * @param begin of an end-of-snapshot
   * @param schema the digest in a snapshot's records
   */
  record Logged(String op, int id, String row, long timeMs, long begin, String schema) {
    Logged(String op, int id, String row, long timeMs, long begin) {
      this(op, id, row, timeMs, begin, "");
    }
  }

  final Use use;
  final String kind;
  final boolean derived;
  final List<String> changes = new ArrayList<>(List.of("insert", "update", "delete"));
  final long keepMs;
  final List<Logged> log = new ArrayList<>();
  final List<Arrival> clicks = new ArrayList<>();

  private final Random random;
  private final Map<Integer, String> rows = new TreeMap<>();
  private final int ids;
  private long nowMs = Scenario.BEGIN_MS + 3 * SECOND;

  TableScenario(Random random, Use use) {
    this.random = random;
    this.use = use;
    derived = random.nextInt(3) == 0;
    kind =
        switch (use) {
          case ROWS, CHANGES -> List.of("Signal", "Session", "Segment").get(random.nextInt(3));
          case LATEST -> "Signal";
          case WHILE -> "Segment";
        };
    keepMs = use != Use.ROWS && random.nextInt(3) == 0 ? (2 + random.nextInt(15)) * SECOND : 0;
    Collections.shuffle(changes, random);
    changes.subList(1 + random.nextInt(3), 3).clear();
    ids = 1 + random.nextInt(12);
    snapshot(ids);
    for (int period = random.nextInt(4); period >= 0; period--) {
      List<Logged> records = new ArrayList<>();
      for (int count = random.nextInt(25); count > 0; count--) {
        change(records);
      }
      append(records);
      if (!derived && random.nextInt(3) == 0) {
        rows.clear();
        log.add(new Logged("truncated", 0, null, tick(), log.size()));
      } else if (!derived && period > 0) {
        snapshot(random.nextInt(6));
      }
    }
    for (int i = random.nextInt(40); i >= 0; i--) {
      long timeMs =
          Scenario.BEGIN_MS + random.nextLong(endMs() - Scenario.BEGIN_MS) / SECOND * SECOND;
      String json =
          "{\"user\":%d,\"time\":%d,\"id\":%d,\"item\":%d}"
              .formatted(random.nextInt(3), timeMs, i, random.nextInt(3));
      clicks.add(new Arrival(CLICKS, timeMs, json));
    }
  }

  long endMs() {
    return nowMs + 5 * SECOND;
  }

  String table() {
    return derived ? "View/rows" : "shop.rows";
  }

  /** Commit times have the precision of MySQL's, so that many changes have the same. */
  private long tick() {
    nowMs += random.nextInt(2) * SECOND;
    return nowMs;
  }

  private void change(List<Logged> records) {
    int id = 1 + random.nextInt(ids);
    long timeMs = tick();
    if (rows.containsKey(id) && random.nextInt(3) == 0) {
      rows.remove(id);
      if (!derived) {
        records.add(new Logged("d", id, null, timeMs, 0));
      }
      records.add(new Logged("tombstone", id, null, timeMs, 0));
    } else {
      String op = rows.containsKey(id) ? "u" : "c";
      if (op.equals("c") || random.nextInt(8) > 0) {
        rows.put(id, row(id));
      }
      records.add(new Logged(op, id, rows.get(id), timeMs, 0));
    }
  }

  private String row(int id) {
    long createdMs = Scenario.BEGIN_MS + (id + random.nextInt(4) / 3 * 5) * SECOND;
    String created = Instant.ofEpochMilli(createdMs).toString();
    return "{\"id\":\"%d\",\"guest\":%s,\"item\":%s,\"price\":%s,\"page\":\"p%d\",\"created\":%s}"
        .formatted(
            id,
            orNull(String.valueOf(random.nextInt(4) == 0 ? random.nextInt(3) : id % 3)),
            orNull((random.nextInt(4) == 0 ? random.nextInt(3) : id % 3) + ".00"),
            orNull(random.nextInt(12) + ".25"),
            random.nextInt(4),
            orNull(id % 2 == 0 ? created : created.replace("Z", "")));
  }

  private String orNull(String text) {
    return random.nextInt(10) == 0 ? "null" : '"' + text + '"';
  }

  /** Reads all rows, after some changes that are never captured. */
  private void snapshot(int missed) {
    for (int i = 0; i < missed; i++) {
      change(new ArrayList<>());
    }
    long begin = derived ? 0 : log.size();
    String schema = derived ? "" : random.nextInt(4) == 0 ? "migrated" : "usual";
    List<Logged> records = new ArrayList<>();
    rows.forEach((id, row) -> records.add(new Logged("r", id, row, tick(), 0, schema)));
    for (int count = derived ? 0 : random.nextInt(3); count > 0; count--) {
      change(records);
    }
    append(records);
    log.add(new Logged("end", 0, null, tick(), begin, schema));
  }

  /** Rows are in different partitions, so only the records of one row keep their order. */
  private void append(List<Logged> records) {
    while (!records.isEmpty()) {
      int id = records.get(random.nextInt(records.size())).id();
      int first = records.stream().map(Logged::id).toList().indexOf(id);
      log.add(records.remove(first));
    }
  }

  TestRecord<byte[], byte[]> record(Logged one) {
    return switch (one.op()) {
      case "end" -> TableLog.endOfSnapshot(one.begin(), one.timeMs(), one.schema());
      case "truncated" -> TableLog.truncated(one.timeMs());
      case "tombstone" -> TableLog.result(one.id(), null, one.timeMs());
      default ->
          derived
              ? TableLog.result(one.id(), one.row(), one.timeMs())
              : TableLog.change(one.op(), one.id(), one.row(), one.timeMs(), one.schema());
    };
  }

  String yaml() {
    String from = derived ? "from: View/rows" : "from: shop, table: shop.rows";
    String source =
        from
            + ", user: event.guest, "
            + (use == Use.ROWS ? "time: event.created" : "changes: " + changes);
    String spec;
    if (use == Use.WHILE) {
      spec = from + ", user: row.guest, while: row.price > 4";
    } else if (use == Use.LATEST) {
      spec =
          "topic: Clicks, id: event.id, value: 'joined[0].page + joined[0].id', join: {%s, by: 'event.item == null ? event.item : double(event.item)', to: event.item, latest: true}"
              .formatted(from);
    } else if (kind.equals("Signal")) {
      spec = source + ", value: event.page" + (use == Use.CHANGES ? " + event._change" : "");
    } else if (kind.equals("Segment")) {
      spec =
          "sources: [{topic: Clicks, id: event.id}, {%s}], enter: source == 'Clicks', exit: source == '%s', lasts: 3s"
              .formatted(source, table());
    } else {
      spec =
          source
              + ", gap: 3s, values: [{name: items, compute: distinct, of: event.item},"
              + " {name: serials, compute: distinct, of: event.id},"
              + " {name: total, compute: sum, of: event.price},"
              + " {name: top, compute: top, of: event.page, most: 2},"
              + " {name: last, compute: last, of: event.page, most: 2}]";
    }
    return "apiVersion: byssus/v1\nkind: %s\nmetadata: {name: test}\nspec: {%s%s}\n"
        .formatted(kind, spec, keepMs == 0 ? "" : ", keepFor: " + keepMs + "ms");
  }
}
