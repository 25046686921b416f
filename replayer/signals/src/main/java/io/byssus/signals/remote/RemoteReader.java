package io.byssus.signals.remote;

import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Reads committed records from the other cluster. It joins no group and commits no offset, so it
 * needs only the right to read the topics. The methods block, and fail with a {@link
 * KafkaException}. For one thread.
 */
final class RemoteReader implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_TIMEOUT = Duration.ofMillis(500);
  private static final Map<String, Object> SETTINGS =
      Map.of("auto.offset.reset", "none", "max.poll.records", 5_000, "metric.reporters", "");

  private final KafkaClients kafka;
  private final String clientId;
  private final Topics topics;

  /** Null until the next {@link #poll}. */
  private Consumer<byte[], byte[]> consumer;

  RemoteReader(KafkaClients kafka, String clientId) {
    BrokerCheck.require(kafka);
    this.kafka = kafka;
    this.clientId = clientId;
    this.topics = new Topics(kafka.admin(clientId, TIMEOUT), "");
  }

  /** For reading offsets. */
  Topics topics() {
    return topics;
  }

  String clusterId() {
    return Topics.get(topics.admin().describeCluster().clusterId(), "reach the other cluster");
  }

  /**
   * Describes the topics that can be read.
   *
   * @param problems receives the reason for each of the others
   */
  Map<String, TopicDescription> describe(Collection<String> names, Map<String, String> problems) {
    Map<String, TopicDescription> found = new HashMap<>();
    topics
        .admin()
        .describeTopics(List.copyOf(names))
        .topicNameValues()
        .forEach(
            (name, result) -> {
              try {
                found.put(name, Topics.get(result, "describe " + name + " on the other cluster"));
              } catch (KafkaException e) {
                problems.put(name, problem(name, e));
              }
            });
    return found;
  }

  private static String problem(String topic, KafkaException failure) {
    Throwable cause = failure.getCause();
    if (cause instanceof UnknownTopicOrPartitionException
        || cause instanceof InvalidTopicException) {
      return "the other cluster has no topic " + topic;
    }
    if (cause instanceof TopicAuthorizationException) {
      return denied(topic);
    }
    throw failure;
  }

  static String denied(String topic) {
    return "the login may not read topic " + topic + "; grant it Read on the other cluster";
  }

  /**
   * Fetches records. The consumer compares the positions' leader epochs with the brokers' logs, and
   * throws a {@code LogTruncationException} if a log no longer ends or continues there.
   *
   * @param positions used if they have other partitions than before, or after {@link #rewind}
   */
  ConsumerRecords<byte[], byte[]> poll(Map<TopicPartition, OffsetAndMetadata> positions) {
    if (consumer == null || !consumer.assignment().equals(positions.keySet())) {
      rewind();
      consumer = kafka.consumer(clientId, SETTINGS);
      consumer.assign(positions.keySet());
      positions.forEach(consumer::seek);
    }
    return consumer.poll(POLL_TIMEOUT);
  }

  /** Drops the fetched records, and the metadata of topics that may have been replaced. */
  void rewind() {
    if (consumer != null) {
      consumer.close(CloseOptions.timeout(Duration.ZERO));
      consumer = null;
    }
  }

  @Override
  public void close() {
    try (topics) {
      rewind();
    }
  }
}
