package io.byssus.wal;

import io.byssus.proto.internal.v1.LogIdentity;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.kafka.KafkaClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.WakeupException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns one thread and one consumer, and feeds shards from their partitions.
 *
 * <p>Partitions are assigned, not subscribed: which shards a node holds is the control plane's
 * word. A shard whose queue is full is paused, so that a slow shard costs its own queue and nothing
 * else. A read starts with the leader epoch of the last record applied, so that a log with another
 * history is noticed and not followed. When another Kafka cluster answers, nothing that was fetched
 * since is delivered: see {@link ClusterIdGuard}.
 */
final class ReplayLoop implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ReplayLoop.class);
  private static final Duration POLL = Duration.ofMillis(100);

  /** Each poll scans all partitions. Records and commands end it early; free memory does not. */
  private static final Duration IDLE_POLL = Duration.ofMillis(500);

  private static final int CORRUPT_FETCHES_BEFORE_HALT = 3;
  private static final int LEAST_FETCH_BYTES = 2 << 20;
  private static final int MOST_FETCH_BYTES = 16 << 20;

  private final String name;
  private final String topic;
  private final KafkaConsumer<byte[], byte[]> consumer;
  private final BooleanSupplier logIsOurs;
  private final Consumer<String> foreign;
  private final Consumer<ShardFeed> whenCaughtUp;
  private final LinkedBlockingQueue<Runnable> commands = new LinkedBlockingQueue<>();
  private final Map<TopicPartition, ShardFeed> feeds = new HashMap<>();
  private final Set<TopicPartition> paused = new HashSet<>();
  private final ServiceLoop loop;
  private final Map<TopicPartition, Integer> corruptFetches = new HashMap<>();
  private final AtomicBoolean pausing = new AtomicBoolean();
  private volatile boolean metForeign;
  private volatile String brokenDown;

  /**
   * A loop that runs at once.
   *
   * @param logIsOurs nothing is fetched while this is false
   * @param foreign is told of another Kafka cluster's id; from then on {@code logIsOurs} must be
   *     false until the log was looked at anew
   * @param whenCaughtUp told of a feed that is near the log's end, after it was taken out of this
   *     loop; null to keep feeds
   */
  ReplayLoop(
      String name,
      KafkaClients config,
      LogIdentity identity,
      BooleanSupplier logIsOurs,
      Consumer<String> foreign,
      Consumer<ShardFeed> whenCaughtUp) {
    this.name = name;
    this.topic = identity.getTopic();
    this.logIsOurs = logIsOurs;
    this.foreign = foreign;
    this.whenCaughtUp = whenCaughtUp;
    this.consumer =
        config.consumer(
            "byssus-" + name,
            settings(),
            new ClusterIdGuard(identity.getKafkaClusterId(), this::metForeign));
    this.loop =
        ServiceLoop.named(name)
            .unblockWith(() -> command(() -> {}))
            .onExit(consumer::close)
            .build(this::run);
    loop.start();
  }

  private static Map<String, Object> settings() {
    Map<String, Object> settings = new HashMap<>(KafkaClients.FAST_FAILOVER);
    settings.put("auto.offset.reset", "none");
    settings.put("isolation.level", "read_uncommitted");
    settings.put("check.crcs", true);
    settings.put("max.poll.records", 10_000);
    settings.put("fetch.max.wait.ms", 250);
    settings.put("fetch.max.bytes", fetchBytes(Runtime.getRuntime().maxMemory()));
    settings.put("max.partition.fetch.bytes", 2 * 1024 * 1024);
    settings.put("receive.buffer.bytes", 1024 * 1024);
    settings.put("default.api.timeout.ms", 5_000);
    return settings;
  }

  /**
   * What a broker may send at once. Each broker's answer lies in the heap until it is delivered,
   * and there are two loops: together they take a 32nd of the heap for each broker.
   */
  static int fetchBytes(long heapBytes) {
    return (int) Math.max(LEAST_FETCH_BYTES, Math.min(MOST_FETCH_BYTES, heapBytes / 64));
  }

  /** Reads a shard from where its feed stands. */
  void add(ShardFeed feed) {
    command(
        () -> {
          TopicPartition partition = new TopicPartition(topic, feed.target().shard());
          feed.onDrained(consumer::wakeup);
          feed.onAwaited(this::endPause);
          feeds.put(partition, feed);
          consumer.assign(feeds.keySet());
          seek(partition, feed);
        });
    if (brokenDown != null) {
      feed.halt(HaltReason.APPLY_FAILED, brokenDown);
    }
  }

  /** Stops reading a shard; where this loop does not read it, does nothing. */
  void remove(ShardFeed feed) {
    command(() -> drop(new TopicPartition(topic, feed.target().shard()), feed));
  }

  private void drop(TopicPartition partition, ShardFeed feed) {
    if (feeds.remove(partition, feed)) {
      paused.remove(partition);
      consumer.assign(feeds.keySet());
    }
  }

  private void command(Runnable command) {
    commands.add(command);
    consumer.wakeup();
  }

  private void run() {
    try {
      while (loop.isOpen()) {
        step();
      }
    } catch (RuntimeException | Error e) {
      if (loop.isOpen()) {
        loop.stop();
        log.error("Replay thread {} failed; halting its replicas", name, e);
        brokenDown = "the replay loop failed: " + e;
        // Feeds that are still to be added see the sentence above, or are among these.
        commands.forEach(Runnable::run);
        List.copyOf(feeds.values()).forEach(feed -> feed.halt(HaltReason.APPLY_FAILED, brokenDown));
      }
    }
  }

  private void step() {
    try {
      for (Runnable command = commands.poll(); command != null; command = commands.poll()) {
        command.run();
      }
      resumeDrained();
      if (feeds.isEmpty() || !logIsOurs.getAsBoolean()) {
        // This step may already have taken the command with which close() wakes the loop.
        awaitCommand(feeds.isEmpty() && loop.isOpen() ? Long.MAX_VALUE : POLL.toNanos());
        return;
      }
      if (metForeign) {
        metForeign = false;
        startAnew();
      }
      ConsumerRecords<byte[], byte[]> records = poll();
      if (metForeign) {
        return;
      }
      int entries = deliver(records);
      if (whenCaughtUp != null) {
        passOnCaughtUp();
      } else if (!records.isEmpty() && records.partitions().stream().allMatch(this::isAtEnd)) {
        pause(ApplyPace.fetchPauseNanos(entries));
      }
    } catch (WakeupException e) {
      // Somebody has a command, or a paused shard has room again.
    } catch (LogTruncationException e) {
      e.divergentOffsets()
          .forEach(
              (partition, divergence) ->
                  halt(
                      partition,
                      HaltReason.EPOCH_CONTRADICTED,
                      "the log's records differ from those that this replica applied, from offset "
                          + divergence.offset()
                          + " on"));
      // Partitions whose divergence is unknown are named only by the offsets they stood at.
      haltMissing(e.offsetOutOfRangePartitions());
    } catch (OffsetOutOfRangeException e) {
      haltMissing(e.offsetOutOfRangePartitions());
    } catch (InterruptException e) {
      throw e;
    } catch (KafkaException e) {
      fetchFailed(e);
    }
  }

  private ConsumerRecords<byte[], byte[]> poll() {
    try {
      return consumer.poll(paused.isEmpty() && whenCaughtUp == null ? IDLE_POLL : POLL);
    } catch (OffsetOutOfRangeException e) {
      if (metForeign) {
        // Another cluster's log lacks our offsets, or has another history: no wonder.
        return ConsumerRecords.empty();
      }
      throw e;
    }
  }

  private void metForeign(String clusterId) {
    metForeign = true;
    foreign.accept(clusterId);
  }

  /** Drops all that the consumer has fetched ahead: some of it may be another cluster's. */
  private void startAnew() {
    consumer.unsubscribe();
    consumer.assign(feeds.keySet());
    consumer.pause(paused);
    feeds.forEach(this::seek);
  }

  /** Lets the next fetch grow, unless a reader waits for a shard or starts to wait meanwhile. */
  private void pause(long nanos) {
    pausing.set(true);
    if (feeds.values().stream().noneMatch(feed -> feed.target().isAwaited())) {
      awaitCommand(nanos);
    }
    pausing.set(false);
  }

  private void endPause() {
    if (pausing.getAndSet(false)) {
      commands.add(() -> {});
    }
  }

  private boolean isAtEnd(TopicPartition partition) {
    return consumer.currentLag(partition).orElse(Long.MAX_VALUE) == 0;
  }

  private void awaitCommand(long nanos) {
    try {
      Runnable command = commands.poll(nanos, TimeUnit.NANOSECONDS);
      if (command != null) {
        command.run();
      }
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    }
  }

  private void resumeDrained() {
    for (TopicPartition partition : List.copyOf(paused)) {
      ShardFeed feed = feeds.get(partition);
      if (feed.over()) {
        drop(partition, feed);
      } else if (!feed.full()) {
        paused.remove(partition);
        consumer.resume(Set.of(partition));
      }
    }
  }

  private int deliver(ConsumerRecords<byte[], byte[]> records) {
    int taken = 0;
    for (TopicPartition partition : records.partitions()) {
      corruptFetches.remove(partition);
      ShardFeed feed = feeds.get(partition);
      if (feed == null) {
        continue;
      }
      List<ConsumerRecord<byte[], byte[]>> fetched = records.records(partition);
      List<LogEntry> entries = new ArrayList<>(fetched.size());
      for (ConsumerRecord<byte[], byte[]> record : fetched) {
        entries.add(
            new LogEntry(
                record.offset(),
                record.leaderEpoch().orElse(-1),
                record.timestamp(),
                record.value()));
      }
      taken += feed.offer(entries);
      if (feed.full() || feed.over()) {
        paused.add(partition);
        consumer.pause(Set.of(partition));
      }
    }
    return taken;
  }

  private void passOnCaughtUp() {
    for (Map.Entry<TopicPartition, ShardFeed> entry : List.copyOf(feeds.entrySet())) {
      TopicPartition partition = entry.getKey();
      ShardFeed feed = entry.getValue();
      if (feed.over()) {
        drop(partition, feed);
      } else if (!feed.full() && isAtEnd(partition)) {
        drop(partition, feed);
        feed.endComparison();
        whenCaughtUp.accept(feed);
      }
    }
  }

  /** Only a replica behind the log's start may be replaced; any other may hold lost writes. */
  private void haltMissing(Map<TopicPartition, Long> missing) {
    Map<TopicPartition, Long> starts;
    try {
      starts = consumer.beginningOffsets(missing.keySet());
    } catch (KafkaException e) {
      // The next fetch fails in the same way, and an interrupt stays set.
      return;
    }
    missing.forEach(
        (partition, offset) -> {
          long start = starts.get(partition);
          halt(
              partition,
              offset < start ? HaltReason.NEEDS_SNAPSHOT : HaltReason.NEXT_OFFSET_GONE,
              "the log starts at offset " + start + " and does not contain offset " + offset);
        });
  }

  private void halt(TopicPartition partition, HaltReason reason, String message) {
    ShardFeed feed = feeds.get(partition);
    if (feed != null) {
      log.error("replay halted: shard={} reason={}: {}", partition.partition(), reason, message);
      drop(partition, feed);
      feed.halt(reason, message);
    }
  }

  /**
   * A fetch that fails is tried again, and where the log's content is at fault it is fetched again
   * from the broker; the third time the replica halts.
   */
  private void fetchFailed(KafkaException failure) {
    Optional<TopicPartition> corrupt = CorruptRecords.partition(failure, feeds.keySet());
    if (corrupt.isPresent()) {
      TopicPartition partition = corrupt.get();
      if (corruptFetches.merge(partition, 1, Integer::sum) >= CORRUPT_FETCHES_BEFORE_HALT) {
        corruptFetches.remove(partition);
        halt(partition, HaltReason.LOG_CORRUPT, failure.getMessage());
        return;
      }
      seek(partition, feeds.get(partition));
    }
    log.warn(
        "Replay thread {} failed to fetch from the log and will retry: {}",
        name,
        failure.toString());
    awaitCommand(POLL.toNanos());
  }

  private void seek(TopicPartition partition, ShardFeed feed) {
    if (feed.comparesLast()) {
      consumer.seek(partition, feed.nextOffset() - 1);
      return;
    }
    int epoch = feed.lastEpoch();
    consumer.seek(
        partition,
        new OffsetAndMetadata(
            feed.nextOffset(), epoch < 0 ? Optional.empty() : Optional.of(epoch), ""));
  }

  @Override
  public void close() {
    loop.close();
  }
}
