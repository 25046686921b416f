package io.byssus.tables.subscriptions;

import io.byssus.definitions.family.ServedGenerations;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.changes.v1.Change;
import io.byssus.proto.changes.v1.ChangeKind;
import io.byssus.proto.changes.v1.SubscribeRequest;
import io.byssus.proto.changes.v1.SubscribeResponse;
import io.byssus.proto.changes.v1.SubscriptionStart;
import io.byssus.proto.internal.v1.PartitionPosition;
import io.byssus.tables.LoggedRow;
import io.byssus.tables.TablePatterns;
import io.byssus.tables.subscriptions.ChangeReader.ReadChange;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One subscriber: reads the topics of a definition and sends the requested changes, on one thread.
 *
 * <p>At a switch or rollback, the subscriber first receives what the replaced generation has
 * written so far (see also {@link ReplacedSource}), and then the serving one from its beginning.
 * Changes that it already had are marked as replayed. Captured changes are compared by their
 * position in the database's log, and results by their time. Decision 0072 has the rules.
 */
final class Subscription {
  private static final Logger log = LoggerFactory.getLogger(Subscription.class);
  private static final int MOST_CHANGES = 1_000;
  private static final int MOST_BYTES = 1 << 20;
  private static final Duration POLL = Duration.ofMillis(250);
  private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final String GAP_ADVICE =
      " continues with a snapshot of its current rows; 'byssus describe' names the cause";

  /** Proxies close a silent stream; nginx does after 60 seconds. */
  private static final long HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(15);

  private final SubscribeRequest request;
  private final Subscriber subscriber;
  private final ServedGenerations generations;
  private final BiFunction<SubscriptionPlace, TablePatterns, SubscribedTables> opener;
  private final Function<Set<TableName>, List<String>> warnings;
  private final Optional<DerivedSource> derived;
  private final Clock clock;
  private final TablePatterns wanted;
  private SubscriptionPlace place;
  private SubscribeResponse.Builder response = SubscribeResponse.newBuilder();
  private int bytes;
  private String sent = "";
  private long sentAt;
  private boolean awaitsSource;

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
   * @param derived present if the request's only table is that of this definition
   */
  Subscription(
      SubscribeRequest request,
      Subscriber subscriber,
      ServedGenerations generations,
      BiFunction<SubscriptionPlace, TablePatterns, SubscribedTables> opener,
      Function<Set<TableName>, List<String>> warnings,
      Optional<DerivedSource> derived,
      Clock clock) {
    this.derived = derived;
    this.clock = clock;
    this.warnings = warnings;
    this.request = request;
    this.subscriber = subscriber;
    this.generations = generations;
    this.opener = opener;
    this.wanted = new TablePatterns(request.getTablesList());
    if (!request.getCursor().isEmpty()) {
      place = SubscriptionPlace.read(request.getCursor());
      if (derived.isPresent() && !request.getTablesList().containsAll(place.tables())) {
        throw ByssusException.invalid("cursor", "belongs to another table; omit it to start again");
      }
    }
  }

