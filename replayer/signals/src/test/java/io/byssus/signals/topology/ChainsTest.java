package io.byssus.signals.topology;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.signals.state.PartitionState;
import io.byssus.tables.TableRecord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** What {@link ChainsDifferentialTest} does not cover of definitions that read a signal. */
final class ChainsTest {
  private static final long BEGIN = 1_700_000_000_000L;
  private static final long HOUR = 3_600_000;
  private static final String SUM = "values: [{name: sum, compute: sum, of: event.n}]";

  @TempDir private Path state;

  private static String definition(String kind, String name, String spec) {
    return "apiVersion: byssus/v1\nkind: %s\nmetadata: {name: %s}\nspec: {%s}\n"
        .formatted(kind, name, spec);
  }

  private ChainRun chain(String inputSettings, String kind, String spec) {
    String input = definition("Signal", "input", "topic: events, id: event.id" + inputSettings);
    String reader = definition(kind, "reader", "signal: input, " + spec);
    return new ChainRun(input + "---\n" + reader, state, PartitionState.STEP_BUDGET);
  }

  @SuppressWarnings("InlineFormatString")
  private static void add(ChainRun run, String user, int id, String fields) {
    String json = "{\"user\":\"%s\",\"time\":%d,\"id\":%d,%s}";
    run.add("events", json.formatted(user, BEGIN + id * 1_000L, id, fields));
  }

  private static List<String> results(ChainRun run, String name) {
    Map<String, String> rows = new TreeMap<>();
    for (TopologyTrial.Change change : run.changes(name, 0)) {
      String key = new String(change.key(), ISO_8859_1);
      rows.remove(key);
      if (change.record() instanceof TableRecord.Written written) {
        rows.put(key, written.row().toStringUtf8().replaceAll("\"end\":.*?e,", ""));
      }
    }
    return List.copyOf(rows.values());
  }

  /** The keys and values of all of the reader's stores. */
  private static List<String> stored(ChainRun run) {
    List<String> texts = new ArrayList<>();
    for (String name : List.of("users", "timers", "merged-users", "merged-timers", "tracked-0")) {
      var store = run.trial("reader").store(name);
      if (store != null) {
        try (var entries = store.all()) {
          entries.forEachRemaining(
              entry ->
                  texts.add(
                      new String(entry.key, ISO_8859_1) + new String(entry.value, ISO_8859_1)));
        }
      }
    }
    return texts;
  }

  private static boolean mentions(ChainRun run, String user) {
    return stored(run).stream().anyMatch(text -> text.contains(user));
  }

  @Test
  void resultsThatKeepLastEvictsStillCountUntilTheirUserIsForgotten() {
    try (var run = chain(", keepLast: 1", "Session", "user: event.shop, gap: 1h, " + SUM)) {
      for (int id = 0; id < 250; id++) {
        add(run, "annabel", id, "\"shop\":\"s\",\"n\":1");
      }
      add(run, "bernard", 300, "\"shop\":\"s\",\"n\":7");
      run.reach(BEGIN);
      assertEquals(2, results(run, "input").size());
      assertEquals(List.of("{\"count\":251,\"sum\":257}"), results(run, "reader"));

      run.forget("annabel", BEGIN + HOUR);
      run.reach(BEGIN);
      assertEquals(List.of("{\"count\":1,\"sum\":7}"), results(run, "reader"));
      assertFalse(mentions(run, "annabel"));
    }
  }

  @Test
  void aCorrectionThatCannotBeReadRetractsTheEarlierEvent() {
    try (var run = chain("", "Signal", "value: event.n")) {
      add(run, "annabel", 1, "\"n\":1");
      run.reach(BEGIN);
      assertEquals(List.of("{\"value\":1}"), results(run, "reader"));
      add(run, "annabel", 1, "\"m\":1");
      run.reach(BEGIN);
      assertEquals(List.of(), results(run, "reader"));
      assertEquals(1, run.trial("reader").problems().size());
      assertEquals(List.of(), stored(run));
    }
  }

  @Test
  void aCorrectedValueOrTimeDoesNotInterruptAMembership() {
    try (var run = chain("", "Segment", "time: event.at, enter: 'true', lasts: 1h")) {
      run.reach(BEGIN);
      add(run, "annabel", 1, "\"n\":1,\"at\":" + BEGIN);
      add(run, "annabel", 1, "\"n\":2,\"at\":" + BEGIN);
      add(run, "annabel", 1, "\"n\":2,\"at\":" + (BEGIN + 1));
      run.reach(BEGIN);
      List<TopologyTrial.Change> members = run.changes("reader", 1);
      assertFalse(members.isEmpty());
      assertTrue(members.stream().allMatch(change -> change.value() != null));
    }
  }

  static Stream<Arguments> readers() {
    return Stream.of(
        Arguments.of("Signal", "keepLast: 3"),
        Arguments.of("Session", "gap: 1m, values: [{name: top, compute: top, of: event.n}]"),
        Arguments.of("Signal", "join: {topic: t, by: event.n, to: event.n, within: 1s}"),
        Arguments.of(
            "Signal",
            "user: event.guest, join: {topic: t, to: event.n, within: 1s, unmatched: true}"));
  }

  @ParameterizedTest
  @MethodSource("readers")
  void stateIsDeletedWithItsUserAndAfterKeepFor(String kind, String spec) {
    try (var run = chain("", kind, spec + ", keepFor: 1d")) {
      boolean byGuest = spec.contains("guest");
      for (int id = 0; id < 20; id++) {
        String user = id < 10 ? "annabel" : "bernard";
        add(run, byGuest ? "host" : user, id, "\"guest\":\"%s\",\"n\":%d".formatted(user, id % 2));
      }
      run.reach(BEGIN + 23 * HOUR);
      assertTrue(mentions(run, "annabel"));

      run.forget("annabel", BEGIN + HOUR);
      run.reach(BEGIN + 23 * HOUR);
      assertFalse(mentions(run, "annabel"));
      assertTrue(mentions(run, "bernard"));

      run.reach(BEGIN + 28 * HOUR);
      assertEquals(1, stored(run).size(), "only the position in the list of forgotten users");
    }
  }
}
