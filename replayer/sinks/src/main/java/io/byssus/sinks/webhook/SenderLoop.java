package io.byssus.sinks.webhook;

import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.engine.GroupLoop;
import io.byssus.engine.OffsetBackup;
import io.byssus.runtime.Await;
import io.byssus.runtime.ServiceLoop;
import io.byssus.sinks.delivery.Commit;
import io.byssus.sinks.delivery.Cursor;
import io.byssus.sinks.delivery.DeliveryQueue;
import java.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;

/**
 * This process's member of a sending group. It owns partitions, and commits their cursors.
 *
 * <p>The group subscribes to the topic of replays, which all generations of a series share. So a
 * partition has one owner even while replayers disagree about the serving generation.
 */
final class SenderLoop implements AutoCloseable {
  private static final Duration IDLE = Duration.ofMillis(500);
  private static final Duration BUSY = Duration.ofMillis(50);
  private static final Duration COMMIT_INTERVAL = Duration.ofSeconds(1);
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration DRAIN_POLL = Duration.ofMillis(10);

  /** Kafka expires a group's offsets in the topics to which it does not subscribe. */
  private static final Duration REFRESH_INTERVAL = Duration.ofHours(1);

  private final SenderPlan plan;
  private final ReplayerContext context;
  private final DeliveryQueue queue;
  private final OffsetBackup backup;
  private final GroupLoop member;
  private final TaskRunner tasks;
  private final ChangeLoop changes;
  private final ServiceLoop loop;
  private final Duration lease;
  private long committedNanos = System.nanoTime();
  private long refreshedNanos = committedNanos;

  SenderLoop(
      SenderPlan plan,
      OffsetBackup backup,
      WebhookMeters meters,
      BooleanSupplier defers,
      ReplayerContext context,
      Clock clock) {
    this.plan = plan;
    this.context = context;
    this.queue = new DeliveryQueue(plan.settings(), new Random());
    this.backup = backup;
    this.member = new GroupLoop(context.kafka(), plan.group(), plan.group(), RangeAssignor.class);
    this.tasks = new TaskRunner(plan, queue, meters, defers, this::progressed, context, clock);
    this.changes = new ChangeLoop(plan, queue, context.kafka(), tasks::startDueTasks);
    this.lease = context.kafka().failureTimeout().dividedBy(2);
    // The step ends by itself, so that it can commit what has been delivered.
    this.loop = member.build(Session::new, loop -> loop.unblockWith(() -> {}));
  }

  SenderLoop start() {
    changes.start();
    loop.start();
    return this;
  }

  SenderProgress progress() {
    return new SenderProgress(plan);
  }

  DeliveryQueue queue() {
    return queue;
  }

  /** The changes that are not finished, as far as they are known. */
  long lag() {
    return changes.lag() + queue.status().pending();
  }

  /** Why it makes no progress, apart from the receiver's failures; empty if it does. */
  String problem() {
    return Stream.of(loop.lastError(), changes.problem(), tasks.problem())
        .filter(text -> !text.isEmpty())
        .findFirst()
        .orElse("");
  }

  /** Commits soon. */
  void wakeUp() {
    loop.wakeUp();
  }

  private void progressed() {
    changes.wakeUp();
    if (queue.needsCommit()) {
      loop.wakeUp();
    }
  }

  private void work(Consumer<byte[], byte[]> consumer, CommitWriter writer) {
    boolean leased = tasks.hasLease();
    readReplays(consumer);
    long now = System.nanoTime();
    // A commit fails if the group has given the partitions to another member.
    boolean all = !leased || !tasks.hasLease() || now - refreshedNanos > REFRESH_INTERVAL.toNanos();
    if (all || queue.needsCommit() || now - committedNanos > COMMIT_INTERVAL.toNanos()) {
      commit(consumer, writer, all);
      committedNanos = now;
      refreshedNanos = all ? now : refreshedNanos;
    }
    tasks.extendLease(now, lease);
    tasks.startDueTasks();
    if (!consumer.assignment().isEmpty()) {
      loop.pause(queue.isIdle() ? IDLE : BUSY);
    }
  }

  private void readReplays(Consumer<byte[], byte[]> consumer) {
    Set<TopicPartition> owned = consumer.assignment();
    consumer.resume(owned);
    consumer.pause(owned.stream().filter(it -> queue.hasReplays(it.partition())).toList());
    ConsumerRecords<byte[], byte[]> records = consumer.poll(owned.isEmpty() ? IDLE : Duration.ZERO);
    for (TopicPartition partition : records.partitions()) {
      List<ConsumerRecord<byte[], byte[]>> requests = records.records(partition);
      queue.replay(
          partition.partition(),
          requests.stream().map(request -> ByteString.copyFrom(request.key())).toList(),
          requests.get(requests.size() - 1).offset() + 1);
    }
  }

  private void commit(Consumer<byte[], byte[]> consumer, CommitWriter writer, boolean all) {
    List<Commit> commits = queue.commits(all);
    if (!commits.isEmpty()) {
      writer.write(commits, consumer.groupMetadata());
      queue.committed(commits);
      changes.wakeUp();
    }
  }

  @Override
  public void close() {
    loop.close();
    member.wakeup();
    changes.close();
    tasks.close();
  }

  /** Rebalances are eager, so each call concerns all partitions. */
  private final class Session implements GroupLoop.Session {
    private final Consumer<byte[], byte[]> consumer;
    private final CommitWriter writer = new CommitWriter(plan, backup, context.kafka());

    Session(Consumer<byte[], byte[]> consumer, Closer clients) {
      this.consumer = consumer;
      clients.register(writer::close);
      clients.register(queue::closeAll);
    }

    @Override
    public Set<String> topics() {
      return Set.of(plan.replays());
    }

    @Override
    public void step() {
      try {
        work(consumer, writer);
      } catch (RuntimeException | Error e) {
        // The uncommitted results are lost, so the closing consumer must commit nothing more.
        queue.closeAll();
        throw e;
      }
      loop.succeeded();
    }

    @Override
    public void finish() {
      onPartitionsRevoked(consumer.assignment());
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> added) {
      backup.restore(consumer, added);
      Map<TopicPartition, OffsetAndMetadata> stored = consumer.committed(Set.copyOf(added));
      for (TopicPartition partition : added) {
        OffsetAndMetadata offset = stored.get(partition);
        queue.open(
            partition.partition(),
            offset == null
                ? plan.first().apply(partition.partition())
                : Cursor.decode(offset.metadata()));
      }
    }

    /** Finishes the requests in flight, which the next owner would otherwise repeat. */
    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> revoked) {
      try {
        queue.drain();
        Await.until(DRAIN_TIMEOUT, DRAIN_POLL, queue::isDrained);
        commit(consumer, writer, false);
      } catch (InterruptedException e) {
        throw new InterruptException(e);
      } finally {
        queue.closeAll();
      }
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> lost) {
      queue.closeAll();
    }
  }
}
