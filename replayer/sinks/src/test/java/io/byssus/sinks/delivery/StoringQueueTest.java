package io.byssus.sinks.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StoringQueueTest {
  private static final int ROWS = 900;
  private static final long MINUTE = 60_000;
  private static final Outcome FAILURE = new Outcome.Failed("status 500", 0, Outcome.Kind.ERROR);
  private static final Outcome RESPONSE = new Outcome.Accepted(ByteString.copyFromUtf8("{}"));

  private final DeliveryQueue queue =
      new DeliveryQueue(new SenderSettings(1, 16, false, true), new Random(1));
  private final List<String> log = new ArrayList<>();
  private long clockMs;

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

  @Test
  void aRowThatFailsLastBecomesADeadLetterAfterAboutAnHour() {
    load(List.of(change(0), change(1)));
    runUntil(60 * MINUTE, FAILURE);
    assertFalse(isLoaded());
    runUntil(65 * MINUTE, FAILURE);
    assertTrue(isLoaded());
    assertEquals(1, count("DEAD_LETTER 1"));
    assertEquals(1, count("RECORD 0"));
    assertTrue(count("SEND 0") <= 65, "more than one probe a minute");
  }

  @Test
  void aDeletedRowIsNoProbeAndAnExplicitRejectionEndsTheLoad() {
    load(List.of(change(0), change(1)));
    runUntil(1_000, FAILURE);
    queue.read(0, new ReadPosition(1, 2), List.of(Change.deletion(change(0).key(), 2, 0)), 3);
    runUntil(180 * MINUTE, FAILURE);
    assertEquals(1, count("SEND 0"));
    assertFalse(isLoaded());
    assertEquals(change(1).key(), queue.status().oldest().orElseThrow().key());
    runUntil(182 * MINUTE, new Outcome.Rejected("status 422"));
    assertTrue(isLoaded());
  }

  @Test
  void manyFailingRowsCountAsAnOutage() {
    load(IntStream.rangeClosed(0, 101).mapToObj(StoringQueueTest::change).toList());
    runUntil(70 * MINUTE, FAILURE);
    assertEquals(1, count("SEND 0"));
    assertEquals(101, queue.status().failingKeys());
  }

  @Test
  void rowsThatAreRejectedLastEndTheLoadWithinAMinute() {
    load(IntStream.rangeClosed(0, 10).mapToObj(StoringQueueTest::change).toList());
    runUntil(MINUTE, ModelReceiver.REJECTION);
    assertTrue(isLoaded());
  }

  @Test
  void manyRejectedRowsEndTheLoadAfterTenMinutes() {
    load(IntStream.rangeClosed(0, 150).mapToObj(StoringQueueTest::change).toList());
    runUntil(10 * MINUTE, ModelReceiver.REJECTION);
    assertEquals(150, queue.status().failingKeys());
    runUntil(14 * MINUTE, ModelReceiver.REJECTION);
    assertTrue(isLoaded());
  }

  @Test
  void aLoadWhoseRowsAreAllRejectedNeverEnds() {
    load(List.of(change("a", 0), change("b", 1)));
    runUntil(90 * MINUTE, ModelReceiver.REJECTION);
    assertEquals(2, queue.status().failingKeys());
  }

  private void load(List<Change> rows) {
    queue.open(0, Cursor.storing(1, rows.size()));
    queue.committed(queue.commits(false));
    // The first pass finds each row's last change, and the second one outputs it.
    for (int pass = 0; pass < 2; pass++) {
      queue.read(0, new ReadPosition(1, 0), rows, rows.size());
    }
  }

  /** The receiver accepts row 0, and responds to all others alike. */
  private void runUntil(long endMs, Outcome others) {
    for (; clockMs < endMs; clockMs += 1_000) {
      for (var tasks = queue.tasks(clockMs); !tasks.isEmpty(); tasks = queue.tasks(clockMs)) {
        for (Task task : tasks) {
          String key = task.delivery().change().key().toStringUtf8();
          log.add(task.step() + " " + key);
          Outcome outcome =
              switch (task.step()) {
                case LOOK_UP -> new Outcome.Missing();
                case SEND -> key.equals("0") ? RESPONSE : others;
                case RECORD -> task.cause();
                case DEAD_LETTER -> Outcome.DONE;
              };
          queue.done(task, outcome, clockMs);
        }
      }
    }
  }

  private long count(String line) {
    return log.stream().filter(line::equals).count();
  }

  private boolean isLoaded() {
    return queue.commits(true).get(0).cursor().loaded();
  }

  private static Change change(int offset) {
    return change("" + offset, offset);
  }

  private static Change change(String key, int offset) {
    ByteString text = ByteString.copyFromUtf8(key);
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
