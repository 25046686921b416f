package io.byssus.views.run;

import com.google.common.base.Throwables;
import io.byssus.keys.RowKey;
import io.byssus.views.pipeline.DocumentBuilder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Computes the documents of one epoch after another. {@link #hasWork}, {@link #compute} and {@link
 * #isFinished} require that the epoch's rows are indexed. For the thread of an {@link EpochLoop}.
 */
final class EpochDocuments {
  /** Fewer documents do not justify another thread's reads and Kafka transaction. */
  private static final int MIN_SHARE = 1_000;

  private final Consumer<?, ?> consumer;
  private final DocumentWriter documents;
  private final EpochLoop.Parts parts;

  /** The ends of the epoch's notifications, from when its rows are indexed until it ends. */
  private final Map<TopicPartition, Long> notified = new HashMap<>();

  private boolean computing;

  EpochDocuments(Consumer<?, ?> consumer, DocumentWriter documents, EpochLoop.Parts parts) {
    this.consumer = consumer;
    this.documents = documents;
    this.parts = parts;
  }

  /** Ends the epoch. Documents that are left belong to the next one. */
  void reset() {
    computing = false;
    notified.clear();
  }

  /** Whether only some of the collected documents are written. */
  boolean isComputing() {
    return computing;
  }

  /** Whether documents should be computed before more notifications are read. */
  boolean hasWork() {
    return (hasReadAll() || computing || documents.isFull()) && documents.size() > 0;
  }

  /** Whether the documents of all rows of the epoch are written, except those of fan-outs. */
  boolean isFinished() {
    return hasReadAll() && !computing;
  }

  private boolean hasReadAll() {
    if (notified.isEmpty()) {
      parts.cache().enable();
      documents.partitions().forEach(p -> notified.put(p, parts.sender().end(p)));
    }
    return notified.entrySet().stream()
        .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
  }

  /**
   * Computes some documents. Returns only when no builder is reading rows, also after a failure.
   */
  void compute() throws InterruptedException, ExecutionException {
    computing = true;
    List<DocumentBuilder> builders = parts.builders();
    List<RowKey> ids = documents.next(DocumentWriter.BATCH * builders.size());
    int shares = Math.max(1, Math.min(builders.size(), ids.size() / MIN_SHARE));
    ConsumerGroupMetadata group = consumer.groupMetadata();
    List<Callable<Object>> tasks = new ArrayList<>();
    for (int i = 0; i < shares; i++) {
      DocumentBuilder builder = builders.get(i);
      List<RowKey> share = ids.subList(i * ids.size() / shares, (i + 1) * ids.size() / shares);
      tasks.add(
          () -> {
            builder.build(share, part -> documents.commit(part, group));
            return null;
          });
    }
    for (Future<Object> task : parts.threads().invokeAll(tasks)) {
      try {
        task.get();
      } catch (ExecutionException e) {
        Throwables.throwIfUnchecked(e.getCause());
        throw e;
      }
    }
    computing = documents.size() > 0;
  }
}
