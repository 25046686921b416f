package io.byssus.cli.signals;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.cli.imports.BadRowException;
import io.byssus.cli.imports.ColumnOptions;
import io.byssus.cli.imports.ImportInput;
import io.byssus.cli.imports.InputOptions;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.events.TimeFormat;
import io.byssus.model.ByssusException;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.values.ItemVersion;
import io.byssus.signals.values.SessionInputs;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The user {@code 7} has an event in each of the 30,000 seconds before {@link #NOW}. */
final class TrainingSetTest {
  private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");
  private static final int EVENTS = 30_000;
  private static final AggregateSpec SPEC =
      Definitions.readStored(
          "{apiVersion: byssus/v1, kind: Aggregate, metadata: {name: a},"
              + " spec: {topic: t, over: [1m, 5h], keepFor: 1d}}",
          AggregateSpec.KIND);

  @TempDir private Path folder;

  private static TrainingSet.Features features(String name) {
    byte[] item =
        ItemVersion.ofEvent(0, "", new SessionInputs(List.of(""))).toJson().getBytes(UTF_8);
    return new TrainingSet.Features(
        name,
        SPEC,
        0,
        key ->
            (from, to, visitor) ->
                // Also the items outside the fold's range, which must not count.
                IntStream.range(0, key.equals("7") ? EVENTS : 0)
                    .forEach(n -> visitor.accept(SignalKey.at(secondMs(n), "" + n), item)));
  }

  private static long secondMs(int number) {
    return NOW.minusSeconds(EVENTS - number).toEpochMilli();
  }

  private static List<String> train(byte[] labels, String... names) throws Exception {
    var out = new ByteArrayOutputStream();
    var options = new InputOptions(Optional.empty(), Optional.empty(), Optional.empty(), List.of());
    try (var input =
            ImportInput.open(
                new ByteArrayInputStream(labels), options, ColumnOptions.ofKey("user", "time"));
        var set =
            new TrainingSet(
                Stream.of(names).map(TrainingSetTest::features).toList(),
                TimeFormat.of(null, null),
                Clock.fixed(NOW, ZoneOffset.UTC),
                new PrintStream(out, true, UTF_8))) {
      for (var row = input.next("user", "time");
          row.isPresent();
          row = input.next("user", "time")) {
        set.add(row.get());
      }
      set.flush();
    }
    return out.toString(UTF_8).lines().toList();
  }

  @Test
  void labelsKeepTheirOrderAcrossBatchesAndNeverIncludeTheirOwnEvent() throws Exception {
    List<Integer> seconds =
        IntStream.range(0, 12_000).map(n -> n * 7_919 % EVENTS).boxed().toList();
    String label = "{\"user\":7,\"time\":%d";
    String labels =
        seconds.stream()
            .map(n -> label.formatted(secondMs(n)) + "}\n")
            .collect(Collectors.joining());
    assertEquals(
        seconds.stream()
            .map(
                n ->
                    (label + ",\"count_1m\":%d,\"count_5h\":%d}")
                        .formatted(secondMs(n), Math.min(n, 60), Math.min(n, 18_000)))
            .toList(),
        train(labels.getBytes(UTF_8), "a"));
  }

  @Test
  void csvAndParquetAreReadAndSeveralAggregatesBecomeObjects() throws Exception {
    String none = "{\"count_1m\":0,\"count_5h\":0}";
    assertEquals(
        List.of("{\"User\":\"8\",\"Time\":\"" + NOW + "\",\"a\":" + none + ",\"b\":" + none + "}"),
        train(("User;Time\n8;" + NOW).getBytes(UTF_8), "a", "b"));

    Path file = folder.resolve("labels.parquet");
    try (Connection duckDb = DriverManager.getConnection("jdbc:duckdb:");
        Statement statement = duckDb.createStatement()) {
      statement.execute(
          "COPY (SELECT 7 AS user, %d AS time) TO '%s'".formatted(secondMs(70), file));
    }
    assertEquals(
        List.of("{\"user\":7,\"time\":" + secondMs(70) + ",\"count_1m\":60,\"count_5h\":70}"),
        train(Files.readAllBytes(file), "a"));
  }

  @Test
  void rowsThatCannotGetExactValuesAreRefused() {
    assertRefused(
        ByssusException.class, "\"time\":\"2025-12-30T00:00:00Z\"", "older than 'keepFor'");
    assertRefused(ByssusException.class, "\"time\":\"2026-01-01 10:00\"", "set --time-zone");
    assertRefused(ByssusException.class, "\"time\":\"" + NOW + "\",\"count_1m\":1", "rename");
    assertRefused(BadRowException.class, "\"time\":null", "no value in the column time");
  }

  private static void assertRefused(Class<? extends Exception> type, String fields, String why) {
    byte[] row = ("{\"user\":7," + fields + "}").getBytes(UTF_8);
    String message = assertThrows(type, () -> train(row, "a")).getMessage();
    assertTrue(message.startsWith("line 1: ") && message.contains(why), message);
  }
}
