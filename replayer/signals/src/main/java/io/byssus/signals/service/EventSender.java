package io.byssus.signals.service;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.runtime.kafka.KafkaClients;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Writes events for callers who do not speak Kafka, into topics that definitions read and no
 * others. Connects with the first of them. Thread-safe.
 */
final class EventSender implements AutoCloseable {
  private static final int LIMIT_MILLIS = 10_000;
  private static final int PARTITIONS = 4;

  private final KafkaClients kafka;
  private final EventTopics topics;

  // Guarded by this.
  private final Set<String> known = new HashSet<>();
  private KafkaProducer<byte[], byte[]> producer;

  /** Writes into Kafka. */
  EventSender(KafkaClients kafka, EventTopics topics) {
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
    try {
      KafkaProducer<byte[], byte[]> open = open(topic);
      List<Future<RecordMetadata>> sent = new ArrayList<>();
      for (byte[] event : events) {
        sent.add(open.send(new ProducerRecord<>(topic, event)));
      }
      for (Future<RecordMetadata> one : sent) {
        one.get();
      }
    } catch (ExecutionException | KafkaException e) {
      Throwable cause = e instanceof ExecutionException ? e.getCause() : e;
      throw new ByssusException(
          ErrorCode.LOG_UNAVAILABLE,
          "not all events were stored: " + cause.getMessage() + "; send them again, with their ids",
          e);
    }
  }

  private synchronized KafkaProducer<byte[], byte[]> open(String topic)
      throws ExecutionException, InterruptedException {
    if (known.add(topic)) {
      boolean ready = false;
      try {
        check(topic);
        create(topic);
        ready = true;
      } finally {
        if (!ready) {
          known.remove(topic);
        }
      }
    }
    if (producer == null) {
      Map<String, Object> settings = new HashMap<>();
      settings.put("client.id", "byssus-events");
      settings.put("acks", "all");
      settings.put("linger.ms", 5);
      settings.put("max.block.ms", LIMIT_MILLIS);
      settings.put("request.timeout.ms", LIMIT_MILLIS / 2);
      settings.put("delivery.timeout.ms", LIMIT_MILLIS);
      settings.put("max.request.size", SignalService.MOST_EVENT_BYTES + 1_024);
      producer =
          new KafkaProducer<>(
              kafka.with(settings), new ByteArraySerializer(), new ByteArraySerializer());
    }
    return producer;
  }

  private void check(String topic) {
    if (!topics.find().contains(topic)) {
      throw ByssusException.invalid(
          "topic", "'" + topic + "' is read by no definition: apply one that does, then try again");
    }
  }

  /** Events may be of any age, so that no time may end them. */
  private void create(String topic) throws ExecutionException, InterruptedException {
    Map<String, Object> settings =
        Map.of(
            "client.id",
            "byssus-events",
            "request.timeout.ms",
            LIMIT_MILLIS / 2,
            "default.api.timeout.ms",
            LIMIT_MILLIS);
    try (Admin admin = Admin.create(kafka.with(settings))) {
      if (admin.listTopics().names().get().contains(topic)) {
        return;
      }
      NewTopic wanted =
          new NewTopic(topic, Optional.of(PARTITIONS), Optional.empty())
              .configs(Map.of("retention.ms", "-1"));
      try {
        admin.createTopics(List.of(wanted)).all().get();
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof TopicExistsException)) {
          throw e;
        }
      }
      Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
      for (int p = 0; p < PARTITIONS; p++) {
        ends.put(new TopicPartition(topic, p), OffsetSpec.latest());
      }
      // A topic answers before its brokers host it, and the first records would be lost.
      admin.listOffsets(ends).all().get();
    }
  }

  @Override
  public synchronized void close() {
    if (producer != null) {
      producer.close();
    }
  }
}
