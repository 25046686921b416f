package io.byssus.signals.topology;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.yaml.Definitions;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.IdOrder;
import io.byssus.signals.spec.KeyedEvents;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.streams.test.TestRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KeyedEventsTest {
  private final long timeMs = System.currentTimeMillis();

  @TempDir private Path state;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Session   | gap: 30m                    | "count":5
          Aggregate | over: [1h]                  | "count_1h":5
          Aggregate | over: [all]                 | "count":5
          Aggregate | over: [1h];by: event.page   | "count_1h":5
          """)
  void aRetryCountsOnceButEqualEventsAndReusedKeysLoseNothing(
      String kind, String spec, String total) {
    try (var run = new TopologyRun(kind, spec.replace(';', '\n'), state)) {
      send(run, "first", 1, 1);
      send(run, "second", 1, 1);
      send(run, "first", 1, 1);
      send(run, "first", 2);
      run.reach(timeMs + 1_000);
      Map<String, String> rows = run.rows();
      assertTrue(rows.toString().matches(".*" + total + "\\b.*"), rows::toString);
      assertEquals(List.of(), run.problems());
    }
  }

  private void send(TopologyRun run, String key, Integer... numbers) {
    List<byte[]> events =
        Stream.of(numbers)
            .map(n -> "{\"user\":\"ann\",\"page\":\"a\",\"time\":%d,\"n\":%d}".formatted(timeMs, n))
            .map(json -> json.getBytes(UTF_8))
            .toList();
    List<String> ids = KeyedEvents.ids(key, events);
    for (int i = 0; i < events.size(); i++) {
      var headers = new RecordHeaders().add(KeyedEvents.HEADER, ids.get(i).getBytes(UTF_8));
      run.add(new TestRecord<>(new byte[0], events.get(i), headers, timeMs));
    }
  }

  @Test
  void idsKeepTheOrderOfTheEventsAndNeverChange() {
    List<byte[]> events = Collections.nCopies(1_000, "{}".getBytes(UTF_8));
    for (String key : List.of("17", "1f0c-4e")) {
      List<String> ids = KeyedEvents.ids(key, events);
      assertEquals(ids, ids.stream().sorted(IdOrder.ORDER).distinct().toList());
    }
    assertEquals(List.of("k-1561956449-000"), KeyedEvents.ids("k", events.subList(0, 1)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          time: kafka.timestamp                     | true
          id: "kafka['offset']"                     | true
          by: kafka.partition                       | true
          user: kafka.key, id: "kafka.headers['a']" | false
          user: event.kafka                         | false
          where: kafka.timestamp > 0                | false
          """)
  void copiesCountIfTheirPositionOrTimestampIdentifiesThem(String settings, boolean expected) {
    String yaml =
        "{apiVersion: byssus/v1, kind: Aggregate, metadata: {name: a}, spec: {topic: t, over: [1h],"
            + " %s}}".formatted(settings);
    var spec = (EventSpec) Definitions.read(yaml).get(0).spec();
    assertEquals(expected, KeyedEvents.countsCopies(spec, "t"));
    assertFalse(KeyedEvents.countsCopies(spec, "other"));
  }
}
