package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.ReadOptions;
import io.byssus.client.ScanAll;
import io.byssus.client.StoredRecord;
import io.byssus.cluster.LocalCluster;
import io.byssus.cluster.LocalClusterConfig;
import io.byssus.kafka.EmbeddedKafka;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.connect.errors.NotFoundException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The packed plug-in, in a worker of Kafka Connect that knows nothing else of Byssus. */
@Tag("slow")
final class ConnectPluginIT {
  private static final Path BUILT = Path.of("..", "..", "replayer", "connect-sink", "target");
  private static final ReadOptions LINEARIZABLE =
      ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);

  @TempDir static Path data;
  private static EmbeddedKafka kafka;
  private static LocalCluster cluster;

  @TempDir Path plugins;

  @BeforeAll
  static void start() throws Exception {
    kafka = EmbeddedKafka.start(data.resolve("kafka"));
    cluster =
        LocalCluster.start(
            new LocalClusterConfig(
                data.resolve("cluster"), OptionalInt.of(1), OptionalInt.of(4), 0));
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
    kafka.close();
  }

  @Test
  void everyClassOfThePlugInLoadsOnJava17() throws IOException {
    install(plugins);
    try (var jar = new JarFile(plugins.resolve("byssus.jar").toFile())) {
      for (JarEntry entry : jar.stream().filter(e -> e.getName().endsWith(".class")).toList()) {
        int version = ClassFile.of().parse(jar.getInputStream(entry).readAllBytes()).majorVersion();
        assertTrue(version <= ClassFile.JAVA_17_VERSION, entry + " has version " + version);
      }
    }
  }

  @Test
  void aNamespaceFollowsATopicAndWhatCannotBeWrittenIsADeadLetter() throws Exception {
    install(plugins);
    String broker = kafka.bootstrapServers();
    try (Topics topics = new Topics(broker);
        ByssusClient client = ByssusClient.connect(cluster.endpoint());
        KafkaProducer<String, String> producer =
            new KafkaProducer<>(
                Map.of("bootstrap.servers", broker, "max.request.size", 4 << 20),
                new StringSerializer(),
                new StringSerializer());
        StandaloneConnect worker = new StandaloneConnect(broker, plugins)) {
      topics.create("shop.Lines", 3);
      topics.create("letters", 1);
      for (int order = 0; order < 50; order++) {
        send(producer, order, "{\"v\":0}");
      }
      worker.start("sink", configuration());
      await(() -> rows(client).size() == 50);
      assertEquals("{\"v\":0}", rows(client).get("7/1"));

      send(producer, 7, "{\"v\":1}");
      send(producer, 8, null);
      send(producer, 9, "{\"v\":\"" + "x".repeat(2 << 20) + "\"}");
      producer.send(new ProducerRecord<>("shop.Lines", 0, null, "{\"v\":\"without key\"}")).get();
      send(producer, 10, "{\"v\":2}");
      await(() -> "{\"v\":2}".equals(rows(client).get("10/1")) && rows(client).size() == 48);
      // Writes of different keys take effect in any order.
      await(() -> "{\"v\":1}".equals(rows(client).get("7/1")));
      assertTrue(client.namespace("shop-lines").get(Key.of("9", "1"), LINEARIZABLE).isEmpty());
      List<String> letters =
          topics.await("letters", 2).stream()
              .map(letter -> letter.headers().lastHeader("__connect.errors.exception.message"))
              .map(why -> new String(why.value(), StandardCharsets.UTF_8))
              .toList();
      assertTrue(letters.stream().anyMatch(why -> why.contains("ValueToKey")), letters::toString);

      // Another connector begins with the first record, and brings nothing back.
      Map<String, String> before = rows(client);
      worker.start("again", configuration());
      send(producer, 99, "{\"v\":3}");
      before.put("99/1", "{\"v\":3}");
      topics.await("letters", 4);
      await(() -> rows(client).equals(before));
      assertTrue(
          worker.status("again").tasks().stream().allMatch(task -> task.state().equals("RUNNING")));
    }
  }

  @Test
  void addedPartitionsFailTheTaskInsteadOfKeepingOldValues() throws Exception {
    install(plugins);
    String broker = kafka.bootstrapServers();
    Map<String, Object> settings = Map.of("bootstrap.servers", broker);
    try (Topics topics = new Topics(broker);
        Admin admin = Admin.create(settings);
        ByssusClient client = ByssusClient.connect(cluster.endpoint());
        var producer =
            new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        StandaloneConnect worker = new StandaloneConnect(broker, plugins)) {
      topics.create("growing", 1);
      producer.send(new ProducerRecord<>("growing", "{\"order\":1,\"line\":1}", "old")).get();
      Map<String, String> configuration = configuration();
      configuration.put("topics", "growing");
      configuration.put("byssus.new.partitions.ms", "0");
      configuration.put("consumer.override.metadata.max.age.ms", "200");
      configuration.remove("errors.deadletterqueue.topic.name");
      worker.start("growing", configuration);
      await(() -> client.namespace("growing").get(Key.of("1", "1")).isPresent());
      admin.createPartitions(Map.of("growing", NewPartitions.increaseTo(2))).all().get();
      await(
          () ->
              worker.status("growing").tasks().stream()
                  .anyMatch(task -> String.valueOf(task.trace()).contains("had 1 partitions")));
    }
  }

  @Test
  void wrongSettingsAreRefusedByName() throws Exception {
    install(plugins);
    try (StandaloneConnect worker = new StandaloneConnect(kafka.bootstrapServers(), plugins)) {
      Map<String, String> wrong = configuration();
      wrong.put("byssus.endpoints", "somewhere");
      Exception refused = assertThrows(Exception.class, () -> worker.start("wrong", wrong));
      assertTrue(refused.getMessage().contains("byssus.endpoints"), refused.getMessage());
    }
  }

  static void install(Path plugins) throws IOException {
    try (Stream<Path> built = Files.list(BUILT)) {
      Path jar =
          built
              .filter(path -> path.getFileName().toString().endsWith("-plugin.jar"))
              .findFirst()
              .orElseThrow();
      Files.copy(jar, plugins.resolve("byssus.jar"));
    }
  }

  private static Map<String, String> configuration() {
    Map<String, String> configuration = new HashMap<>();
    configuration.put("connector.class", "io.byssus.connect.ByssusSinkConnector");
    configuration.put("tasks.max", "2");
    configuration.put("topics", "shop.Lines");
    configuration.put("key.converter.schemas.enable", "false");
    configuration.put("key.converter", "org.apache.kafka.connect.json.JsonConverter");
    configuration.put("value.converter", "org.apache.kafka.connect.storage.StringConverter");
    configuration.put("byssus.partition.key", "key.order");
    configuration.put("byssus.sort.key", "key.line");
    configuration.put("errors.tolerance", "all");
    configuration.put("errors.deadletterqueue.topic.name", "letters");
    configuration.put("errors.deadletterqueue.topic.replication.factor", "1");
    configuration.put("errors.deadletterqueue.context.headers.enable", "true");
    configuration.put("producer.override.max.request.size", "4194304");
    configuration.put("byssus.endpoints", cluster.endpoint());
    return configuration;
  }

  private static void send(KafkaProducer<String, String> producer, int order, String value)
      throws Exception {
    String key = "{\"order\":" + order + ",\"line\":1}";
    producer.send(new ProducerRecord<>("shop.Lines", key, value)).get();
  }

  private static Map<String, String> rows(ByssusClient client) {
    Map<String, String> rows = new TreeMap<>();
    try (var all = client.namespace("shop-lines").scanAll(ScanAll.defaults(), LINEARIZABLE)) {
      for (StoredRecord row : all) {
        rows.put(row.key().toString(), row.valueUtf8());
      }
    }
    return rows;
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .ignoreExceptionsMatching(
            e -> Retryable.isTransientOrAbsent(e) || e instanceof NotFoundException)
        .until(condition);
  }
}
