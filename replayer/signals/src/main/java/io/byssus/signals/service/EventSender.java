package io.byssus.signals.service;

import io.byssus.definitions.CopiedTopic;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;

/**
 * Writes events for callers who do not speak Kafka, into topics that definitions read and no
 * others. Connects with the first of them. Thread-safe.
 */
final class EventSender implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** The producer's own thread enforces its timeouts, so they do not expire if that has died. */
  private static final Duration STUCK_TIMEOUT = TIMEOUT.multipliedBy(2);

  private static final int PARTITIONS = 4;

  private final KafkaClients kafka;
  private final Supplier<String> clusterName;
  private final EventTopics topics;

  // Guarded by this.
  private final Set<String> known = new HashSet<>();
  private KafkaProducer<byte[], byte[]> producer;

  /** Writes into Kafka. */
  EventSender(KafkaClients kafka, Supplier<String> clusterName, EventTopics topics) {
    this.clusterName = clusterName;
    this.kafka = kafka;
    this.topics = topics;
  }

  /**
   * Writes events; returns when all are stored.
   *
   * @throws ByssusException INVALID_REQUEST where no definition reads the topic; LOG_UNAVAILABLE,
   *     with some of them stored perhaps
   */
  void send(String topic, List<byte[]> events) throws InterruptedException {
    KafkaProducer<byte[], byte[]> open = null;
    try {
      open = open(topic);
      List<Future<RecordMetadata>> sent = new ArrayList<>();
      for (byte[] event : events) {
        sent.add(open.send(new ProducerRecord<>(topic, event)));
      }
      for (Future<RecordMetadata> one : sent) {
        one.get(STUCK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      }
    } catch (TimeoutException e) {
      discard(open);
      throw notStored("the Kafka producer stopped responding", e);
    } catch (ExecutionException | KafkaException e) {
      throw notStored((e instanceof ExecutionException ? e.getCause() : e).getMessage(), e);
    }
  }

  private static ByssusException notStored(String reason, Exception cause) {
    return new ByssusException(
        ErrorCode.LOG_UNAVAILABLE,
        "not all events were stored: "
            + reason
            + "; send them again with the same ids, so that duplicates are detected",
        cause);
  }

  private synchronized void discard(KafkaProducer<byte[], byte[]> stuck) {
    if (stuck.equals(producer)) {
      producer = null;
      stuck.close(Duration.ZERO);
    }
  }

  private synchronized KafkaProducer<byte[], byte[]> open(String topic) {
    if (!known.contains(topic)) {
      check(topic);
      try (Topics all = kafka.topics(clusterName.get(), TIMEOUT)) {
        // Events may have timestamps of any age, so time must not delete them.
        all.create(topic, PARTITIONS, Map.of("retention.ms", "-1"));
      }
      known.add(topic);
    }
    if (producer == null) {
      Map<String, Object> settings = new HashMap<>(KafkaClients.FAST_FAILOVER);
      settings.put("linger.ms", 5);
      settings.put("max.request.size", SignalService.MOST_EVENT_BYTES + 1_024);
      producer = kafka.producer("byssus-events", TIMEOUT, settings);
    }
    return producer;
  }

  private void check(String topic) {
    // Earlier releases accepted definitions that read such topics.
    if (Topics.isInternal(clusterName.get(), topic)) {
      throw ByssusException.invalid(
          "topic",
          "'" + topic + "' is an internal topic of Byssus; send events to a topic of your own");
    }
    if (CopiedTopic.parse(topic)
        .or(() -> CopiedTopic.ofCopy(clusterName.get(), topic))
        .isPresent()) {
      throw ByssusException.invalid(
          "topic",
          "'"
              + topic
              + "' is the copy of another Kafka cluster's topic; send events to that cluster");
    }
    if (!topics.find().contains(topic)) {
      if (topics.tables().contains(topic)) {
        throw ByssusException.invalid(
            "topic",
            "'"
                + topic
                + "' is a table, not a topic; change its rows in the database or definition that it"
                + " comes from");
      }
      throw ByssusException.invalid(
          "topic",
          "'" + topic + "' is not read by any definition: apply one that reads it, then try again");
    }
  }

  @Override
  public synchronized void close() {
    if (producer != null) {
      producer.close();
    }
  }
}
