package io.byssus.signals.remote;

import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * The time of one copy: T, once it has committed everything before the ends that the other
 * cluster's topic had after T. An open transaction there lies before those ends, and holds the
 * time.
 */
final class CopyTime {
  private record Mark(long timeMs, Map<TopicPartition, Long> ends) {
    long lag(Map<TopicPartition, Long> positions) {
      return ends.entrySet().stream()
          .mapToLong(end -> Math.max(0, end.getValue() - positions.getOrDefault(end.getKey(), 0L)))
          .sum();
    }
  }

  private long asOfMs;

  /** Both are null if no mark is awaited. A copy that keeps lagging reaches only the oldest. */
  private Mark oldest;

  private Mark newest;

  CopyTime(long asOfMs) {
    this.asOfMs = asOfMs;
  }

  /** Takes the ends of all partitions that the topic had at a time, read after that time. */
  void mark(long timeMs, Map<TopicPartition, Long> ends) {
    newest = new Mark(timeMs, ends);
    oldest = oldest == null ? newest : oldest;
  }

  /** Takes the committed positions. */
  void advance(Map<TopicPartition, Long> positions) {
    while (oldest != null && oldest.lag(positions) == 0) {
      asOfMs = Math.max(asOfMs, oldest.timeMs);
      newest = oldest.equals(newest) ? null : newest;
      oldest = newest;
    }
  }

  /** 0 until a mark is reached. */
  long asOfMs() {
    return asOfMs;
  }

  /** Whether a mark is still awaited although a later one was taken. */
  boolean isBehind() {
    return oldest != null && !oldest.equals(newest);
  }

  /** The number of offsets before the last ends. */
  long lag(Map<TopicPartition, Long> positions) {
    return newest == null ? 0 : newest.lag(positions);
  }
}
