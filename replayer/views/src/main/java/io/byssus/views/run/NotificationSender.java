package io.byssus.views.run;

import io.byssus.expressions.JsonValues;
import io.byssus.keys.RowKey;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.DocumentNotifications;
import io.byssus.views.pipeline.Affected;
import io.byssus.views.pipeline.Notifications;
import io.byssus.views.pipeline.ReferencePage;
import io.byssus.views.spec.ViewNames;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/** Writes notifications, and references that are still to be followed, into their topics. */
public final class NotificationSender implements Notifications, AutoCloseable {
  /** Compaction must not take it for a deletion. */
  private static final byte[] NOTIFIED = new byte[0];

  /** The document is written even if it has not changed. */
  private static final byte[] FORCED = DocumentNotifications.forced();

  private static final byte[] PAGE = "{\"after\":{}}".getBytes(StandardCharsets.UTF_8);

  private final Producer<byte[], byte[]> producer;
  private final String notifications;
  private final String pages;
  private final int partitions;
  private final AtomicLongArray ends;
  private final AtomicLong sentPages = new AtomicLong();

  /**
   * @param partitions of either topic
   */
  public NotificationSender(KafkaClients kafka, ViewNames names, int partitions) {
    this.producer =
        kafka.producer(
            names.prefix() + "notifications", Map.of("batch.size", 1 << 16, "linger.ms", 50));
    this.notifications = names.notifications();
    this.pages = names.topics().topic(names.pages());
    this.partitions = partitions;
    this.ends = new AtomicLongArray(partitions);
  }

  @Override
  public void send(Affected affected) {
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    for (RowKey document : affected.documents()) {
      sent.add(send(notifications, document, DocumentRecords.key(document), NOTIFIED));
    }
    for (ReferencePage page : affected.pages()) {
      sentPages.incrementAndGet();
      sent.add(send(pages, page.row(), key(page), PAGE));
    }
    await(sent);
  }

  /** Has documents written anew, whatever was written before; returns when that is durable. */
  public void force(Collection<RowKey> documents) {
    await(
        documents.stream()
            .map(id -> send(notifications, id, DocumentRecords.key(id), FORCED))
            .toList());
  }

  /** The producer, which other tasks of the view may share. */
  Producer<byte[], byte[]> producer() {
    return producer;
  }

  /** Whether a notification is one of {@link #force}. */
  static boolean isForced(byte[] value) {
    return Arrays.equals(value, FORCED);
  }

  private void await(List<Future<RecordMetadata>> sent) {
    if (!sent.isEmpty()) {
      producer.flush();
    }
    for (Future<RecordMetadata> one : sent) {
      RecordMetadata written = Topics.get(one, "queue documents for recomputation");
      if (written.topic().equals(notifications)) {
        ends.accumulateAndGet(written.partition(), written.offset() + 1, Math::max);
      }
    }
  }

  /** The offset after the last notification that this sender has written to a partition, or 0. */
  long end(TopicPartition partition) {
    return ends.get(partition.partition());
  }

  /** How many pages this sender has written. */
  long pages() {
    return sentPages.get();
  }

  private Future<RecordMetadata> send(String topic, RowKey row, byte[] key, byte[] value) {
    return producer.send(new ProducerRecord<>(topic, row.partition(partitions), key, value));
  }

  /** Everything that tells pages apart stands in the key, of which one record is kept. */
  private static byte[] key(ReferencePage page) {
    Map<String, Object> columns = new LinkedHashMap<>();
    columns.put("node", (long) page.node());
    columns.put("row", page.row().partitionKey());
    columns.put("more", page.row().sortKey());
    columns.put("after", page.after());
    return JsonValues.write(columns);
  }

  /** Reads the key of a page's record. */
  static ReferencePage page(byte[] key) {
    Map<String, Object> columns = JsonValues.readObject(key);
    return new ReferencePage(
        ((Long) columns.get("node")).intValue(),
        new RowKey((String) columns.get("row"), (String) columns.get("more")),
        (String) columns.get("after"));
  }

  @Override
  public void close() {
    producer.close(java.time.Duration.ofSeconds(2));
  }
}
