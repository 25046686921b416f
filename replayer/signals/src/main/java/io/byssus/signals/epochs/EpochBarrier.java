package io.byssus.signals.epochs;

import com.google.common.collect.Maps;
import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.epochs.EpochOwner.Rule;
import io.byssus.tables.flow.DueTimes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.TopicPartition;

/**
 * Determines when a gated topology has done all work that its input causes. The gate is closed, so
 * the topology then drains. Not thread-safe.
 */
final class EpochBarrier {
  private final EpochLog log;
  private final Set<Rule> off;
  private final boolean defersResults;
  private final List<TopicPartition> draft;
  private final List<TopicPartition> repartition;
  private final TopicPartition dueTopic;
  private final DueTimes due = new DueTimes();
  private long duePosition;

  /** Whether the current check depends on {@link EpochLog#isEmpty}. */
  private boolean scanned;

  EpochBarrier(EpochPlan plan, EpochLog log, Set<Rule> off) {
    this.log = log;
    this.off = off;
    defersResults = plan.defersResults();
    draft = plan.draft();
    repartition = Topics.partitions(plan.repartition(), plan.partitions());
    dueTopic = new TopicPartition(DueTimes.topic(plan.application()), 0);
  }

  /**
   * A topology that has no work left.
   *
   * @param processed its offsets
   * @param draftEnds they are read last, and so include the output of all its work
   */
  record Drained(Map<TopicPartition, Long> processed, Map<TopicPartition, Long> draftEnds) {}

  /** Returns empty unless the draft reflects exactly the input before some limits. */
  Optional<Drained> check(Map<TopicPartition, Long> limits) {
    List<TopicPartition> all = new ArrayList<>(draft);
    all.addAll(repartition);
    all.add(dueTopic);
    Map<TopicPartition, Long> early = off.contains(Rule.STAGE_ORDER) ? log.ends(all) : null;
    Map<TopicPartition, Long> processed = log.processed();
    scanned = false;
    if (!hasPassed(processed, limits)) {
      return Optional.empty();
    }
    Map<TopicPartition, Long> ends = log.ends(all);
    if ((hadDeferredWork(ends.get(dueTopic)) && !off.contains(Rule.AWAIT_DEFERRED))
        || !hasPassed(processed, only(repartition, early == null ? ends : early))) {
      return Optional.empty();
    }
    // A range is also empty if Kafka Streams has since processed and deleted its records.
    return scanned && !off.contains(Rule.RECHECK_SCANS) && !log.processed().equals(processed)
        ? Optional.empty()
        : Optional.of(new Drained(processed, only(draft, ends)));
  }

  /** Work that has ended since the last call counts, because its output can follow the ends. */
  private boolean hadDeferredWork(long dueEnd) {
    var had = new AtomicBoolean(hasDeferredWork());
    log.read(
        Map.of(dueTopic, duePosition),
        Map.of(dueTopic, dueEnd),
        record -> {
          due.add(record.key(), record.value());
          had.compareAndSet(false, hasDeferredWork());
        });
    duePosition = dueEnd;
    return had.get();
  }

  private boolean hasDeferredWork() {
    return !due.passed(0)
        || (defersResults && repartition.stream().anyMatch(p -> due.dueMs(p) == 0));
  }

  private static Map<TopicPartition, Long> only(
      List<TopicPartition> partitions, Map<TopicPartition, Long> ends) {
    return Maps.toMap(partitions, ends::get);
  }

  private boolean hasPassed(Map<TopicPartition, Long> processed, Map<TopicPartition, Long> ends) {
    boolean passed = true;
    // All partitions are examined, so that their delayed scans overlap.
    for (Map.Entry<TopicPartition, Long> end : ends.entrySet()) {
      long next = processed.getOrDefault(end.getKey(), 0L);
      scanned |= next < end.getValue();
      passed &= next >= end.getValue() || log.isEmpty(end.getKey(), next, end.getValue());
    }
    return passed;
  }
}
