package io.byssus.sinks.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StoringQueueTest {
  private static final int ROWS = 900;

  private final DeliveryQueue queue =
      new DeliveryQueue(new SenderSettings(1, 16, false, true), new Random(1));

  @Test
  void theRowsOfAKeptGenerationWaitTogetherAndOnlyOnce() {
    queue.open(0, Cursor.storing(1, 0));
    queue.committed(queue.commits(false));
    queue.read(
        0,
        new ReadPosition(1, 0),
        IntStream.range(0, ROWS).mapToObj(StoringQueueTest::change).toList(),
        ROWS);
    assertEquals(0, requests(0));
    assertEquals(0, requests(1_999));
    assertEquals(ROWS, requests(2_000));
    assertEquals(ROWS, queue.commits(false).get(0).results().size());
  }

  private static Change change(int offset) {
    ByteString text = ByteString.copyFromUtf8("" + offset);
    return new Change(text, Change.Type.CREATED, false, text, offset, 0);
  }

  /** Performs all tasks that are due; every lookup misses. */
  private int requests(long nowMs) {
    int count = 0;
    for (List<Task> tasks = queue.tasks(nowMs); !tasks.isEmpty(); tasks = queue.tasks(nowMs)) {
      for (Task task : tasks) {
        count += task.step() == Task.Step.SEND ? 1 : 0;
        boolean looksUp = task.step() == Task.Step.LOOK_UP;
        queue.done(task, looksUp ? new Outcome.Deferred() : Outcome.DONE, nowMs);
      }
    }
    return count;
  }
}
