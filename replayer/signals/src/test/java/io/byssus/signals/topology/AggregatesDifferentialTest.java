package io.byssus.signals.topology;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.byssus.signals.state.PartitionState;
import io.byssus.testkit.RandomRuns;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.apache.kafka.streams.test.TestRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The rows of aggregates, their reads and their training sets equal what DuckDB computes. */
@Tag("random")
final class AggregatesDifferentialTest {
  /** Names a folder with the NASA log and Sakila. */
  private static final String DATA = "byssus.data";

  private static final long BEGIN_MS = 1_700_000_000_000L;
  private static final List<String> KEYS = List.of("a", "b", "c");
  private static final String EVENTS = "topic: input, id: event.id, keepFor: 2d, over: ";
  private static final String TABLE = "from: shop, table: shop.orders, by: row.key";

  @TempDir private Path folder;

  private record Event(String key, String user, long timeMs, int id) {}

  @Test
  void generatedInputsEqualSql() throws SQLException {
    try (var sql = new AggregateSql()) {
      RandomRuns.of("aggregates against DuckDB", 3, 1_000)
          .run(
              seed -> {
                Random random = new Random(seed.random().nextLong());
                Path state = Files.createDirectory(folder.resolve("state"));
                int budget =
                    random.nextBoolean() ? 1 + random.nextInt(4) : PartitionState.STEP_BUDGET;
                switch (Math.floorMod(seed.value(), 3)) {
                  case 0 -> events(random, sql, state, budget);
                  case 1 -> table(random, sql, state, budget);
                  default -> results(random, sql, state, budget);
                }
                MoreFiles.deleteRecursively(state, RecursiveDeleteOption.ALLOW_INSECURE);
              });
    }
  }

  @Test
  void anUpdatedRowCountsOnlyUnderItsLatestKey() throws SQLException {
    String source = "from: shop, table: shop.orders, user: event.user, time: event.time";
    try (var sql = new AggregateSql();
        var run = new AggregateRun(source + ", by: event.key, over: [1m]", sql, folder, 2)) {
      long nowMs = BEGIN_MS;
      for (String change : List.of("1a", "2a", "1b", "2c", "1a", "2-", "2b", "1c")) {
        int id = change.charAt(0) - '0';
        String key = change.endsWith("-") ? null : change.substring(1);
        String row = AggregateRun.json(key, "u" + id, BEGIN_MS, id, id + ".50", "p");
        nowMs += 1_000;
        run.trial.add(AggregateRun.TOPIC, TableLog.change("u", id, row, nowMs));
        sql.arrive(key, "u" + id, BEGIN_MS, id, id + ".50", "p");
        run.rows(KEYS, nowMs + 10);
      }
      run.trial.forget("u2", nowMs + 10);
      sql.arrive(null, "u2", BEGIN_MS, 2, null, null);
      run.rows(KEYS, nowMs + 10_000);
      KEYS.forEach(key -> run.labels(key, List.of(BEGIN_MS + 1)));
      run.verify();
    }
  }

  /** The manual states this limit: the tasks of different keys do not share their events. */
  @Test
  void anEventOfATopicThatIsRepeatedWithAnotherKeyCountsUnderBoth() throws SQLException {
    try (var sql = new AggregateSql();
        var run = new AggregateRun(EVENTS + "[1m], by: event.key", sql, folder, 2)) {
      for (String key : List.of("a", "a", "b")) {
        run.event(key, "ada", BEGIN_MS, 1, "1", "p", BEGIN_MS);
        run.rows(List.of(key), BEGIN_MS + 1);
      }
      // To SQL, the copy under the first key is another event.
      sql.arrive("a", "ada", BEGIN_MS, 2, "1", "p");
      run.rows(KEYS, BEGIN_MS + 1);
      run.verify();
    }
  }

  /** ResultEraser deletes the served items, and LiveAggregates checks that in a cluster. */
  @Test
  void aForgottenUsersRowIsDeletedAndBeginsAgainWithLaterEvents() throws SQLException {
    try (var sql = new AggregateSql();
        var run = new AggregateRun(EVENTS + "[1m]", sql, folder, 2)) {
      List<Long> timesMs = List.of(BEGIN_MS - 1_000, BEGIN_MS, BEGIN_MS + 5_000);
      for (String user : KEYS) {
        timesMs.forEach(timeMs -> run.event(user, user, timeMs, 1, "9", "old", BEGIN_MS));
      }
      run.rows(KEYS, BEGIN_MS + 1);
      run.trial.forget("b", BEGIN_MS + 1);
      run.event("b", "b", BEGIN_MS, 1, "9", "old", BEGIN_MS + 2);
      timesMs.forEach(timeMs -> sql.arrive(null, "b", timeMs, 1, null, null));
      run.rows(KEYS, BEGIN_MS + 3);
      run.event("b", "b", BEGIN_MS + 9_000, 2, "1", "new", BEGIN_MS + 9_000);
      run.rows(KEYS, BEGIN_MS + 10_000);
      run.verify();
    }
  }

