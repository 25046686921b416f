package io.byssus.signals.epochs;

import com.google.common.collect.Maps;
import com.google.common.io.Closer;
import io.byssus.definitions.family.NextWork;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.WorkTopics;
import io.byssus.engine.GroupLoop;
import io.byssus.engine.feed.ResultTopics;
import io.byssus.engine.streams.RecordGate;
import io.byssus.runtime.PollInterval;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.cuts.CutPositions;
import io.byssus.tables.cuts.CutQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This replayer's member of a gated generation's group of owners. One member gets the topics of
 * cuts, and runs the {@link EpochOwner}. The others open their gates up to the targets that it has
 * committed. Owns one thread.
 */
public final class OwnerLoop implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(OwnerLoop.class);
  private static final Duration IDLE_POLL = Duration.ofMillis(100);
  private static final Duration MIN_POLL = Duration.ofMillis(8);
  private static final long OBSERVE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long TRIM_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long KEEP_OFFSETS_NANOS = TimeUnit.HOURS.toNanos(1);

  /** The owner does not poll while it publishes an epoch, which can be a whole table. */
  private static final int MAX_POLL_INTERVAL_MILLIS = Math.toIntExact(TimeUnit.HOURS.toMillis(6));

  private final EpochPlan plan;
  private final ReplayerContext context;
  private final String group;
  private final Set<String> inputTopics;
  private final List<TopicPartition> inputs;
  private final List<TopicPartition> inputMarks;
  private final ServiceLoop loop;
  private final EpochGate gate;

  private volatile boolean owns;
  private volatile boolean draftChanged;
  private volatile List<String> obstacles = List.of();

  /** While the owner has no work, how far it has read the marks of the inputs. */
  private volatile Optional<Map<TopicPartition, Long>> idleAt = Optional.empty();

  /** Starts the loop. The topics of the plan and of its input tables must exist. */
  public OwnerLoop(EpochPlan plan, Topics topics, ReplayerContext context) {
    this.plan = plan;
    this.context = context;
    group = EpochPlan.group(plan.application());
    inputTopics = Set.copyOf(plan.inputTopics());
    inputs = inputTopics.stream().flatMap(topic -> topics.partitions(topic).stream()).toList();
    inputMarks = newQueue().marks();
    // Each topic of cuts has one partition, so the first member gets all.
    loop =
        new GroupLoop(context.kafka(), group, group, RangeAssignor.class)
            .with("max.poll.interval.ms", MAX_POLL_INTERVAL_MILLIS)
            .build(Session::new);
    gate = new EpochGate(loop::wakeUp);
    loop.start();
  }

  private CutQueue newQueue() {
    return new CutQueue(plan.inputs(), System::nanoTime);
  }

  /** The gate of the generation's topology. */
  public RecordGate gate() {
    return new RecordGate(Maps.toMap(inputTopics, topic -> gate::passes), true);
  }

  /** The offsets from which the gate holds the input. */
  public Map<TopicPartition, Long> limits() {
    return Maps.toMap(inputs, gate::limit);
  }

  /** Has the owner publish the end of the first load in some partitions of the results. */
  public void endFirstLoad(List<TopicPartition> results) {
    ResultTopics.endBeginning(context.kafka(), results, plan::toDraft);
    draftChanged = true;
  }

  /** Why the loop fails; empty if it does not. */
  public String problem() {
    return loop.lastError();
  }

  /** Why the results have stayed at an earlier commit for some seconds. */
  public List<String> obstacles() {
    return obstacles;
  }

  /** Adds the topics in which work for the owner arrives. */
  public WorkTopics addTo(WorkTopics work) {
    inputTopics.forEach(topic -> work.read(group, topic));
    inputMarks.forEach(marks -> work.watch(marks.topic()));
    return work.read(group, Draft.topic(plan.application()));
  }

  /** A mark without new rows is work too, because a reader of both generations waits for it. */
  public NextWork nextWork(Topics topics) {
    if (!owns) {
      return NextWork.elsewhereIf(true);
    }
    Map<TopicPartition, Long> ends = topics.ends(inputMarks);
    return NextWork.nowIf(
        idleAt
            .filter(read -> inputMarks.stream().allMatch(one -> read.get(one) >= ends.get(one)))
            .isEmpty());
  }

  @Override
  public void close() {
    loop.close();
  }

  /**
   * The state of one consumer. Each rebalance revokes all partitions, and so replaces the owner.
   */
  private final class Session implements GroupLoop.Session {
    private final Topics topics;
    private final Producer<byte[], byte[]> requests;
    private final Consumer<byte[], byte[]> consumer;
    private final Set<String> existing = new HashSet<>();
    private final Set<String> unread = new HashSet<>();
    private CutQueue queue = newQueue();
    private final Set<String> cutTopics = Set.copyOf(queue.topics());

    // Null unless this member is the owner.
    private KafkaEpochLog clients;
    private EpochOwner owner;

    private boolean marksRead;
    private Map<TopicPartition, Long> trimmed = Map.of();
    private PollInterval epochPoll = new PollInterval(IDLE_POLL);
    private long observeAt = System.nanoTime();
    private long trimAt = System.nanoTime();
    private long keepOffsetsAt;

    Session(Consumer<byte[], byte[]> consumer, Closer closer) {
      this.consumer = consumer;
      topics = context.kafka().topics(context.clusterName());
      closer.register(topics::close);
      requests = closer.register(context.kafka().producer(group + ".cuts", Map.of()));
      closer.register(this::resign);
    }

    @Override
    public Set<String> topics() {
      // Capture creates its topic of cuts at the first request.
      if (cutTopics.stream().allMatch(this::exists)) {
        return cutTopics;
      }
      request();
      loop.succeeded();
      loop.pause(IDLE_POLL);
      return Set.of();
    }

    @Override
    public void step() {
      ConsumerRecords<byte[], byte[]> cuts = consumer.poll(pollTimeout());
      try {
        if (owns) {
          lead(cuts);
        } else {
          follow();
        }
      } catch (RebalanceInProgressException | CommitFailedException e) {
        log.info("{} interrupts an epoch for a rebalance: {}", group, e.toString());
        resign();
        consumer.enforceRebalance();
      }
      loop.succeeded();
    }

    private boolean exists(String topic) {
      if (!existing.contains(topic) && topics.describe(topic).isPresent()) {
        existing.add(topic);
      }
      return existing.contains(topic);
    }

    private Duration pollTimeout() {
      if (owner == null) {
        return MIN_POLL;
      }
      return owner.isInEpoch() ? epochPoll.next(MIN_POLL) : IDLE_POLL;
    }

    private void follow() {
      obstacles = List.of();
      if (gate.takeHeld().isEmpty()) {
        loop.pause(IDLE_POLL);
        return;
      }
      var offsets = topics.admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata();
      gate.follow(Topics.get(offsets, "read the offsets of group " + group), inputTopics);
    }

    private void lead(ConsumerRecords<byte[], byte[]> cuts) {
      if (owner == null) {
        clients =
            new KafkaEpochLog(plan.application(), context.kafka(), topics, consumer, loop::isOpen);
        owner = new EpochOwner(plan, queue, inputs, clients, gate, EpochOwner.Settings.DEFAULT);
      }
      queue.add(cuts);
      Map<TopicPartition, Long> limits = queue.current().limits();
      long now = System.nanoTime();
      if (draftChanged || now - observeAt >= 0) {
        draftChanged = false;
        observeAt = now + OBSERVE_NANOS;
        observe();
      }
      boolean wasInEpoch = owner.isInEpoch();
      owner.step();
      boolean advanced = !limits.equals(queue.current().limits());
      if (!wasInEpoch || advanced) {
        epochPoll = new PollInterval(IDLE_POLL);
      }
      if (advanced) {
        unread.clear();
        gate.takeHeld();
      }
      unread.addAll(gate.takeHeld());
      // Without new input, the last mark of a captured table needs no cut to remain valid.
      boolean current =
          inputMarks.isEmpty() && owner.isMarked() && unread.isEmpty() && !queue.hasTarget();
      // A request before the marks are read would needlessly wake the other readers of an input.
      marksRead =
          marksRead || inputMarks.stream().allMatch(one -> consumer.currentLag(one).orElse(1) == 0);
      if (marksRead && !current) {
        request();
      }
      maintain(now);
      idleAt =
          !owner.isInEpoch() && (current || queue.isIdle())
              ? Optional.of(queue.markPositions())
              : Optional.empty();
    }

    /** Finds the records that only the gates of other replayers, or none, have seen. */
    private void observe() {
      List<TopicPartition> partitions = new ArrayList<>(inputs);
      partitions.addAll(plan.draft());
      Map<TopicPartition, Long> ends = topics.ends(partitions);
      owner.observe(ends);
      unread.clear();
      for (TopicPartition input : inputs) {
        long limit = gate.limit(input);
        // One transaction marker normally follows a limit.
        if (ends.get(input) > limit + 1 && clients.mayHaveRecords(input, limit, ends.get(input))) {
          unread.add(input.topic());
        }
      }
    }

    private void request() {
      // A producer would let the broker create a topic, with the broker's settings.
      queue.requests(unread::contains).stream()
          .filter(request -> exists(request.topic()))
          .forEach(request -> Topics.get(requests.send(request), "write to " + request.topic()));
      obstacles = queue.obstacles();
    }

    private void maintain(long now) {
      if (now - trimAt >= 0 && !owner.publishedDraft().equals(trimmed)) {
        trimAt = now + TRIM_NANOS;
        trimmed = owner.publishedDraft();
        var before = Maps.transformValues(trimmed, RecordsToDelete::beforeOffset);
        Topics.get(topics.admin().deleteRecords(before).all(), "delete the published drafts");
      }
      if (now - keepOffsetsAt >= 0) {
        keepOffsetsAt = now + KEEP_OFFSETS_NANOS;
        owner.keepOffsets();
      }
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> added) {
      if (added.size() == queue.topics().size()) {
        queue = newQueue();
        CutPositions.seek(consumer, queue);
        marksRead = false;
        // Kafka expires old offsets of unsubscribed topics as soon as the group has a member.
        keepOffsetsAt = System.nanoTime();
        owns = true;
      }
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> revoked) {
      resign();
    }

    private void resign() {
      owns = false;
      idleAt = Optional.empty();
      owner = null;
      if (clients != null) {
        clients.close();
        clients = null;
      }
    }
  }
}
