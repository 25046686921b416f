package io.byssus.spark.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.kafka.KafkaAdmin;
import io.byssus.spark.Stage;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.spark.sql.DataFrameReader;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.streaming.StreamingQuery;
import org.apache.spark.sql.streaming.StreamingQueryException;
import org.apache.spark.sql.streaming.StreamingQueryProgress;
import org.apache.spark.sql.streaming.Trigger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The source as users call it, on a real Kafka; Spark's own source is the reference. */
@Tag("slow")
class KafkaSourceTest {
  private static final int RECORDS = 20_000;

  @BeforeAll
  static void fill() throws Exception {
    Stage.topic("skewed", 3, Map.of());
    Stage.produce(Map.of(), KafkaSourceTest::skewed);
  }

  /** Nine tenths of the records lie in partition 0. */
  private static void skewed(Stage.Producing producer) {
    for (int i = 0; i < RECORDS; i++) {
      int partition = i % 10 == 0 ? 1 + i / 10 % 2 : 0;
      byte[] value = Arrays.copyOf(("value-" + i).getBytes(StandardCharsets.UTF_8), 500);
      ProducerRecord<byte[], byte[]> record =
          new ProducerRecord<>("skewed", partition, i % 7 == 0 ? null : new byte[] {1}, value);
      if (i % 100 == 0) {
        record.headers().add("origin", new byte[] {2});
      }
      producer.send(record);
    }
  }

  private static DataFrameReader batch(String source, String topic) {
    return Stage.session()
        .read()
        .format(source)
        .option("kafka.bootstrap.servers", Stage.kafkaAddress())
        .option("subscribe", topic);
  }

  @Test
  void aBatchHasTheRowsOfSparksOwnSourceInAsManyTasksAsAreAskedFor() {
    Dataset<Row> own =
        batch("kafka", "skewed")
            .option("includeHeaders", true)
            .load()
            .orderBy("offset", "partition");
    Dataset<Row> ours = batch("byssus-kafka", "skewed").option("includeHeaders", true).load();
    assertEquals(own.schema(), ours.schema());
    assertEquals(own.collectAsList(), ours.orderBy("offset", "partition").collectAsList());
    Dataset<Row> plain = batch("byssus-kafka", "skewed").option("numberOfSplits", 8).load();
    assertEquals(8, plain.javaRDD().getNumPartitions());
    assertEquals(
        own.drop("headers").collectAsList(), plain.orderBy("offset", "partition").collectAsList());
    // Small as it is, two tasks read it all where nobody asks for more.
    assertEquals(2, ours.javaRDD().getNumPartitions());
    Dataset<Row> some =
        batch("byssus-kafka", "skewed")
            .option("startingOffsets", "{\"skewed\":{\"0\":17000,\"1\":-2,\"2\":-1}}")
            .option("endingOffsets", "{\"skewed\":{\"0\":-1,\"1\":10,\"2\":-1}}")
            .option("maxRecordsPerPartition", 200)
            .load();
    assertEquals(1_010, some.count());
    assertEquals(6, some.javaRDD().getNumPartitions());
  }

  @Test
  void aCheckpointChangesHandsBothWays() throws Exception {
    Stage.topic("handed", 2, Map.of());
    String folder = Stage.folder("handed");
    for (String source : List.of("kafka", "byssus-kafka", "kafka", "byssus-kafka")) {
      Stage.produce(Map.of(), producer -> values(producer, "handed", 500));
      stream(source, "handed", folder, Map.of());
    }
    Dataset<Row> rows = Stage.session().read().parquet(folder + "/rows");
    assertEquals(2_000, rows.count());
    assertEquals(2_000, rows.distinct().count());
  }

  @Test
  void batchesKeepToTheBytesAskedForAndKafkasToolsShowTheLag() throws Exception {
    StreamingQueryProgress[] batches =
        stream(
            "byssus-kafka",
            "skewed",
            Stage.folder("limited"),
            Map.of("maxBytesPerTrigger", "4000000", "reportOffsetsToGroup", "dashboard"));
    assertEquals(RECORDS, Arrays.stream(batches).mapToLong(batch -> batch.numInputRows()).sum());
    // The first one goes by the size on disk, where headers and batches add some.
    assertTrue(batches.length >= 3, () -> Arrays.toString(batches));
    for (StreamingQueryProgress batch : batches) {
      assertTrue(batch.numInputRows() * 500 <= 4_100_000, batch::prettyJson);
    }
    Map<String, String> metrics = batches[batches.length - 1].sources()[0].metrics();
    assertEquals("0", metrics.get("bytesBehindLatest"));
    assertTrue(Double.parseDouble(metrics.get("bytesPerSecond.skewed-0")) > 0, metrics::toString);
    try (KafkaAdmin admin = KafkaAdmin.connect(Stage.kafkaAddress())) {
      Awaitility.await()
          .atMost(Duration.ofSeconds(30))
          .until(
              () ->
                  admin
                      .client()
                      .listConsumerGroupOffsets("dashboard")
                      .partitionsToOffsetAndMetadata()
                      .get()
                      .values()
                      .stream()
                      .mapToLong(OffsetAndMetadata::offset)
                      .sum(),
              sum -> sum == RECORDS);
    }
  }

