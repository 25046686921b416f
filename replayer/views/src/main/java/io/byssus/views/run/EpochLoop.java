package io.byssus.views.run;

import com.google.common.base.Throwables;
import io.byssus.client.ByssusClientException;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.sinks.GroupMember;
import io.byssus.sinks.SinkFeed;
import io.byssus.tables.Cut;
import io.byssus.tables.RowKey;
import io.byssus.tables.ViewNames;
import io.byssus.views.pipeline.CachingRowStore;
import io.byssus.views.pipeline.DocumentBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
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
 * all partitions. In each <em>epoch</em> it commits a target cut for each source, indexes exactly
 * the rows before these, and only then computes documents. See decision 0079. Owns one thread.
 */
final class EpochLoop implements ViewWorker {
  private static final Logger log = LoggerFactory.getLogger(EpochLoop.class);
  private static final Duration IDLE_POLL = Duration.ofMillis(500);
  private static final Duration INDEXING_POLL = Duration.ofMillis(5);

  /** A resumed partition is fetched only after the broker has answered the current fetch. */
  private static final int FETCH_WAIT_MILLIS = 100;

  /** Each partition can hold this many records beyond its cut, whatever the budget. */
  private static final int POLL_RECORDS = 500;

  /** Fewer documents do not justify another thread's reads and Kafka transaction. */
  private static final int MIN_SHARE = 1_000;

  /** Without documents to write, a consumer clears its predecessor's error after this time. */
  private static final long RECOVERED_NANOS = Duration.ofSeconds(20).toNanos();

  private final KafkaClients kafka;
  private final ViewNames names;
  private final List<EpochSource> sources;
  private final Parts parts;
  private final GroupMember member;
  private final ServiceLoop loop;
  private volatile boolean leads;
  private volatile List<String> heldBy = List.of();

  /** The collaborators. {@code threads} runs the builders concurrently. */
  record Parts(
      CachingRowStore cache,
      IndexQueue indexer,
      NotificationSender sender,
      List<DocumentBuilder> builders,
      Supplier<DocumentWriter> writers,
      ExecutorService threads) {}

