package io.byssus.replayer.sleep;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.hash.Hashing;
import io.byssus.proto.internal.v1.SleepRecord;
import io.byssus.proto.internal.v1.WatchedTopic;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/**
 * The sleeping generations of a replayer, and the rules by which they wake. It does no I/O: {@link
 * SleepWatcher} reports what happens in Kafka. Thread-safe.
 */
final class Sleepers {
  private final SleepTimes times;
  private final Runnable woken;
  private final Map<Integer, Sleeper> all = new HashMap<>();
  private final SetMultimap<TopicPartition, Sleeper> byPartition = HashMultimap.create();

  /** For each watched partition, an offset that its end has reached. */
  private final Map<TopicPartition, Long> positions = new HashMap<>();

  private final Set<TopicPartition> toSeek = new HashSet<>();
  private final Map<Integer, SleepRecord> stored = new HashMap<>();
  private boolean changed;

  /** Why a generation wakes. A later constant replaces an earlier one. */
  enum Cause {
    /** It keeps sleeping. */
    NONE,
    /** It has work that may wait for its permit. */
    DEFERRABLE,
    /** It has input, or a timer. */
    WORK,
    /** Its record may be wrong, so it stays awake as long as after a start. */
    RECORD_INVALID
  }

  /** One sleep of one generation. */
  static final class Sleeper {
    private final SleepRecord record;
    private final Map<TopicPartition, WatchedTopic> topics = new HashMap<>();
    private long dueMs;
    private volatile boolean complete;
    private volatile Cause cause = Cause.NONE;

    private Sleeper(SleepRecord record, boolean complete) {
      this.record = record;
      this.dueMs = record.getDueMs();
      this.complete = complete;
      for (WatchedTopic topic : record.getTopicsList()) {
        for (int partition = 0; partition < topic.getEndsCount(); partition++) {
          topics.put(new TopicPartition(topic.getName(), partition), topic);
        }
      }
    }

    SleepRecord record() {
      return record;
    }

    /** Whether the timers of all replayers are known. */
    boolean isComplete() {
      return complete;
    }

    Cause cause() {
      return cause;
    }

    private long end(TopicPartition partition) {
      return topics.get(partition).getEnds(partition.partition());
    }
  }

  /**
   * The partitions to read.
   *
   * @param seeks the offsets of those that are new
   */
  record Assignment(Set<TopicPartition> partitions, Map<TopicPartition, Long> seeks) {}

  /** {@code woken} is called when a generation gets a cause. It must not block. */
  Sleepers(SleepTimes times, Runnable woken) {
    this.times = times;
    this.woken = woken;
  }

  /** Begins a sleep. The generation wakes at once if its record is outdated. */
  synchronized Sleeper add(SleepRecord record, boolean complete) {
    var sleeper = new Sleeper(record, complete);
    all.put(record.getGeneration(), sleeper);
    for (TopicPartition partition : sleeper.topics.keySet()) {
      byPartition.put(partition, sleeper);
      if (positions.putIfAbsent(partition, sleeper.end(partition)) == null) {
        toSeek.add(partition);
        changed = true;
      }
    }
    sleeper.topics.keySet().forEach(partition -> compare(sleeper, partition));
    stored(record.getGeneration()).ifPresent(other -> complete(sleeper, other));
    return sleeper;
  }

  /** Ends a sleep. */
  synchronized void remove(Sleeper sleeper) {
    all.remove(sleeper.record.getGeneration(), sleeper);
    for (TopicPartition partition : sleeper.topics.keySet()) {
      if (byPartition.remove(partition, sleeper) && !byPartition.containsKey(partition)) {
        positions.remove(partition);
        toSeek.remove(partition);
        changed = true;
      }
    }
  }

  synchronized void wake(Sleeper sleeper, Cause cause) {
    if (cause.compareTo(sleeper.cause) > 0) {
      sleeper.cause = cause;
      if (cause != Cause.DEFERRABLE) {
        remove(sleeper);
      }
      woken.run();
    }
  }

  /** Wakes the generations that watch some partitions, because those cannot be read. */
  synchronized void wake(Predicate<TopicPartition> unreadable) {
    byPartition.entries().stream()
        .filter(watched -> unreadable.test(watched.getKey()))
        .map(Map.Entry::getValue)
        .toList()
        .forEach(sleeper -> wake(sleeper, Cause.RECORD_INVALID));
  }

