package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.OverloadedException;
import io.byssus.client.ReadOptions;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.admin.Quota;
import io.byssus.cluster.ChildProcess;
import io.byssus.cluster.LocalCluster;
import io.byssus.cluster.LocalClusterConfig;
import io.byssus.model.ErrorCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Spark data source for namespaces: filters on reads, and tasks that fail or are killed. */
@Tag("slow")
final class SparkNamespacesTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final int SHARDS = 4;

  /** A scan that is not narrowed has a task for each shard. */
  private record Filter(String condition, int rows, int tasks) {}

  private static final List<Filter> FILTERS =
      List.of(
          new Filter("partition_key = 'k7'", 2, 1),
          new Filter("'k7' <=> PARTITION_KEY and sort_key = '107'", 1, 1),
          new Filter("partition_key in ('k1', 'k1', 'k2', 'absent', '', null)", 4, 1),
          new Filter("partition_key = 'k1' or partition_key = 'k2' and sort_key = '2'", 3, 1),
          new Filter("partition_key = string(x'ff00')", 1, 1),
          new Filter("partition_key in ('k1', repeat('x', 5000))", 2, 1),
          new Filter(
              IntStream.range(0, 40)
                  .mapToObj(i -> "'k" + i + "'")
                  .collect(Collectors.joining(",", "partition_key in (", ")")),
              80,
              3),
          new Filter("partition_key = 'k1' or sort_key = '2'", 3, SHARDS),
          new Filter("partition_key <> 'k1'", 199, SHARDS),
          new Filter("partition_key like 'k1%'", 22, SHARDS),
          new Filter("partition_key = 'K7' collate utf8_lcase", 2, SHARDS));

  @TempDir Path data;

  @Test
  void filtersNarrowTheScanAndAbortedTasksStopWriting() throws Exception {
    LocalClusterConfig config =
        new LocalClusterConfig(
            data.resolve("cluster"), OptionalInt.of(1), OptionalInt.of(SHARDS), 0);
    try (LocalCluster cluster = LocalCluster.start(config);
        ByssusClient client = ByssusClient.connect(cluster.endpoint());
        ChildProcess job = new ChildProcess("spark", data.resolve("spark.log"))) {
      List.of("places", "failed", "streamed", "slow").forEach(client.admin()::createNamespace);
      client.admin().setQuota("slow", new Quota(40, false, 0));
      Files.write(data.resolve("filters"), FILTERS.stream().map(Filter::condition).toList());
      SparkJobIT.start(
          job,
          data,
          "src/test/resources/spark/NamespaceJob.java",
          cluster.endpoint(),
          data.toString());
      Awaitility.await()
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofMillis(500))
          .ignoreExceptionsMatching(Retryable::isTransientOrAbsent)
          .until(() -> !job.isAlive() || isLoading(client));
      Files.createFile(data.resolve("cancel"));
      Awaitility.await().atMost(TIMEOUT).until(() -> !job.isAlive());
      assertEquals(0, job.exitCode().orElseThrow(), () -> job.logTail(60));
      client.admin().setQuota("slow", Quota.NONE);

      List<String> expected = new ArrayList<>();
      FILTERS.forEach(
          filter ->
              expected.add("result: %d rows, %d tasks".formatted(filter.rows(), filter.tasks())));
      expected.addAll(List.of("result: failed true", "result: cancelled true"));
      List<String> results =
          Files.readString(job.log()).lines().filter(line -> line.startsWith("result: ")).toList();
      int slow = count(client, "slow");
      assertAll(
          () -> assertEquals(expected, results),
          () -> assertEquals(0, count(client, "failed")),
          () -> assertEquals(10, count(client, "streamed")),
          () -> assertTrue(slow > 0 && slow < 2_500, slow + " of 5000 records were written"));
    }
  }

  /** Reads can be refused for as long as the load uses up the quota, which shows the load too. */
  private static boolean isLoading(ByssusClient client) {
    try {
      // Any record counts, because a retried write can follow thousands of later ones.
      return count(client, "slow") > 0;
    } catch (OverloadedException e) {
      return e.code() == ErrorCode.OVERLOADED;
    }
  }

  /** Without the option, such a small table goes through the log. */
  @ParameterizedTest
  @ValueSource(strings = {"", "files"})
  void onlyAJobThatSucceedsOverwritesANamespace(String via) throws Exception {
    LocalClusterConfig config =
        new LocalClusterConfig(data.resolve("cluster"), OptionalInt.of(1), OptionalInt.of(2), 0);
    try (LocalCluster cluster = LocalCluster.start(config);
        ByssusClient client = ByssusClient.connect(cluster.endpoint());
        ChildProcess job = new ChildProcess("spark", data.resolve("spark.log"))) {
      client.admin().createNamespace("prices");
      client.namespace("prices").put(Key.of("old"), "old");

      SparkJobIT.start(
          job,
          data,
          "src/test/resources/spark/OverwriteJob.java",
          cluster.endpoint(),
          data.toString(),
          via);
      Awaitility.await().atMost(TIMEOUT).until(() -> !job.isAlive());

      assertEquals(0, job.exitCode().orElseThrow(), () -> job.logTail(60));
      assertEquals(
          List.of(
              "result: written 100 [a]",
              "result: failed 100 [a]",
              "result: empty 100 [a]",
              "result: stream 100 [a]",
              "result: retried 50 [ab]",
              "result: failed once true",
              "result: scanned 50 [ab]"),
          Files.readString(job.log()).lines().filter(line -> line.startsWith("result: ")).toList());
      assertEquals(100, count(client, "prices"));
      assertEquals(2, client.admin().listNamespaces().size(), "a staging namespace is left");
      assertEquals(
          via.isEmpty() ? 0 : 4,
          client.operations().list().stream().filter(each -> each.kind().equals("load")).count());
    }
  }

  private static int count(ByssusClient client, String namespace) {
    ReadOptions latest = ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);
    int count = 0;
    try (ScanAllCursor records = client.namespace(namespace).scanAll(ScanAll.defaults(), latest)) {
      for (; records.hasNext(); records.next()) {
        count++;
      }
    }
    return count;
  }
}
