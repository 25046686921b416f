package io.byssus.systemtests.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.databases.PostgresProcess;
import io.byssus.databases.RedisProcess;
import io.byssus.ports.FreePorts;
import io.byssus.systemtests.CliProcess;
import io.byssus.systemtests.CommandResult;
import io.byssus.systemtests.ReleasedBuild;
import io.byssus.testkit.Program;
import io.byssus.testkit.TestJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.RedisClient;

/**
 * A cluster is restored under the same name, with twice the shards, beside the original. The
 * original has outside objects that a release created, and others that carry its id.
 */
@Tag("slow")
final class RestoreDrillTest {
  private static final String SLOTS =
      """
      SELECT concat_ws(' ', slot_name, p.oid, active_pid) FROM pg_replication_slots
      LEFT JOIN pg_publication p ON pubname = slot_name ORDER BY slot_name
      """;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private final List<CliProcess> clusters = new ArrayList<>();
  private PostgresProcess postgres;
  private RedisProcess redisServer;
  private RedisClient redis;
  private String original;
  private String drill;

  @AfterEach
  void stop() {
    clusters.forEach(CliProcess::close);
    if (redis != null) {
      redis.close();
      redisServer.close();
    }
    if (postgres != null) {
      postgres.close();
    }
  }

  @Test
  void aRestoredClusterChangesNothingOfTheOriginalsUntilItTakesOver() throws Exception {
    postgres =
        PostgresProcess.start(
            Program.POSTGRESQL.require(), folder.resolve("pg"), FreePorts.nextUntilExit());
    redisServer = RedisProcess.start(Program.REDIS.require(), anyPort -> List.of());
    redis = RedisClient.create("127.0.0.1", redisServer.port());
    postgres.execute(
        "CREATE TABLE kilns (id INT PRIMARY KEY)", "INSERT INTO kilns VALUES (1), (2)");
    String store = Files.createDirectory(folder.resolve("store")).toString();

    upgradeAdoptsTheObjectsOfARelease(store);
    drill = start("drill", TestJvm.classPath(), "drill", "--from-backup", store, "--shards", "2");
    drillChangesNothing();
    takeOverContinuesAndCleansUp();
  }

  private void upgradeAdoptsTheObjectsOfARelease(String store) throws Exception {
    String release = ReleasedBuild.classPath("7d6f1294");
    original = start("release", release, "original", "--shards", "1", "--store", store);
    apply(original, source("works") + sink("rows", "write"));
    await().until(() -> redis.hexists("rows:2", "row"));
    String publication = query("SELECT oid FROM pg_publication").get(0);
    Map<String, String> row = redis.hgetAll("rows:2");
    clusters.get(0).close();

    original = start("upgraded", TestJvm.classPath(), "original");
    await().untilAsserted(() -> byssus(original, 0, "admin finish-upgrade"));
    await()
        .untilAsserted(
            () -> byssus(original, 0, "admin namespaces create visits --change-retention 1h"));
    apply(
        original,
        source("later")
            + sink("cache", "invalidate")
            + definition("ChangeSource", "visits", "{namespace: visits, partitions: 1}"));
    postgres.execute("INSERT INTO kilns VALUES (3)");
    await().until(() -> redis.hexists("rows:3", "row"));
    assertEquals(row, redis.hgetAll("rows:2"), "no new snapshot");
    assertContains(" " + publication + " ", query(SLOTS).toString());
    byssus(original, 0, "backup create");
  }

  private void drillChangesNothing() throws Exception {
    List<String> slots = query(SLOTS);
    assertEquals(2, slots.size(), slots::toString);
    Map<String, String> row = redis.hgetAll("rows:2");
    redis.set("cache:1", "cached");

    assertContains("since that backup are not restored", clusters.get(2).output());
    String rehearsed = byssus(drill, 0, "admin rebuild-definitions --drill --wait 2m");
    assertContains("ChangeSource visits serves", rehearsed);
    for (String name : List.of("ChangeSource works", "Sink rows", "Sink cache")) {
      assertContains(name + " stays frozen: it would write outside", rehearsed);
    }
    assertEquals(slots, query(SLOTS));

    byssus(drill, 0, "delete ChangeSource later");
    String rebuilt = byssus(drill, 6, "admin rebuild-definitions --wait 2m");
    assertContains("ChangeSource works now creates a replication slot", rebuilt);
    assertContains("ChangeSource works serves", rebuilt);
    assertContains("Sink rows waits for a take-over: Redis at", rebuilt);
    assertContains("Sink cache waits for a take-over", rebuilt);
    assertContains("byssus admin take-over", byssus(drill, 0, "describe sink rows"));
    await()
        .untilAsserted(
            () ->
                assertContains(
                    "later waits for a take-over in its deleted",
                    byssus(drill, 1, "admin status")));
    await()
        .untilAsserted(
            () ->
                assertContains(
                    "Sink rows waits for a take-over", byssus(drill, 1, "admin status")));

    assertEquals(3, query(SLOTS).size());
    assertTrue(query(SLOTS).containsAll(slots), "the original keeps its connections");
    assertEquals(row, redis.hgetAll("rows:2"));
    assertEquals("cached", redis.get("cache:1"));
  }