  EpochLoop(KafkaClients kafka, ViewNames names, List<EpochSource> sources, Parts parts) {
    this.kafka = kafka;
    this.names = names;
    this.sources = List.copyOf(sources);
    this.parts = parts;
    member =
        new GroupMember(kafka, names.workers(), names.workers(), OwnerAssignor.class)
            .with("fetch.max.wait.ms", FETCH_WAIT_MILLIS)
            .with("max.poll.records", POLL_RECORDS);
    loop =
        ServiceLoop.named(names.workers())
            .backoff(Duration.ofMillis(100), Duration.ofSeconds(10))
            .unblockWith(member::wakeup)
            .build(this::run);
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

  @Override
  public void close() {
    loop.close();
  }

  private void run() throws InterruptedException, ExecutionException {
    try (Producer<byte[], byte[]> producer =
            kafka.producer(names.workers(), SinkFeed.KAFKA_TIMEOUT, Map.of());
        Consumer<byte[], byte[]> consumer = member.open();
        DocumentWriter documents = parts.writers.get()) {
      documents.connect();
      sources.forEach(source -> source.feed.attach(consumer, producer::send));
      var session = new Session(consumer, producer, documents);
      while (loop.isOpen()) {
        session.step();
      }
    } finally {
      leads = false;
      parts.cache.disable();
      heldBy = List.of();
    }
  }

  /** The state of one consumer. Each rebalance revokes all partitions, and so ends the epoch. */
  private final class Session implements ConsumerRebalanceListener {
    private final Consumer<byte[], byte[]> consumer;
    private final Producer<byte[], byte[]> producer;
    private final DocumentWriter documents;

    /** The ends of the epoch's notifications, from when its rows are indexed until it ends. */
    private final Map<TopicPartition, Long> notified = new HashMap<>();

    /** Whether only some of the collected documents are written. */
    private boolean computing;

    private final long startedAt = System.nanoTime();

    private long refreshAt = System.nanoTime();

    Session(
        Consumer<byte[], byte[]> consumer,
        Producer<byte[], byte[]> producer,
        DocumentWriter documents) {
      this.consumer = consumer;
      this.producer = producer;
      this.documents = documents;
    }

    void step() throws InterruptedException, ExecutionException {
      if (consumer.subscription().isEmpty() && !subscribe()) {
        reportHolds();
        loop.pause(IDLE_POLL);
        return;
      }
      poll();
      try {
        boolean due =
            System.nanoTime() - refreshAt >= 0
                || sources.stream().anyMatch(source -> source.feed.mayBeReady());
        if (due) {
          refresh();
        }
        if (leads && (!sources.stream().allMatch(EpochSource::hasTarget) || finishEpoch())) {
          startEpoch(due);
        } else if (leads && due) {
          commit(true);
        }
        if (!computing && System.nanoTime() - startedAt > RECOVERED_NANOS) {
          loop.succeeded();
        }
      } catch (RebalanceInProgressException | CommitFailedException e) {
        log.info("View {} interrupts an epoch for a rebalance: {}", names.view(), e.toString());
      } catch (ByssusClientException e) {
        // Such as a server that lags. The remaining documents are computed again.
        loop.failed(e);
      }
    }

    /** Joins the group once all topics exist, so that all members subscribe to the same ones. */
    private boolean subscribe() {
      Set<String> existing = consumer.listTopics(SinkFeed.KAFKA_TIMEOUT).keySet();
      sources.forEach(source -> source.request(producer, existing::contains));
      List<String> topics =
          Stream.concat(
                  Stream.of(names.notifications()), sources.stream().flatMap(EpochSource::topics))
              .toList();
      if (!existing.containsAll(topics)) {
        return false;
      }
      consumer.subscribe(topics, this);
      return true;
    }

    private void poll() {
      if (computing || documents.isFull()) {
        consumer.pause(documents.partitions());
      } else {
        consumer.resume(documents.partitions());
      }
      Duration timeout =
          sources.stream()
              .map(
                  source ->
                      source.feed.isWorking()
                          ? source.feed.workingPoll(INDEXING_POLL)
                          : source.feed.idlePoll(IDLE_POLL))
              .min(Duration::compareTo)
              .orElse(IDLE_POLL);
      ConsumerRecords<byte[], byte[]> records = consumer.poll(computing ? Duration.ZERO : timeout);
      documents.take(records);
      sources.forEach(source -> source.feed.openAssigned());
      parts.indexer.together(
          () -> {
            for (EpochSource source : sources) {
              source.take(records);
              source.feed.advance();
            }
          });
    }

    /**
     * Computes some documents if the targets are reached, and returns whether the epoch has ended.
     */
    private boolean finishEpoch() throws InterruptedException, ExecutionException {
      if (!sources.stream().allMatch(source -> source.feed.isAtLimits())) {
        return false;
      }
      if (notified.isEmpty()) {
        parts.cache.enable();
        documents.partitions().forEach(p -> notified.put(p, parts.sender.end(p)));
      }
      boolean allRead =
          notified.entrySet().stream()
              .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
      if (documents.size() > 0 && (allRead || computing || documents.isFull())) {
        computing = true;
        compute();
        loop.succeeded();
      }
      computing &= documents.size() > 0;
      return allRead && !computing;
    }

    /** Returns only when no builder is reading rows, also after a failure. */
    private void compute() throws InterruptedException, ExecutionException {
      List<RowKey> ids = documents.next(DocumentWriter.BATCH * parts.builders.size());
      int shares = Math.max(1, Math.min(parts.builders.size(), ids.size() / MIN_SHARE));
      ConsumerGroupMetadata group = consumer.groupMetadata();
      List<Callable<Object>> tasks = new ArrayList<>();
      for (int i = 0; i < shares; i++) {
        DocumentBuilder builder = parts.builders.get(i);
        List<RowKey> share = ids.subList(i * ids.size() / shares, (i + 1) * ids.size() / shares);
        tasks.add(
            () -> {
              builder.build(share, part -> documents.commit(part, group));
              return null;
            });
      }
      for (Future<Object> task : parts.threads.invokeAll(tasks)) {
        try {
          task.get();
        } catch (ExecutionException e) {
          Throwables.throwIfUnchecked(e.getCause());
          throw e;
        }
      }
    }

    /**
     * The commit fails for a replaced owner, whose rows could otherwise pass its successor's cut.
     */
    private void startEpoch(boolean announce) {
      notified.clear();
      commit(announce || sources.stream().anyMatch(EpochSource::hasNews));
      parts.indexer.together(() -> sources.forEach(EpochSource::advanceTarget));
    }

    /** Commits the offsets of the indexed rows, whose notifications are in Kafka. */
    private void commit(boolean announce) {
      Map<TopicPartition, OffsetAndMetadata> all = new HashMap<>();
      Map<SinkFeed, Map<TopicPartition, OffsetAndMetadata>> indexed = new HashMap<>();
      for (EpochSource source : sources) {
        indexed.put(source.feed, source.feed.due(source.feed.partitions()));
        all.putAll(announce ? source.announcement() : Map.of());
      }
      indexed.values().forEach(all::putAll);
      if (!all.isEmpty()) {
        consumer.commitSync(all);
      }
      indexed.forEach(SinkFeed::committed);
      if (announce) {
        sources.forEach(EpochSource::announced);
      }
    }

    private void reportHolds() {
      heldBy =
          leads || consumer.subscription().isEmpty()
              ? sources.stream().flatMap(source -> source.heldBy().stream()).toList()
              : List.of();
    }

    private void refresh() {
      reportHolds();
      refreshAt = System.nanoTime() + Cut.REQUEST_INTERVAL.toNanos();
      for (EpochSource source : sources) {
        if (leads) {
          source.request(producer, topic -> true);
        }
        try {
          source.feed.refresh(source.feed.find());
        } catch (TimeoutException e) {
          log.info("View {} will retry a Kafka request: {}", names.view(), e.toString());
        }
      }
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> added) {
      sources.forEach(source -> source.assign(consumer, added));
      documents.assign(consumer, added);
      leads = documents.leads();
      refreshAt = System.nanoTime();
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> revoked) {
      leads = false;
      parts.cache.disable();
      computing = false;
      notified.clear();
      sources.forEach(source -> source.feed.drop(revoked));
      documents.drop(revoked);
    }
  }
}
