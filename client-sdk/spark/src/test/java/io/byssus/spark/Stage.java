package io.byssus.spark;

import io.byssus.kafka.EmbeddedKafka;
import io.byssus.kafka.KafkaAdmin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.hadoop.fs.FileUtil;
import org.apache.hadoop.util.ShutdownHookManager;
import org.apache.iceberg.spark.Spark3Util;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.spark.sql.SparkSession;
import org.awaitility.Awaitility;

/** A Kafka and a Spark for all tests of this module: starting them takes longer than the tests. */
public final class Stage {
  private static final Path DATA = temporary();
  private static final EmbeddedKafka KAFKA = kafka();
  private static final SparkSession SPARK = spark();

  private Stage() {}

  private static Path temporary() {
    try {
      return Files.createTempDirectory(Path.of("target"), "stage").toAbsolutePath();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static EmbeddedKafka kafka() {
    try {
      return EmbeddedKafka.start(DATA.resolve("kafka"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static SparkSession spark() {
    // Spark's own files, too, are removed with the folder: when Spark has ended, which is its hook.
    System.setProperty("java.io.tmpdir", DATA.toString());
    ShutdownHookManager.get().addShutdownHook(Stage::remove, 0);
    return SparkSession.builder()
        .master("local[4]")
        .config("spark.ui.enabled", "false")
        .config("spark.driver.host", "127.0.0.1")
        .config("spark.driver.bindAddress", "127.0.0.1")
        .config("spark.hadoop.fs.file.impl", InProcessFileSystem.class.getName())
        .config("spark.sql.shuffle.partitions", "2")
        .config("spark.sql.session.timeZone", "UTC")
        // Otherwise Spark compiles the same queries again for each run of a job.
        .config("spark.sql.codegen.cache.maxEntries", "2000")
        .config("spark.sql.artifact.isolation.enabled", "false")
        .config("spark.sql.warehouse.dir", DATA.resolve("warehouse").toString())
        .config("spark.sql.catalog.lake", "org.apache.iceberg.spark.SparkCatalog")
        .config("spark.sql.catalog.lake.type", "hadoop")
        .config("spark.sql.catalog.lake.warehouse", DATA.resolve("lake").toString())
        .getOrCreate();
  }

  private static void remove() {
    KAFKA.close();
    FileUtil.fullyDelete(DATA.toFile());
  }

  public static SparkSession session() {
    return SPARK;
  }

  public static String kafkaAddress() {
    return KAFKA.bootstrapServers();
  }

  /** A folder of this run. */
  public static String folder(String name) {
    return DATA.resolve(name).toString();
  }

  /** Creates a topic and waits until every partition answers: before that, writes can be lost. */
  public static void topic(String name, int partitions, Map<String, String> settings)
      throws Exception {
    try (KafkaAdmin admin = KafkaAdmin.connect(kafkaAddress())) {
      NewTopic topic = new NewTopic(name, partitions, (short) 1).configs(settings);
      admin.client().createTopics(List.of(topic)).all().get();
      Map<TopicPartition, OffsetSpec> ends =
          IntStream.range(0, partitions)
              .mapToObj(partition -> new TopicPartition(name, partition))
              .collect(Collectors.toMap(one -> one, one -> OffsetSpec.latest()));
      Awaitility.await()
          .atMost(Duration.ofSeconds(30))
          .ignoreExceptionsMatching(e -> e.getCause() instanceof RetriableException)
          .until(() -> admin.client().listOffsets(ends).all().get().size() == partitions);
    }
  }

  /** Waits for the markers of ended transactions, which Kafka writes after it has responded. */
  public static void awaitTransactions(String topic, int partitions) {
    Map<TopicPartition, OffsetSpec> ends =
        IntStream.range(0, partitions)
            .mapToObj(partition -> new TopicPartition(topic, partition))
            .collect(Collectors.toMap(one -> one, one -> OffsetSpec.latest()));
    ListOffsetsOptions committed = new ListOffsetsOptions(IsolationLevel.READ_COMMITTED);
    try (KafkaAdmin admin = KafkaAdmin.connect(kafkaAddress())) {
      Awaitility.await()
          .atMost(Duration.ofSeconds(30))
          .until(
              () -> {
                var all = admin.client().listOffsets(ends).all().get();
                var stable = admin.client().listOffsets(ends, committed).all().get();
                return ends.keySet().stream()
                    .allMatch(one -> stable.get(one).offset() >= all.get(one).offset());
              });
    }
  }

  /** Expires all snapshots of a table but the current one, and deletes the files of the others. */
  public static void expireSnapshots(String table) throws Exception {
    SPARK.catalog().refreshTable(table);
    Spark3Util.loadIcebergTable(SPARK, table)
        .expireSnapshots()
        .expireOlderThan(Long.MAX_VALUE)
        .commit();
  }

  /** Deletes a topic; returns when its name is free again. */
  public static void delete(String name) throws Exception {
    try (KafkaAdmin admin = KafkaAdmin.connect(kafkaAddress())) {
      admin.client().deleteTopics(List.of(name)).all().get();
      Awaitility.await()
          .atMost(Duration.ofSeconds(30))
          .until(() -> !admin.client().listTopics().names().get().contains(name));
    }
  }

  /** Writes records; returns when Kafka has them all, and fails where it has not taken one. */
  public static void produce(Map<String, Object> settings, Consumer<Producing> records) {
    Map<String, Object> all = new HashMap<>(settings);
    all.put("bootstrap.servers", kafkaAddress());
    all.putIfAbsent("linger.ms", 20);
    all.putIfAbsent("batch.size", 256 << 10);
    ByteArraySerializer bytes = new ByteArraySerializer();
    AtomicReference<Exception> failure = new AtomicReference<>();
    try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(all, bytes, bytes)) {
      records.accept(new Producing(producer, failure));
      producer.flush();
    }
    if (failure.get() != null) {
      throw new AssertionError("a record was not written", failure.get());
    }
  }

  /** Writes records one by one. */
  public record Producing(
      KafkaProducer<byte[], byte[]> producer, AtomicReference<Exception> failure) {
    /** Returns before the record is written. */
    public void send(ProducerRecord<byte[], byte[]> record) {
      Future<RecordMetadata> unused =
          producer.send(record, (written, failed) -> failure.compareAndSet(null, failed));
    }
  }
}
