package io.byssus.systemtests.capture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.ReadOptions;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.StoredRecord;
import io.byssus.cluster.ChildProcess;
import io.byssus.cluster.JvmShape;
import io.byssus.cluster.NodeRole;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.systemtests.Retryable;
import io.byssus.systemtests.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A replayer with 1 GiB of heap runs 20 change sources with a sink each, all of them loaded. */
@Tag("faults")
final class ManyDefinitionsTest {
  private static final int SOURCES = 20;
  private static final int ROWS = 20_000;
  private static final int HEAP_MEBIBYTES = 1_024;
  private static final Duration LIMIT = Duration.ofMinutes(6);
  private static final ReadOptions LATEST =
      ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);

  private static final String DEFINITIONS =
      """
      apiVersion: byssus/v1
      kind: ChangeSource
      metadata: {name: shop%1$d}
      spec:
        partitions: 4
        mariadb: {address: "127.0.0.1:%2$d", user: %3$s, passwordFile: shop}
        tables: [shop%1$d.*]
      ---
      apiVersion: byssus/v1
      kind: Sink
      metadata: {name: mirror%1$d}
      spec:
        from: shop%1$d
        namespaces: {name: "shop%1$d-{table}"}
      ---
      """;

  @Test
  void twentyChangeSourcesAndTheirSinksFitIntoAGibibyte() throws Exception {
    JvmShape usual = JvmShape.shortLived(HEAP_MEBIBYTES);
    List<String> flags = new ArrayList<>(usual.flags());
    flags.add("-XX:+ExitOnOutOfMemoryError");
    TestCluster.with(
        "many",
        4,
        config ->
            config
                .withNodes(1, 1, 1)
                .withReplayers(1)
                .withJvm(NodeRole.REPLAYER, new JvmShape(HEAP_MEBIBYTES, flags)),
        cluster -> {
          ChildProcess replayer = cluster.processes().process("replayer-1");
          try (EmbeddedMariaDb database =
                  EmbeddedMariaDb.start(cluster.directory().resolve("mariadb"));
              ByssusClient client = cluster.client().build()) {
            StringBuilder definitions = new StringBuilder();
            for (int i = 0; i < SOURCES; i++) {
              database.execute(
                  "CREATE DATABASE shop" + i,
                  "CREATE TABLE shop%d.orders (id INT PRIMARY KEY, n INT, note VARCHAR(1000))"
                      .formatted(i),
                  "INSERT INTO shop%1$d.orders SELECT seq, 0, REPEAT('x', 1000) FROM shop%1$d.seq_1_to_%2$d"
                      .formatted(i, ROWS));
              definitions.append(
                  DEFINITIONS.formatted(i, database.port(), EmbeddedMariaDb.CAPTURE_USER));
            }
            Files.writeString(
                cluster.directory().resolve("secrets").resolve("shop"),
                EmbeddedMariaDb.CAPTURE_PASSWORD);
            long began = System.nanoTime();
            client.definitions().apply(definitions.toString());
            await(client, replayer, 0, began, "first load");
            for (int i = 0; i < SOURCES; i++) {
              database.execute("UPDATE shop" + i + ".orders SET n = 1");
            }
            await(client, replayer, 1, System.nanoTime(), "an update of every row");
          }
        });
  }

  private static void await(
      ByssusClient client, ChildProcess replayer, int n, long began, String what) {
    for (int i = 0; i < SOURCES; i++) {
      int source = i;
      Awaitility.await(what + " of source " + i)
          .atMost(LIMIT)
          .pollInterval(Duration.ofMillis(500))
          .ignoreExceptionsMatching(Retryable::isTransientOrAbsent)
          .until(
              () -> !replayer.isAlive() || count(client, "shop" + source + "-orders", n) == ROWS);
      assertTrue(replayer.isAlive(), () -> replayer.logTail(20));
    }
    System.out.printf(
        "%s: %,d rows of %d sources in %.1f s; the replayer has %s%n",
        what, SOURCES * ROWS, SOURCES, (System.nanoTime() - began) / 1e9, shape(replayer));
  }

  private static int count(ByssusClient client, String namespace, int n) {
    String wanted = "\"n\":" + n + ",";
    int rows = 0;
    try (ScanAllCursor all = client.namespace(namespace).scanAll(ScanAll.defaults(), LATEST)) {
      for (StoredRecord row : all) {
        rows += row.valueUtf8().contains(wanted) ? 1 : 0;
      }
    }
    return rows;
  }

  /** Its memory and threads, as the operating system counts them. */
  private static String shape(ChildProcess process) {
    try {
      List<String> lines = Files.readAllLines(Path.of("/proc", "" + process.pid(), "status"));
      assertEquals(1, lines.stream().filter(line -> line.startsWith("VmHWM")).count());
      return String.join(
          ", ",
          lines.stream()
              .filter(line -> line.matches("(VmHWM|VmRSS|Threads).*"))
              .map(line -> line.replaceAll("\\s+", " "))
              .toList());
    } catch (IOException e) {
      return "no /proc";
    }
  }
}
