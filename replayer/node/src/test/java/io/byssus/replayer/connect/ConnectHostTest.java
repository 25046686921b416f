package io.byssus.replayer.connect;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.family.ReplayerContext.ConnectorStatus;
import io.byssus.kafka.EmbeddedKafka;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerInterceptor;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ConnectHostTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @TempDir static Path folder;
  private static EmbeddedKafka kafka;

  @BeforeAll
  static void start() throws IOException {
    Files.writeString(Files.createDirectory(folder.resolve("secrets")).resolve("word"), "sesame\n");
    kafka = EmbeddedKafka.start(folder.resolve("kafka"));
  }

  @AfterAll
  static void stop() {
    kafka.close();
  }

  @Test
  void connectorsRunOnceOverWorkersThatComeAndGo() throws IOException {
    Map<String, Map<String, Map<String, String>>> connectors = new HashMap<>();
    for (int generation = 1; generation <= 3; generation++) {
      connectors.put("" + generation, Map.of("numbers", numbers("numbers-" + generation)));
    }
    connectors.put("mirror", Map.of("collect", collect("numbers-1")));
    TestReplayer first =
        new TestReplayer("one", kafka.bootstrapServers(), folder.resolve("secrets"));
    try (TestReplayer second =
        new TestReplayer("two", kafka.bootstrapServers(), folder.resolve("secrets"))) {
      try (first) {
        first.want(connectors, Set.of(), 5);
        second.want(connectors, Set.of(), 5);
        awaitStates(second, connectors, ConnectorStatus::running);
        assertEquals(
            Set.of("one", "two"),
            Set.copyOf(
                connectors.keySet().stream()
                    .map(owner -> state(second, connectors, owner).nodeId())
                    .toList()));
      }
      awaitStates(second, connectors, s -> s.running() && s.nodeId().equals("two"));
      long reached = values("numbers-2").size();
      await().atMost(LIMIT).until(() -> values("numbers-2").size() > reached + 100);
      await().atMost(LIMIT).until(() -> CollectingSink.VALUES.contains(reached));

      Map<String, Map<String, Map<String, String>>> left = new HashMap<>(connectors);
      left.remove("1");
      left.remove("mirror");
      second.want(left, Set.of("1", "mirror"), 5);
      await().atMost(LIMIT).until(() -> second.connect.gone("1"));
      assertFalse(second.connect.gone("2"));

      // A later one of the same name does not go on from where the deleted one was.
      await().atMost(LIMIT).until(() -> second.connect.gone("mirror"));
      CollectingSink.VALUES.clear();
      left.put("mirror", connectors.get("mirror"));
      second.want(left, Set.of("1"), 6);
      await().atMost(LIMIT).until(() -> CollectingSink.VALUES.contains(1L));
    }
    for (int generation = 1; generation <= 3; generation++) {
      List<ConsumerRecord<String, String>> records = values("numbers-" + generation);
      assertEquals(
          LongStream.rangeClosed(1, records.size()).mapToObj(Long::toString).toList(),
          records.stream().map(ConsumerRecord::value).toList());
      assertTrue(records.stream().allMatch(record -> record.key().equals("\"sesame\"")));
    }
  }

  @Test
  void anErrorIsReportedUntilTheRestartedTaskRuns() throws IOException {
    var connectors = Map.of("9", Map.of("numbers", numbers("numbers-9")));
    var restarting = new AtomicBoolean();
    var proceed = new CompletableFuture<Void>();
    NumberSource.onStart =
        () -> {
          throw new IllegalStateException("wrong password");
        };
    // Also shows that a worker accepts a failure timeout between the minimum and the maximum.
    var clients = new KafkaClients(kafka.bootstrapServers(), Map.of(), Duration.ofSeconds(13));
    try (var replayer = new TestReplayer("errors", "one", clients, folder.resolve("secrets"))) {
      replayer.want(connectors, Set.of(), 9);
      awaitStates(replayer, connectors, s -> s.error().contains("wrong password"));
      NumberSource.onStart =
          () -> {
            restarting.set(true);
            proceed.join();
          };
      await().atMost(LIMIT).untilTrue(restarting);
      await()
          .during(Duration.ofSeconds(1))
          .atMost(Duration.ofSeconds(10))
          .until(() -> state(replayer, connectors, "9").error().contains("wrong password"));
      proceed.complete(null);
      awaitStates(replayer, connectors, s -> s.running() && s.error().isEmpty());
    } finally {
      NumberSource.onStart = () -> {};
      proceed.complete(null);
    }
  }

  /** Records the settings of each connector's consumer once it has received records. */
  public static final class Receivers implements ConsumerInterceptor<byte[], byte[]> {
    static final Map<String, Map<String, ?>> SETTINGS = new ConcurrentHashMap<>();

    private Map<String, ?> settings = Map.of();

    @Override
    public void configure(Map<String, ?> given) {
      settings = given;
    }

    @Override
    public ConsumerRecords<byte[], byte[]> onConsume(ConsumerRecords<byte[], byte[]> records) {
      SETTINGS.put(String.valueOf(settings.get("test.owner")), settings);
      return records;
    }

    @Override
    public void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {}

    @Override
    public void close() {}
  }

  @Test
  void sinksGetTheSessionOfTheFailureTimeoutUnlessTheyConfigureTheirOwn() throws IOException {
    String name = "session";
    var clients =
        new KafkaClients(kafka.bootstrapServers(), Map.of(), KafkaClients.MAX_FAILURE_TIMEOUT);
    Map<String, Map<String, Map<String, String>>> connectors = new HashMap<>();
    connectors.put("40", Map.of("numbers", numbers(name)));
    Map.of(
            "default", Map.entry("max.poll.records", "100"),
            "session", Map.entry("session.timeout.ms", "7000"),
            "heartbeat", Map.entry("heartbeat.interval.ms", "30000"),
            "protocol", Map.entry("group.protocol", "consumer"))
        .forEach(
            (owner, own) -> {
              Map<String, String> sink = new HashMap<>(collect(name));
              sink.put("consumer.override." + own.getKey(), own.getValue());
              sink.put("consumer.override.interceptor.classes", Receivers.class.getName());
              sink.put("consumer.override.test.owner", owner);
              connectors.put(owner, Map.of(name, sink));
            });
    // A sink that starts before its topic exists would wait for a metadata refresh.
    try (Topics topics = clients.topics(name)) {
      topics.create(name, 1, Map.of());
    }
    try (var replayer = new TestReplayer(name, "one", clients, folder.resolve("secrets"))) {
      replayer.want(connectors, Set.of(), 40);
      awaitStates(replayer, connectors, ConnectorStatus::running);
      await().atMost(LIMIT).until(() -> Receivers.SETTINGS.size() == 4);
    } finally {
      CollectingSink.VALUES.clear();
    }
    assertEquals("30000", Receivers.SETTINGS.get("default").get("session.timeout.ms"));
    assertEquals("7000", Receivers.SETTINGS.get("session").get("session.timeout.ms"));
  }

  /** A leader is fenced if it was paused for so long that another worker led meanwhile. */
  @Test
  void aLeaderThatWasFencedStillRestartsAFailedTask() throws Exception {
    var connectors = Map.of("20", Map.of("numbers", numbers("numbers-20")));
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.bootstrapServers()));
        var replayer =
            new TestReplayer(
                "fenced", "one", kafka.bootstrapServers(), folder.resolve("secrets"))) {
      replayer.want(connectors, Set.of(), 20);
      awaitStates(replayer, connectors, ConnectorStatus::running);
      admin.fenceProducers(List.of("connect-cluster-fenced.connect")).all().get();
      NumberSource.broken = true;
      awaitStates(replayer, connectors, s -> s.error().contains("the numbers are out"));
      NumberSource.broken = false;
      int before = values("numbers-20").size();
      await().atMost(LIMIT).until(() -> values("numbers-20").size() > before + 100);
    } finally {
      NumberSource.broken = false;
    }
  }

  @Test
  void aFrozenConnectorIsNotStartedByANewWorkerAndLaterContinuesFromItsOffsets()
      throws IOException {
    var frozen = Map.of("counter", Map.of("numbers", numbers("numbers-frozen")));
    var other = Map.of("12", Map.of("collect", collect("numbers-frozen")));
    Path secrets = folder.resolve("secrets");
    try (var replayer = new TestReplayer("frozen", "one", kafka.bootstrapServers(), secrets)) {
      replayer.want(frozen, Set.of(), 11);
      awaitStates(replayer, frozen, ConnectorStatus::running);
      await().atMost(LIMIT).until(() -> !values("numbers-frozen").isEmpty());
    }
    var starts = new AtomicInteger();
    NumberSource.onStart = starts::incrementAndGet;
    try (var replayer = new TestReplayer("frozen", "one", kafka.bootstrapServers(), secrets)) {
      replayer.wantBesideFrozen(other, "counter", 12);
      awaitStates(replayer, other, ConnectorStatus::running);
      assertEquals(0, starts.get());

      int before = values("numbers-frozen").size();
      replayer.want(frozen, Set.of("12"), 13);
      await().atMost(LIMIT).until(() -> values("numbers-frozen").size() > before);
    } finally {
      NumberSource.onStart = () -> {};
    }
    assertConsecutive("numbers-frozen");
  }

  @Test
  void openTransactionsThatBlockAWorkerOrATaskAreNamedAndAborted() throws Exception {
    var first = Map.of("30", Map.of("numbers", numbers("numbers-30")));
    var clients = new KafkaClients(kafka.bootstrapServers());
    Path secrets = folder.resolve("secrets");
    try (var replayer = new TestReplayer("open", "one", kafka.bootstrapServers(), secrets)) {
      replayer.want(first, Set.of(), 30);
      await()
          .atMost(LIMIT)
          .until(() -> state(replayer, first, "30").running() && !values("numbers-30").isEmpty());
    }
    int before = values("numbers-30").size();
    OpenTransactions.abandon(clients, "open.connect.config");
    try (var replayer = new TestReplayer("open", "one", kafka.bootstrapServers(), secrets)) {
      replayer.want(first, Set.of(), 30);
      assertBlockedUntilAborted(replayer, first, "open.connect.config-0");
      await().atMost(LIMIT).until(() -> values("numbers-30").size() > before);

      OpenTransactions.hang(clients, "open.connect.offset");
      var second = Map.of("31", Map.of("numbers", numbers("numbers-31")));
      replayer.want(second, Set.of("30"), 31);
      assertBlockedUntilAborted(replayer, second, "open.connect.offset-0");
    }
    assertConsecutive("numbers-30");
  }

  private static void assertBlockedUntilAborted(
      TestReplayer replayer,
      Map<String, Map<String, Map<String, String>>> connectors,
      String partition) {
    String reason = "Kafka Connect waits for an open transaction in " + partition;
    replayer.awaitTransactionCheck();
    replayer.ageTransactions(OpenTransactionWatcher.REPORT_AFTER);
    awaitStates(replayer, connectors, s -> !s.running() && s.error().startsWith(reason));
    replayer.ageTransactions(OpenTransactionWatcher.MAX_OPEN);
    awaitStates(replayer, connectors, s -> s.running() && s.error().isEmpty());
  }

  private static void assertConsecutive(String topic) {
    List<String> all = values(topic).stream().map(ConsumerRecord::value).toList();
    assertEquals(LongStream.rangeClosed(1, all.size()).mapToObj(Long::toString).toList(), all);
  }

  private static Map<String, String> numbers(String topic) {
    return Map.of(
        "connector.class", NumberSource.class.getName(),
        "tasks.max", "1",
        "exactly.once.support", "required",
        "topic", topic,
        "secret", "${file:word}",
        "topic.creation.default.partitions", "1",
        "topic.creation.default.replication.factor", "-1");
  }

  private static Map<String, String> collect(String topic) {
    return Map.of(
        "connector.class", CollectingSink.class.getName(), "tasks.max", "1", "topics", topic);
  }

  private static void awaitStates(
      TestReplayer replayer,
      Map<String, Map<String, Map<String, String>>> connectors,
      Predicate<ConnectorStatus> test) {
    await()
        .atMost(LIMIT)
        .untilAsserted(
            () -> {
              for (String owner : connectors.keySet()) {
                ConnectorStatus state = state(replayer, connectors, owner);
                assertTrue(test.test(state), owner + " " + state);
              }
            });
  }

  private static ConnectorStatus state(
      TestReplayer replayer,
      Map<String, Map<String, Map<String, String>>> connectors,
      String owner) {
    String name = connectors.get(owner).keySet().iterator().next();
    return replayer.connect.state(new ConnectorName(owner, name));
  }

  /** What a reader of committed records finds in a topic now. */
  private static List<ConsumerRecord<String, String>> values(String topic) {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", kafka.bootstrapServers(), "isolation.level", "read_committed");
    TopicPartition partition = new TopicPartition(topic, 0);
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(partition));
      consumer.seekToBeginning(List.of(partition));
      long end = consumer.endOffsets(List.of(partition)).get(partition);
      while (consumer.position(partition) < end) {
        consumer.poll(Duration.ofMillis(100)).forEach(records::add);
      }
    }
    return records;
  }
}
