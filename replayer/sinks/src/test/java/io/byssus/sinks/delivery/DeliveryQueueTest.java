package io.byssus.sinks.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.sinks.delivery.ReceiverState.Condition;
import io.byssus.sinks.delivery.Task.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DeliveryQueueTest {
  private static final long MINUTE = 60_000;
  private static final Outcome FAILURE = new Outcome.Failed("status 500", 0, Outcome.Kind.ERROR);

  private final DeliveryQueue queue =
      new DeliveryQueue(new SenderSettings(1, 4, false, false, 5, 100), new Random(1));
  private final List<String> log = new ArrayList<>();
  private long offset;

  @BeforeEach
  void open() {
    queue.open(0, Cursor.notifying(1, 0, false, 0));
    queue.committed(queue.commits(false));
  }

  @Test
  void theNextRequestDoesNotWaitForTheLedgerButTheCursorDoes() {
    add("a", "a");
    queue.done(only(0), Outcome.DONE, 0);
    List<Task> next = queue.tasks(0);
    assertEquals(List.of(Step.SEND, Step.RECORD), next.stream().map(Task::step).toList());
    assertEquals(0, committedOffset());
    queue.done(next.get(1), Outcome.DONE, 0);
    assertEquals(1, committedOffset());
  }

  @Test
  void aKeyBecomesADeadLetterAfterAnHourWhileOthersContinue() {
    add("bad");
    run(0, "bad");
    runWithGoodChanges(1, 59, "bad");
    assertEquals(59, log.stream().filter("RECORD good"::equals).count());
    var failure = new DeliveryQueue.Failure(ByteString.copyFromUtf8("bad"), "status 500");
    assertEquals(
        new DeliveryQueue.Status(1, 1, Optional.of(failure), ReceiverState.AVAILABLE),
        queue.status());
    assertEquals(0, committedOffset());
    runWithGoodChanges(60, 62, "bad");
    assertTrue(log.contains("DEAD_LETTER bad"));
    assertEquals(63, committedOffset());
  }

  @Test
  void oneSuccessDoesNotMakeADeadLetterOfAKeyThatFailsInTheFollowingOutage() {
    add("down");
    run(0, "down");
    runWithGoodChanges(1, 1, "down");
    for (int minute = 2; minute < 200; minute++) {
      run(minute * MINUTE, "down");
    }
    assertEquals(1, queue.status().pending());
  }

  @Test
  void theEndOfAnOutageEndsTheDelaysOfAllKeys() {
    add("down1", "down2");
    for (int minute = 0; minute <= 20; minute++) {
      run(minute * MINUTE, "down");
    }
    assertEquals(new ReceiverState(Condition.DOWN, "status 500", 0), queue.status().receiver());
    add("good");
    run(20 * MINUTE + 1, "none");
    assertEquals(3, committedOffset());
  }

  @Test
  void afterStatus410OneRequestAtATimeProbesUntilItSucceeds() {
    add("a");
    queue.done(only(0), new Outcome.Failed("410", 0, Outcome.Kind.GONE), 0);
    add("b", "c", "d");
    assertEquals(Condition.GONE, queue.status().receiver().condition());
    assertEquals(List.of(), queue.tasks(MINUTE / 2 - 1));
    queue.done(only(MINUTE), FAILURE, MINUTE);
    assertEquals(List.of(), queue.tasks(MINUTE + MINUTE / 2 - 1));
    run(2 * MINUTE, "none");
    assertEquals(4, committedOffset());
  }

  @Test
  void aGatewayErrorPausesAllKeys() {
    add("a");
    queue.done(only(0), new Outcome.Failed("502", 0, Outcome.Kind.OVERLOADED), 0);
    add("b");
    assertEquals(Condition.THROTTLED, queue.status().receiver().condition());
    assertEquals(List.of(), queue.tasks(249));
    assertEquals(2, queue.tasks(500).size());
  }

  @Test
  void anAcceptedNotificationIsNeverRepeatedAsAProbe() {
    add("good");
    run(0, "bad");
    add("bad");
    for (int minute = 1; minute < 200; minute++) {
      run(minute * MINUTE, "bad");
    }
    assertEquals(1, log.stream().filter("SEND good"::equals).count());
    assertEquals(1, queue.status().failingKeys());
  }

  @Test
  void anOutageMakesNoDeadLettersAndStopsTheReading() {
    add("before");
    run(0, "down");
    add("down1", "down2", "down3", "down4", "down5");
    for (int minute = 1; minute < 200; minute++) {
      run(minute * MINUTE, "down");
    }
    assertEquals(Set.of(0), queue.fullPartitions());
    assertEquals(Map.of(), queue.positions());
    run(201 * MINUTE, "none");
    assertTrue(log.stream().noneMatch(line -> line.startsWith("DEAD_LETTER")));
    assertEquals(6, committedOffset());
  }

  @Test
  void aFailureWhileTheReceiverRecoversIsNoDeadLetter() {
    add("down-a", "down-b", "down-b", "down-b", "down-b");
    for (int minute = 0; minute < 200; minute++) {
      run(minute * MINUTE, "down");
    }
    run(201 * MINUTE, "down-b");
    add("down-b");
    run(202 * MINUTE, "down-b");
    assertTrue(log.contains("RECORD down-a"));
    assertTrue(log.stream().noneMatch(line -> line.startsWith("DEAD_LETTER")), log::toString);
  }

  @Test
  void aKeyThatStillFailsAnHourAfterAnOutageBecomesADeadLetter() {
    add("down-a", "down-b");
    run(0, "down");
    run(200 * MINUTE, "down-b");
    runWithGoodChanges(201, 259, "down-b");
    assertEquals(1, queue.status().pending());
    runWithGoodChanges(260, 262, "down-b");
    assertTrue(log.contains("DEAD_LETTER down-b"));
  }

  @Test
  void aKeyThatFillsItsPartitionIsGivenUpAfterAMinute() {
    add("bad");
    run(0, "bad");
    add("bad", "bad", "bad", "bad");
    for (long now = 1_000; now < 2 * MINUTE; now += 1_000) {
      assertTrue(now > MINUTE || !log.contains("DEAD_LETTER bad"));
      add("good");
      run(now, "bad");
    }
    assertTrue(log.contains("DEAD_LETTER bad"));
    assertEquals(Set.of(), queue.fullPartitions());
  }

  @Test
  void retryAfterDelaysOneKeyOrAllOfThem() {
    add("a");
    queue.done(only(0), new Outcome.Failed("503", MINUTE, Outcome.Kind.ERROR), 0);
    add("b");
    queue.done(only(MINUTE - 1), new Outcome.Failed("429", MINUTE, Outcome.Kind.THROTTLED), MINUTE);
    add("c");
    assertEquals(List.of(), queue.tasks(2 * MINUTE - 1));
    assertEquals(3, queue.tasks(2 * MINUTE).size());
  }

  @Test
  void status429WithoutRetryAfterDelaysAllKeys() {
    add("a", "b", "c", "d", "e");
    int requests = 0;
    for (long now = 0; now < MINUTE; now += 100) {
      for (Task task : queue.tasks(now)) {
        queue.done(task, new Outcome.Failed("429", 0, Outcome.Kind.THROTTLED), now);
        assertEquals(List.of(), queue.tasks(now));
        requests++;
      }
    }
    assertTrue(requests <= 8 * 4, requests + " requests");
    run(2 * MINUTE, "none");
    assertEquals(5, committedOffset());
  }

  private void add(String... keys) {
    for (String key : keys) {
      var change = Change.deletion(ByteString.copyFromUtf8(key), offset, 0);
      queue.read(0, new ReadPosition(1, offset), List.of(change), offset + 1);
      offset++;
    }
  }

  private Task only(long nowMs) {
    List<Task> tasks = queue.tasks(nowMs);
    assertEquals(1, tasks.size());
    return tasks.get(0);
  }

  /** Performs all tasks that are due; the requests of keys with a prefix fail. */
  private void run(long nowMs, String failing) {
    for (List<Task> tasks = queue.tasks(nowMs); !tasks.isEmpty(); tasks = queue.tasks(nowMs)) {
      for (Task task : tasks) {
        String key = task.delivery().change().key().toStringUtf8();
        log.add(task.step() + " " + key);
        boolean fails = task.step() == Step.SEND && key.startsWith(failing);
        queue.done(task, fails ? FAILURE : Outcome.DONE, nowMs);
      }
    }
  }

  /** Adds one change that is accepted in each of these minutes. */
  private void runWithGoodChanges(int first, int last, String failing) {
    for (int minute = first; minute <= last; minute++) {
      add("good");
      run(minute * MINUTE, failing);
    }
  }

  private long committedOffset() {
    return queue.commits(true).get(0).cursor().offset();
  }
}