  @Test
  void recordsOfOpenOrAbortedTransactionsAreReadOnlyWhereTheyAreWanted() throws Exception {
    Stage.topic("payments", 1, Map.of());
    Stage.produce(
        Map.of("transactional.id", "payments"),
        records -> {
          KafkaProducer<byte[], byte[]> producer = records.producer();
          producer.initTransactions();
          producer.beginTransaction();
          values(records, "payments", 200);
          producer.commitTransaction();
          producer.beginTransaction();
          values(records, "payments", 100);
          producer.flush();
          producer.abortTransaction();
        });
    // In this order: a consumer that was used for the first must not serve the second.
    assertEquals(300, batch("byssus-kafka", "payments").load().count());
    assertEquals(
        200,
        batch("byssus-kafka", "payments")
            .option("kafka.isolation.level", "read_committed")
            .option("numberOfSplits", 3)
            .load()
            .count());
  }

  @Test
  void deletedRecordsEndAQueryUnlessTheUserAcceptsTheLoss() throws Exception {
    Stage.topic("short-lived", 1, Map.of());
    String folder = Stage.folder("short-lived");
    Stage.produce(Map.of(), producer -> values(producer, "short-lived", 100));
    stream("byssus-kafka", "short-lived", folder, Map.of());
    Stage.produce(Map.of(), producer -> values(producer, "short-lived", 100));
    try (KafkaAdmin admin = KafkaAdmin.connect(Stage.kafkaAddress())) {
      TopicPartition partition = new TopicPartition("short-lived", 0);
      admin
          .client()
          .deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(150)))
          .all()
          .get();
    }
    StreamingQueryException refused =
        assertThrows(
            StreamingQueryException.class,
            () -> stream("byssus-kafka", "short-lived", folder, Map.of()));
    assertTrue(
        refused.getMessage().contains("the offsets 100 to 149 of short-lived-0"),
        refused::getMessage);
    assertTrue(refused.getMessage().contains("failOnDataLoss"), refused::getMessage);
    stream("byssus-kafka", "short-lived", folder, Map.of("failOnDataLoss", "false"));
    assertEquals(150, Stage.session().read().parquet(folder + "/rows").count());
  }

  @Test
  void aViewInSqlReadsATopic() {
    Stage.session()
        .sql(
            "create or replace temporary view skewed using `byssus-kafka` options"
                + " (`kafka.bootstrap.servers` '%s', subscribe 'skewed')"
                    .formatted(Stage.kafkaAddress()));
    assertEquals(RECORDS, Stage.session().sql("select key from skewed").count());
  }

  @Test
  void aTableInSqlKeepsItsOptions() {
    Stage.session()
        .sql(
            "create table kept using `byssus-kafka` options"
                + " (`kafka.bootstrap.servers` '%s', subscribe 'skewed')"
                    .formatted(Stage.kafkaAddress()));
    assertEquals(RECORDS, Stage.session().table("kept").count());
    Stage.session().sql("drop table kept");
  }

  @Test
  void wrongOptionsAreRefusedByNameWhenTheDataFrameIsMade() {
    refused("startingOffset", "earliest", "did you mean startingOffsets?");
    refused("numberOfSplits", "many", "option numberOfSplits must be a number from 1");
    refused(
        "startingOffsets", "first", "option startingOffsets must have a number for each partition");
    refused("kafka.auto.offset.reset", "latest", "option startingOffsets");
    refused("subscribePattern", "s.*", "subscribePattern");
    refused("endingOffsets", "earliest", "endingOffsets");
  }

  private static void refused(String option, String value, String reason) {
    Exception refused =
        assertThrows(
            IllegalArgumentException.class,
            () -> batch("byssus-kafka", "skewed").option(option, value).load());
    assertTrue(refused.getMessage().contains(reason), refused::getMessage);
  }

  static void values(Stage.Producing producer, String topic, int count) {
    for (int i = 0; i < count; i++) {
      producer.send(new ProducerRecord<>(topic, new byte[] {(byte) i}));
    }
  }

  /** Reads up to the end of a topic into a folder; the progress of each batch. */
  static StreamingQueryProgress[] stream(
      String source, String topic, String folder, Map<String, String> options) throws Exception {
    StreamingQuery query =
        Stage.session()
            .readStream()
            .format(source)
            .option("kafka.bootstrap.servers", Stage.kafkaAddress())
            .option("subscribe", topic)
            .option("startingOffsets", "earliest")
            .options(options)
            .load()
            .select("partition", "offset")
            .writeStream()
            .format("parquet")
            .option("checkpointLocation", folder + "/checkpoint")
            .option("path", folder + "/rows")
            .trigger(Trigger.AvailableNow())
            .start();
    query.awaitTermination();
    return query.recentProgress();
  }
}
