package io.byssus.systemtests.signals;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.signals.KeyValues;
import io.byssus.cluster.ChildProcess;
import io.byssus.cluster.NodeRole;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.StoreConfig;
import io.byssus.systemtests.Retryable;
import io.byssus.systemtests.SparkJobIT;
import io.byssus.systemtests.TestCluster;
import io.byssus.testkit.S3Process;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Events pass a topic, hourly ingestion and an export to S3, from which an aggregate is rebuilt.
 */
@Tag("slow")
final class LakeRebuildTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(6);
  private static final List<String> USERS = IntStream.range(0, 40).mapToObj(i -> "u" + i).toList();

  private static final String AGGREGATE =
      """
      apiVersion: byssus/v1
      kind: Aggregate
      metadata: {name: spending}
      spec:
        partitions: 2
        topic: orders
        user: kafka.key
        id: event.id
        where: "!('test' in kafka.headers)"
        over: [all]
      """;

  private static final String CHANGES =
      """
        values:
          - {name: spent, compute: sum, of: event.price}
          - {name: cities, compute: distinct, of: event.city}
        history: ['s3://lake/%s']
        s3: {region: %s, endpoint: '%s', accessKeyIdFile: s3-id, secretAccessKeyFile: s3-key}
      """;

  /** Event 7 is deleted from the Iceberg table, as for a request to erase it. */
  private static final String SQL =
      """
      SELECT json_object('count', count(*), 'spent', sum(price)::BIGINT, 'cities', count(DISTINCT city))
      FROM (SELECT DISTINCT * FROM read_json('%s') WHERE id <> 7)
      GROUP BY buyer ORDER BY buyer[2:]::INT
      """;

  @TempDir private Path folder;
  private final long nowMs = System.currentTimeMillis();
  private final List<String> sent = new ArrayList<>();

  @Test
  void aChangedAggregateEqualsSqlOverAllEvents() throws Exception {
    try (S3Process s3 = S3Process.start(folder.resolve("s3"))) {
      TestCluster.with(
          "lake-rebuild",
          2,
          config -> config.withNodes(1, 1, 1).withEmbedded(NodeRole.values()).withReplayers(2),
          cluster -> run(cluster, s3));
    }
  }

  private void run(TestCluster cluster, S3Process s3) throws Exception {
    Path secrets = Files.createDirectories(cluster.directory().resolve("secrets"));
    Files.writeString(secrets.resolve("s3-id"), S3Process.ACCESS_KEY);
    Files.writeString(secrets.resolve("s3-key"), S3Process.SECRET_KEY);
    var kafka = new KafkaClients(cluster.kafka());
    try (ByssusClient client = cluster.client().build();
        Topics topics = kafka.topics("test")) {
      List<TopicPartition> partitions = topics.create("orders", 3, Map.of());
      client.definitions().apply(AGGREGATE);
      send(kafka, 0, 6_000);
      send(kafka, 100, 300);
      await().until(() -> values(client).stream().allMatch("{\"count\":150}"::equals));
      ingestAndExport(cluster.kafka());
      upload(s3, "first");
      empty(topics, partitions);
      // These repeat events of the lake, and continue them.
      send(kafka, 5_500, 6_500);

      assertEquals(List.of(), rebuild(client, s3, "first"));
      List<String> expected = sql();
      await().untilAsserted(() -> assertEquals(expected, values(client)));

      empty(topics, partitions);
      List<String> warnings = rebuild(client, s3, "fir*");
      assertEquals(1, warnings.size(), warnings::toString);
      assertTrue(
          warnings.get(0).contains("may have a gap: it ends before offset"), warnings.get(0));
    }
  }

  /** Every eighth event is in an hour that is still open, and some have line breaks. */
  private void send(KafkaClients kafka, int from, int to) {
    try (var producer = kafka.producer("test", Map.of())) {
      IntStream.range(from, to)
          .mapToObj(
              id -> {
                String user = USERS.get(id % USERS.size());
                String event =
                    "{\"id\":%d,%s\"buyer\":\"%s\",\"time\":%d,\"price\":%d,\"city\":\"é}%d\"}"
                        .formatted(
                            id,
                            id % 9 == 0 ? "\r\n" : "",
                            user,
                            nowMs - id % 8 * 5_400_000L,
                            id * 31 % 997,
                            id * id % 211);
                sent.add(event.replace("\r\n", ""));
                return producer.send(
                    new ProducerRecord<>("orders", user.getBytes(UTF_8), event.getBytes(UTF_8)));
              })
          .toList()
          .forEach(result -> Topics.get(result, "send an event"));
    }
  }

  private void ingestAndExport(String kafka) throws IOException {
    try (ChildProcess job = new ChildProcess("spark", folder.resolve("spark.log"))) {
      SparkJobIT.start(
          job, folder, "src/test/resources/spark/HistoryJob.java", kafka, folder.toString());
      await().until(() -> !job.isAlive());
      assertEquals(0, job.exitCode().orElseThrow(), () -> job.logTail(60));
    }
  }

  /** Spark has no S3 connector here. */
  private void upload(S3Process s3, String name) throws IOException {
    var config =
        new StoreConfig(
            s3.createBucket("lake"),
            Optional.of(s3.endpoint()),
            Optional.of(S3Process.REGION),
            Optional.of(s3.credentialsFile()),
            1);
    try (ObjectStore bucket = config.open();
        Stream<Path> files = Files.list(folder.resolve("export"))) {
      for (Path file : files.filter(one -> !one.toString().endsWith(".crc")).toList()) {
        bucket.put(name + "/" + file.getFileName(), file);
      }
    }
  }

  private static void empty(Topics topics, List<TopicPartition> partitions) {
    Map<TopicPartition, RecordsToDelete> all = new HashMap<>();
    partitions.forEach(partition -> all.put(partition, RecordsToDelete.beforeOffset(-1)));
    Topics.get(topics.admin().deleteRecords(all).all(), "empty the topic");
  }

  /** Returns the new generation's warnings about its history and its events. */
  private static List<String> rebuild(ByssusClient client, S3Process s3, String path) {
    client
        .definitions()
        .apply(AGGREGATE + CHANGES.formatted(path, S3Process.REGION, s3.endpoint()));
    int number = describe(client).current().orElseThrow().number();
    await().until(() -> describe(client).serving().orElseThrow().number() == number);
    return describe(client).serving().orElseThrow().parts().stream()
        .flatMap(part -> part.warnings().stream())
        .filter(text -> text.contains("history") || text.contains("could not be read"))
        .distinct()
        .toList();
  }

  private static DefinitionDescription describe(ByssusClient client) {
    return client.definitions().get("Aggregate", "spending");
  }

  private static List<String> values(ByssusClient client) {
    return client.signals().values(List.of("spending"), USERS).stream()
        .map(KeyValues::values)
        .toList();
  }

  private List<String> sql() throws IOException, SQLException {
    Path events = Files.write(folder.resolve("sent.jsonl"), sent);
    List<String> rows = new ArrayList<>();
    try (var duck = DriverManager.getConnection("jdbc:duckdb:");
        var statement = duck.createStatement();
        var result = statement.executeQuery(SQL.formatted(events))) {
      while (result.next()) {
        rows.add(result.getString(1));
      }
    }
    return rows;
  }

  private static ConditionFactory await() {
    return Awaitility.await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .ignoreExceptionsMatching(Retryable::isTransientOrAbsent);
  }
}
