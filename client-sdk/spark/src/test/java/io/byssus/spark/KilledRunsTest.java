package io.byssus.spark;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.spark.launcher.JavaModuleOptions;
import org.apache.spark.sql.RuntimeConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs that are killed as processes at every step, and the tables as DuckDB sees them. */
class KilledRunsTest {
  private static final Instant NOON = Instant.parse("1995-08-01T12:00:00Z");
  private static final int HOURS = 5;
  private static final Duration LIMIT = Duration.ofMinutes(10);

  /** After these two steps, a table has changes that the job has not recorded yet. */
  @Test
  @Tag("slow")
  void everyEventIsThereOnceAfterTwoKills() throws Exception {
    check("killed_twice", 1_000, Step.COMMIT, Step.PUBLISH);
  }

  @Test
  @Tag("faults")
  void everyEventIsThereOnceWhereverRunsWereKilled() throws Exception {
    check("killed", 20_000, Step.values());
  }

  private static void check(String name, int perHour, Step... kills) throws Exception {
    Stage.topic(name + ".events", 3, Map.of());
    send(name, perHour, HOURS * perHour);
    for (Step step : kills) {
      assertEquals(KilledRun.EXIT, run(name, step.name()), step::name);
      // Copies, of which some come an hour late.
      send(name, perHour, 1_000);
    }
    assertEquals(0, run(name, "none"));
    RuntimeConfig settings = Stage.session().conf();
    String catalog = "spark.sql.catalog." + name;
    settings.set(catalog, "org.apache.iceberg.spark.SparkCatalog");
    settings.set(catalog + ".type", "hadoop");
    settings.set(catalog + ".warehouse", Stage.folder(name) + "/lake");
    List<String> files =
        Stage.session()
            .table(name + "." + name + ".events.files")
            .select("file_path")
            .collectAsList()
            .stream()
            .map(row -> "'" + row.getString(0).replaceFirst("^file:", "") + "'")
            .toList();
    List<String> expected = new ArrayList<>();
    for (int hour = 0; hour < HOURS; hour++) {
      expected.add(12 + hour + " " + perHour + " " + perHour);
    }
    assertEquals(expected, hours(files.stream().collect(Collectors.joining(","))));
  }

  private static void send(String name, int perHour, int count) {
    Stage.produce(
        Map.of(),
        producer -> {
          for (int i = 0; i < count; i++) {
            Instant time = NOON.plusMillis(i * 3_600_000L / perHour);
            String event = "{\"id\":\"e%d\",\"time\":\"%s\"}".formatted(i, time);
            producer.send(
                new ProducerRecord<>(name + ".events", event.getBytes(StandardCharsets.UTF_8)));
          }
        });
  }

  private static int run(String name, String step) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of(JavaModuleOptions.defaultModuleOptionArray()));
    command.addAll(KilledRun.FLAGS);
    command.add("-Djava.io.tmpdir=" + Stage.folder(""));
    command.add(KilledRun.class.getName());
    command.addAll(List.of(Stage.kafkaAddress(), Stage.folder(name), step, name));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(new File(Stage.folder(name + ".log"))));
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    Process run = builder.start();
    try {
      assertTrue(run.waitFor(LIMIT.toMinutes(), TimeUnit.MINUTES), step);
      return run.exitValue();
    } finally {
      run.destroyForcibly();
    }
  }

  private static List<String> hours(String files) throws Exception {
    List<String> hours = new ArrayList<>();
    try (Connection duck = DriverManager.getConnection("jdbc:duckdb:");
        Statement statement = duck.createStatement();
        ResultSet rows =
            statement.executeQuery(
                "select epoch_ms(event_time) // 3600000 % 24, count(*),"
                    + " count(distinct event_id) from read_parquet(["
                    + files
                    + "]) group by 1 order by 1")) {
      while (rows.next()) {
        hours.add(rows.getLong(1) + " " + rows.getLong(2) + " " + rows.getLong(3));
      }
    }
    return hours;
  }
}
