package io.byssus.engine.feed;

import com.google.common.collect.Comparators;
import io.byssus.engine.GroupMember;
import io.byssus.engine.OffsetBackup;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.SharedProducer;
import java.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.WakeupException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link SinkFeed} with one thread and one consumer. All replayers are in the same group,
 * and Kafka divides the partitions among them.
 */
public final class SinkLoop implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(SinkLoop.class);

  private static final Duration LOOK_INTERVAL = Duration.ofSeconds(1);
  private static final int READY_LOOK_INTERVALS = 3;
  private static final int LOADING_POLL_MILLIS = 500;
  private static final int WAITING_POLL_MILLIS = 200;
  private static final int LONGEST_WORKING_POLL_MILLIS = 20;

  private final KafkaClients kafka;
  private final String group;

  private final GroupMember member;
  private final SinkFeed feed;
  private final Duration lookInterval;
  private final ServiceLoop loop;
  private Consumer<byte[], byte[]> consumer;
  private CommitPace commits;
  private long lookAt = System.nanoTime();
  private int workingPollMillis = 1;

  /** A loop that is to be started. */
  public SinkLoop(
      KafkaClients kafka,
      String group,
      OffsetBackup backup,
      SinkTopics wanted,
      BatchCarrier carrier,
      Clock clock) {
    this(kafka, group, backup, wanted, carrier, clock, LOOK_INTERVAL);
  }

  public SinkLoop(
      KafkaClients kafka,
      String group,
      OffsetBackup backup,
      SinkTopics wanted,
      BatchCarrier carrier,
      Clock clock,
      Duration lookInterval) {
    this.lookInterval = lookInterval;
    this.kafka = kafka;
    this.group = group;

    // Partitions that stay where they are go on while others move.
    this.member = new GroupMember(kafka, group, group, CooperativeStickyAssignor.class);
    this.feed = new SinkFeed(kafka, group, backup, wanted, carrier, clock);
    this.loop =
        ServiceLoop.named("sink-" + group)
            .backoff(Duration.ofMillis(500), Duration.ofSeconds(30))
            .onFailure(feed::failed)
            .unblockWith(member::wakeup)
            .closeTimeout(SinkFeed.KAFKA_TIMEOUT.multipliedBy(3))
            .build(this::consume);
  }

  public void start() {
    loop.start();
  }

  public SinkReport report() {
    return feed.report();
  }

  public SinkFeed feed() {
    return feed;
  }

  /** Commits what is done, and ends the thread. */
  @Override
  public void close() {
    loop.close();
  }

  private void consume() {
    // The consumer closes first: it commits once more, and the producer sends the copy.
    try (var producer = new SharedProducer(kafka, SinkFeed.KAFKA_TIMEOUT);
        Consumer<byte[], byte[]> opened = member.open()) {
      feed.attach(opened, producer::send);
      consumer = opened;
      commits = new CommitPace(System.nanoTime());
      lookAt = System.nanoTime();
      while (loop.isOpen()) {
        step();
      }
    }
  }

  private void step() {
    try {
      if (System.nanoTime() - lookAt >= 0
          || consumer.subscription().isEmpty()
          || feed.mayBeReady()) {
        lookAt =
            System.nanoTime() + lookInterval.toNanos() * (feed.ready() ? READY_LOOK_INTERVALS : 1);
        look();
      }
    } catch (TimeoutException e) {
      retryLater(e);
    }
    openAssigned();
    if (consumer.subscription().isEmpty()) {
      // Each search lists all of Kafka's topics.
      loop.pause(
          Comparators.max(Duration.ofMillis(WAITING_POLL_MILLIS), feed.idlePoll(lookInterval)));
      return;
    }
    feed.take(consumer.poll(Duration.ofMillis(pollMillis())));
    if (feed.advance()) {
      workingPollMillis = 1;
    }
    if (commits.isDue(System.nanoTime())) {
      commit();
    }
  }

  private void openAssigned() {
    try {
      if (feed.openAssigned()) {
        loop.succeeded();
      }
    } catch (TimeoutException e) {
      retryLater(e);
    }
  }

  /** The batches in flight continue meanwhile. */
  private void retryLater(TimeoutException failure) {
    log.info("Sink {} will retry a Kafka request: {}", group, failure.toString());
  }

  /** While batches are with the target, the end of one is what is waited for. */
  private long pollMillis() {
    if (!feed.isWorking()) {
      workingPollMillis = 1;

      if (feed.hasUncommitted()) {
        return Math.min(WAITING_POLL_MILLIS, commits.pollMillis(System.nanoTime()));
      }
      // Records and closing end a poll early, but the time for a retry does not.
      if (!consumer.paused().isEmpty()) {
        return feed.idlePoll(Duration.ofMillis(WAITING_POLL_MILLIS)).toMillis();
      }
      return feed.ready()
          ? Math.max(0, TimeUnit.NANOSECONDS.toMillis(lookAt - System.nanoTime())) + 1
          : feed.idlePoll(Duration.ofMillis(LOADING_POLL_MILLIS)).toMillis();
    }
    int now = workingPollMillis;
    workingPollMillis = Math.min(2 * now, LONGEST_WORKING_POLL_MILLIS);
    return feed.workingPoll(Duration.ofMillis(now)).toMillis();
  }

  private void commit() {
    Map<TopicPartition, OffsetAndMetadata> due = feed.due(feed.partitions());
    if (due.isEmpty()) {
      return;
    }
    commits.started(System.nanoTime());
    consumer.commitAsync(
        due,
        (committed, failure) -> {
          commits.ended(System.nanoTime(), failure == null);
          if (failure == null) {
            feed.committed(committed);
          } else {
            log.info("Sink {} will retry an offset commit: {}", group, failure.toString());
          }
        });
  }

  private void commitNow(Map<TopicPartition, OffsetAndMetadata> due) {
    try {
      consumer.commitSync(due, SinkFeed.KAFKA_TIMEOUT);
    } catch (WakeupException e) {
      // The call that ends the loop came now, and is reported once.
      consumer.commitSync(due, SinkFeed.KAFKA_TIMEOUT);
    }
    feed.committed(due);
  }

  /** Subscribes to the topics that are new, and updates the report. */
  private void look() {
    Set<TopicPartition> sources = feed.find();
    Set<String> found = new HashSet<>(consumer.subscription());
    sources.forEach(source -> found.add(source.topic()));
    if (!found.equals(consumer.subscription())) {
      consumer.subscribe(found, new Rebalances());
    }
    feed.refresh(sources);
  }

  private final class Rebalances implements ConsumerRebalanceListener {
    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> added) {
      feed.assign(added);
      // An assignment does not end the poll, so the partitions must be resumed within it.
      openAssigned();
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> revoked) {
      try {
        commitNow(feed.due(revoked));
      } catch (KafkaException e) {
        log.info(
            "Sink {} failed to commit {} and may repeat writes: {}", group, revoked, e.toString());
      }
      onPartitionsLost(revoked);
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> lost) {
      feed.drop(lost);
    }
  }
}
