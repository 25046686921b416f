package io.byssus.views.run;

import com.google.common.io.Closer;
import io.byssus.client.ByssusClientException;
import io.byssus.definitions.family.NextWork;
import io.byssus.definitions.family.WorkTopics;
import io.byssus.engine.GroupLoop;
import io.byssus.engine.feed.SinkFeed;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.cuts.CutTarget;
import io.byssus.views.pipeline.CachingRowStore;
import io.byssus.views.pipeline.DocumentBuilder;
import io.byssus.views.spec.ViewNames;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a view with {@code atomicity: transaction}. One member of the group, the <em>owner</em>, has
 * all partitions. In each <em>epoch</em> it commits a target cut for its inputs, indexes exactly
 * the rows before it, and only then computes documents. See decision 0079. Owns one thread.
 */
final class EpochLoop implements ViewWorker {
  private static final Logger log = LoggerFactory.getLogger(EpochLoop.class);
  private static final Duration IDLE_POLL = Duration.ofMillis(500);
  private static final Duration INDEXING_POLL = Duration.ofMillis(5);
  private static final long REFRESH_NANOS = Duration.ofSeconds(2).toNanos();

  /** A resumed partition is fetched only after the broker has answered the current fetch. */
  private static final int FETCH_WAIT_MILLIS = 100;

  /** Each partition can hold this many records beyond its cut, whatever the budget. */
  private static final int POLL_RECORDS = 500;

  private static final int MAX_POLLS_AHEAD = 8;

  /** Without documents to write, a consumer clears its predecessor's error after this time. */
  private static final long RECOVERED_NANOS = Duration.ofSeconds(20).toNanos();

  private final KafkaClients kafka;
  private final ViewNames names;
  private final EpochInputs inputs;
  private final Optional<MarkWriter> marks;
  private final List<TopicPartition> inputMarks;
  private final Parts parts;
  private final ServiceLoop loop;
  private volatile boolean leads;
  private volatile List<String> heldBy = List.of();

  /** While the view's last mark is current: how far the marks of its inputs have been read. */
  private volatile Optional<Map<TopicPartition, Long>> settledAt = Optional.empty();

  /** The collaborators. {@code threads} runs the builders concurrently. */
  record Parts(
      CachingRowStore cache,
      IndexQueue indexer,
      NotificationSender sender,
      List<DocumentBuilder> builders,
      Supplier<DocumentWriter> writers,
      ExecutorService threads) {}

  EpochLoop(
      KafkaClients kafka,
      ViewNames names,
      EpochInputs inputs,
      Optional<MarkWriter> marks,
      Parts parts) {
    this.kafka = kafka;
    this.names = names;
    this.inputs = inputs;
    this.marks = marks;
    inputMarks = inputs.queue().marks();
    this.parts = parts;
    loop =
        new GroupLoop(kafka, names.workers(), names.workers(), OwnerAssignor.class)
            .with("fetch.max.wait.ms", FETCH_WAIT_MILLIS)
            .with("max.poll.records", POLL_RECORDS)
            .build(Session::new);
  }

  @Override
  public void start() {
    loop.start();
  }

  @Override
  public String problem() {
    return loop.lastError();
  }

  @Override
  public boolean leads() {
    return leads;
  }

  @Override
  public List<String> heldBy() {
    return heldBy;
  }

  /** A mark of an input is work even if no result has changed, because it has new roots. */
  @Override
  public void addTo(WorkTopics work) {
    inputMarks.forEach(partition -> work.watch(partition.topic()));
  }

  @Override
  public NextWork nextWork(Topics topics) {
    if (marks.isEmpty() || !leads) {
      return NextWork.elsewhereIf(marks.isPresent());
    }
    Map<TopicPartition, Long> ends = inputMarks.isEmpty() ? Map.of() : topics.ends(inputMarks);
    return NextWork.nowIf(!settledAt.equals(Optional.of(ends)));
  }

