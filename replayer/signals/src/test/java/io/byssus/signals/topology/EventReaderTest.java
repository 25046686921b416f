package io.byssus.signals.topology;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.yaml.Definitions;
import io.byssus.runtime.config.ConfigException;
import io.byssus.signals.events.EventPlugins;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SignalKey;
import io.byssus.tables.TableRecord;
import io.byssus.testkit.FakeSchemaRegistry;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.streams.errors.StreamsException;
import org.apache.kafka.streams.test.TestRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EventReaderTest {
  @TempDir private Path state;

  private static EventSpec spec(String spec) {
    String yaml = "apiVersion: byssus/v1\nkind: Signal\nmetadata: {name: test}\nspec:\n";
    return (EventSpec) Definitions.read(yaml + spec.indent(2)).get(0).spec();
  }

  private TopologyTrial trial(String yaml) {
    EventSpec spec = spec(yaml);
    return new TopologyTrial(
        new SignalPlan(
            spec,
            spec.topics(),
            Map.of("a", "files"),
            List.of("results"),
            "dead",
            new EventPlugins(Optional.empty())),
        state);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static List<String> results(TopologyTrial trial) {
    return trial.changes(0).stream()
        .map(change -> (TableRecord.Written) change.record())
        .map(
            row ->
                row.key().partitionKey()
                    + " "
                    + row.key().sortKey()
                    + " "
                    + row.row().toStringUtf8())
        .toList();
  }

  private static void assertProblem(TopologyTrial trial, String reason) {
    List<String> problems = trial.problems();
    assertEquals(1, problems.size(), problems::toString);
    assertTrue(problems.get(0).contains(reason), problems.get(0));
  }

  @Test
  void eachSourceHasItsOwnSettingsAndIds() {
    String spec =
        """
        id: event.id
        timeZone: Europe/Berlin
        value: source
        sources:
          - {topic: a}
          - {topic: b, user: event.guest, time: event.at, timeUnit: seconds, where: event.paid}
        """;
    try (var trial = trial(spec)) {
      trial.add("a", null, bytes("{\"user\":7,\"id\":1,\"time\":\"2024-01-01 01:00:00\"}"));
      trial.add("b", null, bytes("{\"guest\":7.0,\"id\":1,\"at\":1704067200,\"paid\":true}"));
      trial.add("b", null, bytes("{\"paid\":false}"));
      assertEquals(List.of(), trial.problems());
      assertEquals(
          List.of(
              "7 2024-01-01T00:00:00.000Z/a/1 {\"value\":\"a\"}",
              "7 2024-01-01T00:00:00.000Z/b/1 {\"value\":\"b\"}"),
          results(trial));
    }
  }

  @Test
  void expressionsSeeTheRecordAndFilesCanSupplyIt() {
    String spec =
        "{topic: a, user: kafka.key, time: kafka.timestamp, value: '[event, kafka.headers]'}";
    try (var trial = trial(spec)) {
      var headers =
          new RecordHeaders().add("via", bytes("app")).add("via", bytes("web")).add("empty", null);
      trial.add("a", new TestRecord<>(bytes("zoë"), bytes("{}"), headers, 1_704_067_200_000L));
      trial.add("a", new TestRecord<>(new byte[] {-1}, bytes("{}"), null, 1_704_067_200_000L));
      trial.add(
          "files",
          bytes("3"),
          bytes("{\"@kafka\":{\"key\":\"bob\",\"timestamp\":1704067200000,\"headers\":{}}}"));
      assertEquals(
          List.of(
              "zoë 2024-01-01T00:00:00.000Z/0-0 {\"value\":[{},{\"via\":\"web\",\"empty\":null}]}",
              "/w== 2024-01-01T00:00:00.000Z/0-1 {\"value\":[{},{}]}",
              "bob 2024-01-01T00:00:00.000Z/3 {\"value\":[{},{}]}"),
          results(trial));
      trial.add("a", new TestRecord<>(bytes("ada"), bytes("{}"), null, 0L));
      assertProblem(trial, "time must be a number or text");
    }
  }

  @ParameterizedTest
  @CsvSource({"user: kafka.key", "where: kafka.offset > 0", "value: kafka.headers"})
  void aFileWithoutKafkaFieldsIsReportedWithTheRemedy(String setting) {
    try (var trial = trial("topic: a\n" + setting)) {
      trial.add("files", bytes("1"), bytes("{\"user\":\"ada\",\"time\":1704067200000}"));
      assertProblem(trial, "must supply the fields of kafka in its object \"@kafka\"");
    }
  }

  @Test
  void aTimestampAheadOfTheClockIsReadUnchangedAndNotWrittenToKafka() {
    long ahead = Instant.now().plusSeconds(600).toEpochMilli();
    try (var trial = trial("{topic: a, user: kafka.key, time: kafka.timestamp}")) {
      trial.add("a", new TestRecord<>(bytes("ada"), bytes("{}"), null, ahead));
      assertEquals(List.of("ada " + SignalKey.time(ahead) + "/0-0 {}"), results(trial));
      trial.add("a", new TestRecord<>(bytes("ada"), bytes("{}"), null, ahead + 86_400_000));
      assertTrue(trial.deadLetters().get(0).timestamp() < ahead);
    }
  }

  @Test
  void largeIntegersStayApartAndRoundedOnesAreRejected() {
    try (var trial = trial("{topic: a, id: event.user + 1, value: event.user}")) {
      trial.add("a", null, bytes("{\"user\":18446744073709551615,\"time\":0}"));
      assertEquals(
          List.of(
              "18446744073709551615 1970-01-01T00:00:00.000Z/18446744073709551616"
                  + " {\"value\":18446744073709551615}"),
          results(trial));
      trial.add("a", null, bytes("{\"user\":1.8446744073709552e19,\"time\":0}"));
      assertProblem(trial, "its user must be a string or an integer");
    }
  }

  @Test
  void anIdWithAnUnpairedSurrogateIsRejected() {
    try (var trial = trial("{topic: a, id: event.id}")) {
      trial.add("a", null, bytes("{\"user\":1,\"time\":0,\"id\":\"a\\ud83d\\ude00\"}"));
      assertEquals(1, results(trial).size());
      trial.add("a", null, bytes("{\"user\":1,\"time\":0,\"id\":\"a\\ud83d\"}"));
      assertProblem(trial, "its id contains half of a UTF-16 surrogate pair");
    }
  }

  @Test
  void aTimeMayLieOnlySoFarAhead() {
    try (var trial = trial("sources: [{topic: a}, {topic: b, maxAhead: 400d}]")) {
      String event = "{\"user\":1,\"time\":\"%s\"}";
      trial.add("a", null, bytes(event.formatted(Instant.now().plus(Duration.ofHours(14)))));
      byte[] nextYear = bytes(event.formatted(Instant.now().plus(Duration.ofDays(365))));
      trial.add("a", null, nextYear);
      trial.add("b", null, nextYear);
      assertEquals(2, results(trial).size());
      assertProblem(trial, "further in the future than maxAhead");
    }
  }

  @Test
  @Tag("integration")
  void aRegistryDecodesKeysAndValuesAndItsFailureIsNoDeadLetter() throws IOException {
    try (var registry = new FakeSchemaRegistry();
        var trial =
            trial(
                "{user: kafka.key, value: event.n, sources: [{topic: a}, {topic: b, schemaRegistry:"
                    + " {url: '"
                    + registry.url()
                    + "', keys: true}}]}")) {
      byte[] key = FakeSchemaRegistry.frame(registry.register("AVRO", "\"long\""), new byte[] {14});
      byte[] json = bytes("{\"time\":0,\"n\":1}");
      byte[] value = FakeSchemaRegistry.frame(registry.register("JSON", "{}"), json);
      trial.add("b", key, value);
      assertEquals(List.of("7 1970-01-01T00:00:00.000Z/b/0-0 {\"value\":1}"), results(trial));
      trial.add("b", key, key);
      assertProblem(trial, "its schema is not a record");
      trial.add("a", key, value);
      assertProblem(trial, "set schemaRegistry in the definition");
      registry.failWith(503);
      byte[] newer = FakeSchemaRegistry.frame(registry.register("JSON", "{}"), json);
      assertThrows(StreamsException.class, () -> trial.add("b", key, newer));
      assertEquals(List.of(), trial.problems());
    }
  }

  @Test
  @Tag("integration")
  @SuppressWarnings("InlineFormatString")
  void decimalsOfARegistryKeepTheirDigits() throws IOException {
    String decimal = "{'type':'bytes','logicalType':'decimal','precision':20,'scale':2}";
    String record =
        "{'type':'record','name':'Payment','fields':[{'name':'n','type':" + decimal + "}]}";
    byte[] unscaled = BigInteger.valueOf(98765432109876543L).toByteArray();
    byte[] avro =
        ByteBuffer.allocate(1 + unscaled.length)
            .put((byte) (2 * unscaled.length))
            .put(unscaled)
            .array();
    String spec =
        "{topic: a, user: '1', time: '0', value: '[event.n, kafka.key.n]', schemaRegistry: {url:"
            + " '%s', keys: true}}";
    try (var registry = new FakeSchemaRegistry();
        var trial = trial(spec.formatted(registry.url()))) {
      byte[] framed =
          FakeSchemaRegistry.frame(registry.register("AVRO", record.replace('\'', '"')), avro);
      byte[] json =
          FakeSchemaRegistry.frame(
              registry.register("JSON", "{}"), bytes("{\"n\":987654321098765.43}"));
      trial.add("a", framed, framed);
      trial.add("a", json, json);
      String result =
          "1 1970-01-01T00:00:00.000Z/0-%d {\"value\":[987654321098765.43,987654321098765.43]}";
      assertEquals(List.of(result.formatted(0), result.formatted(1)), results(trial));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {topic: a, sources: [{topic: b}]}|in each entry of 'sources', not next to
          {sources: [{topic: a}, {topic: a}]}|names a twice
          {sources: [{user: event.id}]}|spec.sources[0].topic: missing
          {sources: []}|spec.topic: missing
          {topic: a, timeZone: Berlin}|'Berlin' is not a time zone
          {topic: a, timeUnit: ms}|milliseconds
          {topic: a, schemaRegistry: {url: 'http://ada:secret@example.org'}}|must not contain credentials
          {topic: a, schemaRegistry: {url: 'http://example.org', user: ada}}|must be set together
          {topic: a, value: kafka.key, join: {topic: b, within: 1m}}|undeclared reference to 'kafka'
          """)
  void wrongSettingsAreNamed(String spec, String problem) {
    String message = assertThrows(ConfigException.class, () -> spec(spec)).getMessage();
    assertTrue(message.contains(problem), message);
  }
}
