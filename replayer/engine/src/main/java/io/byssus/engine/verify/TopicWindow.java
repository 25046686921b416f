package io.byssus.engine.verify;

import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.runtime.Await;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.SnapshotRequests;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import io.byssus.tables.origin.DatabaseException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * A window on a table's topic. The change source is asked for a watermark: everything that the
 * database had committed by then stands before it. Once the sink's group has passed it, the mirror
 * has all of that. For one thread.
 */
public final class TopicWindow implements ChangeWindow, AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long FIRST_WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final KafkaClients kafka;
  private final ChangeTopics topics;
  private final TableName table;
  private final Consumer<String> waits;
  private final String group;
  private final TopicPartition requestsPartition;

  private final TopicReader changes;
  private final TopicReader requests;

  /** The next offset to read in each partition of the table's topic. */
  private Map<TopicPartition, Long> positions = Map.of();

  private long nextRequest;
  private UnchangedRows unchanged = new UnchangedRows(Set.of());
  private String watermark = "";

  /** The offset after the watermark in each partition in which it was found. */
  private final Map<TopicPartition, Long> watermarks = new HashMap<>();

  /**
   * A window that is still to begin.
   *
   * @param group the sink's consumer group
   * @param waits receives what is being waited for
   */
  public TopicWindow(
      KafkaClients kafka,
      ChangeTopics topics,
      TableName table,
      String group,
      Consumer<String> waits) {
    this.kafka = kafka;
    this.topics = topics;
    this.table = table;
    this.waits = waits;
    this.group = group;
    this.requestsPartition = new TopicPartition(topics.requests(), 0);
    this.changes = reader("read_committed");
    // A request may lie there before the transaction that it belongs to is known to have ended.
    this.requests = reader("read_uncommitted");
  }

  private TopicReader reader(String isolation) {
    return new TopicReader(
        kafka,
        "byssus-verification",
        TopicReader.DEFAULT_TIMEOUT,
        Map.of("isolation.level", isolation, "max.partition.fetch.bytes", 512 * 1024));
  }

  @Override
  public void begin(Set<RowKey> rows) {
    unchanged = new UnchangedRows(rows);
    positions = changes.ends(changes.partitions(topics.topic(table)));
    if (positions.isEmpty()) {
      throw new IllegalStateException("Kafka topic " + topics.topic(table) + " was not found");
    }
  }

  @Override
  public boolean awaitMirror(TableCheck table) throws DatabaseException, InterruptedException {
    waits.accept("waiting for change source " + topics.source() + " to catch up");
    watermark = UUID.randomUUID().toString();
    watermarks.clear();
    nextRequest = ask() + 1;
    long wait = FIRST_WAIT_NANOS;
    long askAgain = System.nanoTime() + wait;
    long look = System.nanoTime() + LOOK_NANOS;
    while (watermarks.size() < positions.size()) {
      Await.pause(POLL_INTERVAL);
      read();
      if (System.nanoTime() - look > 0) {
        if (!table.isThere()) {
          return false;
        }
        look = System.nanoTime() + LOOK_NANOS;
      }
      if (System.nanoTime() - askAgain > 0) {
        // A source that begins anew forgets earlier requests.
        ask();
        wait *= 2;
        askAgain = System.nanoTime() + wait;
      }
    }
    waits.accept("waiting for the sink to catch up");
    while (!changes.hasPassed(group, watermarks)) {
      Await.pause(POLL_INTERVAL);
      read();
    }
    return true;
  }

  private long ask() throws InterruptedException {
    return new SnapshotRequests(kafka)
        .add(topics, List.of(SnapshotRequest.ofWatermark(table, watermark)));
  }

  /** Reads the table's topic to its current end. */
  private void read() {
    Map<TopicPartition, Long> ends = changes.ends(positions.keySet());
    changes.read(positions, ends, this::see);
    positions = ends;
  }

  private void see(ConsumerRecord<byte[], byte[]> record) {
    try {
      TableRecord read = TableRecordReader.read(record.key(), record.value());
      unchanged.see(read);
      if (read instanceof TableRecord.Watermark mark && mark.text().equals(watermark)) {
        watermarks.putIfAbsent(
            new TopicPartition(record.topic(), record.partition()), record.offset() + 1);
      }
    } catch (IllegalArgumentException e) {
      unchanged.seeUnknown();
    }
  }

  @Override
  public Set<RowKey> end() {
    // The mirror may have shown what came behind the watermark.
    read();
    if (isSnapshotDue()) {
      unchanged.seeUnknown();
    }
    return unchanged.left();
  }

  /**
   * Whether a snapshot was asked for behind the watermark, as the source itself does for an altered
   * table: its rows are as they will be mirrored, and not as they were.
   */
  private boolean isSnapshotDue() {
    long end = requests.end(requestsPartition);
    return !requests.scan(requestsPartition, nextRequest, end, one -> !isSnapshot(one.value()));
  }

  private boolean isSnapshot(byte[] value) {
    try {
      SnapshotRequest request = SnapshotRequest.fromJson(value);
      return request.watermark().isEmpty()
          && (request.table().isEmpty() || request.table().get().equals(table));
    } catch (IllegalArgumentException e) {
      // The source passes over it, too.
      return false;
    }
  }

  @Override
  public void close() {
    try (requests) {
      changes.close();
    }
  }
}
