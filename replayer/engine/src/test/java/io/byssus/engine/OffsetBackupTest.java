package io.byssus.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.kafka.EmbeddedKafka;
import io.byssus.kafka.StockBrokers;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Replication;
import io.byssus.runtime.kafka.TopicSpec;
import io.byssus.runtime.kafka.Topics;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("slow")
final class OffsetBackupTest {
  @TempDir private static Path folder;
  private static EmbeddedKafka broker;
  private static KafkaClients kafka;
  private static Topics topics;

  @BeforeAll
  static void start() throws IOException {
    broker = EmbeddedKafka.start(folder);
    kafka = new KafkaClients(broker.bootstrapServers());
    topics = kafka.topics("test");
  }

  @AfterAll
  static void stop() {
    topics.close();
    broker.close();
  }

  /** A member of the group {@code name}, which reads the topic {@code name}. */
  private static final class Member implements ConsumerRebalanceListener, AutoCloseable {
    private final OffsetBackup backup;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final TopicPartition partition;

    Member(String name) {
      backup = new OffsetBackup(kafka, "test", name);
      partition = new TopicPartition(name, 0);
      consumer = kafka.consumer(name, Map.of("group.id", name, "fetch.max.wait.ms", 10));
      consumer.subscribe(List.of(name), this);
      while (consumer.assignment().isEmpty()) {
        consumer.poll(Duration.ofMillis(20));
      }
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> assigned) {
      backup.restore(consumer, assigned);
      consumer.pause(assigned);
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> revoked) {}

    void transact(long offset, boolean commit) {
      try (var producer = kafka.producer("test", Map.of("transactional.id", partition.topic()))) {
        producer.initTransactions();
        producer.beginTransaction();
        var offsets = Map.of(partition, new OffsetAndMetadata(offset, "at " + offset));
        backup.sendOffsets(producer, offsets, consumer.groupMetadata());
        producer.flush();
        if (commit) {
          producer.commitTransaction();
        } else {
          producer.abortTransaction();
        }
      }
    }

    long position() {
      return consumer.position(partition);
    }

    @Override
    public void close() {
      consumer.close();
    }
  }

  private static void fill(String topic) {
    topics.create(topic, 1, Map.of());
    try (var producer = kafka.producer("test", Map.of())) {
      for (int i = 0; i < 10; i++) {
        Topics.get(producer.send(new ProducerRecord<>(topic, "event".getBytes(UTF_8))), "send");
      }
    }
  }

  private static void expire(String group) {
    topics.deleteGroups(group::equals);
    assertEquals(Map.of(), topics.committed(group));
  }

  @Test
  void theTopicOfTheCopyIsCreatedTogetherWithOthersAndAnExistingOneIsUnchanged() {
    topics.create("batch.old", 3, Map.of());

    var created =
        topics.create(
            List.of(
                new TopicSpec("batch.old", 1, Map.of("cleanup.policy", "compact")),
                OffsetBackup.topic("batch"),
                new TopicSpec("batch.new", 2, Map.of())));

    assertEquals(
        Map.of(
            "batch.old", Topics.partitions("batch.old", 3),
            "batch.offsets", Topics.partitions("batch.offsets", 1),
            "batch.new", Topics.partitions("batch.new", 2)),
        created);
    assertEquals("compact", topics.config("batch.offsets").get("cleanup.policy").value());
    assertEquals("delete", topics.config("batch.old").get("cleanup.policy").value());
  }

  @Test
  void theLastCommittedTransactionIsRestoredAndAnAbortedOneIsNot() {
    fill("exact");
    try (var member = new Member("exact")) {
      assertTrue(member.backup.isEmpty("exact"));
      member.transact(3, true);
      member.transact(5, true);
      member.transact(8, false);
    }
    expire("exact");
    assertFalse(new OffsetBackup(kafka, "test", "exact").isEmpty("exact"));
    try (var member = new Member("exact")) {
      assertEquals(5, member.position());
      assertEquals(
          Map.of(member.partition, new OffsetAndMetadata(5, "at 5")),
          member.consumer.committed(Set.of(member.partition)));
      assertEquals(List.of(), member.backup.warnings());
    }
  }

  @Test
  void offsetsCommittedWithoutACopyAreCopiedAtTheNextAssignment() {
    fill("older");
    try (var member = new Member("older")) {
      member.transact(2, true);
      member.consumer.commitSync(Map.of(member.partition, new OffsetAndMetadata(7)));
    }
    new Member("older").close();
    expire("older");
    try (var member = new Member("older")) {
      assertEquals(7, member.position());
    }
  }

  @Test
  void aTopicThatWasCreatedAgainIsReadFromItsBeginning() {
    fill("again");
    try (var member = new Member("again")) {
      member.transact(5, true);
    }
    expire("again");
    topics.delete("again"::equals);
    Awaitility.await().until(() -> topics.describe("again").isEmpty());
    fill("again");
    try (var member = new Member("again")) {
      assertEquals(0, member.position());
    }
  }