  private void takeOverContinuesAndCleansUp() throws Exception {
    String abandoned =
        query("SELECT slot_name FROM pg_replication_slots WHERE slot_name ~ 'works_1_'").get(0);
    clusters.get(1).close();
    postgres.execute("DELETE FROM kilns WHERE id = 1", "INSERT INTO kilns VALUES (4)");
    byssus(drill, 0, "admin take-over");

    await().until(() -> redis.hexists("rows:4", "row") && !redis.hexists("rows:1", "row"));
    assertTrue(redis.hexists("rows:2", "row"));
    await().until(() -> !redis.exists("cache:1"));
    await().until(() -> query(SLOTS).stream().noneMatch(slot -> slot.contains("later")));
    assertEquals(2, query("SELECT pubname FROM pg_publication").size());
    await()
        .untilAsserted(
            () ->
                assertContains(
                    "nothing reads replication slot " + abandoned,
                    byssus(drill, 1, "admin status")));

    for (String name : List.of("Sink rows", "Sink cache", "ChangeSource works")) {
      byssus(drill, 0, "delete " + name);
    }
    await().until(() -> query(SLOTS).isEmpty() && query("SELECT 1 FROM pg_publication").isEmpty());
  }

  private String start(String name, String classPath, String data, String... options)
      throws IOException {
    String[] all =
        Stream.concat(Stream.of("--servers", "1"), Stream.of(options)).toArray(String[]::new);
    CliProcess cluster = CliProcess.local(folder, name, classPath, folder.resolve(data), all);
    clusters.add(cluster);
    String ready =
        await()
            .until(
                () -> cluster.output().lines().filter(line -> line.startsWith("ready ")).toList(),
                lines -> !lines.isEmpty())
            .get(0);
    Path secrets = Files.createDirectories(folder.resolve(data).resolve("secrets"));
    Files.writeString(secrets.resolve("pg"), PostgresProcess.CAPTURE_PASSWORD);
    return ready.split(" ", -1)[1];
  }

  private String source(String name) {
    return definition(
        "ChangeSource",
        name,
        ("{postgresql: {address: '127.0.0.1:%d', database: shop, user: capture, passwordFile: pg},"
                + " tables: [public.kilns], partitions: 1}")
            .formatted(postgres.port()));
  }

  private String sink(String name, String mode) {
    return definition(
        "Sink",
        name,
        "{from: works, redis: {address: '127.0.0.1:%d', mode: %s, key: \"'%s:' + string(key.id)\"%s}}"
            .formatted(
                redisServer.port(), mode, name, mode.equals("write") ? "" : ", fillTime: 1s"));
  }

  private static String definition(String kind, String name, String spec) {
    return "---\napiVersion: byssus/v1\nkind: %s\nmetadata: {name: %s}\nspec: %s\n"
        .formatted(kind, name, spec);
  }

  private List<String> query(String sql) throws SQLException {
    List<String> values = new ArrayList<>();
    try (Connection connection = postgres.connect();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      while (rows.next()) {
        values.add(rows.getString(1));
      }
    }
    return values;
  }

  private static void apply(String endpoint, String yaml) {
    byssus(endpoint, 0, "apply -f - --wait 2m", yaml);
  }

  private static String byssus(String endpoint, int exit, String words) {
    return byssus(endpoint, exit, words, "");
  }

  /** Runs a command, checks its exit code, and returns all of its output. */
  private static String byssus(String endpoint, int exit, String words, String input) {
    String line = words + " --timeout 1m --endpoint " + endpoint;
    return CommandResult.run(List.of(line.split(" ")), input).expect(exit).output();
  }

  private static void assertContains(String expected, String output) {
    assertTrue(output.contains(expected), output);
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofMillis(500));
  }
}
