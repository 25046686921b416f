package io.byssus.views.run;

import io.byssus.runtime.kafka.TopicReader;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.Cut;
import io.byssus.tables.cuts.CutTarget;
import io.byssus.tables.cuts.Mark;
import io.byssus.views.spec.ViewNames;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Writes the {@link Mark}s of a view between its epochs. A mark must follow all fan-outs, and the
 * wait for those delays fresh changes. So the owner waits only while readers request marks, and
 * otherwise writes one now and then, if no fan-out is open. For the thread of an {@link EpochLoop}.
 */
final class MarkWriter {
  private static final long REQUEST_EXPIRY_NANOS = Duration.ofMinutes(1).toNanos();
  private static final long UNREQUESTED_INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();

  /** How often the pagers are checked while a mark waits for them. */
  static final Duration PAGER_POLL = Duration.ofMillis(25);

  private final ViewInputs inputs;
  private final ViewNames names;
  private final Topics topics;
  private final NotificationSender sender;
  private final BooleanSupplier building;
  private final TopicPartition own;

  private long requestedUntil = System.nanoTime();
  private long checkAt = System.nanoTime();

  /** Whether the target or the documents may differ from the last mark. */
  private boolean outdated = true;

  /** The pages that this process had sent when all fan-outs had ended; -1 for a new owner. */
  private long followedPages = -1;

  /** The ends of the notifications at that time. */
  private Map<TopicPartition, Long> notified = Map.of();

  private String lastDigest = "";

  MarkWriter(
      ViewInputs inputs, Topics topics, NotificationSender sender, BooleanSupplier building) {
    this.inputs = inputs;
    this.names = inputs.names();
    this.topics = topics;
    this.sender = sender;
    this.building = building;
    own = new TopicPartition(names.topics().cuts(), 0);
  }

  /** The topic of the marks, in which the owner reads the requests. */
  String topic() {
    return own.topic();
  }

  /** The group's offset in that topic has the digest of the last mark. */
  void assign(Consumer<?, ?> consumer, Collection<TopicPartition> added) {
    outdated = true;
    followedPages = -1;
    checkAt = System.nanoTime();
    if (added.contains(own)) {
      OffsetAndMetadata committed = consumer.committed(Set.of(own)).get(own);
      lastDigest = committed == null ? "" : committed.metadata();
    }
  }

  /** Takes the requests of a poll. */
  void take(ConsumerRecords<byte[], byte[]> records) {
    if (records.records(own).stream().anyMatch(record -> !Cut.requested(record).isEmpty())) {
      requestedUntil = System.nanoTime() + REQUEST_EXPIRY_NANOS;
      // The end of the first snapshot is written outside the epochs.
      outdated = true;
    }
  }

  /** Records that the target or a document is about to change. */
  void changed() {
    outdated = true;
  }

  boolean isOutdated() {
    return outdated;
  }

  boolean isRequested() {
    return System.nanoTime() - requestedUntil < 0;
  }

  /** Whether the next epoch must wait until {@link #write} has written a mark. */
  boolean isAwaited() {
    return outdated && isRequested() && !building.getAsBoolean();
  }

  /**
   * Writes a mark if one is due and the documents are complete. The rows must be at the target, and
   * all notifications that the consumer has returned must be processed.
   */
  void write(CutTarget target, Consumer<?, ?> consumer, DocumentWriter documents) {
    if (building.getAsBoolean() || !(isAwaited() || System.nanoTime() - checkAt >= 0)) {
      return;
    }
    checkAt = System.nanoTime() + UNREQUESTED_INTERVAL_NANOS;
    if (!haveFanOutsEnded()
        || notified.entrySet().stream()
            .anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
      return;
    }
    Mark mark = target.mark(ends(names.topics().topic(names.documents())));
    if (!mark.digest().equals(lastDigest)) {
      documents.commit(
          mark.toRecord(names.topics()),
          Map.of(own, new OffsetAndMetadata(consumer.position(own), mark.digest())),
          consumer.groupMetadata());
      lastDigest = mark.digest();
    }
    outdated = false;
  }

  /** Pagers also run on other replayers, so only Kafka has their progress and notifications. */
  private boolean haveFanOutsEnded() {
    long pages = sender.pages();
    if (pages == followedPages) {
      return true;
    }
    if (inputs.spec().hasPages()
        && !TopicReader.behind(topics, names.pagers(), ends(names.topics().topic(names.pages())))
            .isEmpty()) {
      return false;
    }
    notified = ends(names.notifications());
    followedPages = pages;
    return true;
  }

  private Map<TopicPartition, Long> ends(String topic) {
    return topics.ends(Topics.partitions(topic, inputs.partitions()));
  }
}