  /**
   * Sends changes until the subscriber is gone.
   *
   * @throws ByssusException why it ends before
   */
  void run() throws InterruptedException {
    derived.ifPresent(DerivedSource::requireTable);
    // The end of an incomplete first load is no place to start: its rest would look like events.
    boolean atEnd =
        place == null
            && request.getStart() == SubscriptionStart.LATEST
            && derived.filter(DerivedSource::isBuilding).isEmpty();
    boolean switched =
        place != null && !derived.map(of -> of.hasTable(place.generation())).orElse(true);
    int serving = serving();
    if (place == null) {
      place = new SubscriptionPlace(serving);
    } else if (switched) {
      place = place.next(serving, clock.millis());
    }
    try {
      while (follow(atEnd ? this::atEnd : this::atBeginning, switched)) {
        derived.ifPresent(DerivedSource::requireTable);
        place = place.next(serving(), clock.millis());
        atEnd = false;
        switched = true;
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

  private PartitionPosition atEnd(long beginning, long end) {
    return PartitionPosition.newBuilder()
        .setNextOffset(end)
        .setKnownUntilMs(clock.millis())
        .build();
  }

  private PartitionPosition atBeginning(long beginning, long end) {
    // If retention has removed records, the end-of-snapshot may be among them.
    long firstLoadEnd = beginning > 0 ? end : Long.MAX_VALUE;
    return PartitionPosition.newBuilder()
        .setNextOffset(beginning)
        .setHistoryEnd(end)
        .setFirstLoadEnd(derived.isPresent() ? firstLoadEnd : 0)
        .build();
  }

  /** Returns false when the subscriber is gone, true when another generation is to be read. */
  private boolean follow(SubscribedTables.Start start, boolean switched)
      throws InterruptedException {
    try (SubscribedTables tables = opener.apply(place, wanted)) {
      response.addAllWarnings(warnings.apply(tables.look(start)));
      if (switched && derived.isEmpty()) {
        place.droppedTables().stream()
            .filter(wanted::match)
            .forEach(table -> addEndOfSnapshot(table.toString(), 0, 0));
      }
      // So that a subscriber who begins at the ends and hears nothing can go on from there.
      flush();
      Optional<Map<TopicPartition, Long>> handover = handover(tables, Optional.empty());
      long lookAt = System.nanoTime() + LOOK_NANOS;
      var ends =
          Optional.of(tables).filter(any -> request.getCatchUp()).map(SubscribedTables::ends);
      while (subscriber.awaitReady()) {
        if (!awaitsSource && handover.isEmpty() && ends.filter(tables::reached).isPresent()) {
          response.setCaughtUp(true);
          flush();
          return false;
        }
        for (ConsumerRecord<byte[], byte[]> record : poll(tables)) {
          add(tables, record);
          if ((response.getChangesCount() >= MOST_CHANGES || bytes >= MOST_BYTES) && !flush()) {
            return false;
          }
        }
        if (response.getChangesCount() + response.getWarningsCount() > 0 && !flush()) {
          return false;
        }
        if (derived.isPresent()) {
          tables.forEachUnendedLoad(this::endFirstLoad);
          if (response.getChangesCount() > 0 && !flush()) {
            return false;
          }
        }
        if (handover.filter(tables::reached).isPresent()) {
          if (serving() != place.generation()) {
            tables
                .source()
                .flatMap(old -> old.warning(clock.millis()))
                .ifPresent(response::addWarnings);
            return true;
          }
          handover = Optional.empty();
        }
        if (System.nanoTime() - lookAt > 0) {
          // What was read and not wanted need not be read again.
          boolean due =
              !place.cursor().equals(sent) || System.nanoTime() - sentAt > HEARTBEAT_NANOS;
          if (due && !flush()) {
            return false;
          }
          tables.look(this::atBeginning);
          handover = handover(tables, handover);
          lookAt = System.nanoTime() + (awaitsSource ? LOOK_NANOS / 3 : LOOK_NANOS);
        }
      }
      return false;
    }
  }

  /**
   * The offsets at which to leave a generation that no longer serves. They are fixed once, because
   * it keeps running, and a subscriber of a busy table never reaches its current end.
   */
  private Optional<Map<TopicPartition, Long>> handover(
      SubscribedTables tables, Optional<Map<TopicPartition, Long>> fixed) {
    int serving = serving();
    if (serving == place.generation()) {
      tables.source().ifPresent(ReplacedSource::reset);
    }
    // An earlier generation has kept running, and so has every change of this one.
    awaitsSource =
        serving > place.generation() && tables.source().filter(old -> !old.mayLeave()).isPresent();
    if (serving == place.generation() || awaitsSource) {
      return Optional.empty();
    }
    // This also fails if the topics were deleted meanwhile, so that the subscriber resumes.
    Map<TopicPartition, Long> ends = tables.ends();
    return Optional.of(fixed.orElse(ends));
  }

  private void endFirstLoad(TableName table, int partition) {
    PartitionPosition at = place.of(table, partition).orElseThrow();
    addEndOfSnapshot(name(table), partition, Math.max(0, at.getNextOffset() - 1));
    place.set(table, partition, at.toBuilder().clearFirstLoadEnd().build());
  }

  /** Lets a copy remove the rows of other generations, if the topics have no record for that. */
  private void addEndOfSnapshot(String table, int partition, long offset) {
    response
        .addChangesBuilder()
        .setKind(ChangeKind.SNAPSHOT_ENDED)
        .setTable(table)
        .setCommitMs(clock.millis())
        .setGeneration(place.generation())
        .setPartition(partition)
        .setOffset(offset);
  }

  private String name(TableName table) {
    return derived.map(source -> source.definition().table()).orElseGet(table::toString);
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
    sentAt = System.nanoTime();
    subscriber.send(response.setCursor(sent).build());
    response = SubscribeResponse.newBuilder();
    bytes = 0;
    return true;
  }

  private void add(SubscribedTables tables, ConsumerRecord<byte[], byte[]> record) {
    TableName table = tables.table(record);
    PartitionPosition before =
        place.of(table, record.partition()).orElse(PartitionPosition.getDefaultInstance());
    ReadChange read;
    try {
      read = ChangeReader.read(record.key(), record.value(), request.getCatchUp());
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

    if (record.partition() == 0) {
      read.gap().ifPresent(gap -> response.addWarnings(gap + ": " + name(table) + GAP_ADVICE));
    }
    CommitPosition committed = read.committed();
    var after = before.toBuilder().setNextOffset(record.offset() + 1);
    after.setAfterDeletion(
        record.value() != null
            && read.change().getKind() == ChangeKind.DELETED
            && !LoggedRow.isIn(record.value()));
    // A deletion's tombstone is no news; one without its deletion is all that compaction has left.
    boolean news =
        read.change().getKind() != ChangeKind.CHANGE_KIND_UNSPECIFIED
            && (record.value() != null || !before.getAfterDeletion());
    if (read.change().getCommitMs() == 0) {
      read.change().setCommitMs(record.timestamp());
    }
    committed.addTo(after, read.change().getCommitMs());
    if (derived.isPresent()) {
      markFirstLoad(read, record, after);
    } else if (read.isLogged()) {
      tables.source().ifPresent(source -> source.read(read.change().getCommitMs()));
    }
    if (news && matches(read.row())) {
      boolean history = record.offset() < before.getHistoryEnd();
      long timeMs = read.change().getCommitMs();
      boolean replayed =
          read.row()
              .filter(
                  row ->
                      place.had(table, row, committed, timeMs)
                          || (history && place.passed(table, row, timeMs)))
              .isPresent();
      Change change =
          read.change()
              .setTable(name(table))
              .setGeneration(place.generation())
              .setPartition(record.partition())
              .setOffset(record.offset())
              .setReplayed(replayed)
              .build();
      response.addChanges(change);
      bytes += change.getSerializedSize();
    }
    place.set(table, record.partition(), after.build());
  }

  /** Results carry no snapshot mark and no log position, so both follow from the topic. */
  private static void markFirstLoad(
      ReadChange read, ConsumerRecord<byte[], byte[]> record, PartitionPosition.Builder position) {
    boolean loading = record.offset() < position.getFirstLoadEnd();
    if (read.change().getKind() == ChangeKind.SNAPSHOT_ENDED) {
      position.clearFirstLoadEnd();
    } else if (loading) {
      read.change().setSnapshot(true);
    }
    if (loading || read.row().isPresent()) {
      position.setKnownUntilMs(Math.max(position.getKnownUntilMs(), read.change().getCommitMs()));
    }
  }

  private boolean matches(Optional<RowKey> row) {
    String prefix = request.getKeyPrefix();
    return prefix.isEmpty()
        || row.isEmpty()
        || (row.get().partitionKey() + "/" + row.get().sortKey()).startsWith(prefix);
  }
}
