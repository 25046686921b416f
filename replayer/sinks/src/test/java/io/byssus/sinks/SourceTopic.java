package io.byssus.sinks;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.ControlRecords;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;

/** The topic of a table, as a change source writes it: every call is a transaction. */
final class SourceTopic implements AutoCloseable {
  static final int PARTITIONS = 3;

  private final String topic;
  private final KafkaClients kafka;
  private final Admin admin;
  private final KafkaProducer<byte[], byte[]> producer;

  SourceTopic(String bootstrapServers, ChangeTopics topics, TableName table) throws Exception {
    this.topic = topics.topic(table);
    this.kafka = new KafkaClients(bootstrapServers);
    this.admin = Admin.create(Map.of("bootstrap.servers", bootstrapServers));
    new Topics(admin, "test").create(topic, PARTITIONS, Map.of());
    var bytes = new ByteArraySerializer();
    this.producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", bootstrapServers, "transactional.id", topic), bytes, bytes);
    producer.initTransactions();
  }

  /** Where the partitions end. */
  long[] ends() throws Exception {
    var asked =
        IntStream.range(0, PARTITIONS)
            .mapToObj(p -> new TopicPartition(topic, p))
            .collect(Collectors.toMap(p -> p, p -> OffsetSpec.latest()));
    var ends = admin.listOffsets(asked).all().get();
    return IntStream.range(0, PARTITIONS)
        .mapToLong(p -> ends.get(new TopicPartition(topic, p)).offset())
        .toArray();
  }

  /** Writes rows whose key and column are this number. */
  void put(int... ids) {
    transaction(
        IntStream.of(ids)
            .mapToObj(id -> row(id, "{\"op\":\"c\",\"after\":{\"id\":" + id + "}}"))
            .toList());
  }

  void delete(int id) {
    transaction(List.of(row(id, "{\"op\":\"d\",\"after\":null}"), row(id, null)));
  }

  /** Writes a row's record as it stands here. */
  void write(int id, String value) {
    transaction(List.of(row(id, value)));
  }

  void endSnapshot(long[] begin) {
    transaction(
        IntStream.range(0, PARTITIONS)
            .mapToObj(
                p ->
                    new ProducerRecord<>(
                        topic,
                        p,
                        ControlRecords.endOfSnapshotKey(List.of()),
                        ControlRecords.endOfSnapshot(begin[p], List.of())))
            .toList());
  }

  void truncate() {
    transaction(
        IntStream.range(0, PARTITIONS)
            .mapToObj(
                p ->
                    new ProducerRecord<>(
                        topic, p, ControlRecords.truncated(), ControlRecords.truncated()))
            .toList());
  }

  /** From now on every write closes a segment, which Kafka compacts at once. */
  void enableCompaction() throws Exception {
    try (Topics topics = kafka.topics("test")) {
      topics.configure(
          topic,
          Map.of("cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0"));
      Awaitility.await().until(() -> topics.config(topic).get("segment.ms").value().equals("1"));
    }
    var brokers = new ConfigResource(ConfigResource.Type.BROKER, "");
    var backoff = new ConfigEntry("log.cleaner.backoff.ms", "100");
    var change = List.of(new AlterConfigOp(backoff, AlterConfigOp.OpType.SET));
    admin.incrementalAlterConfigs(Map.of(brokers, change)).all().get();
  }

  void awaitCompactionOfFirstRecord(int partition) {
    var only = List.of(new TopicPartition(topic, partition));
    try (var consumer = kafka.consumer("compaction", Map.of("fetch.max.wait.ms", 10))) {
      consumer.assign(only);
      Awaitility.await()
          .atMost(Duration.ofSeconds(30))
          .until(
              () -> {
                consumer.seekToBeginning(only);
                var records = consumer.poll(Duration.ofSeconds(1));
                return !records.isEmpty() && records.iterator().next().offset() > 0;
              });
    }
  }

  static int partition(int id) {
    return RowKey.of(List.of("" + id)).partition(PARTITIONS);
  }

  private ProducerRecord<byte[], byte[]> row(int id, String value) {
    return new ProducerRecord<>(
        topic,
        partition(id),
        ("{\"id\":" + id + "}").getBytes(StandardCharsets.UTF_8),
        value == null ? null : value.getBytes(StandardCharsets.UTF_8));
  }

  private void transaction(List<ProducerRecord<byte[], byte[]>> records) {
    producer.beginTransaction();
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    for (ProducerRecord<byte[], byte[]> record : records) {
      sent.add(producer.send(record));
    }
    producer.commitTransaction();
    assertTrue(sent.stream().allMatch(Future::isDone));
  }

  @Override
  public void close() {
    producer.close();
    admin.close();
  }
}
