package io.byssus.dispatcher.writes;

import static io.byssus.dispatcher.StreamClient.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.writes.ShardWriter;
import io.byssus.model.ErrorCode;
import io.byssus.model.Limits;
import io.byssus.model.WriteBlocks;
import io.byssus.proto.admin.v1.Quota;
import io.byssus.proto.kv.v1.WriteError;
import io.byssus.proto.kv.v1.WriteStreamOpen;
import io.byssus.proto.kv.v1.WriteStreamRequest;
import io.byssus.proto.log.v1.LogRecord;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;

/** The writes of a stream without a network, over a log that answers when the test says so. */
class StreamWritesTest extends StreamScenario {
  @Test
  void afterAWriteOfUnknownFateTheNextOfItsRecordWaitsUntilNoStampCanLetThatOneApply() {
    take(put(1, "p", "other", "1"));
    take(put(2, "p", "a", "lost"), put(3, "p", "a", "next"));
    assertEquals(2, log.records.size(), "the third waits for the second");
    log.fail(1, ErrorCode.INDETERMINATE);
    assertEquals(ErrorCode.INDETERMINATE.name(), result(2).getError().getReason());
    // The first is open still, so that a stamp of now could not tell the second's copy to be late.
    assertEquals(2, log.records.size());
    log.answer(0);
    assertEquals(3, log.records.size());
    LogRecord next = log.records.get(2);
    assertTrue(
        next.getStamp().getLowestOpen() > log.records.get(1).getStamp().getSequence(),
        next.getStamp().toString());
    log.answer(2);
    assertTrue(result(3).hasResponse());
    assertNothingIsOpen();
  }

  @Test
  void afterAWriteThatIsCertainlyNotInTheLogTheNextGoesAtOnce() {
    take(put(1, "p", "other", "1"));
    take(put(2, "p", "a", "no"), put(3, "p", "a", "next"));
    log.fail(1, ErrorCode.LOG_UNAVAILABLE);
    assertEquals(3, log.records.size());
  }

  @Test
  void whatTakesTooLongIsIndeterminateWhereItWasHandedOverAndElseCertainlyNotWritten() {
    take(put(1, "p", "a", "1"), put(2, "p", "a", "2"));
    advanceTo(WriteStream.DEFAULT_TIMEOUT.minusMillis(51).toNanos());
    assertEquals(0, caller.results().size());
    take(put(3, "q", "b", "3"));
    advanceTo(WriteStream.DEFAULT_TIMEOUT.toNanos());
    assertEquals(ErrorCode.INDETERMINATE.name(), result(1).getError().getReason());
    assertEquals(ErrorCode.LOG_UNAVAILABLE.name(), result(2).getError().getReason());
    assertEquals(2, caller.results().size(), "the third has time left");

    log.answer(0);
    assertEquals(2, log.records.size(), "what was given up is never handed over");
    take(put(4, "p", "a", "4"));
    assertEquals(3, log.records.size(), "the record's line is free again");
    log.answer(1);
    log.answer(2);
    assertTrue(result(3).hasResponse());
    assertTrue(result(4).hasResponse());
    assertEquals(4, caller.results().size(), "each has one result");
    assertNothingIsOpen();
  }

  @Test
  void resultsThatTheCallerDoesNotTakeComeTogetherWhenItDoes() {
    caller.ready = false;
    for (int i = 0; i < 3; i++) {
      take(put(i + 1, "p" + i, "a", "1"));
      log.answer(i);
    }
    assertEquals(0, caller.messages.size());
    caller.becomeReady();
    take(put(4, "s", "d", "4"));
    log.answer(3);
    assertEquals(2, caller.messages.size());
    assertEquals(3, caller.messages.get(0).getResultsCount());
  }

  @Test
  void aDroppedStreamHandsNothingOverAndClosesItsSequences() {
    take(put(1, "p", "a", "1"), put(2, "p", "a", "2"));
    stream.onError(new CancellationException());
    log.answer(0);
    take(put(3, "p", "c", "3"));
    assertEquals(1, log.records.size());
    assertEquals(0, caller.results().size());
  }

