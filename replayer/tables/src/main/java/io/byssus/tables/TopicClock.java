package io.byssus.tables;

import io.byssus.definitions.DefinitionName;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.RecordsAhead;
import io.byssus.runtime.kafka.Topics;
import java.time.Clock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * The time of each partition: T, once everything that lay in the topics at T was processed and
 * committed. So what happens by time alone does not happen wrongly after an outage, or while a
 * generation is built from history.
 *
 * <p>The topics are asked in the order of the flow: what lay in the first at T stands in the second
 * when the first is done, so the end of the second is asked for after that. It compares committed
 * offsets, as a topic may end with the mark of a transaction, which no reader ever gets.
 *
 * <p>A stage whose topics have not grown since it last passed needs no offsets, and has written all
 * its output. The ends that were read together with its own therefore hold for the next stage, so a
 * step of an idle flow costs one request per broker.
 *
 * <p>{@link #step} is for one thread; the time may be read by all.
 */
public final class TopicClock {
  private static final long MAX_ENDS_AGE_MILLIS = 10_000;

  private final Topics topics;
  private final RecordsAhead ahead;
  private final Clock clock;
  private final List<Stage> stages;
  private final String topic;
  private final Map<TopicPartition, Long> times = new ConcurrentHashMap<>();

  /** By group, the end offsets that it was last seen to have reached. */
  private final Map<String, Map<TopicPartition, Long>> passed = new HashMap<>();

  private volatile long lag;

  private int stage;
  private long asked;

  /** The time that the current round gives to the partitions; 0 if it gives none. */
  private long roundMs;

  private LongSupplier limit = () -> Long.MAX_VALUE;
  private final Map<TopicPartition, Long> left;

  /**
   * A part of the way of an event.
   *
   * @param group who reads it
   * @param partitions of its topic
   * @param deferred ignored by the clock itself, because timers follow the clock
   */
  public record Stage(String group, List<TopicPartition> partitions, Deferred deferred) {
    public Stage {
      partitions = List.copyOf(partitions);
    }

    /** A stage whose offsets cover all of its work. */
    public Stage(String group, List<TopicPartition> partitions) {
      this(group, partitions, Deferred.NONE);
    }
  }

  /** How a stage reports the work that it does after it has committed its offsets. */
  public enum Deferred {
    /** It has no such work. */
    NONE,
    /** It publishes when the work is due. */
    PUBLISHED,
    /** It publishes that too, and responds to a probe in its topic once the work is done. */
    PROBED
  }

  /**
   * A clock that knows no time yet.
   *
   * @param kafka how to reach what {@code topics} asks
   * @param stages in the order of the flow; the partitions of the last have the time
   */
  public TopicClock(Topics topics, KafkaClients kafka, Clock clock, List<Stage> stages) {
    this(topics, kafka, clock, stages, Map.of());
  }

  /**
   * A clock whose first time is known once some offsets of the first stage were processed.
   *
   * @param first what comes after them; empty: all that is there counts
   */
  public TopicClock(
      Topics topics,
      KafkaClients kafka,
      Clock clock,
      List<Stage> stages,
      Map<TopicPartition, Long> first) {
    this.topics = topics;
    this.ahead = new RecordsAhead(kafka);
    this.clock = clock;
    this.stages = List.copyOf(stages);
    this.topic = stages.get(stages.size() - 1).partitions().get(0).topic();
    this.asked = clock.millis();
    this.roundMs = asked;
    this.left = new HashMap<>(first);
  }

  /**
   * Keeps the time at or before that of a source which lags. Call it before the first step.
   *
   * @param sourceMs the time before which the topics have all their input; 0 if it is unknown. Each
   *     round reads it before any offset
   */
  public TopicClock limitedBy(LongSupplier sourceMs) {
    limit = sourceMs;
    return this;
  }

  /** The time of a partition of the last topic; the smallest number while nobody knows. */
  public long time(int partition) {
    return times.getOrDefault(new TopicPartition(topic, partition), Long.MIN_VALUE);
  }

  /** Whether every partition has a time: all that was there at the start is processed. */
  public boolean begun() {
    return times.size() == stages.get(stages.size() - 1).partitions().size();
  }

  /** The earliest time of a partition; the smallest number while one has none. */
  public long earliest() {
    return begun()
        ? times.values().stream().mapToLong(Long::longValue).min().orElse(Long.MIN_VALUE)
        : Long.MIN_VALUE;
  }

  /** How many records lay before the application when it was last looked. */
  public long lag() {
    return lag;
  }

  /** The consumer group of the stage that {@link #step} is waiting for. */
  public String group() {
    return stages.get(stage).group();
  }

  /** Describes that stage for the users of a definition. */
  public String obstacle(DefinitionName definition) {
    return "%s is %d records behind in consumer group %s; see 'byssus describe %1$s'"
        .formatted(definition, lag, group());
  }

  /**
   * Reads the application's progress, without waiting for it.
   *
   * @return {@link #begun}
   * @throws KafkaException as {@link Topics} does; the step may be repeated
   */
  public boolean step() {
    // Only ends that were requested after all progress in 'passed' was seen.
    Map<TopicPartition, Long> ends = Map.of();
    do {
      if (left.isEmpty()) {
        if (stage == 0) {
          asked = clock.millis();
          roundMs = Math.min(asked, limit.getAsLong());
        }
        List<TopicPartition> partitions = stages.get(stage).partitions();
        if (!ends.keySet().containsAll(partitions)) {
          ends = readEnds();
        }
        for (TopicPartition partition : partitions) {
          left.put(partition, ends.get(partition));
        }
      }
      Map<TopicPartition, Long> known = passed.computeIfAbsent(group(), any -> new HashMap<>());
      List<TopicPartition> reached;
      if (known.entrySet().containsAll(left.entrySet())) {
        reached = List.copyOf(left.keySet());
        lag = 0;
      } else {
        reached = reached();
        reached.forEach(partition -> known.put(partition, left.get(partition)));
        ends = Map.of();
      }
      if (stage == stages.size() - 1 && roundMs != 0) {
        reached.forEach(done -> times.merge(done, roundMs, Math::max));
      }
      left.keySet().removeAll(reached);

      if (left.isEmpty()) {
        stage = (stage + 1) % stages.size();
      }
    } while (left.isEmpty() && stage != 0);
    return begun();
  }

  /**
   * Like {@link #step}, but returns whether this step has ended a round through all stages. The
   * next step then begins another round, with new end offsets.
   */
  public boolean stepRound() {
    step();
    return stage == 0 && left.isEmpty();
  }

  /** The ends of this stage and of the next ones that may be idle, open transactions included. */
  private Map<TopicPartition, Long> readEnds() {
    Set<TopicPartition> partitions = new HashSet<>(stages.get(stage).partitions());
    stages.stream()
        .skip(stage)
        .takeWhile(next -> passed.containsKey(next.group()))
        .forEach(next -> partitions.addAll(next.partitions()));
    return topics.ends(partitions);
  }

  private List<TopicPartition> reached() {
    Map<TopicPartition, Long> behind = ahead.behind(topics, group(), left);
    // The backlog of a slow or stopped application keeps growing.
    boolean outdated = !behind.isEmpty() && clock.millis() - asked > MAX_ENDS_AGE_MILLIS;
    Map<TopicPartition, Long> ends = outdated ? topics.ends(behind.keySet()) : left;
    lag = behind.keySet().stream().mapToLong(one -> ends.get(one) - behind.get(one)).sum();
    return left.keySet().stream().filter(partition -> !behind.containsKey(partition)).toList();
  }
}