  @Test
  void aTopicThatWasCreatedAgainIsReportedOnceAlthoughNothingWasCommitted() {
    fill("unread");
    try (var member = new Member("unread")) {
      assertEquals(List.of(), member.backup.warnings());
    }
    topics.delete("unread"::equals);
    Awaitility.await().until(() -> topics.describe("unread").isEmpty());
    fill("unread");
    List<String> first;
    try (var member = new Member("unread")) {
      first = member.backup.warnings();
      assertTrue(
          first.toString().contains("topic unread was deleted and created again"), first::toString);
    }
    try (var member = new Member("unread")) {
      assertEquals(first, member.backup.warnings());
    }
  }

  @Test
  void aPositionThatOutlivedItsTopicIsNotAppliedToTheNewOne() {
    fill("swapped");
    try (var member = new Member("swapped")) {
      member.transact(3, true);
      assertTrue(member.backup.lastCommitToDeletedTopicMs("swapped", "swapped").isEmpty());
      topics.delete("swapped"::equals);
      Awaitility.await().until(() -> topics.describe("swapped").isEmpty());
      fill("swapped");
      member.transact(5, true);
    }
    try (var member = new Member("swapped")) {
      assertEquals(0, member.position());
      assertTrue(member.backup.lastCommitToDeletedTopicMs("swapped", "swapped").isPresent());
      member.transact(5, true);
    }
    try (var member = new Member("swapped")) {
      assertEquals(5, member.position());
    }
  }

  @Test
  void unreadRecordsThatRetentionDeletedAreNamed() {
    fill("trimmed");
    var partition = new TopicPartition("trimmed", 0);
    try (var member = new Member("trimmed")) {
      member.transact(2, true);
    }
    expire("trimmed");
    var before = Map.of(partition, RecordsToDelete.beforeOffset(6));
    Topics.get(topics.admin().deleteRecords(before).all(), "delete records");
    try (var member = new Member("trimmed")) {
      String warnings = member.backup.warnings().toString();
      assertTrue(warnings.contains("offsets 2 to 5 of trimmed-0"), warnings);
    }
  }

  @Test
  void aWarningAboutSkippedChangesReachesTheNextOwner() {
    fill("skipping");
    long nowMs = Clock.systemUTC().millis();
    var skipped = new SkippedChanges(nowMs - 60_000, nowMs, "the source stopped");
    try (var member = new Member("skipping")) {
      member.backup.addWarning(skipped);
      assertEquals(List.of(skipped.warning()), member.backup.warnings());
    }
    try (var member = new Member("skipping")) {
      assertEquals(List.of(skipped.warning()), member.backup.warnings());
    }
  }

  @Test
  void anOfflinePartitionDoesNotBlockTheOthers(@TempDir Path data) throws Exception {
    try (var brokers = new StockBrokers(data)) {
      var clients = new KafkaClients(brokers.bootstrapServers());
      var backup = new OffsetBackup(clients, "test", "offline");
      try (Topics all = clients.topics("test");
          var consumer = clients.consumer("offline", Map.of("group.id", "offline"))) {
        // Kafka spreads the three partitions over the three brokers.
        List<TopicPartition> partitions =
            Topics.partitions(all.create("events", 3, Map.of(), new Replication(1, 1)));
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        partitions.forEach(partition -> offsets.put(partition, new OffsetAndMetadata(7)));
        consumer.commitSync(offsets);
        backup.restore(consumer, partitions);
        all.deleteGroups("offline"::equals);
        brokers.stopLast();
        Awaitility.await()
            .atMost(Duration.ofMinutes(1))
            .until(
                () ->
                    all.describe("events").orElseThrow().partitions().stream()
                        .anyMatch(partition -> partition.leader() == null));

        assertEquals(partitions, all.create("events", 3, Map.of()));
        backup.restore(consumer, partitions);

        assertEquals(offsets, consumer.committed(offsets.keySet()));
      }
    }
  }

  @Test
  void aProducerClosesAlthoughItCommitsAnOffsetOfADeletedTopic() {
    var producer = kafka.producer("test", Map.of("transactional.id", "deleted"));
    producer.initTransactions();
    producer.beginTransaction();
    var offsets = Map.of(new TopicPartition("deleted", 0), new OffsetAndMetadata(1));
    try (var consumer = kafka.consumer("deleted", Map.of("group.id", "deleted"))) {
      Thread.currentThread().interrupt();
      assertThrows(
          InterruptException.class,
          () -> producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata()));
      assertTrue(Thread.interrupted());
    }

    assertTimeoutPreemptively(Duration.ofSeconds(30), () -> producer.close());
  }
}
