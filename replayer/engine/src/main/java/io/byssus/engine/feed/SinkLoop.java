package io.byssus.engine.feed;

import com.google.common.collect.Comparators;
import com.google.common.io.Closer;
import io.byssus.engine.GroupLoop;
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

  private final SinkFeed feed;
  private final Duration lookInterval;
  private final ServiceLoop loop;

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

    this.feed = new SinkFeed(kafka, group, backup, wanted, carrier, clock);
    // A cooperative rebalance does not pause the partitions that keep their owner.
    this.loop =
        new GroupLoop(kafka, group, "sink-" + group, CooperativeStickyAssignor.class)
            .build(
                Session::new,
                loop ->
                    loop.backoff(Duration.ofMillis(500), Duration.ofSeconds(30))
                        .onFailure(feed::failed)
                        .closeTimeout(SinkFeed.KAFKA_TIMEOUT.multipliedBy(3)));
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

  private final class Session implements GroupLoop.Session {
    private final Consumer<byte[], byte[]> consumer;
    private final CommitPace commits = new CommitPace(System.nanoTime());
    private Set<String> topics = Set.of();
    private long lookAt = System.nanoTime();
    private int workingPollMillis = 1;

    Session(Consumer<byte[], byte[]> consumer, Closer clients) {
      this.consumer = consumer;
      var producer = new SharedProducer(kafka, SinkFeed.KAFKA_TIMEOUT);
      clients.register(producer::close);
      feed.attach(consumer, producer::send);
    }

    @Override
    public Set<String> topics() {
      if (System.nanoTime() - lookAt >= 0 || topics.isEmpty() || feed.mayBeReady()) {
        lookAt =
            System.nanoTime() + lookInterval.toNanos() * (feed.ready() ? READY_LOOK_INTERVALS : 1);
        look();
      }
      openAssigned();
      if (topics.isEmpty()) {
        // Each search lists all of Kafka's topics.
        loop.pause(
            Comparators.max(Duration.ofMillis(WAITING_POLL_MILLIS), feed.idlePoll(lookInterval)));
      }
      return topics;
    }

    @Override
    public void step() {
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

    /** Finds the topics that are new, and updates the report. */
    private void look() {
      try {
        Set<TopicPartition> sources = feed.find();
        Set<String> found = new HashSet<>(topics);
        sources.forEach(source -> found.add(source.topic()));
        topics = found;
        feed.refresh(sources);
      } catch (TimeoutException e) {
        retryLater(e);
      }
    }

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