  @Override
  public void close() {
    loop.close();
  }

  /** The state of one consumer. Each rebalance revokes all partitions, and so ends the epoch. */
  private final class Session implements GroupLoop.Session {
    private final Consumer<byte[], byte[]> consumer;
    private final Producer<byte[], byte[]> producer;
    private final DocumentWriter documents;

    private final EpochDocuments epoch;
    private final long startedAt = System.nanoTime();

    private long refreshAt = System.nanoTime();

    /** Whether the epoch has computed documents. */
    private boolean computed;

    /** Empty until all exist, so that all members subscribe to the same ones. */
    private Set<String> topics = Set.of();

    Session(Consumer<byte[], byte[]> consumer, Closer clients) {
      this.consumer = consumer;
      producer =
          clients.register(kafka.producer(names.workers(), SinkFeed.KAFKA_TIMEOUT, Map.of()));
      documents = parts.writers.get();
      clients.register(documents::close);
      clients.register(this::ended);
      documents.connect();
      inputs.feeds().forEach(feed -> feed.attach(consumer, producer::send));
      epoch = new EpochDocuments(consumer, documents, parts);
    }

    private void ended() {
      leads = false;
      parts.cache.disable();
      heldBy = List.of();
    }

    @Override
    public void step() throws InterruptedException, ExecutionException {
      poll(pollTimeout());
      try {
        if (leads) {
          inputs.request(producer);
        }
        boolean due =
            System.nanoTime() - refreshAt >= 0
                || inputs.feeds().stream().anyMatch(SinkFeed::mayBeReady);
        if (due) {
          refresh();
        }
        boolean ended = leads && inputs.queue().hasTarget() && finishEpoch() && mark();
        if (ended && computed) {
          readAhead();
        }
        if (leads && (ended || !inputs.queue().hasTarget())) {
          startEpoch();
        } else if (leads && due) {
          commit(Map.of());
        }
        updateSettled();
        if (!epoch.isComputing() && System.nanoTime() - startedAt > RECOVERED_NANOS) {
          loop.succeeded();
        }
      } catch (RebalanceInProgressException | CommitFailedException e) {
        log.info("View {} interrupts an epoch for a rebalance: {}", names.view(), e.toString());
      } catch (ByssusClientException e) {
        // Such as a server that lags. The remaining documents are computed again.
        loop.failed(e);
      }
    }

    @Override
    public Set<String> topics() {
      if (topics.isEmpty()) {
        Set<String> existing = consumer.listTopics(SinkFeed.KAFKA_TIMEOUT).keySet();
        inputs.requestTopics(producer, existing);
        Set<String> wanted = new HashSet<>(inputs.topics().toList());
        wanted.add(names.notifications());
        marks.ifPresent(writer -> wanted.add(writer.topic()));
        if (existing.containsAll(wanted)) {
          topics = wanted;
        } else {
          heldBy = inputs.missing(existing);
          loop.pause(IDLE_POLL);
        }
      }
      return topics;
    }

    private Duration pollTimeout() {
      if (leads && inputs.queue().hasTarget() && inputs.isAtLimits() && epoch.hasWork()) {
        return Duration.ZERO;
      }
      Duration idle = isMarkAwaited() ? MarkWriter.PAGER_POLL : IDLE_POLL;
      return inputs.feeds().stream()
          .map(feed -> feed.isWorking() ? feed.workingPoll(INDEXING_POLL) : feed.idlePoll(idle))
          .min(Duration::compareTo)
          .orElse(idle);
    }

    /** Returns the number of records. */
    private int poll(Duration timeout) {
      if (epoch.isComputing() || documents.isFull()) {
        consumer.pause(documents.partitions());
      } else {
        consumer.resume(documents.partitions());
      }
      ConsumerRecords<byte[], byte[]> records = consumer.poll(timeout);
      documents.take(records);
      marks.ifPresent(writer -> writer.take(records));
      inputs.feeds().forEach(SinkFeed::openAssigned);
      parts.indexer.together(() -> inputs.take(records));
      return records.count();
    }

