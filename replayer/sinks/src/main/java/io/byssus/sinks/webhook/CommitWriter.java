package io.byssus.sinks.webhook;

import com.google.protobuf.ByteString;
import io.byssus.engine.OffsetBackup;
import io.byssus.engine.streams.StreamsSettings;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.sinks.delivery.Commit;
import io.byssus.sinks.delivery.Cursor;
import io.byssus.tables.ControlRecords;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Writes cursors and results in one transaction, which the sending group fences. A cursor is the
 * metadata of the group's offset in the topic of replays.
 */
final class CommitWriter implements AutoCloseable {
  private static final ByteString BEFORE = ByteString.copyFromUtf8("{\"op\":\"u\",\"after\":");
  private static final ByteString AFTER = ByteString.copyFromUtf8("}");
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  private final SenderPlan plan;
  private final OffsetBackup backup;
  private final Producer<byte[], byte[]> producer;
  private boolean initialized;

  CommitWriter(SenderPlan plan, OffsetBackup backup, KafkaClients kafka) {
    this.plan = plan;
    this.backup = backup;
    this.producer =
        kafka.transactionalProducer(
            plan.group(), Map.of("max.request.size", StreamsSettings.MOST_RECORD_BYTES));
  }

  /** After a failure, this writer must be closed. */
  void write(List<Commit> commits, ConsumerGroupMetadata group) {
    if (!initialized) {
      producer.initTransactions();
      initialized = true;
    }
    Map<TopicPartition, OffsetAndMetadata> cursors = new HashMap<>();
    Map<TopicPartition, OffsetAndMetadata> progress = new HashMap<>();
    producer.beginTransaction();
    for (Commit commit : commits) {
      Cursor cursor = commit.cursor();
      int partition = commit.partition();
      cursors.put(
          new TopicPartition(plan.replays(), partition),
          new OffsetAndMetadata(cursor.replayed(), cursor.encode()));
      if (plan.spec().store()) {
        writeResults(commit);
        // For the clocks of the definitions that read the results.
        progress.put(
            new TopicPartition(plan.names().changes(plan.generation()), partition),
            new OffsetAndMetadata(cursor.offset()));
      }
    }
    backup.records(group.groupId(), cursors).forEach(this::send);
    progress.putAll(cursors);
    producer.sendOffsetsToTransaction(progress, group);
    producer.commitTransaction();
  }

  private void writeResults(Commit commit) {
    String topic = plan.names().resultTopic(plan.generation());
    for (Commit.Result result : commit.results()) {
      ByteString row = result.response();
      byte[] value = row.isEmpty() ? null : BEFORE.concat(row).concat(AFTER).toByteArray();
      send(
          new ProducerRecord<>(
              topic, commit.partition(), result.timeMs(), result.key().toByteArray(), value));
    }
    if (commit.endsLoad()) {
      send(
          new ProducerRecord<>(
              topic,
              commit.partition(),
              ControlRecords.endOfSnapshotKey(List.of()),
              ControlRecords.endOfSnapshot(0, List.of())));
    }
  }

  private void send(ProducerRecord<byte[], byte[]> record) {
    // If the send fails, so does the commit.
    var _ = producer.send(record);
  }

  @Override
  public void close() {
    producer.close(CLOSE_TIMEOUT);
  }
}
