package io.byssus.controlplane.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.kafka.StockBrokers;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.TopicReplication;
import io.byssus.proto.admin.v1.TopicSelection;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Replication;
import io.byssus.runtime.kafka.Topics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Creates and repairs topics on three brokers. Each test has a cluster name of its own. */
@Tag("slow")
@Timeout(120)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class TopicRepairTest {
  private static final Replication SAFE = new Replication(3, 2);
  private static final Replication SINGLE = new Replication(1, 1);
  private static final TopicSelection OWN = TopicSelection.getDefaultInstance();

  @TempDir static Path directory;
  private static StockBrokers brokers;
  private static KafkaClients kafka;

  @BeforeAll
  static void start() throws Exception {
    brokers = new StockBrokers(directory);
    kafka = new KafkaClients(brokers.bootstrapServers());
  }

  @AfterAll
  static void stop() {
    brokers.close();
  }

  private static Topics cluster(String name, Replication log) {
    Topics topics = kafka.topics(name);
    topics.create(Topics.log(name, 1), 1, Map.of(), log);
    awaitReplication(topics, Topics.log(name, 1), log);
    return topics;
  }

  private static Replication replication(Topics topics, String topic) {
    return Topics.replication(topics.describe(topic).orElseThrow(), topics.config(topic));
  }

  /** Brokers receive a change some time after the controller has confirmed it. */
  private static void awaitReplication(Topics topics, String topic, Replication wanted) {
    await(topic + " has " + wanted, () -> replication(topics, topic).equals(wanted));
  }

  private static void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what)
        .atMost(Duration.ofSeconds(60))
        .pollInterval(Duration.ofMillis(20))

        // A broker may not have received a new topic yet.
        .ignoreExceptionsMatching(
            e ->
                e.getCause() instanceof RetriableException
                    || e instanceof NoSuchElementException
                    || e instanceof ByssusException)
        .until(condition);
  }

  private static List<String> unsafe(Topics topics, String cluster, TopicSelection selection) {
    return new TopicRepair(topics, cluster, selection)
        .report().getTopicsList().stream().map(TopicReplication::getTopic).toList();
  }

  private static void repair(Topics topics, String cluster, TopicSelection selection) {
    await(
        "the repair ends",
        () -> {
          var repair = new TopicRepair(topics, cluster, selection);
          repair.step();
          return repair.report().getTopicsCount() == 0;
        });
  }

  private static void write(
      Producer<byte[], byte[]> producer, TopicPartition partition, int bytes) {
    var record =
        new ProducerRecord<byte[], byte[]>(
            partition.topic(), partition.partition(), null, new byte[bytes]);
    Topics.get(producer.send(record), "write to " + partition);
  }

  @Test
  @Order(1)
  void aNewTopicHasTheReplicationOfTheLogAndAcceptsRecordsAtOnce() {
    try (Topics topics = cluster("fresh", new Replication(2, 2));
        var producer = kafka.producer("fresh", Duration.ofSeconds(30), Map.of())) {
      List<TopicPartition> partitions = topics.create("fresh.a", 6, Map.of("retention.ms", "-1"));
      partitions.forEach(partition -> write(producer, partition, 1));
      assertEquals(6, topics.ends(partitions).values().stream().mapToLong(end -> end).sum());
      assertEquals(new Replication(2, 2), replication(topics, "fresh.a"));
      assertEquals("-1", topics.config("fresh.a").get("retention.ms").value());
      assertEquals(partitions, topics.create("fresh.a", 2, Map.of()), "an existing topic stays");

      topics.delete("fresh.a"::equals);
      topics.delete("fresh.a"::equals);
      await("the topic is deleted", () -> topics.partitions("fresh.a").isEmpty());
    }
    try (Topics withoutLog = kafka.topics("absent")) {
      assertEquals(SAFE, withoutLog.replication());
    }
  }

  @Test
  @Order(2)
  void theRepairRaisesTheClustersTopicsAndNoOthers() {
    try (Topics topics = cluster("old", SAFE)) {
      topics.create("old.copies", 3, Map.of(), Replication.BROKER_DEFAULT);
      topics.create("old.minimum", 1, Map.of(), new Replication(3, 1));
      topics.create("our-events", 1, Map.of("retention.ms", "-1"), SINGLE);
      for (String topic : List.of("their-events", "named", "older.copies")) {
        topics.create(topic, 1, Map.of(), SINGLE);
      }
      TopicSelection selection =
          TopicSelection.newBuilder()
              .addTopics("named")
              .addAllEventTopics(List.of("our-events", "their-events", "no-events-yet"))
              .build();
      List<String> expected = List.of("named", "old.copies", "old.minimum", "our-events");
      await("all are found", () -> unsafe(topics, "old", selection).equals(expected));

      repair(topics, "old", selection);
      repair(topics, "old", selection);

      expected.forEach(topic -> awaitReplication(topics, topic, SAFE));
      assertEquals(SINGLE, replication(topics, "their-events"));
      assertEquals(SINGLE, replication(topics, "older.copies"));
      TopicSelection missing = TopicSelection.newBuilder().addTopics("missing").build();
      ByssusException error =
          assertThrows(ByssusException.class, () -> unsafe(topics, "old", missing));
      assertTrue(error.getMessage().contains("'missing' does not exist"), error.getMessage());
      TopicSelection illegal = TopicSelection.newBuilder().addTopics("my topic").build();
      assertEquals(
          ErrorCode.INVALID_REQUEST,
          assertThrows(ByssusException.class, () -> unsafe(topics, "old", illegal)).code());
    }
  }

  @Test
  @Order(3)
  void writersContinueWhileCopiesAreBehind() {
    // Without retries, so that one refusal fails the test.
    Map<String, Object> once = Map.of("enable.idempotence", false, "retries", 0);
    try (Topics topics = cluster("slow", SAFE);
        var producer = kafka.producer("slow", once)) {
      // The minimum of 2 has no effect until a second broker is assigned.
      topics.create(
          "slow.a", 1, Map.of("leader.replication.throttled.replicas", "*"), new Replication(1, 2));
      var partition = new TopicPartition("slow.a", 0);
      for (int i = 0; i < 10; i++) {
        write(producer, partition, 900_000);
      }
      throttle(topics, 1);
      await(
          "copying begins",
          () -> {
            var repair = new TopicRepair(topics, "slow", OWN);
            repair.step();
            return repair.report().getTopics(0).getCopying();
          });
      awaitReplication(topics, "slow.a", new Replication(3, 1));
      for (int i = 0; i < 3; i++) {
        var repair = new TopicRepair(topics, "slow", OWN);
        repair.step();
        assertEquals(1, repair.report().getTopics(0).getReplicationFactor());
        write(producer, partition, 1);
      }
      assertEquals(1, replication(topics, "slow.a").minInSync());

      throttle(topics, Long.MAX_VALUE);
      repair(topics, "slow", OWN);
      awaitReplication(topics, "slow.a", SAFE);
      assertEquals(Map.of(partition, 13L), topics.ends(List.of(partition)));
    }
  }

  @Test
  @Order(3)
  void aLogThatIsMovingKeepsItsReplicationFactor() {
    try (Topics topics = kafka.topics("moving");
        var producer = kafka.producer("moving", Map.of())) {
      var log =
          topics.create(
              "moving.wal", 1, Map.of("leader.replication.throttled.replicas", "*"), SINGLE);
      var partition = new TopicPartition(log.name(), 0);
      for (int i = 0; i < 10; i++) {
        write(producer, partition, 900_000);
      }
      throttle(topics, 1);
      var target =
          new NewPartitionReassignment(List.of(log.partitions().get(0).leader().id() % 3 + 1));
      Topics.get(
          topics.admin().alterPartitionReassignments(Map.of(partition, Optional.of(target))).all(),
          "move");
      awaitReplication(topics, log.name(), new Replication(2, 1));

      assertEquals(SINGLE, topics.replication());

      throttle(topics, Long.MAX_VALUE);
      awaitReplication(topics, log.name(), SINGLE);
    }
  }

  private static void throttle(Topics topics, long bytesPerSecond) {
    var rate = new ConfigEntry("leader.replication.throttled.rate", Long.toString(bytesPerSecond));
    for (String id : List.of("1", "2", "3")) {
      var broker = new ConfigResource(ConfigResource.Type.BROKER, id);
      var change = List.of(new AlterConfigOp(rate, AlterConfigOp.OpType.SET));
      Topics.get(topics.admin().incrementalAlterConfigs(Map.of(broker, change)).all(), "throttle");
    }
  }

  @Test
  @Order(4)
  void withAStoppedBrokerNewTopicsAreSafeAndTheRepairIsRefused() {
    try (Topics topics = cluster("short", SAFE);
        Topics offline = cluster("offline", new Replication(2, 1))) {
      // One of its partitions is on each broker.
      offline.create("offline.a", 3, Map.of(), SINGLE);
      brokers.stopLast();
      await("it is fenced", () -> topics.brokers().stream().anyMatch(Node::isFenced));
      topics.create("short.new", 1, Map.of());
      awaitReplication(topics, "short.new", SAFE);
      topics.create("short.old", 1, Map.of(), SINGLE);
      await("it is found", () -> unsafe(topics, "short", OWN).equals(List.of("short.old")));

      ByssusException error =
          assertThrows(ByssusException.class, new TopicRepair(topics, "short", OWN)::step);
      assertEquals(ErrorCode.INVALID_REQUEST, error.code());
      assertTrue(
          error.getMessage().contains("replication factor of 3, but only 2"), error.getMessage());
      assertFalse(new TopicRepair(topics, "short", OWN).report().getTopics(0).getCopying());

      error = assertThrows(ByssusException.class, new TopicRepair(offline, "offline", OWN)::step);
      assertTrue(
          error.getMessage().contains("offline; start its Kafka brokers [3]"), error.getMessage());
    }
  }
}
