package io.byssus.signals.topology;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.engine.streams.StreamsSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.streams.test.TestRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An event with which no result can be computed is refused, and those behind it are processed. */
final class RefusedEventsTest {
  private static final String NEVER = "9999-12-31T23:59:59Z";

  @TempDir private Path state;

  private static void addNever(TopologyRun run) {
    run.add("{\"user\":\"ann\",\"time\":\"%s\",\"id\":1}".formatted(NEVER));
    run.add("{\"user\":\"ann\",\"time\":0,\"id\":2}");
    List<String> problems = run.problems();
    assertEquals(1, problems.size(), problems::toString);
    assertTrue(problems.get(0).contains("is further in the future than maxAhead"), problems.get(0));
  }

  @Test
  void aMembershipCannotEndAfterTheYear9999() {
    try (var run = new TopologyRun("Segment", "enter: 'true'\nlasts: 1h", state)) {
      addNever(run);
      assertEquals(
          Map.of("ann 1970-01-01T00:00:00.000Z", "{\"end\":\"1970-01-01T01:00:00.000Z\"}"),
          run.rows());
    }
  }

  @Test
  void aWindowCannotEndAfterTheYear9999() {
    try (var run = new TopologyRun("Session", "windows: {size: 1h}", state)) {
      addNever(run);
      assertEquals(Set.of("ann 1970-01-01T00:00:00.000Z"), run.rows().keySet());
    }
  }

  @Test
  void anEventIsJoinedHoweverDeepItMayBe() {
    String spec =
        """
        where: event.kind == 'film'
        id: event.id
        join: {topic: events, id: event.id, where: event.kind == 'view', within: 5m}
        value: joined.map(j, j.id)
        """;
    String deep = "{\"a\":".repeat(98) + "1" + "}".repeat(98);
    try (var run = new TopologyRun("Signal", spec, state)) {
      for (String kind : List.of("view", "film")) {
        run.add(
            "{\"user\":\"ann\",\"time\":0,\"id\":\"%s\",\"kind\":\"%s\",\"deep\":%s}"
                .formatted(kind, kind, deep));
      }
      assertEquals(List.of(), run.problems());
      assertEquals(
          Map.of("ann 1970-01-01T00:00:00.000Z/film", "{\"value\":[\"view\"]}"), run.rows());
    }
  }

  @Test
  void anEventWithAnUnusableInputCountsInNoValue() {
    String spec =
        """
        gap: 1m
        values:
          - {name: total, compute: sum, of: event.price}
          - {name: pages, compute: last, of: event.page}
          - {name: twice, compute: max, of: "event.price == 'free' ? 0 : event.price * 2"}
        """;
    try (var run = new TopologyRun("Session", spec, state)) {
      run.add("{\"user\":\"ann\",\"time\":0,\"page\":\"a\"}");
      run.add("{\"user\":\"ann\",\"time\":0,\"price\":null,\"page\":null}");
      assertEquals(List.of(), run.problems());
      run.add("{\"user\":\"ann\",\"time\":0,\"price\":\"free\",\"page\":\"b\"}");
      run.add(
          "{\"user\":\"ann\",\"time\":0,\"price\":2,\"page\":\"%s\"}"
              .formatted("c".repeat(20_000)));
      List<String> problems = run.problems();
      assertEquals(2, problems.size(), problems::toString);
      assertTrue(problems.get(0).endsWith("total: sum needs a number, got \"free\""));
      assertTrue(problems.get(1).contains("pages: it has 20002 bytes as JSON; the limit is 16384"));
      String session = run.rows().values().iterator().next();
      assertTrue(
          session.endsWith("\"count\":2,\"total\":0,\"pages\":[\"a\"],\"twice\":null}"), session);
    }
  }

  @Test
  void aJoinThatFailsHasNoResultUntilItSucceeds() {
    String spec =
        """
        where: has(event.click)
        join: {topic: events, where: '!has(event.click)', latest: true}
        value: joined[0].city
        """;
    try (var run = new TopologyRun("Signal", spec, state)) {
      run.add("{\"user\":\"ann\",\"time\":9,\"click\":1}");
      run.add("{\"user\":\"ann\",\"time\":1,\"city\":\"Porto\"}");
      run.add("{\"user\":\"ann\",\"time\":2}");
      assertEquals(Map.of(), run.rows());
      assertTrue(run.problems().get(0).contains("joined[0].city"));
      run.add("{\"user\":\"ann\",\"time\":3,\"city\":\"Lisbon\"}");
      assertEquals(List.of("{\"value\":\"Lisbon\"}"), List.copyOf(run.rows().values()));
    }
  }

  @Test
  void deadLettersAreNeverTooLargeToBeWritten() {
    String nulls = "null,".repeat(200_000) + "null";
    byte[] event = "{\"user\":[%s],\"time\":0}".formatted(nulls).getBytes(UTF_8);
    Headers headers = new RecordHeaders();
    headers.add("trace", "1".getBytes(UTF_8));
    headers.add("large", new byte[1 << 20]);
    try (var run = new TopologyRun("Signal", "", state)) {
      run.add(new TestRecord<>(new byte[2 << 20], event, headers, 0L));
      TestRecord<byte[], byte[]> letter = run.deadLetters().get(0);
      int bytes = letter.key().length + letter.value().length;
      for (Header header : letter.headers()) {
        bytes += header.key().length() + header.value().length;
      }
      assertTrue(bytes < StreamsSettings.MOST_RECORD_BYTES - (512 << 10), "it has " + bytes);
      String why = new String(letter.headers().lastHeader("why").value(), UTF_8);
      assertTrue(why.startsWith("its user must be a string or an integer, got [NULL"), why);
      assertEquals("1", new String(letter.headers().lastHeader("trace").value(), UTF_8));
    }
  }
}