    /** Computes some documents if the target is reached, and returns whether all are written. */
    private boolean finishEpoch() throws InterruptedException, ExecutionException {
      if (!inputs.isAtLimits()) {
        return false;
      }
      if (epoch.hasWork()) {
        changing();
        epoch.compute();
        loop.succeeded();
        computed = true;
      }
      return epoch.isFinished();
    }

    /**
     * Reads the rows and cuts that arrived while documents were computed. Otherwise they would miss
     * the next epoch. The first poll returns only what an earlier fetch has found.
     */
    private void readAhead() {
      boolean more = poll(Duration.ZERO) > 0;
      for (int polls = 1; more && polls < MAX_POLLS_AHEAD; polls++) {
        more = poll(INDEXING_POLL) == POLL_RECORDS;
      }
    }

    /** Writes a mark if one is due, and returns whether the next epoch may start. */
    private boolean mark() {
      if (documents.size() == 0) {
        marks.ifPresent(writer -> writer.write(inputs.queue().current(), consumer, documents));
      }
      return !isMarkAwaited();
    }

    private boolean isMarkAwaited() {
      return leads && marks.filter(MarkWriter::isAwaited).isPresent();
    }

    private void updateSettled() {
      boolean current = marks.filter(writer -> !writer.isOutdated()).isPresent();
      settledAt =
          leads && current && inputs.queue().isIdle()
              ? Optional.of(inputs.queue().markPositions())
              : Optional.empty();
    }

    /** Must precede the commit of the change's offsets, after which the view could sleep. */
    private void changing() {
      settledAt = Optional.empty();
      marks.ifPresent(MarkWriter::changed);
    }

    /**
     * The commit fails for a replaced owner, whose rows could otherwise pass its successor's cut.
     */
    private void startEpoch() {
      epoch.reset();
      computed = false;
      Optional<CutTarget> next = inputs.next(marks.filter(MarkWriter::isRequested).isPresent());
      next.ifPresent(any -> changing());
      commit(next.map(CutTarget::resume).orElse(Map.of()));
      parts.indexer.together(
          () -> {
            next.ifPresent(inputs::advanceTo);
            inputs.advanceOthers();
          });
    }

    /** Also commits the offsets of the indexed rows, whose notifications are in Kafka. */
    private void commit(Map<TopicPartition, OffsetAndMetadata> target) {
      Map<TopicPartition, OffsetAndMetadata> all = new HashMap<>(target);
      Map<SinkFeed, Map<TopicPartition, OffsetAndMetadata>> indexed = new HashMap<>();
      inputs.feeds().forEach(feed -> indexed.put(feed, feed.due(feed.partitions())));
      indexed.values().forEach(all::putAll);
      if (!all.isEmpty()) {
        consumer.commitSync(all);
      }
      indexed.forEach(SinkFeed::committed);
    }

    private void refresh() {
      heldBy = leads ? inputs.heldBy() : List.of();
      refreshAt = System.nanoTime() + REFRESH_NANOS;
      for (SinkFeed feed : inputs.feeds()) {
        try {
          feed.refresh(feed.find());
        } catch (TimeoutException e) {
          log.info("View {} will retry a Kafka request: {}", names.view(), e.toString());
        }
      }
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> added) {
      inputs.assign(consumer, added);
      marks.ifPresent(writer -> writer.assign(consumer, added));
      settledAt = Optional.empty();
      documents.assign(consumer, added);
      leads = documents.leads();
      refreshAt = System.nanoTime();
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> revoked) {
      leads = false;
      parts.cache.disable();
      epoch.reset();
      inputs.feeds().forEach(feed -> feed.drop(revoked));
      documents.drop(revoked);
    }
  }
}
