package io.byssus.tables;

import io.byssus.runtime.kafka.KafkaClients;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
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
 * <p>{@link #step} is for one thread; the time may be read by all.
 */
public final class TopicClock {
  private final Admin admin;
  private final RecordsAhead ahead;
  private final Clock clock;
  private final List<Stage> stages;
  private final String topic;
  private final Map<TopicPartition, Long> times = new ConcurrentHashMap<>();
  private volatile long lag;

  private int stage;
  private long asked;
  private Map<TopicPartition, Long> left;

  /**
   * A part of the way of an event.
   *
   * @param group who reads it
   * @param partitions of its topic
   */
  public record Stage(String group, List<TopicPartition> partitions) {
    public Stage {
      partitions = List.copyOf(partitions);
    }
  }

  /**
   * A clock that knows no time yet.
   *
   * @param kafka how to reach what {@code admin} asks
   * @param stages in the order of the flow; the partitions of the last have the time
   */
  public TopicClock(Admin admin, KafkaClients kafka, Clock clock, List<Stage> stages) {
    this(admin, kafka, clock, stages, Map.of());
  }

  /**
   * A clock whose first time is known once some offsets of the first stage were processed.
   *
   * @param first what comes after them; empty: all that is there counts
   */
  public TopicClock(
      Admin admin,
      KafkaClients kafka,
      Clock clock,
      List<Stage> stages,
      Map<TopicPartition, Long> first) {
    this.admin = admin;
    this.ahead = new RecordsAhead(kafka);
    this.clock = clock;
    this.stages = List.copyOf(stages);
    this.topic = stages.get(stages.size() - 1).partitions().get(0).topic();
    this.asked = clock.millis();
    this.left = new HashMap<>(first);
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

  /** Looks how far the application is; never waits for it. */
  public void step() throws ExecutionException, InterruptedException {
    do {
      if (left.isEmpty()) {
        if (stage == 0) {
          asked = clock.millis();
        }
        // What an open transaction has written counts, too.
        left = offsets(stages.get(stage).partitions(), OffsetSpec.latest());
      }
      List<TopicPartition> reached = reached();
      if (stage == stages.size() - 1) {
        reached.forEach(done -> times.merge(done, asked, Math::max));
      }
      left.keySet().removeAll(reached);

      if (left.isEmpty()) {
        stage = (stage + 1) % stages.size();
      }
    } while (left.isEmpty() && stage != 0);
  }

  private List<TopicPartition> reached() throws ExecutionException, InterruptedException {
    Map<TopicPartition, OffsetAndMetadata> committed =
        admin
            .listConsumerGroupOffsets(stages.get(stage).group())
            .partitionsToOffsetAndMetadata()
            .get();
    // Nothing is committed of a partition that never had a record.
    List<TopicPartition> silent =
        left.keySet().stream().filter(partition -> committed.get(partition) == null).toList();
    Map<TopicPartition, Long> done = offsets(silent, OffsetSpec.earliest());
    committed.forEach(
        (partition, offset) -> {
          if (offset != null) {
            done.put(partition, offset.offset());
          }
        });
    List<TopicPartition> reached = new ArrayList<>();
    long behind = 0;
    for (Map.Entry<TopicPartition, Long> end : left.entrySet()) {
      long next = done.get(end.getKey());
      if (next >= end.getValue() || ahead.none(end.getKey(), next, end.getValue())) {
        reached.add(end.getKey());
      } else {
        behind += end.getValue() - next;
      }
    }
    lag = behind;
    return reached;
  }

  private Map<TopicPartition, Long> offsets(List<TopicPartition> partitions, OffsetSpec spec)
      throws ExecutionException, InterruptedException {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    if (!partitions.isEmpty()) {
      Map<TopicPartition, OffsetSpec> question = new HashMap<>();
      partitions.forEach(partition -> question.put(partition, spec));
      admin
          .listOffsets(question)
          .all()
          .get()
          .forEach((partition, offset) -> offsets.put(partition, offset.offset()));
    }
    return offsets;
  }
}
