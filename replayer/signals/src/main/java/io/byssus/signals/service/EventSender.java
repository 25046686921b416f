package io.byssus.signals.service;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.spec.KeyedEvents;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;

/**
 * Writes events for callers who do not speak Kafka, into topics that definitions read and no
 * others. Connects with the first of them. Thread-safe.
 */
final class EventSender implements AutoCloseable {
  private static final int PARTITIONS = 4;

  private final KafkaClients kafka;
  private final Supplier<String> clusterName;
  private final Consumer<String> check;
  private final Duration timeout;

  // Guarded by this.
  private final Set<String> known = new HashSet<>();
  private KafkaProducer<byte[], byte[]> producer;

  /** Creates a sender; {@code check} throws for a topic that must not be written. */
  EventSender(
      KafkaClients kafka, Supplier<String> clusterName, Consumer<String> check, Duration timeout) {
    this.clusterName = clusterName;
    this.kafka = kafka;
    this.check = check;
    this.timeout = timeout;
  }

  /**
   * Writes events; returns when all are stored.
   *
   * @param key the idempotency key from which the events get their default ids
   * @throws ByssusException INVALID_REQUEST if no definition reads the topic, or the topic refuses
   *     an event; LOG_UNAVAILABLE if Kafka fails. Some events may be stored after a refusal or a
   *     failure.
   */
  void send(String topic, List<byte[]> events, Optional<String> key) throws InterruptedException {
    KafkaProducer<byte[], byte[]> open = null;
    try {
      open = open(topic);
      List<Future<RecordMetadata>> sent = new ArrayList<>();
      List<String> ids = key.map(text -> KeyedEvents.ids(text, events)).orElse(List.of());
      for (int i = 0; i < events.size(); i++) {
        var record = new ProducerRecord<byte[], byte[]>(topic, events.get(i));
        if (key.isPresent()) {
          record.headers().add(KeyedEvents.HEADER, ids.get(i).getBytes(StandardCharsets.UTF_8));
        }
        sent.add(open.send(record));
      }
      for (Future<RecordMetadata> one : sent) {
        // The producer's own thread enforces its timeouts, so they do not expire if that has died.
        one.get(2 * timeout.toMillis(), TimeUnit.MILLISECONDS);
      }
    } catch (TimeoutException e) {
      discard(open);
      throw notStored("the Kafka producer stopped responding", e);
    } catch (ExecutionException | KafkaException e) {
      forget(topic);
      Throwable cause = e instanceof ExecutionException ? e.getCause() : e;
      if (cause instanceof RecordTooLargeException
          || cause instanceof RecordBatchTooLargeException) {
        throw refused(topic, cause, "raise the topic's max.message.bytes, or send smaller events");
      } else if (cause instanceof InvalidRecordException) {
        throw refused(
            topic, cause, "events are sent without keys, so the topic must not be compacted");
      }
      throw notStored(cause.getMessage(), e);
    }
  }

  /** A retry would fail again, and would repeat the events that were stored. */
  private static ByssusException refused(String topic, Throwable cause, String advice) {
    return ByssusException.invalid(
        "events",
        "include one that topic %s refuses (%s); %s. The other events may be stored"
            .formatted(topic, cause.getMessage(), advice));
  }

  private static ByssusException notStored(String reason, Exception cause) {
    return new ByssusException(
        ErrorCode.LOG_UNAVAILABLE,
        "not all events were stored: "
            + reason
            + "; send them again with the same idempotency key or ids, so that duplicates are"
            + " detected",
        cause);
  }

  /** The topic may have been deleted, so the next call checks and creates it again. */
  private synchronized void forget(String topic) {
    known.remove(topic);
  }

  private synchronized void discard(KafkaProducer<byte[], byte[]> stuck) {
    if (stuck.equals(producer)) {
      producer = null;
      stuck.close(Duration.ZERO);
    }
  }

  private synchronized KafkaProducer<byte[], byte[]> open(String topic) {
    if (!known.contains(topic)) {
      check.accept(topic);
      try (Topics all = kafka.topics(clusterName.get(), timeout)) {
        // Events may have timestamps of any age, so time must not delete them.
        all.create(topic, PARTITIONS, Map.of("retention.ms", "-1"));
      }
      known.add(topic);
    }
    if (producer == null) {
      Map<String, Object> settings = new HashMap<>(KafkaClients.FAST_FAILOVER);
      settings.put("linger.ms", 5);
      settings.put("max.request.size", SignalService.MOST_EVENT_BYTES + 1_024);
      producer = kafka.producer("byssus-events", timeout, settings);
    }
    return producer;
  }

  @Override
  public synchronized void close() {
    if (producer != null) {
      producer.close();
    }
  }
}
