package io.byssus.dispatcher.writes;

import static io.byssus.dispatcher.StreamClient.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.fakes.SingleWrites;
import io.byssus.model.ErrorCode;
import io.byssus.model.WriteBlocks;
import io.byssus.proto.kv.v1.WriteResult;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.testkit.RandomRuns;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random interleavings of the writes that a dispatcher stamps and orders. */
class StreamWritesModelTest extends StreamScenario {
  /**
   * Writes of a few records race with the log's answers, deadlines and a rejecting executor. Each
   * must get one truthful result, and no later write of a record may be undone by an earlier one.
   */
  @Test
  @Tag("random")
  void anyInterleavingKeepsTheOrderOfRecordsAndFreesEverything() {
    RandomRuns.of("StreamWritesModelTest", 20, 2_000)
        .run(
            seed -> {
              StreamWritesModelTest run = new StreamWritesModelTest();
              run.open();
              run.interleave(new Random(seed.value()));
            });
  }

  private void interleave(Random random) {
    deferred = new ArrayList<>();
    int sent = 0;
    for (int step = 0; step < 400; step++) {
      int choice = random.nextInt(20);
      rejecting = random.nextInt(30) == 0;
      if (choice < 6) {
        sent++;
        take(put(sent, "p", "key " + random.nextInt(3), Integer.toString(sent)));
      } else if (choice < 12 && !deferred.isEmpty()) {
        deferred.remove(0).run();
      } else if (choice < 19 && !log.records.isEmpty()) {
        int index = log.records.size() - 1 - random.nextInt(Math.min(4, log.records.size()));
        switch (random.nextInt(5)) {
          case 0 -> log.fail(index, ErrorCode.INDETERMINATE);
          case 1 -> log.fail(index, ErrorCode.LOG_UNAVAILABLE);
          default -> log.answer(index);
        }
      } else {
        advanceTo(nanos.get() + random.nextLong(1_500_000_000L));
      }
    }
    advanceTo(nanos.get() + WriteStream.DEFAULT_TIMEOUT.toNanos());
    assertEquals(sent, caller.results().size());
    rejecting = false;
    for (int i = 0; i < log.records.size(); i++) {
      log.answer(i);
    }
    while (!deferred.isEmpty()) {
      deferred.remove(0).run();
    }
    deferred = null;
    assertEquals(sent, caller.results().stream().map(WriteResult::getNumber).distinct().count());
    checkLog();
    assertNothingIsOpen();
    int logged = log.records.size();
    take(
        put(sent + 1, "p", "key 0", ""),
        put(sent + 2, "p", "key 1", ""),
        put(sent + 3, "p", "key 2", ""));
    assertEquals(
        3,
        log.records.stream().skip(logged).mapToInt(WriteBlocks::count).sum(),
        "no record is still held");
  }

  private void checkLog() {
    record Logged(int index, LogRecord record) {}
    Map<ByteString, Logged> previous = new HashMap<>();
    Set<Long> mayBeLogged = new HashSet<>();
    for (int i = 0; i < log.records.size(); i++) {
      for (LogRecord record : SingleWrites.of(log.records.get(i))) {
        if (log.failures.get(i) != ErrorCode.LOG_UNAVAILABLE) {
          mayBeLogged.add(number(record));
        }
        Logged before =
            previous.put(record.getWrite().getOperations(0).getSortKey(), new Logged(i, record));
        if (before != null) {
          LogRecord earlier = before.record();
          assertTrue(number(earlier) < number(record));
          assertTrue(
              log.answeredAt.get(before.index()) <= i, "two writes of a record were in flight");
          if (log.failures.get(before.index()) == ErrorCode.INDETERMINATE) {
            assertTrue(record.getStamp().getLowestOpen() > earlier.getStamp().getSequence());
          }
        }
      }
    }
    for (WriteResult result : caller.results()) {
      if (!result.getError().getReason().equals(ErrorCode.INDETERMINATE.name())) {
        assertEquals(result.hasResponse(), mayBeLogged.contains(result.getNumber()), "" + result);
      }
    }
  }

  private static long number(LogRecord record) {
    return Long.parseLong(record.getWrite().getOperations(0).getPut().toStringUtf8());
  }
}
