package io.byssus.signals.topology;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.keys.RowKey;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.state.PartitionState;
import io.byssus.signals.topology.TopologyTrial.Change;
import io.byssus.signals.values.Failures;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.TableRecord;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@link TablesDifferentialTest} does not cover of definitions that read a table. */
final class TableEventsTest {
  private static final long BEGIN = Instant.parse("2024-03-29T02:30:00Z").toEpochMilli();
  private static final long DAY = Duration.ofDays(1).toMillis();
  private static final String TABLE = "shop.rows";
  private static final String FROM = "from: shop, table: shop.rows, ";

  @TempDir private Path state;

  private static String definition(String kind, String name, String spec) {
    return "apiVersion: byssus/v1\nkind: %s\nmetadata: {name: %s}\nspec: {%s}\n"
        .formatted(kind, name, spec);
  }

  private ChainRun run(String kind, String spec) {
    return new ChainRun(definition(kind, "test", spec), state, PartitionState.STEP_BUDGET);
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  private static void write(ChainRun run, String op, int id, String row, long afterMs) {
    run.trial("test")
        .add(TABLE, TableLog.change(op, id, row == null ? null : json(row), BEGIN + afterMs));
  }

  /** The rows that remain after some changes, each as its user, sort key and value. */
  private static List<String> rows(List<Change> changes) {
    Map<String, String> rows = new TreeMap<>();
    for (Change change : changes) {
      RowKey key = TableRow.key(change.key());
      String name = key.partitionKey() + " " + key.sortKey().replace("2024-03-29T", "");
      rows.remove(name);
      if (change.record() instanceof TableRecord.Written written) {
        rows.put(name, name + " " + written.row().toStringUtf8().replace('"', '\''));
      }
    }
    return List.copyOf(rows.values());
  }

  private static List<String> results(ChainRun run, long afterMs) {
    run.reach(BEGIN + afterMs);
    return rows(run.changes("test", 0));
  }

  private static List<String> stored(ChainRun run, String store) {
    List<String> texts = new ArrayList<>();
    try (var entries = run.trial("test").store(store).all()) {
      entries.forEachRemaining(
          one -> texts.add(new String(one.key, UTF_8) + new String(one.value, UTF_8)));
    }
    return texts;
  }

  @Test
  void columnsAreReadInTheFormsThatCaptureWrites() {
    try (var run =
        run(
            "Signal",
            FROM
                + "user: event.guest, time: event.at, where: event.total > 9.5, value:"
                + " event.total")) {
      String row = "{'guest':%s,'at':%s,'total':%s}";
      write(
          run, "r", 1, row.formatted("'18446744073709551615'", "'2024-03-29T02:30:00'", "'10'"), 0);
      write(run, "c", 2, row.formatted("'7.00'", "'2024-03-29T02:30:00.123456'", "'9.51'"), 0);
      write(run, "c", 3, row.formatted("7", "'2024-03-29T02:30:01.5Z'", "10"), 0);
      write(run, "c", 4, row.formatted("'7.50'", "'2024-03-29'", "10"), 0);
      write(run, "c", 5, row.formatted("7", "'2024-03-29'", "'9.50'"), 0);
      write(run, "c", 6, row.formatted("null", "'2024-03-29'", "10"), 0);
      write(run, "c", 7, row.formatted("7", "null", "10"), 0);
      write(run, "c", 8, row.formatted("7", "'2024-03-29'", "null"), 0);
      write(run, "c", 9, row.formatted("'007'", "'2024-03-29'", "10"), 0);
      assertEquals(
          List.of(
              "007 00:00:00.000Z/9 {'value':10}",
              "18446744073709551615 02:30:00.000Z/1 {'value':'10'}",
              "7 02:30:01.500Z/3 {'value':10}",
              "7.00 02:30:00.123Z/2 {'value':'9.51'}",
              "7.50 00:00:00.000Z/4 {'value':10}"),
          results(run, DAY));
      assertEquals(List.of(), run.trial("test").problems());
    }
  }

  @Test
  void idsAndJoinKeysThatLookLikeOneNumberStayDifferent() {
    String join = "join: {" + FROM + "by: event.code, to: event.code, latest: true}";
    try (var run = run("Signal", "topic: clicks, id: event.code, value: 'joined[0].id', " + join)) {
      List<String> codes = List.of("1.1", "1.10", "7", "7.0", "7.00");
      List<String> expected = new ArrayList<>();
      for (int id = 0; id < codes.size(); id++) {
        String code = codes.get(id);
        write(run, "r", id, "{'id':%d,'code':'%s'}".formatted(id, code), 0);
        run.add(
            "clicks", json("{'user':'ada','code':'%s','time':%d}".formatted(code, BEGIN + 1_000)));
        expected.add("ada 02:30:01.000Z/%s {'value':%d}".formatted(code, id));
      }
      assertEquals(expected, results(run, DAY));
    }
  }

  @Test
  void aRowThatIsTooLargeOrUnreadableIsADeadLetterAndIsJoinedAsAnError() {
    String join = "join: {" + FROM + "by: event.id, to: event.item, latest: true}";
    try (var run = run("Signal", "topic: clicks, value: 'joined[0].price', " + join)) {
      TopologyTrial trial = run.trial("test");
      write(run, "r", 1, "{'id':'1','price':80}", 0);
      byte[] large = json("{'op':'u','after':null,'too_large':2000000}").getBytes(UTF_8);
      trial.add(TABLE, TableLog.record(TableLog.key(1), large, BEGIN + 2_000));
      trial.add(TABLE, TableLog.record(TableLog.key(2), "{}".getBytes(UTF_8), BEGIN));
      trial.add(
          TABLE,
          TableLog.record(ControlRecords.watermarkKey(), ControlRecords.watermark("w"), BEGIN));
      for (long afterMs : new long[] {1_000, 3_000}) {
        run.add("clicks", json("{'user':'ada','item':1,'time':" + (BEGIN + afterMs) + "}"));
      }
      assertEquals(
          List.of(
              "ada 02:30:01.000Z/0-0 {'value':80}",
              "ada 02:30:03.000Z/0-1 " + Failures.ROW.toJson().replace('"', '\'')),
          results(run, DAY));
      List<String> problems = trial.problems();
      assertEquals(2, problems.size(), problems::toString);
      assertTrue(problems.get(0).contains("the row has 2000000 bytes"), problems::toString);
      assertTrue(problems.get(1).contains("no field 'after'"), problems::toString);
    }
  }

  @Test
  void anUnchangedRowOutlastsKeepForAndADeletedOneDoesNot() {
    String join = "join: {" + FROM + "by: event.id, to: event.item, latest: true}";
    try (var run = run("Signal", "topic: clicks, keepFor: 1d, value: 'joined[0].price', " + join)) {
      write(run, "r", 1, "{'id':'1','price':70}", -31 * DAY);
      write(run, "u", 1, "{'id':'1','price':80}", -30 * DAY);
      run.reach(BEGIN);
      run.add("clicks", json("{'user':'ada','item':1,'time':" + BEGIN + "}"));
      assertEquals(List.of("ada 02:30:00.000Z/0-0 {'value':80}"), results(run, 0));
      write(run, "d", 1, null, 1_000);
      run.reach(BEGIN + 2 * DAY);
      assertEquals(List.of(), stored(run, UserStep.USERS));
    }
  }

  @Test
  void theKindOfAChangeDependsNeitherOnCompactionNorOnTheSpeedOfASweep() {
    int count = 1_500;
    try (var run =
        run(
            "Signal",
            FROM + "changes: [insert, delete], where: event.n >= 1499, value: event._change")) {
      // Compaction has removed the insertion.
      write(run, "u", 0, "{'user':'bob','n':2000}", 0);
      for (int id = 1; id < count; id++) {
        write(run, "r", id, "{'user':'ada','n':" + id + "}", 0);
      }
      write(run, "r", 9_999, "{'user':'ada','n':2000}", 0);
      run.trial("test").add(TABLE, TableLog.truncated(BEGIN + 1_000));
      write(run, "c", 9_999, "{'user':'ada','n':2000}", 2_000);
      assertEquals(
          List.of(
              "ada 02:30:01.000Z/1499/1501 {'value':'delete'}",
              "ada 02:30:01.000Z/9999/1501 {'value':'delete'}",
              "ada 02:30:02.000Z/9999/1502 {'value':'insert'}",
              "bob 02:30:01.000Z/0/1501 {'value':'delete'}"),
          results(run, DAY));
    }
  }

  @Test
  void theTombstoneOfAForgottenMemberIsNoEvent() {
    try (var run =
        run("Signal", "from: Segment/eager, changes: [insert, delete], value: event._change")) {
      TopologyTrial trial = run.trial("test");
      trial.add("Segment.eager", TableLog.endOfSnapshot(0, BEGIN));
      trial.forget("1", BEGIN + 1_000);
      for (int user = 1; user <= 2; user++) {
        trial.add("Segment.eager", TableLog.result(user, "{}", BEGIN));
        trial.add("Segment.eager", TableLog.result(user, null, BEGIN + 2_000));
      }
      assertEquals(
          List.of(
              "2 02:30:00.000Z/2/3 {'value':'insert'}", "2 02:30:02.000Z/2/4 {'value':'delete'}"),
          results(run, DAY));
    }
  }

  @Test
  void aForgottenMemberLeavesAndReturnsOnlyWithALaterChange() {
    try (var run = run("Segment", FROM + "user: row.guest, while: row.active, keepFor: 1d")) {
      write(run, "r", 1, "{'guest':'ada','active':1}", 0);
      write(run, "r", 2, "{'guest':'ada','active':true}", 0);
      write(run, "r", 3, "{'guest':'bob','active':null}", 0);
      run.reach(BEGIN + 1_000);
      List<Change> members = new ArrayList<>(run.changes("test", 1));
      assertEquals(1, rows(members).size());

      run.forget("ada", BEGIN + 1_000);
      write(run, "r", 1, "{'guest':'ada','active':1}", 2_000);
      write(run, "d", 2, null, 2_000);
      run.reach(BEGIN + 3_000);
      members.addAll(run.changes("test", 1));
      assertEquals(List.of(), rows(members));
      assertEquals(List.of(), stored(run, UserStep.USERS));

      write(run, "u", 1, "{'guest':'ada','active':true}", 4_000);
      run.reach(BEGIN + 5 * DAY);
      assertEquals(1, rows(run.changes("test", 1)).size());
      write(run, "d", 1, null, 5 * DAY);
      run.reach(BEGIN + 7 * DAY);
      assertEquals(List.of(), stored(run, UserStep.USERS));
      assertEquals(List.of(), run.trial("test").problems());
    }
  }

  @Test
  void anExitThatIsAheadOfTheClockTellsWaitsItsTime() {
    try (var run = run("Segment", FROM + "user: row.guest, while: row.active")) {
      write(run, "r", 1, "{'guest':'ada','active':true}", 0);
      write(run, "r", 2, "{'guest':'ada','active':true}", 0);
      run.reach(BEGIN + 1_000);
      List<Change> members = new ArrayList<>(run.changes("test", 1));
      write(run, "d", 1, null, 30_000);
      write(run, "d", 2, null, 20_000);
      run.reach(BEGIN + 2_000);
      members.addAll(run.changes("test", 1));
      assertEquals(1, rows(members).size());

      long awaitedMs = run.trial("test").deferredMs(SignalTopology.BY_USER);
      assertEquals(BEGIN + 30_000, awaitedMs);
      run.reach(awaitedMs);
      members.addAll(run.changes("test", 1));
      assertEquals(List.of(), rows(members));
    }
  }

  @Test
  void twoDecimalColumnsAreComparedByValue() {
    try (var run = run("Segment", FROM + "user: row.guest, while: row.paid < row.total")) {
      write(run, "r", 1, "{'guest':'ada','paid':'9.00','total':'10.00'}", 0);
      write(run, "r", 2, "{'guest':'bob','paid':'20.00','total':'3.00'}", 0);
      assertEquals(
          List.of("ada"), results(run, DAY).stream().map(row -> row.substring(0, 3)).toList());
    }
  }

  @Test
  void anExpiredRowEndsAMembership() {
    try (var run = run("Segment", "from: Signal/seen, while: row.n > 0")) {
      String value = json("{'op':'u','expires_ms':" + (BEGIN + 5_000) + ",'after':{'n':1}}");
      byte[] key = SignalKey.of("ada", BEGIN, "1").toJson();
      run.trial("test").add("Signal.seen", TableLog.record(key, value.getBytes(UTF_8), BEGIN));
      assertEquals(
          List.of("ada 02:30:00.000Z {'end':'2024-03-29T02:30:05.000Z'}"), results(run, DAY));
    }
  }

  @Test
  void aCorrectedSessionRetractsItsEventAndAForgottenUserLeavesNoTrace() {
    String sessions = definition("Session", "visits", "topic: clicks, gap: 5s");
    String reader = definition("Signal", "test", "from: Session/visits, value: event.count");
    try (var run = new ChainRun(sessions + "---\n" + reader, state, PartitionState.STEP_BUDGET)) {
      for (long afterMs : new long[] {8_000, 0, 4_000}) {
        run.add("clicks", json("{'user':'ada','time':" + (BEGIN + afterMs) + "}"));
      }
      assertEquals(List.of("ada 02:30:00.000Z/ada/02:30:00.000Z {'value':3}"), results(run, 9_000));
      run.forget("ada", BEGIN + DAY);
      run.reach(BEGIN + 2 * DAY);
      for (String store : List.of(UserStep.USERS, TrackStep.store(0))) {
        assertEquals(
            List.of(), stored(run, store).stream().filter(one -> one.contains("ada")).toList());
      }
    }
  }

  @Test
  void aNullJoinKeyMatchesNothingAndADecimalCanBeConverted() {
    String join =
        "join: {topic: items, by: event.id, to: 'event.item == null ? event.item :"
            + " double(event.item)', latest: true, unmatched: true}";
    String settings = "user: event.code, timeZone: Europe/Berlin, value: size(joined), ";
    try (var run = run("Signal", FROM + settings + join)) {
      run.add("items", json("{'id':7,'time':" + BEGIN + "}"));
      write(run, "c", 1, "{'code':'1.0','time':'2024-03-29T03:30:00','item':null}", 0);
      write(run, "c", 2, "{'code':'1.0','time':'2024-03-29T03:30:00','item':'7.0'}", 0);
      assertEquals(
          List.of("1.0 02:30:00.000Z/1 {'value':0}", "1.0 02:30:00.000Z/2 {'value':1}"),
          results(run, DAY));
    }
  }

  @Test
  void anUpdatedRowLeavesItsEarlierJoinKey() {
    String join = "join: {topic: items, by: event.id, to: event.item, latest: true}";
    try (var run = run("Signal", FROM + "value: 'joined[0].price', " + join)) {
      String item = "{'id':%d,'price':%d,'time':" + BEGIN + "}";
      String row = "{'user':'ada','time':'2024-03-29T02:30:00','item':%s}";
      run.add("items", json(item.formatted(1, 10)));
      run.add("items", json(item.formatted(2, 20)));
      for (int id = 1; id <= 4; id++) {
        write(run, "c", id, row.formatted(2), 0);
      }
      write(run, "u", 1, row.formatted(1), 0);
      write(run, "u", 2, row.formatted(3), 0);
      write(run, "u", 3, row.formatted("null"), 0);
      write(run, "d", 4, null, 0);
      run.add("items", json(item.formatted(2, 21)));
      assertEquals(
          List.of("ada 02:30:00.000Z/1 {'value':10}", "ada 02:30:00.000Z/4 {'value':21}"),
          results(run, DAY));
      run.forget("ada", BEGIN + DAY);
      run.reach(BEGIN + 2 * DAY);
      for (String store : List.of(UserStep.USERS, "merged-users", TrackStep.store(0))) {
        assertEquals(
            List.of(), stored(run, store).stream().filter(one -> one.contains("ada")).toList());
      }
    }
  }

  @Test
  void pendingCorrectionsOfALatestJoinPrecedeExpiry() {
    String join = "join: {" + FROM + "by: event.id, to: event.item, latest: true}";
    String spec = "topic: clicks, keepFor: 1d, value: 'joined[0].price', " + join;
    try (var run = new ChainRun(definition("Signal", "test", spec), state, 2)) {
      write(run, "r", 1, "{'id':'1','price':70}", -1_000);
      for (int i = 0; i < 10; i++) {
        run.add("clicks", json("{'user':'ada','item':1,'time':" + (BEGIN + i) + "}"));
      }
      write(run, "u", 1, "{'id':'1','price':80}", 0);
      // As in a rebuild, the first time that the definition reaches is long after the events.
      List<String> results = results(run, 30 * DAY);
      assertEquals(10, results.stream().filter(one -> one.endsWith("{'value':80}")).count());
      assertEquals(
          List.of(),
          stored(run, UserStep.USERS).stream().filter(one -> one.contains("ada")).toList());
    }
  }
}
