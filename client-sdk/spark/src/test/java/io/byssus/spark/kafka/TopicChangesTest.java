package io.byssus.spark.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.kafka.KafkaAdmin;
import io.byssus.spark.Stage;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.streaming.StreamingQuery;
import org.apache.spark.sql.streaming.StreamingQueryException;
import org.apache.spark.sql.streaming.Trigger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What people do to topics while queries read them: nothing is lost or doubled without a word. */
@Tag("slow")
class TopicChangesTest {
  private static final Map<String, String> LOSS_ACCEPTED = Map.of("failOnDataLoss", "false");

  private interface Change {
    void make(Admin admin) throws Exception;
  }

  private static void change(Change change) throws Exception {
    try (KafkaAdmin admin = KafkaAdmin.connect(Stage.kafkaAddress())) {
      change.make(admin.client());
    }
  }

  private static void write(String topic, int partition, int count) {
    Stage.produce(
        Map.of(),
        producer -> {
          for (int i = 0; i < count; i++) {
            producer.send(new ProducerRecord<>(topic, partition, null, new byte[10]));
          }
        });
  }

  private static void deleteBefore(String topic, int partition, long offset) throws Exception {
    change(
        admin ->
            admin
                .deleteRecords(
                    Map.of(
                        new TopicPartition(topic, partition), RecordsToDelete.beforeOffset(offset)))
                .all()
                .get());
  }

  private static Dataset<Row> rows(String folder) {
    return Stage.session().read().parquet(folder + "/rows");
  }

  private static void read(String topic, String folder, Map<String, String> options)
      throws Exception {
    KafkaSourceTest.stream("byssus-kafka", topic, folder, options);
  }

  private static void refused(String topic, String folder, String reason) {
    Exception refused =
        assertThrows(StreamingQueryException.class, () -> read(topic, folder, Map.of()));
    assertTrue(refused.getMessage().contains(reason), refused::getMessage);
  }

  @Test
  void recordsDeletedInOnePartitionDoNotDoubleThoseOfOthers() throws Exception {
    int partitions = 6;
    Stage.topic("trimmed", partitions, Map.of());
    String folder = Stage.folder("trimmed");
    Map<String, String> options =
        Map.of("numberOfSplits", "1", "kafka.max.poll.records", "10", "failOnDataLoss", "false");
    for (int round = 0; round < 2; round++) {
      for (int partition = 0; partition < partitions; partition++) {
        write("trimmed", partition, 100);
      }
      if (round == 1) {
        deleteBefore("trimmed", 3, 150);
      }
      read("trimmed", folder, options);
    }
    assertEquals(2 * partitions * 100 - 50, rows(folder).count());
    assertEquals(2 * partitions * 100 - 50, rows(folder).distinct().count());
  }

  @Test
  void aTopicThatWasCreatedAgainIsNotTakenForTheOldOne() throws Exception {
    Stage.topic("again", 2, Map.of());
    String folder = Stage.folder("again");
    write("again", 0, 100);
    read("again", folder, Map.of());
    Stage.delete("again");
    Stage.topic("again", 2, Map.of());
    // More than the old one had, so that offsets do not distinguish them.
    write("again", 0, 250);
    write("again", 1, 30);
    refused("again", folder, "deleted and recreated");
    refused("again", folder, "deleted and recreated");
    read("again", folder, LOSS_ACCEPTED);
    read("again", folder, Map.of());
    assertEquals(100 + 250 + 30, rows(folder).count());
    write("again", 1, 5);
    read("again", folder, Map.of());
    assertEquals(100 + 250 + 35, rows(folder).count());
  }

  /** Or all of it would be read again as soon as Kafka knows its topics. */
  @Test
  void aQueryWaitsWhileKafkaHasNoTopicForIt() throws Exception {
    String folder = Stage.folder("vanished");
    Stage.topic("vanished", 1, Map.of());
    write("vanished", 0, 10);
    readMatching("vanish.*", folder);
    Stage.delete("vanished");
    readMatching("vanish.*", folder);
    assertEquals(10, rows(folder).count());
    Stage.topic("vanished", 1, Map.of());
    write("vanished", 0, 20);
    assertThrows(StreamingQueryException.class, () -> readMatching("vanish.*", folder));
  }

