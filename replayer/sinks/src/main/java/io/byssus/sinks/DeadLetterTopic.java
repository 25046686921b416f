package io.byssus.sinks;

import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.wal.DeadLetterAppender;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicExistsException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Dead letters in a topic, which is created with the first of them. */
final class DeadLetterTopic implements DeadLetters {
  private static final Logger log = LoggerFactory.getLogger(DeadLetterTopic.class);

  private final KafkaClients kafka;
  private final String topic;
  private final Runnable counted;

  // Guarded by this. Most sinks never have a dead letter.
  private CompletableFuture<DeadLetterAppender> appender;

  /**
   * @param counted called with each dead letter
   */
  DeadLetterTopic(KafkaClients kafka, String topic, Runnable counted) {
    this.kafka = kafka;
    this.topic = topic;
    this.counted = counted;
  }

  @Override
  public CompletableFuture<Void> append(ConsumerRecord<byte[], byte[]> record, String why) {
    return appender()
        .thenCompose(open -> open.append(record, why))
        .thenRun(
            () -> {
              counted.run();
              log.warn(
                  "a record was not carried, and is kept in {}: {} offset {}: {}",
                  topic,
                  record.topic() + "-" + record.partition(),
                  record.offset(),
                  why);
            });
  }

  /** Shared by all; opened again where that failed. */
  private synchronized CompletableFuture<DeadLetterAppender> appender() {
    if (appender == null || appender.isCompletedExceptionally()) {
      appender = create().thenApply(created -> new DeadLetterAppender(kafka, topic));
    }
    return appender;
  }

  private CompletableFuture<Void> create() {
    Admin admin = Admin.create(kafka.with(Map.of("client.id", "byssus-dead-letters")));
    NewTopic wanted =
        new NewTopic(topic, Optional.of(1), Optional.empty())
            .configs(
                Map.of(
                    // A replay deletes from the beginning on.
                    "cleanup.policy",
                    "delete",
                    "retention.ms",
                    "-1",
                    "max.message.bytes",
                    "" + (16 << 20)));
    return future(admin.createTopics(List.of(wanted)).all())
        .exceptionallyCompose(
            e ->
                e instanceof TopicExistsException
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedFuture(e))
        .thenCompose(
            // A producer that begins before the brokers hold the partition may lose records.
            created ->
                future(
                    admin
                        .listOffsets(Map.of(new TopicPartition(topic, 0), OffsetSpec.latest()))
                        .all()))
        .<Void>thenApply(known -> null)
        .whenComplete((done, failure) -> admin.close(Duration.ZERO));
  }

  private static <T> CompletableFuture<T> future(KafkaFuture<T> kafkas) {
    return kafkas.toCompletionStage().toCompletableFuture();
  }

  @Override
  public synchronized void close() {
    if (appender != null) {
      appender = appender.whenComplete((open, failure) -> close(open));
    }
  }

  private static void close(DeadLetterAppender open) {
    if (open != null) {
      open.close();
    }
  }
}
