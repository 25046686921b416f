package io.byssus.signals.topology;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.signals.spec.SignalKey;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.streams.test.TestRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** State is deleted when keepFor has passed, and when its user is forgotten. */
final class StateDeletionTest {
  private static final long BEGIN = 1_700_000_000_000L;
  private static final long HOUR = 3_600_000;
  private static final int EVENTS = 700;
  private static final String TOP = "\nvalues: [{name: top, compute: top, of: event.time}]";

  @TempDir private Path state;

  static Stream<Arguments> definitions() {
    return Stream.of(
        Arguments.of("Session", "gap: 1m" + TOP),
        Arguments.of("Session", "windows: {size: 2m, step: 1m}" + TOP),
        Arguments.of("Segment", "enter: 'true'\nexit: event.time % 7000 == 0\nlasts: 1m"),
        Arguments.of("Signal", "keepLast: 600"),
        Arguments.of("Signal", "join: {topic: events, within: 1s}"),
        Arguments.of("Signal", join("within: 1h")),
        Arguments.of("Signal", join("latest: true, within: 1h")));
  }

  private static String join(String settings) {
    return "where: has(event.user)\n"
        + "join: {topic: events, where: has(event.city), by: event.listing, to:"
        + " event.listing, "
        + settings
        + "}";
  }

  private static void addEvents(TopologyRun run, String user, long fromMs, int count) {
    for (int i = 0; i < count; i++) {
      long timeMs = fromMs + i * 1_000L;
      String json = "{\"user\":\"%s\",\"time\":%d,\"listing\":%d}".formatted(user, timeMs, i / 650);
      run.add(new TestRecord<>(new byte[0], json.getBytes(ISO_8859_1), null, timeMs));
    }
  }

  private static void addListing(TopologyRun run) {
    run.add("{\"listing\":0,\"city\":\"Lisbon\",\"time\":%d}".formatted(BEGIN));
  }

  private static boolean mentions(TopologyRun run, String user) {
    return run.state().stream()
        .flatMap(entry -> Stream.of(entry.key, entry.value))
        .anyMatch(bytes -> new String(bytes, ISO_8859_1).contains(user));
  }

  @ParameterizedTest
  @MethodSource("definitions")
  void nothingIsLeftAfterKeepFor(String kind, String spec) {
    try (var run = new TopologyRun(kind, spec + "\nkeepFor: 1d", state)) {
      addListing(run);
      addEvents(run, "annabel", BEGIN, EVENTS);
      run.reach(BEGIN + 23 * HOUR);
      assertTrue(run.state().size() >= 600);
      run.reach(BEGIN + 28 * HOUR);
      assertEquals(0, run.state().size());
    }
  }

  @Test
  void theLatestJoinedEventOutlivesKeepFor() {
    String spec = join("latest: true") + "\nvalue: joined[0].city\nkeepFor: 1h\nid: \"'a'\"";
    try (var run = new TopologyRun("Signal", spec, state)) {
      run.add("{\"listing\":0,\"city\":\"Porto\",\"time\":%d}".formatted(BEGIN - HOUR));
      addListing(run);
      run.reach(BEGIN + 100 * HOUR);
      assertFalse(mentions(run, "Porto"));
      addEvents(run, "annabel", BEGIN + 100 * HOUR, 1);
      assertEquals(List.of("{\"value\":\"Lisbon\"}"), List.copyOf(run.rows().values()));
    }
  }

  @ParameterizedTest
  @MethodSource("definitions")
  void nothingIsLeftOfAForgottenUser(String kind, String spec) {
    try (var run = new TopologyRun(kind, spec, state)) {
      addEvents(run, "annabel", BEGIN, EVENTS);
      addEvents(run, "bernard", BEGIN, 5);
      run.reach(BEGIN + HOUR);
      assertTrue(mentions(run, "annabel"));
      run.trial().changes(0);

      run.trial().forget("annabel", BEGIN + HOUR);
      addEvents(run, "annabel", BEGIN, 5);
      run.reach(BEGIN + HOUR);
      assertFalse(mentions(run, "annabel"));
      assertTrue(mentions(run, "bernard"));
      addListing(run);
      assertTrue(run.rows().keySet().stream().noneMatch(key -> key.startsWith("annabel")));
    }
  }

  @Test
  void laterEventsOfAForgottenUserCountAlone() {
    try (var run = new TopologyRun("Session", "windows: {size: 1d}", state)) {
      addEvents(run, "annabel", BEGIN, EVENTS);
      run.trial().forget("annabel", BEGIN + HOUR);
      assertEquals(Map.of(), run.rows());
      addEvents(run, "annabel", BEGIN + HOUR, 3);
      run.reach(BEGIN + HOUR);
      assertEquals(
          Map.of(
              "annabel 2023-11-14T00:00:00.000Z",
              "{\"end\":\"2023-11-15T00:00:00.000Z\",\"open\":true,\"count\":2}"),
          run.rows());
    }
  }

  @Test
  void aForgottenMemberCanEnterAgain() {
    try (var run = new TopologyRun("Segment", "enter: 'true'\nlasts: 1d", state)) {
      run.reach(BEGIN);
      addEvents(run, "annabel", BEGIN, 3);
      run.trial().forget("annabel", BEGIN + HOUR);
      assertEquals(Map.of(), run.rows(1));
      addEvents(run, "annabel", BEGIN + 2 * HOUR, 1);
      assertTrue(run.rows(1).get("annabel ").contains(SignalKey.time(BEGIN + 2 * HOUR)));
    }
  }
}
