package io.byssus.changes.source;

import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.source.TopicRecords.Position;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.tables.SnapshotRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the requests for snapshots, from the first one on that was not carried out. For one thread.
 */
final class RequestReader implements AutoCloseable {
  /** A request, the offset after it, and the key of its record; empty for a user's request. */
  record Read(SnapshotRequest request, long next, String key) {}

  /** Marks a request in the record's key, because earlier releases reject unknown fields. */
  static final String CASCADE = "cascade";

  /** Marks the other requests that the source itself has written. */
  static final String OWN = "own";

  /**
   * Marks the requests that replace one for all tables. Earlier releases treat them as a user's.
   */
  static final String ALL = "all";

  private static final Logger log = LoggerFactory.getLogger(RequestReader.class);
  private static final String NEXT_REQUEST = "next_request";
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final KafkaClients kafka;
  private final Map<String, Object> settings;
  private final KafkaConsumer<byte[], byte[]> consumer;
  private final TopicPartition partition;
  private long lookedAt;
  private long position;

  /** The position from which a new task of a stream reads the requests. */
  static Position mark(Map<String, ?> stream, long next) {
    return new Position(key(stream), Map.of(NEXT_REQUEST, next));
  }

  /** Reads a {@link #mark}, which release 262c6f7 stored with the key's fields in either order. */
  static long marked(Map<String, ?> stream, OffsetStorageReader offsets) {
    return Stream.of(key(stream), key(stream).descendingMap())
        .map(offsets::offset)
        .mapToLong(handled -> handled == null ? 0 : (Long) handled.get(NEXT_REQUEST))
        .max()
        .orElseThrow();
  }

  private static NavigableMap<String, Object> key(Map<String, ?> stream) {
    return ChangeStream.partition(stream, "requests", "snapshots");
  }

  RequestReader(KafkaClients kafka, Map<String, Object> settings, String topic) {
    this.kafka = kafka;
    this.settings = settings;
    consumer = kafka.consumer(topic, settings);
    partition = new TopicPartition(topic, 0);
    consumer.assign(List.of(partition));
  }

  /** Returns the existing requests from an offset on. {@link #poll} continues after them. */
  List<Read> from(long offset) {
    List<Read> all = new ArrayList<>();
    try (var reader =
        new TopicReader(kafka, partition + ".backlog", TopicReader.DEFAULT_TIMEOUT, settings)) {
      long end = reader.end(partition);
      reader.read(partition, offset, end, record -> parse(record, all));
      position = Math.max(offset, end);
    }
    consumer.seek(partition, position);
    return all;
  }

  /** Requests that have come; looks every now and then. */
  List<Read> poll() {
    List<Read> news = new ArrayList<>();
    if (System.nanoTime() - lookedAt > PAUSE_NANOS) {
      lookedAt = System.nanoTime();
      ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ZERO);
      records.nextOffsets().values().forEach(next -> position = next.offset());
      records.forEach(record -> parse(record, news));
    }
    return news;
  }

  /** All requests before this offset have been returned. */
  long position() {
    return position;
  }

  private void parse(ConsumerRecord<byte[], byte[]> record, List<Read> requests) {
    try {
      String key = record.key() == null ? "" : new String(record.key(), StandardCharsets.UTF_8);
      requests.add(new Read(SnapshotRequest.fromJson(record.value()), record.offset() + 1, key));
    } catch (IllegalArgumentException e) {
      log.warn(
          "Skipping an invalid snapshot request in {} at offset {}: {}",
          partition,
          record.offset(),
          e.getMessage());
    }
  }

  @Override
  public void close() {
    consumer.close();
  }
}
