package io.byssus.changes.source;

import io.byssus.tables.SnapshotRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the requests for snapshots, from the first one on that was not carried out. For one thread.
 */
final class RequestReader implements AutoCloseable {
  /** A request, the offset after it, and whether its record has the key {@link #CASCADE}. */
  record Read(SnapshotRequest request, long next, boolean cascade) {}

  /** Marks a request in the record's key, because earlier releases reject unknown fields. */
  static final String CASCADE = "cascade";

  private static final Logger log = LoggerFactory.getLogger(RequestReader.class);
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final Duration FIRST_LOOK = Duration.ofSeconds(10);

  private final KafkaConsumer<byte[], byte[]> consumer;
  private final TopicPartition partition;
  private long lookedAt;

  /** Takes ownership of the consumer. */
  RequestReader(KafkaConsumer<byte[], byte[]> consumer, String topic, long from) {
    this.consumer = consumer;
    partition = new TopicPartition(topic, 0);
    consumer.assign(List.of(partition));
    consumer.seek(partition, from);
  }

  /** The requests that lie there now. */
  List<Read> all() {
    long end = consumer.endOffsets(List.of(partition), FIRST_LOOK).get(partition);
    List<Read> all = new ArrayList<>();
    while (consumer.position(partition, FIRST_LOOK) < end) {
      read(FIRST_LOOK, all);
    }
    return all;
  }

  /** Requests that have come; looks every now and then. */
  List<Read> poll() {
    List<Read> news = new ArrayList<>();
    if (System.nanoTime() - lookedAt > PAUSE_NANOS) {
      lookedAt = System.nanoTime();
      read(Duration.ZERO, news);
    }
    return news;
  }

  private void read(Duration limit, List<Read> requests) {
    for (ConsumerRecord<byte[], byte[]> record : consumer.poll(limit)) {
      try {
        boolean cascade = Arrays.equals(record.key(), CASCADE.getBytes(StandardCharsets.UTF_8));
        requests.add(
            new Read(SnapshotRequest.fromJson(record.value()), record.offset() + 1, cascade));
      } catch (IllegalArgumentException e) {
        log.warn(
            "Skipping an invalid snapshot request in {} at offset {}: {}",
            partition,
            record.offset(),
            e.getMessage());
      }
    }
  }

  @Override
  public void close() {
    consumer.close();
  }
}
