package io.byssus.views.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

final class CutQueueTest {
  private static final TopicPartition ROWS = new TopicPartition("rows", 0);

  /** Returns the ends of the epochs for cuts that arrive before the first epoch starts. */
  private static List<Long> epochs(long... ends) {
    var queue = new CutQueue();
    for (int i = 0; i < ends.length; i++) {
      queue.add(i, Map.of(ROWS, ends[i]));
    }
    List<Long> epochs = new ArrayList<>();
    while (queue.taken().offset() < ends.length - 1) {
      queue.take();
      epochs.add(queue.taken().ends().get(ROWS));
    }
    return epochs;
  }

  @Test
  void aBacklogIsDividedAtCuts() {
    assertEquals(
        List.of(20_000L, 900_000L, 900_002L),
        epochs(1, 20_000, 20_001, 21_000, 900_000, 900_000, 900_001, 900_002));
  }

  @Test
  void aRepeatedCutDoesNotBlockTheNextOne() {
    var queue = new CutQueue();
    queue.add(0, Map.of(ROWS, 5L));
    queue.take();
    queue.add(1, Map.of(ROWS, 5L));
    queue.add(2, Map.of(ROWS, 900_000L));
    assertEquals(2, queue.next().offset());
  }

  @Test
  void aLongBacklogTakesFewEpochs() {
    assertEquals(11, epochs(LongStream.range(1, 5_000).map(i -> i * 30_000).toArray()).size());
  }
}
