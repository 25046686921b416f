package io.byssus.tables.subscriptions;

import io.byssus.definitions.family.ServedGenerations;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.changes.v1.Change;
import io.byssus.proto.changes.v1.ChangeKind;
import io.byssus.proto.changes.v1.SubscribeRequest;
import io.byssus.proto.changes.v1.SubscribeResponse;
import io.byssus.proto.changes.v1.SubscriptionStart;
import io.byssus.proto.internal.v1.PartitionPosition;
import io.byssus.tables.RowKey;
import io.byssus.tables.TableName;
import io.byssus.tables.TablePatterns;
import io.byssus.tables.subscriptions.ChangeReader.ReadChange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One subscriber: reads the topics of its change source and sends what it asked for, on one thread.
 *
 * <p>When another generation comes to serve, the subscriber first gets everything that lies in the
 * topics of the earlier one, which is captured for some time still, and then the new one from its
 * beginning. Changes that it had by then are marked as replayed; it had those of a row whose place
 * in the database's log is not behind that of the last change that was sent of the row's earlier
 * partition.
 */
final class Subscription {
  private static final Logger log = LoggerFactory.getLogger(Subscription.class);
  private static final int MOST_CHANGES = 1_000;
  private static final int MOST_BYTES = 1 << 20;
  private static final Duration POLL = Duration.ofMillis(250);
  private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final SubscribeRequest request;
  private final Subscriber subscriber;
  private final ServedGenerations generations;
  private final BiFunction<SubscriptionPlace, TablePatterns, SubscribedTables> opener;
  private final Function<Set<TableName>, List<String>> warnings;
  private final TablePatterns wanted;
  private SubscriptionPlace place;
  private SubscribeResponse.Builder response = SubscribeResponse.newBuilder();
  private int bytes;
  private String sent = "";

  /** Whom changes are sent to. */
  interface Subscriber {
    /** Waits until it takes more; false where it is gone, or this process is stopping. */
    boolean awaitReady() throws InterruptedException;

    /** Waits for so long, or until it is gone. */
    void rest(Duration limit) throws InterruptedException;

    /** Sends it something. */
    void send(SubscribeResponse response);
  }

  /**
   * A subscription that is to be run.
   *
   * @param opener opens the topics of the place's generation
   * @param warnings what the subscriber is warned of, given the tables of a generation
   */
  Subscription(
      SubscribeRequest request,
      Subscriber subscriber,
      ServedGenerations generations,
      BiFunction<SubscriptionPlace, TablePatterns, SubscribedTables> opener,
      Function<Set<TableName>, List<String>> warnings) {
    this.warnings = warnings;
    this.request = request;
    this.subscriber = subscriber;
    this.generations = generations;
    this.opener = opener;
    this.wanted = new TablePatterns(request.getTablesList());
    if (!request.getCursor().isEmpty()) {
      place = SubscriptionPlace.read(request.getCursor());
    }
  }

  /**
   * Sends changes until the subscriber is gone.
   *
   * @throws ByssusException why it ends before
   */
  void run() throws InterruptedException {
    int serving = serving();
    boolean atEnd = place == null && request.getStart() == SubscriptionStart.LATEST;
    if (place == null) {
      place = new SubscriptionPlace(serving);
    }
    try {
      while (follow(atEnd)) {
        place = place.next(serving());
        atEnd = false;
      }
    } catch (KafkaException e) {
      throw new ByssusException(
          ErrorCode.LOG_UNAVAILABLE,
          "the subscription's Kafka topics cannot be read: " + e.getMessage(),
          e);
    }
  }

  private int serving() {
    return generations.of(request.getSource());
  }

  /** Returns false when the subscriber is gone, true when another generation is to be read. */
  private boolean follow(boolean atEnd) throws InterruptedException {
    try (SubscribedTables tables = opener.apply(place, wanted)) {
      response.addAllWarnings(warnings.apply(tables.look(atEnd)));
      // So that a subscriber who begins at the ends and hears nothing can go on from there.
      flush();
      long lookAt = System.nanoTime() + LOOK_NANOS;
      while (subscriber.awaitReady()) {
        for (ConsumerRecord<byte[], byte[]> record : poll(tables)) {
          add(tables.table(record), record);
          if ((response.getChangesCount() >= MOST_CHANGES || bytes >= MOST_BYTES) && !flush()) {
            return false;
          }
        }
        if (response.getChangesCount() > 0 && !flush()) {
          return false;
        }
        if (System.nanoTime() - lookAt > 0) {
          // What was read and not wanted need not be read again.
          if (!place.cursor().equals(sent) && !flush()) {
            return false;
          }
          tables.look(false);
          if (serving() != place.generation() && tables.atEnd()) {
            return true;
          }
          lookAt = System.nanoTime() + LOOK_NANOS;
        }
      }
      return false;
    }
  }

  private ConsumerRecords<byte[], byte[]> poll(SubscribedTables tables)
      throws InterruptedException {
    if (tables.isEmpty()) {
      subscriber.rest(POLL);
      return ConsumerRecords.empty();
    }
    return tables.poll(POLL);
  }

  private boolean flush() throws InterruptedException {
    if (!subscriber.awaitReady()) {
      return false;
    }
    sent = place.cursor();
    subscriber.send(response.setCursor(sent).build());
    response = SubscribeResponse.newBuilder();
    bytes = 0;
    return true;
  }

  private void add(TableName table, ConsumerRecord<byte[], byte[]> record) {
    PartitionPosition before =
        place.of(table, record.partition()).orElse(PartitionPosition.getDefaultInstance());
    ReadChange read;
    try {
      read = ChangeReader.read(record.key(), record.value());
    } catch (IllegalArgumentException e) {
      log.warn(
          "Subscription is skipping an unreadable record: topic={} offset={}",
          record.topic(),
          record.offset(),
          e);
      place.set(
          table, record.partition(), before.toBuilder().setNextOffset(record.offset() + 1).build());
      return;
    }
    CommitPosition committed = read.committed();
    var after = before.toBuilder().setNextOffset(record.offset() + 1);
    after.setAfterDeletion(record.value() != null && read.change().getKind() == ChangeKind.DELETED);
    if (!committed.equals(CommitPosition.UNKNOWN)) {
      after
          .setCommitFile(committed.file())
          .setCommitPosition(committed.position())
          .setCommitRow(committed.row());
    }
    // A deletion's tombstone is no news; one without its deletion is all that compaction has left.
    boolean news =
        read.change().getKind() != ChangeKind.CHANGE_KIND_UNSPECIFIED
            && (record.value() != null || !before.getAfterDeletion());
    if (read.change().getCommitMs() == 0) {
      read.change().setCommitMs(record.timestamp());
    }
    if (news && matches(read.row())) {
      Change change =
          read.change()
              .setTable(table.toString())
              .setGeneration(place.generation())
              .setPartition(record.partition())
              .setOffset(record.offset())
              .setReplayed(read.row().isPresent() && place.had(table, read.row().get(), committed))
              .build();
      response.addChanges(change);
      bytes += change.getSerializedSize();
    }
    place.set(table, record.partition(), after.build());
  }

  private boolean matches(Optional<RowKey> row) {
    String prefix = request.getKeyPrefix();
    return prefix.isEmpty()
        || row.isEmpty()
        || (row.get().partitionKey() + "/" + row.get().sortKey()).startsWith(prefix);
  }
}