  @Test
  void aSequenceThatIsGrantedWhileTheStreamIsDroppedIsClosed() {
    ShardWriter window = parts.writer.shard(0);
    for (int i = 0; i < Limits.WRITER_WINDOW; i++) {
      window.open(stamp -> {});
    }
    // One after the other, until one has come into the log and one waits for the full window.
    for (int i = 1; log.records.isEmpty() || window.waiting() == 0; i++) {
      take(put(i, "p" + i, "a", "1"));
    }
    String free = log.records.get(0).getWrite().getPartitionKey().toStringUtf8();
    log.onAppend =
        () -> {
          window.close(1);
          stream.onError(new CancellationException());
        };
    take(put(100, free, "b", "2"));
    for (int sequence = 2; sequence <= Limits.WRITER_WINDOW; sequence++) {
      window.close(sequence);
    }
    assertNothingIsOpen();
  }

  @Test
  void theQueueAtAFullWindowIsBounded() {
    int all = Limits.WRITER_WINDOW + OpenWrite.MAX_WAITING + 1;
    for (int i = 1; i <= all; i++) {
      take(put(i, "p", "key " + i, "1"));
    }
    advanceTo(1_000_000);
    assertEquals(1, caller.results().size());
    assertEquals(ErrorCode.OVERLOADED.name(), result(all).getError().getReason());
  }

  @Test
  void aLineOfWritesThatMayNotBeHandedOverFailsWholeHoweverLongItIs() {
    int line = 20_000;
    for (int i = 0; i < line; i++) {
      take(put(i, "p", "a", "1"));
    }
    rejecting = true;
    log.answer(0);
    // Results rest for a millisecond while many writes are open.
    for (int millis = 1; millis < 100; millis++) {
      advanceTo(millis * 1_000_000L);
    }
    assertTrue(result(0).hasResponse());
    assertEquals(
        line - 1,
        caller.results().stream()
            .filter(result -> result.getError().getReason().equals(ErrorCode.OVERLOADED.name()))
            .count());
    assertEquals(line, caller.results().size());
    assertNothingIsOpen();
  }

  @Test
  void noWritePassesAnEarlierOneOfItsRecordThatWaitsForTheQuota() {
    image = image(Quota.newBuilder().setUnitsPerSecond(1).build());
    stream = new NamespaceWriteStream(parts, caller, gone -> {});
    stream.onNext(
        WriteStreamRequest.newBuilder()
            .setOpen(WriteStreamOpen.newBuilder().setNamespace("n"))
            .addWrites(put(1, "p", "other", "x".repeat(10_500)))
            .build());
    stream.onNext(WriteStreamRequest.newBuilder().addWrites(put(2, "p", "a", "old")).build());
    stream.onNext(WriteStreamRequest.newBuilder().addWrites(put(3, "p", "a", "new")).build());
    assertEquals(1, log.records.size());
    for (int i = 0; i < 2; i++) {
      advanceTo(nanos.get() + 1_400_000_000L);
    }
    log.answer(1);
    assertEquals(
        List.of("old", "new"),
        log.records.subList(1, 3).stream()
            .map(record -> record.getWrite().getOperations(0).getPut().toStringUtf8())
            .toList());
  }

  @Test
  void whatWouldWaitForTheQuotaForLongIsRefusedAndEachWritePays() {
    image = image(Quota.newBuilder().setUnitsPerSecond(1).build());
    stream = new NamespaceWriteStream(parts, caller, gone -> {});
    WriteStreamRequest.Builder first =
        WriteStreamRequest.newBuilder().setOpen(WriteStreamOpen.newBuilder().setNamespace("n"));
    for (int i = 1; i <= 13; i++) {
      first.addWrites(put(i, "p" + i, "a", "small"));
    }
    stream.onNext(first.build());
    assertEquals(13, log.records.stream().mapToInt(WriteBlocks::count).sum());
    stream.onNext(WriteStreamRequest.newBuilder().addWrites(put(14, "p", "a", "1")).build());
    WriteError refusal = result(14).getError();
    assertEquals(ErrorCode.OVERLOADED.name(), refusal.getReason());
    assertTrue(refusal.getRetryAfterMs() >= 1_500, refusal.toString());
    nanos.addAndGet(60_000_000_000L);
    stream.onNext(WriteStreamRequest.newBuilder().addWrites(put(15, "p", "a", "1")).build());
    assertEquals(14, log.records.stream().mapToInt(WriteBlocks::count).sum());
  }
}
