package io.byssus.signals.epochs;

import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.epochs.EpochOwner.Rule;
import io.byssus.tables.flow.DueTimes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Determines when a gated topology has done all work that its input causes. The gate is closed, so
 * the topology then comes to rest. Not thread-safe.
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

  EpochBarrier(EpochPlan plan, EpochLog log, Set<Rule> off) {
    this.log = log;
    this.off = off;
    defersResults = plan.defersResults();
    draft = plan.draft();
    repartition = Topics.partitions(plan.repartition(), plan.partitions());
    dueTopic = new TopicPartition(DueTimes.topic(plan.application()), 0);
  }

  /**
   * Returns the ends of the draft if it reflects exactly the input before some limits. The ends are
   * read last, so they include the output of all work that was found to be done.
   */
  Optional<Map<TopicPartition, Long>> check(Map<TopicPartition, Long> limits) {
    List<TopicPartition> all = new ArrayList<>(draft);
    all.addAll(repartition);
    all.add(dueTopic);
    Map<TopicPartition, Long> early = off.contains(Rule.STAGE_ORDER) ? log.ends(all) : null;
    Map<TopicPartition, Long> processed = log.processed();
    if (!hasPassed(processed, limits)) {
      return Optional.empty();
    }
    Map<TopicPartition, Long> ends = log.ends(all);
    if (ends.get(dueTopic) > duePosition) {
      // The last output of a sweep can follow these ends, so the next check reads them again.
      log.read(
          Map.of(dueTopic, duePosition),
          Map.of(dueTopic, ends.get(dueTopic)),
          record -> due.add(record.key(), record.value()));
      duePosition = ends.get(dueTopic);
      return Optional.empty();
    }
    boolean deferred =
        !due.passed(0) || (defersResults && repartition.stream().anyMatch(p -> due.dueMs(p) == 0));
    return (!deferred || off.contains(Rule.AWAIT_DEFERRED))
            && hasPassed(processed, only(repartition, early == null ? ends : early))
        ? Optional.of(only(draft, ends))
        : Optional.empty();
  }

  private static Map<TopicPartition, Long> only(
      List<TopicPartition> partitions, Map<TopicPartition, Long> ends) {
    Map<TopicPartition, Long> some = new HashMap<>();
    partitions.forEach(partition -> some.put(partition, ends.get(partition)));
    return some;
  }

  private boolean hasPassed(Map<TopicPartition, Long> processed, Map<TopicPartition, Long> ends) {
    boolean passed = true;
    // All partitions are examined, so that their delayed scans overlap.
    for (Map.Entry<TopicPartition, Long> end : ends.entrySet()) {
      long next = processed.getOrDefault(end.getKey(), 0L);
      passed &= next >= end.getValue() || log.isEmpty(end.getKey(), next, end.getValue());
    }
    return passed;
  }
}
