package io.byssus.engine.letters;

import io.byssus.clustermap.Threads;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.runtime.kafka.Topics;
import io.byssus.wal.DeadLetterAppender;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Dead letters in a topic, which is created with the first of them. */
public final class DeadLetterTopic implements DeadLetters {
  private static final Logger log = LoggerFactory.getLogger(DeadLetterTopic.class);

  /** Not compacted, because a replay deletes records from the beginning. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "cleanup.policy", "delete", "retention.ms", "-1", "max.message.bytes", "" + (16 << 20));

  private final ReplayerContext context;
  private final String topic;
  private final Runnable counted;
  private final LongAdder count = new LongAdder();

  // Guarded by this. Most sinks never have a dead letter.
  private CompletableFuture<DeadLetterAppender> appender;

  /**
   * Does not connect to Kafka yet.
   *
   * @param counted called with each dead letter
   */
  public DeadLetterTopic(ReplayerContext context, String topic, Runnable counted) {
    this.context = context;
    this.topic = topic;
    this.counted = counted;
  }

  /** Returns the counter that all generations of a sink share. */
  public static Counter counter(MeterRegistry registry, String sink) {
    return Counter.builder("byssus.sink.dead.letters")
        .description("Changes that a sink kept as dead letters")
        .tag("sink", sink)
        .register(registry);
  }

  @Override
  public CompletableFuture<Void> append(ConsumerRecord<byte[], byte[]> record, String why) {
    return appender()
        .thenCompose(open -> open.append(record, why))
        .thenRun(
            () -> {
              count.increment();
              counted.run();
              log.warn(
                  "Failed to write a record to its target, so it was moved to dead-letter topic {}."
                      + " The record is from {}, offset {}: {}",
                  topic,
                  record.topic() + "-" + record.partition(),
                  record.offset(),
                  why);
            });
  }

  /** How many dead letters this process has written. */
  public long count() {
    return count.sum();
  }

  /** Shared by all; opened again where that failed. */
  private synchronized CompletableFuture<DeadLetterAppender> appender() {
    if (appender == null || appender.isCompletedExceptionally()) {
      appender = CompletableFuture.supplyAsync(this::open, task -> Threads.start(topic, task));
    }
    return appender;
  }

  private DeadLetterAppender open() {
    try (Topics topics = context.kafka().topics(context.clusterName())) {
      topics.create(topic, 1, SETTINGS);
    }
    return new DeadLetterAppender(context.kafka(), topic);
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
