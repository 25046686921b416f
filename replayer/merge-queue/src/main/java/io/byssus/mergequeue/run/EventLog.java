package io.byssus.mergequeue.run;

import com.google.protobuf.InvalidProtocolBufferException;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.mergequeue.v1.QueueEvent;
import io.byssus.proto.mergequeue.v1.RecordedEvent;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TopicReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** The history of a queue, in a topic with one partition: appends to it, and reads it. */
final class EventLog implements AutoCloseable {
  private static final int LIMIT_MILLIS = 10_000;
  private static final int MOST_READ = 1_000;
  private static final int MOST_READ_BYTES = 2 << 20;

  private final KafkaClients kafka;
  private final TopicPartition partition;
  private final KafkaProducer<byte[], byte[]> producer;

  EventLog(String topic, KafkaClients kafka) {
    this.kafka = kafka;
    this.partition = new TopicPartition(topic, 0);
    this.producer = kafka.producer(topic, Duration.ofMillis(LIMIT_MILLIS), Map.of());
  }

  /** Appends an event; its offset. */
  CompletableFuture<Long> append(QueueEvent event) {
    CompletableFuture<Long> offset = new CompletableFuture<>();
    try {
      var _ =
          producer.send(
              new ProducerRecord<>(
                  partition.topic(), partition.partition(), null, event.toByteArray()),
              (place, failure) -> {
                if (failure == null) {
                  offset.complete(place.offset());
                } else {
                  offset.completeExceptionally(unavailable(failure));
                }
              });
    } catch (KafkaException e) {
      offset.completeExceptionally(unavailable(e));
    }
    return offset;
  }

  private static ByssusException unavailable(Exception cause) {
    return new ByssusException(
        ErrorCode.LOG_UNAVAILABLE,
        "the queue's history cannot be written: " + cause.getMessage() + "; try again",
        cause);
  }

  /** Reads events from an offset on; empty: there are no more. */
  List<RecordedEvent> read(long from) {
    List<RecordedEvent> events = new ArrayList<>();
    var bytes = new AtomicInteger();
    try (var reader =
        new TopicReader(kafka, partition.topic(), Duration.ofMillis(LIMIT_MILLIS), Map.of())) {
      reader.scan(
          partition,
          from,
          reader.end(partition),
          record -> {
            events.add(
                RecordedEvent.newBuilder()
                    .setOffset(record.offset())
                    .setTimeMs(record.timestamp())
                    .setEvent(parse(record.value()))
                    .build());
            return events.size() < MOST_READ
                && bytes.addAndGet(record.value().length) <= MOST_READ_BYTES;
          });
    } catch (KafkaException e) {
      throw new ByssusException(
          ErrorCode.LOG_UNAVAILABLE, "the queue's history cannot be read: " + e.getMessage(), e);
    }
    return events;
  }

  static QueueEvent parse(byte[] value) {
    try {
      return QueueEvent.parseFrom(value);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(
          "the queue's history contains a record that is not an event", e);
    }
  }

  @Override
  public void close() {
    producer.close(Duration.ofSeconds(2));
  }
}
