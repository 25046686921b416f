package io.byssus.views.run;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** The usable cuts of one source that no epoch has taken yet. Not thread-safe. */
final class CutQueue {
  /** Cuts are merged up to this many records, so that documents advance during a backlog. */
  static final long EPOCH_RECORDS = 20_000;

  private static final int MAX_CUTS = 1_024;

  /** A cut, and its own offset in the topic of cuts. */
  record Target(long offset, Map<TopicPartition, Long> ends) {
    private long records() {
      return ends.values().stream().mapToLong(Long::longValue).sum();
    }
  }

  private final Deque<Target> waiting = new ArrayDeque<>();
  private Target taken = new Target(-1, Map.of());

  void add(long offset, Map<TopicPartition, Long> ends) {
    Map<TopicPartition, Long> merged = new HashMap<>(last().ends);
    ends.forEach((partition, end) -> merged.merge(partition, end, Math::max));
    var added = new Target(offset, merged);
    Target previous = waiting.pollLast();
    if (previous != null
        && added.records() > previous.records()
        && !previous.ends.equals(last().ends)
        && added.records() - last().records() > EPOCH_RECORDS) {
      waiting.add(previous);
    }
    waiting.add(added);
    if (waiting.size() > MAX_CUTS) {
      waiting.remove();
    }
  }

  private Target last() {
    return waiting.isEmpty() ? taken : waiting.getLast();
  }

  /** The target of the current epoch; without ends before the first. */
  Target taken() {
    return taken;
  }

  /** The target of the next epoch. */
  Target next() {
    return waiting.isEmpty() ? taken : waiting.element();
  }

  /**
   * Makes {@link #next} the current target. The epoch after it takes half of a backlog, because
   * epochs of a fixed size never catch up if each computes most documents again.
   */
  void take() {
    taken = next();
    waiting.poll();
    for (int skipped = (waiting.size() - 1) / 2; skipped > 0; skipped--) {
      waiting.remove();
    }
  }
}