  /** The assignment, if it has changed since the last call. A new consumer gets a whole one. */
  synchronized Optional<Assignment> takeAssignment(boolean newConsumer) {
    if (!changed && !newConsumer) {
      return Optional.empty();
    }
    Map<TopicPartition, Long> seeks = new HashMap<>(positions);
    seeks.keySet().removeIf(partition -> !newConsumer && !toSeek.contains(partition));
    toSeek.clear();
    changed = false;
    return Optional.of(new Assignment(Set.copyOf(positions.keySet()), seeks));
  }

  /** Takes an offset that a partition's end has reached. */
  synchronized void reached(TopicPartition partition, long offset) {
    positions.computeIfPresent(partition, (any, known) -> Math.max(known, offset));
    List.copyOf(byPartition.get(partition)).forEach(sleeper -> compare(sleeper, partition));
  }

  private void compare(Sleeper sleeper, TopicPartition partition) {
    if (positions.getOrDefault(partition, 0L) > sleeper.end(partition)) {
      wake(sleeper, sleeper.topics.get(partition).getDeferrable() ? Cause.DEFERRABLE : Cause.WORK);
    }
  }

  /** Takes the current time. */
  synchronized void advanceTime(long nowMs) {
    long leadMs = times.lead().toMillis();
    for (Sleeper sleeper : all()) {
      long sleptMs = nowMs - sleeper.record.getCreatedMs();
      if (nowMs + leadMs >= sleeper.dueMs) {
        wake(sleeper, Cause.WORK);
      } else if (!sleeper.complete && sleptMs >= SleepTimes.MAX_PARTIAL_SLEEP.toMillis()) {
        wake(sleeper, Cause.RECORD_INVALID);
      } else if (sleptMs >= SleepTimes.MAX_SLEEP.toMillis()) {
        wake(sleeper, Cause.DEFERRABLE);
      }
    }
  }

  synchronized List<Sleeper> all() {
    return List.copyOf(all.values());
  }

  /**
   * Wakes the generations whose topics were created, deleted or given more partitions.
   *
   * @param asked the result of {@link #all} before Kafka was asked
   * @param ids the ids of all topics, by name
   * @param partitions the numbers of partitions that are known, by topic
   */
  synchronized void compareTopics(
      List<Sleeper> asked, NavigableMap<String, String> ids, Map<String, Integer> partitions) {
    for (Sleeper sleeper : asked) {
      for (WatchedTopic topic : sleeper.record.getTopicsList()) {
        if (!ids.getOrDefault(topic.getName(), "").equals(topic.getId())
            || partitions.getOrDefault(topic.getName(), 0) > topic.getEndsCount()) {
          wake(sleeper, topic.getDeferrable() ? Cause.DEFERRABLE : Cause.WORK);
        }
      }
      String prefix = sleeper.record.getTopicPrefix();
      if (!prefix.isEmpty()
          && digest(ids.subMap(prefix, prefix + Character.MAX_VALUE).keySet())
              != sleeper.record.getPrefixDigest()) {
        wake(sleeper, Cause.WORK);
      }
    }
  }

  /** The digest of some topics' names, which are in order. */
  static long digest(Collection<String> names) {
    return Hashing.farmHashFingerprint64()
        .hashString(String.join(" ", names), StandardCharsets.UTF_8)
        .asLong();
  }

  /** Takes a record that some replayer has stored. Such a record covers all timers. */
  synchronized void store(SleepRecord record) {
    stored.put(record.getGeneration(), record);
    Optional.ofNullable(all.get(record.getGeneration())).ifPresent(one -> complete(one, record));
  }

  /** The last record that any replayer has stored for a generation. */
  synchronized Optional<SleepRecord> stored(int generation) {
    return Optional.ofNullable(stored.get(generation));
  }

  /** Drops the record of a generation that no longer exists. */
  synchronized void forget(int generation) {
    stored.remove(generation);
  }

  private static void complete(Sleeper sleeper, SleepRecord other) {
    // A record whose timer has fired since would only wake the generation again.
    if (!sleeper.complete
        && other.getTopicsList().equals(sleeper.record.getTopicsList())
        && other.getDueMs() > sleeper.record.getCreatedMs()) {
      sleeper.dueMs = Math.min(sleeper.dueMs, other.getDueMs());
      sleeper.complete = true;
    }
  }
}
