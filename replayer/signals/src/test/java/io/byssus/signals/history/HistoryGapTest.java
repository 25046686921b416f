package io.byssus.signals.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.signals.history.HistoryGap.Range;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class HistoryGapTest {
  private static final long DAY = 86_400_000;
  private static final String BY_TIME =
      "its latest event is from 1970-01-02T00:00:00Z, and Kafka has all of the topic's events only"
          + " from 1970-01-03T00:00:00Z";

  private static String gap(Map<Integer, Long> offsets, long keptMs, Range... ranges) {
    return HistoryGap.between(offsets, DAY, List.of(ranges), keptMs).orElse("");
  }

  @Test
  void theOffsetsOfAnExportDecideExactly() {
    var emptied = new Range(0, 10, 10, 2 * DAY);
    assertEquals("", gap(Map.of(0, 10L), 0, emptied, new Range(1, 0, 0, 2 * DAY)));
    assertEquals(
        "it ends before offset 9 of partition 0, but Kafka retains that partition only from offset"
            + " 10",
        gap(Map.of(0, 9L), 0, emptied));
    assertEquals("", gap(Map.of(0, 9L), 2 * DAY, emptied));
  }

  @Test
  void otherwiseTheLatestStartOfATrimmedPartitionDecides() {
    var overlapping = new Range(0, 5, 10, DAY);
    assertEquals("", gap(Map.of(), 0, overlapping, new Range(1, 0, 10, 2 * DAY)));
    assertEquals(BY_TIME, gap(Map.of(), 0, overlapping, new Range(1, 5, 10, 2 * DAY)));
    assertEquals("", gap(Map.of(), 2 * DAY, new Range(0, 5, 10, 2 * DAY)));
  }

  @Test
  void aTopicThatWasCreatedLongAfterTheHistoryHasAGap() {
    assertEquals(BY_TIME, gap(Map.of(0, 99L), 0, new Range(0, 0, 10, 2 * DAY)));
    assertEquals("", gap(Map.of(), 0, new Range(0, 0, 10, DAY + 60_000)));
  }
}
