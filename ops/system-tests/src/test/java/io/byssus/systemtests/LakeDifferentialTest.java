package io.byssus.systemtests;

import static com.google.common.io.Files.fileTraverser;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ObjectArrays;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import com.google.common.io.Closer;
import io.byssus.client.After;
import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.cluster.ChildProcess;
import io.byssus.cluster.NodeRole;
import io.byssus.databases.PostgresProcess;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.ports.FreePorts;
import io.byssus.testkit.Program;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Iceberg tables against PostgreSQL, MariaDB and the SQL of a view. The job is killed once in the
 * first run, and up to four times in each later run.
 */
@Tag("slow")
@Tag("random")
final class LakeDifferentialTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(6);
  private static final String DEFINITIONS =
      """
      {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: pg}, spec: {partitions: 2,
        tables: [public.items],
        postgresql: {address: "127.0.0.1:%d", database: %s, user: %s, passwordFile: postgres}}}
      ---
      {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: maria}, spec: {partitions: 1,
        tables: [shop.*], mariadb: {address: "127.0.0.1:%d", user: %s, passwordFile: mariadb}}}
      ---
      {apiVersion: byssus/v1, kind: Sink, metadata: {name: copy}, spec: {from: maria, namespaces: {}}}
      ---
      {apiVersion: byssus/v1, kind: Sink, metadata: {name: other},
        spec: {from: pg, namespaces: {name: "pg-{table}"}}}
      ---
      {apiVersion: byssus/v1, kind: View, metadata: {name: priced}, spec: {from: pg, partitions: 1,
        table: public.items, document: {id: row.id, price: row.price}}}
      """;

  private final List<String> added = new ArrayList<>();
  private TestCluster cluster;
  private PostgresProcess postgres;
  private EmbeddedMariaDb mariaDb;
  private ByssusClient client;
  private ChildProcess job;
  private int kills;

  @Test
  void tablesEqualTheirSources() throws Exception {
    TestCluster.with(
        "lake",
        1,
        config -> config.withNodes(1, 1, 1).withEmbedded(NodeRole.values()).withReplayers(1),
        this::run);
  }

  private void run(TestCluster started) throws Exception {
    cluster = started;
    Files.writeString(file("secrets/postgres"), PostgresProcess.CAPTURE_PASSWORD);
    Files.writeString(file("secrets/mariadb"), EmbeddedMariaDb.CAPTURE_PASSWORD);
    try (Closer open = Closer.create()) {
      postgres =
          PostgresProcess.start(
              Program.POSTGRESQL.require(), file("postgres"), FreePorts.nextUntilExit());
      open.register(postgres::close);
      mariaDb = EmbeddedMariaDb.start(file("mariadb"));
      open.register(mariaDb::close);
      client = cluster.client().readDeadline(TIMEOUT).writeDeadline(TIMEOUT).build();
      open.register(client::close);
      job = new ChildProcess("spark", file("spark.log"));
      open.register(job::close);
      startJob();
      postgres.execute(
          "CREATE TABLE items (id int PRIMARY KEY, n bigint, price numeric(10,2), day date, seen"
              + " timestamptz, raw bytea, half real)");
      mariaDb.execute(
          "CREATE DATABASE shop",
          "CREATE TABLE shop.items (id INT PRIMARY KEY, n BIGINT UNSIGNED, price DECIMAL(10,2), day"
              + " DATE, seen DATETIME(6), raw BLOB, half DOUBLE)");
      write(Seed.of("first rows").random());
      client
          .definitions()
          .apply(
              DEFINITIONS.formatted(
                  postgres.port(),
                  PostgresProcess.DATABASE,
                  PostgresProcess.CAPTURE_USER,
                  mariaDb.port(),
                  EmbeddedMariaDb.CAPTURE_USER));
      compare(new int[0]);
      RandomRuns.of("LakeDifferentialTest", 1, 9).run(seed -> round(seed.random()));
      System.out.println("LakeDifferentialTest: " + kills + " kills during loads");
      assertTrue(kills > 0, "every load ended before its kill");
    }
  }

  private void round(RandomGenerator random) throws Exception {
    boolean first = added.isEmpty();
    added.add(", c" + added.size());
    both("ALTER TABLE items ADD c" + (added.size() - 1) + " int DEFAULT 7");
    switch (first ? 0 : random.nextInt(6)) {
      case 0 -> postgres.execute("TRUNCATE items");
      case 1 -> both("TRUNCATE items");
      case 2 -> client.definitions().rebuild("View", "priced");
      case 3 -> client.definitions().rebuild("ChangeSource", "pg");
      default -> client.changes("pg").takeSnapshot();
    }
    write(random);
    repair();
    // Only the end of a partial snapshot reports this deletion.
    mariaDb.execute("SET sql_log_bin = 0", "DELETE FROM shop.items ORDER BY id LIMIT 1");
    compare(random.ints(first ? 1 : 4, 1, 16).toArray());
  }

  private void write(RandomGenerator random) throws SQLException {
    List<String> statements = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      int id = random.nextInt(100);
      statements.add("DELETE FROM items WHERE id IN (%d, %d)".formatted(id, random.nextInt(100)));
      statements.add(
          ("INSERT INTO items (id, n, price, day, seen, raw, half) VALUES (%d, %d, %d.10,"
                  + " '%d-02-28', '%4$d-03-29 02:30:00.%d', 'é%1$d', %1$d.5)")
              .formatted(
                  id,
                  random.nextLong(Long.MAX_VALUE),
                  random.nextInt(-99, 99),
                  random.nextInt(1000, 9999),
                  random.nextInt(999_999)));
      statements.add("UPDATE items SET price = NULL WHERE id = " + random.nextInt(100));
    }
    both(statements.toArray(String[]::new));
  }

  private void both(String... statements) throws SQLException {
    postgres.execute(statements);
    mariaDb.execute(ObjectArrays.concat("USE shop", statements));
  }

  /** Returns once capture has published every row. */
  private void repair() {
    for (long id :
        Stream.of("copy", "other")
            .map(
                sink ->
                    client
                        .operations()
                        .start("verify", "Sink", sink, Map.of("repair", "true"))
                        .id())
            .toList()) {
      assertEquals("", client.operations().await(id, progress -> {}).error());
    }
  }

  private void compare(int[] killAfterFiles) throws Exception {
    await()
        .until(
            () ->
                client.definitions().list().stream()
                    .allMatch(each -> each.serving().equals(each.current())));
    repair();
    client.views().get("priced", Key.of("1"), After.now().withTimeout(Duration.ofMinutes(1)));
    // The arithmetic would give other results for text.
    String select =
        "SELECT id, n - 1, price, day, half, %s" + String.join("", added) + " FROM %s ORDER BY id";
    List<String> expected = new ArrayList<>();
    query(
        postgres.connect(),
        select.formatted(
            "(extract(epoch FROM seen) * 1000000)::bigint, upper(encode(raw, 'hex'))", "items"),
        expected);
    query(
        mariaDb.connect(),
        select.formatted("DATE_FORMAT(seen, '%Y-%m-%d %T.%f'), HEX(raw)", "shop.items"),
        expected);
    query(postgres.connect(), "SELECT id, price + 1 FROM items ORDER BY id", expected);
    expected.add("decimal(38,0)|decimal(38,2)|date|timestamp_ntz|binary|double");
    // After its first load, LakeJob plants the cursor of another cluster.
    expected.add(added.isEmpty() ? "1" : "2");
    List<String> queries =
        List.of(
            select.formatted("unix_micros(seen), hex(raw)", "lake.public.items"),
            select.formatted(
                "date_format(seen, 'yyyy-MM-dd HH:mm:ss.SSSSSS'), hex(raw)", "lake.shop.items"),
            "SELECT id, price + 1 FROM lake.view.priced ORDER BY id",
            "SELECT typeof(n), typeof(price), typeof(day), typeof(seen), typeof(raw), typeof(half)"
                + " FROM lake.shop.items LIMIT 1",
            "SELECT count_if(op = 'reset') FROM lake.view.priced_changes",
            "SELECT offset FROM lake.shop.items_changes GROUP BY generation, offset HAVING count(*)"
                + " > 1");
    assertEquals(expected, load(queries, killAfterFiles));
  }

  private List<String> load(List<String> queries, int[] killAfterFiles) throws Exception {
    Files.move(Files.write(file("next"), queries), file("queries"));
    for (int count : killAfterFiles) {
      // Progress decides, not time, so that a kill interrupts a load on a machine of any speed.
      Set<File> before = lakeFiles();
      await()
          .pollInterval(Duration.ofMillis(50))
          .until(() -> hasEnded() || Sets.difference(lakeFiles(), before).size() >= count);
      if (!hasEnded()) {
        job.kill();
        kills++;
        startJob();
      }
    }
    await().until(this::hasEnded);
    assertTrue(job.isAlive(), () -> job.logTail(60));

    return Files.readAllLines(file("rows"));
  }

  private boolean hasEnded() {
    return !job.isAlive() || !Files.exists(file("queries"));
  }

  /** Unlike Files.walk, this tolerates concurrent deletions. It omits Hadoop's checksum files. */
  private Set<File> lakeFiles() {
    return Streams.stream(fileTraverser().breadthFirst(file("lake").toFile()))
        .filter(each -> !each.isHidden())
        .collect(Collectors.toSet());
  }

  private static void query(Connection connection, String sql, List<String> lines)
      throws SQLException {
    try (connection;
        var rows = connection.createStatement().executeQuery(sql)) {
      while (rows.next()) {
        var line = new StringJoiner("|");
        for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
          line.add(rows.getString(i));
        }
        lines.add(line.toString());
      }
    }
  }

  private void startJob() throws IOException {
    SparkJobIT.start(
        job,
        cluster.directory(),
        "src/test/resources/spark/LakeJob.java",
        cluster.processes().address("dispatcher-1"),
        cluster.directory().toString());
  }

  private Path file(String name) {
    return cluster.directory().resolve(name);
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(300));
  }
}
