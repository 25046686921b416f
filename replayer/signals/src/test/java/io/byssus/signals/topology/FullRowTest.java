package io.byssus.signals.topology;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.signals.spec.SignalKey;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users with more events than are kept of them: results are right, or the event is refused. */
final class FullRowTest {
  private static final int MOST_ROW_BYTES = 8 << 10;
  private static final long MINUTE = 60_000;
  private static final long HOUR = 60 * MINUTE;

  @TempDir private Path state;

  private TopologyRun run(String kind, String spec) {
    return new TopologyRun(kind, "id: event.id\n" + spec, state, MOST_ROW_BYTES);
  }

  private static void add(TopologyRun run, String kind, long time) {
    run.add(
        "{\"user\":\"ann\",\"time\":%d,\"id\":\"%s\",\"kind\":\"%s\"}".formatted(time, time, kind));
  }

  /** As many as are not refused; returns how many those are. */
  private static int fill(TopologyRun run, long fromMs) {
    for (int i = 0; i < 700; i++) {
      add(run, "view", fromMs + i * MINUTE);
    }
    List<String> refused = run.problems();
    assertTrue(refused.size() > 0 && refused.size() < 700, refused::toString);
    assertTrue(refused.get(0).startsWith("its user has too many events"), refused.get(0));
    return 700 - refused.size();
  }

  @Test
  void sessionsAreKeptWhole() {
    try (var run = run("Session", "gap: 10m")) {
      Map<String, String> expected = new TreeMap<>();
      for (long start = 0; start < 100 * HOUR; start += 10 * HOUR) {
        for (int i = 0; i < 200; i++) {
          add(run, "view", start + i * MINUTE);
        }
        String end = SignalKey.time(start + 199 * MINUTE);
        expected.put(
            "ann " + SignalKey.time(start),
            "{\"end\":\"" + end + "\",\"open\":false,\"count\":200}");
      }
      run.reach(200 * HOUR);
      assertEquals(List.of(), run.problems());
      assertEquals(expected, run.rows());
    }
  }

  @Test
  void aSessionThatIsTooLargeLosesNothingUnseen() {
    try (var run = run("Session", "gap: 10m")) {
      int taken = fill(run, 0);
      int counted =
          run.rows().values().stream()
              .mapToInt(row -> Integer.parseInt(row.replaceAll(".*\"count\":(\\d+)}", "$1")))
              .sum();
      assertEquals(taken, counted);
    }
  }

  @Test
  void aWindowHasAllEventsThatAreNotRefused() {
    try (var run = run("Session", "windows: {size: 1d}")) {
      int first = fill(run, 0);
      int second = fill(run, 24 * HOUR);
      run.reach(72 * HOUR);
      Map<String, String> windows = run.rows();
      assertEquals(2, windows.size(), windows::toString);
      assertTrue(windows.get("ann " + SignalKey.time(0)).endsWith(":" + first + "}"));
      assertTrue(windows.get("ann " + SignalKey.time(24 * HOUR)).endsWith(":" + second + "}"));
    }
  }

  @Test
  void allPairsAreJoined() {
    String spec =
        """
        where: event.kind == 'film'
        join: {topic: events, id: event.id, where: event.kind == 'view', within: 5m}
        value: joined.map(j, j.id)
        """;
    try (var run = run("Signal", spec)) {
      Map<String, String> expected = new TreeMap<>();
      for (long time = 1_000 * HOUR; time < 1_600 * HOUR; time += HOUR) {
        add(run, "view", time);
        add(run, "film", time + MINUTE);
        expected.put(
            "ann " + SignalKey.at(time + MINUTE, "" + (time + MINUTE)),
            "{\"value\":[\"" + time + "\"]}");
      }
      assertEquals(List.of(), run.problems());
      assertEquals(expected, run.rows());
    }
  }

  @Test
  void whoNeverPausesStaysAMember() {
    try (var run = run("Segment", "enter: 'true'\nlasts: 1h")) {
      run.reach(0);
      for (int i = 0; i < 2_000; i++) {
        add(run, "view", i * MINUTE);
      }
      assertEquals(List.of(), run.problems());
      String start = SignalKey.time(0);
      String end = SignalKey.time(1_999 * MINUTE + HOUR);
      assertEquals(Map.of("ann " + start, "{\"end\":\"" + end + "\"}"), run.rows(0));
      assertEquals(
          Map.of("ann ", "{\"since\":\"" + start + "\",\"until\":\"" + end + "\"}"), run.rows(1));
      assertEquals(Map.of("ann " + start + "/entered", "{\"move\":\"entered\"}"), run.rows(2));
    }
  }
}
