package io.byssus.runtime.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * A value on which processes agree, although several may propose one concurrently: the first record
 * of a key in a topic with one partition. The methods block, and fail with a {@link
 * KafkaException}. Thread-safe.
 */
public final class WriteOnceRecord {
  private static final String CLIENT_ID = "byssus-write-once";
  private static final Map<String, String> TOPIC_SETTINGS = Map.of("retention.ms", "-1");

  private final KafkaClients kafka;
  private final Topics topics;
  private final String topic;
  private final byte[] key;

  private WriteOnceRecord(KafkaClients kafka, Topics topics, String topic, byte[] key) {
    this.kafka = kafka;
    this.topics = topics;
    this.topic = topic;
    this.key = key;
  }

  /** The only value of a topic. Its records have no key. */
  public static WriteOnceRecord of(KafkaClients kafka, Topics topics, String topic) {
    return new WriteOnceRecord(kafka, topics, topic, null);
  }

  /** One of several values of a topic. */
  public static WriteOnceRecord of(KafkaClients kafka, Topics topics, String topic, String key) {
    return new WriteOnceRecord(kafka, topics, topic, key.getBytes(UTF_8));
  }

  /** Returns the value; empty if there is none, or if a broker does not report the topic yet. */
  public Optional<byte[]> find() {
    return topics.describe(topic).flatMap(exists -> read());
  }

  /** Like {@link #find}, for a topic that is known to exist. Fails if it is not found. */
  public Optional<byte[]> read() {
    var first = new AtomicReference<byte[]>();
    try (var reader = new TopicReader(kafka, CLIENT_ID)) {
      reader.scanAll(
          List.of(new TopicPartition(topic, 0)),
          record -> {
            if (Arrays.equals(record.key(), key)) {
              first.set(record.value());
            }
            return first.get() == null;
          });
    }
    return Optional.ofNullable(first.get());
  }

  /** Creates the topic if necessary, appends a value, and returns the one that was first. */
  public byte[] propose(byte[] value) {
    topics.create(topic, 1, TOPIC_SETTINGS);
    try (var producer = kafka.producer(CLIENT_ID, Map.of())) {
      Topics.get(
          producer.send(new ProducerRecord<>(topic, 0, key, value)), "write to topic " + topic);
    }
    return read().orElseThrow(() -> new KafkaException("Topic " + topic + " has lost a record"));
  }
}
