package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.WriteOptions;
import io.byssus.client.admin.ConflictRule;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.cluster.ChildProcess;
import io.byssus.cluster.LocalCluster;
import io.byssus.cluster.LocalClusterConfig;
import io.byssus.cluster.NodeRole;
import io.byssus.demo.SparkInstallation;
import io.byssus.testkit.TestJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The packed data sources on Spark's own jars, where no library has the version that ours need. */
@Tag("slow")
public final class SparkJobIT {
  private static final SparkInstallation SPARK =
      new SparkInstallation(Path.of("..", "..", "client-sdk"));
  private static final Duration LIMIT = Duration.ofMinutes(5);

  @TempDir Path data;

  @Test
  void theTourFindsWhatWasWritten() throws Exception {
    LocalClusterConfig config =
        new LocalClusterConfig(data.resolve("cluster"), OptionalInt.of(1), OptionalInt.of(4), 0);
    try (LocalCluster cluster = LocalCluster.start(config);
        ByssusClient client = ByssusClient.connect(cluster.endpoint());
        ChildProcess job = new ChildProcess("spark", data.resolve("spark.log"))) {
      client.admin().createNamespace("colours");
      client.admin().createNamespace("seen");
      client
          .admin()
          .createNamespace(NamespaceSettings.of("versions").withConflictRule(ConflictRule.VERSION));
      // Newer than any load.
      client
          .namespace("versions")
          .put(Key.of("k0"), "own", WriteOptions.defaults().withVersion(Long.MAX_VALUE));
      String kafka = cluster.addresses(NodeRole.KAFKA).get(0);
      fill(kafka);
      start(job, data, "io.byssus.example.spark.Tour", kafka, cluster.endpoint(), data.toString());
      Awaitility.await().atMost(LIMIT).until(() -> !job.isAlive());
      assertEquals(0, job.exitCode().orElseThrow(), () -> job.logTail(60));
      String output = Files.readString(job.log());
      assertEquals(
          List.of(
              "colours: 300 records read by 4 tasks, first record k0=2",
              "versions: 300 records read by 4 tasks, first record k0=own",
              "clicks: 100 events kept of 180 raw records, 100 distinct ids"),
          output.lines().filter(line -> line.matches("\\w+: \\d+ .*")).toList());
    }
  }

  /** Starts a main class or source file in a local Spark that has the packed data sources. */
  public static void start(ChildProcess job, Path folder, String... mainAndArguments)
      throws IOException {
    List<String> command = TestJvm.command(512);
    command.addAll(SPARK.moduleOptions());
    command.addAll(
        List.of(
            "-Djava.io.tmpdir=" + folder,
            "-Dspark.master=local[2]",
            "-Dspark.ui.enabled=false",
            "-Dspark.sql.codegen.cache.maxEntries=1000",
            "-Dspark.sql.artifact.isolation.enabled=false",
            "-Dspark.driver.host=127.0.0.1",
            "-Dspark.driver.bindAddress=127.0.0.1",
            "-Dspark.sql.shuffle.partitions=2"));
    command.addAll(List.of(mainAndArguments));
    job.start(command, Map.of("CLASSPATH", SPARK.classPath()));
  }

  /** Colours thrice for each key, the last one counts; clicks with copies, some an hour later. */
  private static void fill(String kafka) {
    try (Topics topics = new Topics(kafka)) {
      topics.create("colours", 2);
      topics.create("web.clicks", 1);
    }
    StringSerializer text = new StringSerializer();
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(Map.of("bootstrap.servers", kafka), text, text)) {
      for (int i = 0; i < 900; i++) {
        producer.send(new ProducerRecord<>("colours", "k" + i % 300, "" + i / 300));
      }
      for (int i = 0; i < 180; i++) {
        String event =
            "{\"id\":%d,\"time\":\"1995-08-01T%d:00:00Z\"}".formatted(i % 100, 12 + i / 130);
        producer.send(new ProducerRecord<>("web.clicks", event));
      }
    }
  }
}
