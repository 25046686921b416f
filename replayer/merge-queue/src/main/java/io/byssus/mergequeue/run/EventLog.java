package io.byssus.mergequeue.run;

import com.google.protobuf.InvalidProtocolBufferException;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.mergequeue.v1.QueueEvent;
import io.byssus.proto.mergequeue.v1.RecordedEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** The history of a queue, in a topic with one partition: appends to it, and reads it. */
final class EventLog implements AutoCloseable {
  private static final int LIMIT_MILLIS = 10_000;
  private static final int MOST_READ = 1_000;
  private static final int MOST_READ_BYTES = 2 << 20;
  private static final Duration POLL = Duration.ofMillis(200);

  private final ReplayerContext context;
  private final TopicPartition partition;
  private final KafkaProducer<byte[], byte[]> producer;

  EventLog(String topic, ReplayerContext context) {
    this.context = context;
    this.partition = new TopicPartition(topic, 0);
    Map<String, Object> settings = new HashMap<>();
    settings.put("client.id", topic);
    settings.put("acks", "all");
    settings.put("max.block.ms", LIMIT_MILLIS);
    settings.put("request.timeout.ms", LIMIT_MILLIS / 2);
    settings.put("delivery.timeout.ms", LIMIT_MILLIS);
    var bytes = new ByteArraySerializer();
    this.producer = new KafkaProducer<>(context.kafka().with(settings), bytes, bytes);
  }

  /** Appends an event; its offset. */
  CompletableFuture<Long> append(QueueEvent event) {
    CompletableFuture<Long> offset = new CompletableFuture<>();
    try {
      var unused =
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
    Map<String, Object> settings = new HashMap<>();
    settings.put("client.id", partition.topic());
    settings.put("enable.auto.commit", false);
    settings.put("auto.offset.reset", "earliest");
    settings.put("default.api.timeout.ms", LIMIT_MILLIS);
    List<RecordedEvent> events = new ArrayList<>();
    int bytes = 0;
    try (var consumer =
        new KafkaConsumer<>(
            context.kafka().with(settings),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer())) {
      consumer.assign(List.of(partition));
      long end = consumer.endOffsets(List.of(partition)).get(partition);
      consumer.seek(partition, from);
      while (consumer.position(partition) < end) {
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
          events.add(
              RecordedEvent.newBuilder()
                  .setOffset(record.offset())
                  .setTimeMs(record.timestamp())
                  .setEvent(parse(record.value()))
                  .build());
          bytes += record.value().length;
          if (events.size() == MOST_READ || bytes > MOST_READ_BYTES) {
            return events;
          }
        }
      }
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
      throw new IllegalStateException("the queue's history has a record that is no event", e);
    }
  }

  @Override
  public void close() {
    producer.close(Duration.ofSeconds(2));
  }
}