  private static String price(Random random) {
    if (random.nextInt(25) == 0) {
      return AggregateSql.UNKNOWN_PRICE;
    }
    int cents = random.nextInt(-6, 12) * (random.nextBoolean() ? 25 : 1_000);
    return random.nextInt(5) == 0 ? null : BigDecimal.valueOf(cents, 2).toPlainString();
  }

  private static String page(Random random) {
    if (random.nextInt(40) == 0) {
      return AggregateSql.UNFILTERABLE;
    }
    return random.nextInt(5) == 0 ? null : "p" + "x".repeat(random.nextInt(2)) + random.nextInt(3);
  }

  private static String key(Random random) {
    return KEYS.get(random.nextInt(1 + random.nextInt(KEYS.size())));
  }

  /** Two events share each id. Under different keys they must have different users. */
  private static String user(Random random, int id) {
    return id % 2 == 1 ? "b" : KEYS.get(2 * random.nextInt(2));
  }

  private static void events(Random random, AggregateSql sql, Path state, int budget)
      throws SQLException {
    boolean by = random.nextBoolean();
    try (var run =
        new AggregateRun(
            EVENTS + "[3s, 10s, 1m]" + (by ? ", by: event.key" : ""), sql, state, budget)) {
      RandomPublishing.draw(run.trial, random);
      List<Event> sent = new ArrayList<>();
      long nowMs = BEGIN_MS;
      for (int id = 0; id < 80; id++) {
        nowMs += 1_000L * random.nextInt(3);
        String key = key(random);
        long timeMs = nowMs + 1_000L * (random.nextInt(3) > 0 ? 0 : random.nextInt(-70, 15));
        Event event =
            id > 0 && random.nextInt(6) == 0
                ? sent.get(random.nextInt(id))
                : new Event(key, by ? user(random, id) : key, timeMs, id / 2);
        sent.add(event);
        run.event(
            event.key(),
            event.user(),
            event.timeMs(),
            event.id(),
            price(random),
            page(random),
            nowMs);
        switch (random.nextInt(12)) {
          case 0 -> run.rows(KEYS, nowMs + 1);
          case 1 -> run.trial.tick(nowMs);
          case 2 -> {
            if (!run.trial.isBehind()) {
              run.read(KEYS, nowMs + 1 + 1_000L * random.nextInt(70));
            }
          }
          default -> {}
        }
      }
      if (by) {
        // The events that have arrived are ignored, whatever their times.
        run.trial.forget("b", nowMs);
        sent.stream()
            .filter(event -> event.user().equals("b"))
            .forEach(event -> sql.arrive(null, "b", event.timeMs(), event.id(), null, null));
      }
      run.rows(KEYS, nowMs + 1);
      for (String key : KEYS) {
        run.labels(
            key,
            random
                .longs(6, 0, 120)
                .map(second -> BEGIN_MS + 1_000 * second)
                .sorted()
                .boxed()
                .toList());
      }
      run.rows(KEYS, nowMs + 1 + 1_000L * random.nextInt(90));
      run.verify();
    }
  }

  /** The events are a view's rows, which are corrected and deleted. */
  private static void results(Random random, AggregateSql sql, Path state, int budget)
      throws SQLException {
    boolean by = random.nextBoolean();
    String source = "from: View/v, user: event.user, keepFor: 2d, over: [3s, 10s, 1m]";
    try (var run = new AggregateRun(source + (by ? ", by: event.key" : ""), sql, state, budget)) {
      RandomPublishing.draw(run.trial, random);
      Map<Integer, Event> rows = new TreeMap<>();
      long nowMs = BEGIN_MS;
      for (int step = 0; step < 80; step++) {
        nowMs += 1_000L * random.nextInt(2);
        int id = random.nextInt(25);
        Event old = rows.remove(id);
        if (old != null) {
          sql.arrive(null, old.user(), old.timeMs(), id, null, null);
        }
        String row = null;
        if (random.nextInt(4) > 0) {
          String key = key(random);
          Event event =
              old != null && random.nextBoolean()
                  ? old
                  : new Event(
                      key, by ? key(random) : key, nowMs + 1_000L * random.nextInt(-15, 5), id);
          String price = price(random);
          String page = page(random);
          row = AggregateRun.json(event.key(), event.user(), event.timeMs(), id, price, page);
          rows.put(id, event);
          sql.arrive(event.key(), event.user(), event.timeMs(), id, price, page);
        }
        run.trial.add(AggregateRun.TOPIC, TableLog.result(id, row, nowMs));
        if (step % 8 == 7) {
          run.rows(KEYS, nowMs + 1);
          run.read(KEYS, nowMs + 1 + 1_000L * random.nextInt(70));
        }
      }
      run.rows(KEYS, nowMs + 1 + 1_000L * random.nextInt(90));
      run.verify();
    }
  }