  private static void readMatching(String topics, String folder) throws Exception {
    Stage.session()
        .readStream()
        .format("byssus-kafka")
        .option("kafka.bootstrap.servers", Stage.kafkaAddress())
        .option("subscribePattern", topics)
        .option("startingOffsets", "earliest")
        .load()
        .select("partition", "offset")
        .writeStream()
        .format("parquet")
        .option("checkpointLocation", folder + "/checkpoint")
        .option("path", folder + "/rows")
        .trigger(Trigger.AvailableNow())
        .start()
        .awaitTermination();
  }

  @Test
  void aPartitionThatLostItsLastRecordsIsNotReadAgain() {
    Stage.session();
    TopicIds ids = new TopicIds(Stage.folder("shortened"));
    ids.accept(Map.of("a", "1"));
    ids = new TopicIds(Stage.folder("shortened"));
    TopicPartition a = new TopicPartition("a", 0);
    TopicPartition b = new TopicPartition("b", 0);
    Map<TopicPartition, Long> read = Map.of(a, 200L, b, 200L);
    Map<TopicPartition, Long> ends = Map.of(a, 180L, b, 180L);
    assertEquals(Set.of(b), ids.createdAgain(read, ends, Map.of("a", "1", "b", "1")));
    assertEquals(Set.of(a, b), ids.createdAgain(read, ends, Map.of("a", "2", "b", "1")));
  }

  @Test
  void partitionsThatAreAddedAreReadFromTheirBeginning() throws Exception {
    Stage.topic("grown", 1, Map.of());
    String folder = Stage.folder("grown");
    write("grown", 0, 10);
    read("grown", folder, Map.of());
    change(
        admin -> admin.createPartitions(Map.of("grown", NewPartitions.increaseTo(3))).all().get());
    Awaitility.await()
        .ignoreExceptionsMatching(e -> e.getCause() instanceof RetriableException)
        .until(
            () -> {
              write("grown", 2, 10);
              return true;
            });
    write("grown", 1, 20);
    read("grown", folder, Map.of());
    assertEquals(40, rows(folder).count());
  }

  @Test
  void recordsOfAnAddedPartitionThatWereDeletedUnreadAreMissed() throws Exception {
    Stage.topic("grown-late", 1, Map.of());
    String folder = Stage.folder("grown-late");
    write("grown-late", 0, 10);
    read("grown-late", folder, Map.of());
    change(
        admin ->
            admin.createPartitions(Map.of("grown-late", NewPartitions.increaseTo(2))).all().get());
    Awaitility.await()
        .ignoreExceptionsMatching(e -> e.getCause() instanceof RetriableException)
        .until(
            () -> {
              write("grown-late", 1, 20);
              return true;
            });
    deleteBefore("grown-late", 1, 5);
    refused("grown-late", folder, "the offsets 0 to 4 of grown-late-1");
    read("grown-late", folder, LOSS_ACCEPTED);
    assertEquals(25, rows(folder).count());
  }

  @Test
  void aCheckpointOfAnotherTopicIsNamed() throws Exception {
    Stage.topic("one", 1, Map.of());
    Stage.topic("other", 1, Map.of());
    write("one", 0, 10);
    write("other", 0, 10);
    read("one", Stage.folder("one"), Map.of());
    refused("other", Stage.folder("one"), "use a new checkpoint location");
  }

  @Test
  void aQueryThatIsStoppedHasNotFailed() throws Exception {
    Stage.topic("idle", 1, Map.of());
    for (int i = 0; i < 5; i++) {
      StreamingQuery query =
          Stage.session()
              .readStream()
              .format("byssus-kafka")
              .option("kafka.bootstrap.servers", Stage.kafkaAddress())
              .option("subscribe", "idle")
              .load()
              .writeStream()
              .format("noop")
              .option("checkpointLocation", Stage.folder("idle-" + i))
              .start();
      Awaitility.await().atMost(1, TimeUnit.MINUTES).until(() -> query.lastProgress() != null);
      query.stop();
      assertTrue(query.exception().isEmpty(), () -> query.exception().get().toString());
    }
  }
}
