package io.byssus.wal;

import io.byssus.kafka.EmbeddedKafka;
import io.byssus.kafka.KafkaAdmin;
import io.byssus.proto.internal.v1.LogIdentity;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;

/** Topics for tests, ready to be written to. */
final class Topics {
  private Topics() {}

  static LogIdentity create(EmbeddedKafka kafka, String topic, int partitions) throws Exception {
    try (KafkaAdmin connected = KafkaAdmin.connect(kafka.bootstrapServers())) {
      Admin admin = connected.client();
      admin
          .createTopics(
              List.of(
                  new NewTopic(topic, Optional.of(partitions), Optional.of((short) 1))
                      .configs(
                          Map.of(
                              "message.timestamp.type",
                              "LogAppendTime",
                              "max.message.bytes",
                              Integer.toString(6 << 20)))))
          .all()
          .get();
      Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
      for (int i = 0; i < partitions; i++) {
        ends.put(new TopicPartition(topic, i), OffsetSpec.latest());
      }
      // A fresh topic loses what is written before every partition answers.
      Awaitility.await()
          .ignoreExceptionsMatching(e -> e.getCause() instanceof RetriableException)
          .until(() -> admin.listOffsets(ends).all().get().size() == partitions);
      return LogIdentity.newBuilder()
          .setTopic(topic)
          .setDeadLetterTopic(topic + ".dead-letter")
          .setKafkaClusterId(kafka.clusterId())
          .setTopicId(
              admin
                  .describeTopics(List.of(topic))
                  .allTopicNames()
                  .get()
                  .get(topic)
                  .topicId()
                  .toString())
          .build();
    }
  }

  /** Appends a record as a broker would whose clock shows a time, now or to come. */
  static void appendAt(EmbeddedKafka kafka, String topic, int partition, long millis)
      throws Exception {
    configure(kafka, topic, "CreateTime");
    Map<String, Object> settings = Map.of("bootstrap.servers", kafka.bootstrapServers());
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      // Brokers hear of new settings a little later.
      Awaitility.await()
          .ignoreExceptionsMatching(e -> e.getCause() instanceof InvalidTimestampException)
          .until(
              () ->
                  producer
                          .send(new ProducerRecord<>(topic, partition, millis, null, new byte[1]))
                          .get()
                          .timestamp()
                      == millis);
    }
    configure(kafka, topic, "LogAppendTime");
  }

  private static void configure(EmbeddedKafka kafka, String topic, String timestampType)
      throws Exception {
    try (KafkaAdmin admin = KafkaAdmin.connect(kafka.bootstrapServers())) {
      admin
          .client()
          .incrementalAlterConfigs(
              Map.of(
                  new ConfigResource(ConfigResource.Type.TOPIC, topic),
                  List.of(
                      set("message.timestamp.type", timestampType),
                      set("message.timestamp.after.max.ms", Long.toString(Long.MAX_VALUE)))))
          .all()
          .get();
    }
  }

  private static AlterConfigOp set(String name, String value) {
    return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
  }

  static void delete(EmbeddedKafka kafka, String topic) throws Exception {
    try (KafkaAdmin admin = KafkaAdmin.connect(kafka.bootstrapServers())) {
      admin.client().deleteTopics(List.of(topic)).all().get();
    }
  }

  static void trim(EmbeddedKafka kafka, String topic, int partition, long before) throws Exception {
    try (KafkaAdmin connected = KafkaAdmin.connect(kafka.bootstrapServers())) {
      Admin admin = connected.client();
      admin
          .deleteRecords(
              Map.of(new TopicPartition(topic, partition), RecordsToDelete.beforeOffset(before)))
          .all()
          .get();
    }
  }
}