  private static void table(Random random, AggregateSql sql, Path state, int budget)
      throws SQLException {
    try (var run = new AggregateRun(TABLE, sql, state, budget)) {
      RandomPublishing.draw(run.trial, random);
      Map<Integer, String> rows = new TreeMap<>();
      List<TestRecord<byte[], byte[]>> log = new ArrayList<>();
      int delivered = 0;
      for (long nowMs = BEGIN_MS; nowMs < BEGIN_MS + 80_000; nowMs += 1_000) {
        int id = random.nextInt(25);
        String key = random.nextInt(10) == 0 ? null : key(random);
        String price = price(random);
        String page = page(random);
        boolean deleted = random.nextInt(5) == 0;
        String row = deleted ? null : row(key, price, page);
        rows.compute(id, (same, old) -> row);
        sql.arrive(deleted ? null : key, "", 0, id, price, page);
        if (random.nextInt(15) > 0) {
          log.add(TableLog.change(deleted ? "d" : "u", id, row, nowMs));
        } else {
          // Capture has missed the change, and a snapshot repairs that.
          int begin = log.size();
          for (Map.Entry<Integer, String> one : rows.entrySet()) {
            log.add(TableLog.change("r", one.getKey(), one.getValue(), nowMs));
          }
          log.add(TableLog.endOfSnapshot(begin, nowMs));
        }
        if (random.nextInt(60) == 0) {
          rows.keySet().forEach(gone -> sql.arrive(null, "", 0, gone, null, null));
          rows.clear();
          log.add(TableLog.truncated(nowMs));
        }
        log.subList(delivered, log.size()).forEach(one -> run.trial.add(AggregateRun.TOPIC, one));
        delivered = log.size();
        if (nowMs % 8_000 == 0) {
          run.rows(KEYS, nowMs);
          run.read(KEYS, nowMs);
        }
      }
      run.verify();
    }
  }

  private static String row(String key, String price, String page) {
    return "{\"key\":" + AggregateRun.quoted(key) + "," + AggregateRun.fields(price, page) + "}";
  }

  private static String data(String file) throws IOException {
    try (var in =
        new GZIPInputStream(Files.newInputStream(Path.of(System.getProperty(DATA), file)))) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  @Test
  @EnabledIfSystemProperty(named = DATA, matches = ".+")
  void theNasaLogEqualsSql() throws Exception {
    List<String> lines = data("nasa-http-1995-08-01.tsv.gz").lines().skip(1).toList();
    Map<String, List<Long>> hosts = new TreeMap<>();
    try (var sql = new AggregateSql();
        var run =
            new AggregateRun(EVENTS + "[10m, 1h, 1d]", sql, folder, PartitionState.STEP_BUDGET)) {
      long nowMs = 0;
      for (int id = 0; id < lines.size(); id++) {
        String[] cells = lines.get(id).split("\t", -1);
        long timeMs = 1_000 * Long.parseLong(cells[2]);
        nowMs = Math.max(nowMs, timeMs);
        run.event(
            cells[0],
            cells[0],
            timeMs,
            id,
            cells[6],
            cells[4].replaceAll("[^ -~]|[\"\\\\]", "_"),
            nowMs);
        hosts
            .computeIfAbsent(cells[0], none -> new ArrayList<>())
            .addAll(id % 10 == 0 ? List.of(timeMs) : List.of());
      }
      List<String> keys = List.copyOf(hosts.keySet());
      for (int from = 0; from < keys.size(); from += 500) {
        run.read(keys.subList(from, Math.min(keys.size(), from + 500)), nowMs + 1);
      }
      run.rows(keys, nowMs + 60_000);
      hosts.values().removeIf(List::isEmpty);
      hosts.forEach((host, times) -> run.labels(host, times.stream().sorted().toList()));
      run.verify();
    }
  }

  @Test
  @EnabledIfSystemProperty(named = DATA, matches = ".+")
  void sakilasPaymentsEqualSql() throws Exception {
    String dump = data("sakila-data.sql.gz");
    int start = dump.indexOf("INSERT INTO payment");
    Matcher payment =
        Pattern.compile("\\((\\d+),(\\d+),\\d+,\\w+,'([\\d.]+)','([-\\d]+) ")
            .matcher(dump)
            .region(start, dump.indexOf("COMMIT", start));
    Map<String, String> customers = new TreeMap<>();
    try (var sql = new AggregateSql();
        var run = new AggregateRun(TABLE, sql, folder, PartitionState.STEP_BUDGET)) {
      while (payment.find()) {
        int id = Integer.parseInt(payment.group(1));
        customers.put(payment.group(2), "");
        String row = row(payment.group(2), payment.group(3), payment.group(4));
        run.trial.add(AggregateRun.TOPIC, TableLog.change("r", id, row, BEGIN_MS));
        sql.arrive(payment.group(2), "", 0, id, payment.group(3), payment.group(4));
        if (id % 7 == 0) {
          run.trial.add(AggregateRun.TOPIC, TableLog.change("d", id / 2, null, BEGIN_MS));
          sql.arrive(null, "", 0, id / 2, null, null);
        }
      }
      assertEquals(599, customers.size());
      run.rows(List.copyOf(customers.keySet()), BEGIN_MS);
      run.verify();
    }
  }
}
