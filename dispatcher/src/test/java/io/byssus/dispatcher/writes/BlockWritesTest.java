package io.byssus.dispatcher.writes;

import static io.byssus.dispatcher.StreamClient.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.fakes.SingleWrites;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.model.Position;
import io.byssus.model.StampTimes;
import io.byssus.model.WriteBlocks;
import io.byssus.proto.kv.v1.MultiWriteRequest;
import io.byssus.proto.kv.v1.StreamedWrite;
import io.byssus.proto.kv.v1.WriteEntry;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.wal.DecodedRecord;
import io.byssus.wal.LogRecordCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which writes of a stream share a log record. */
class BlockWritesTest extends StreamScenario {
  private MultiWriteStream multi;
  private long number;

  @BeforeEach
  void openMultiWrite() {
    multi = new MultiWriteStream(parts, caller, gone -> {});
    deferred = new ArrayList<>();
  }

  @AfterEach
  void replicasCanReadEveryRecord() {
    for (LogRecord record : log.records) {
      assertInstanceOf(DecodedRecord.Readable.class, LogRecordCodec.decode(record.toByteArray()));
      assertEquals(Formats.OLDEST_RUNNING, record.getFormatVersion());
      assertEquals(WriteBlocks.count(record), WriteBlocks.weight(record.toByteArray()));
    }
  }

  @Test
  void readyWritesOfAShardShareARecordAndItsPosition() {
    send(entry(1, write("a"), write("b")), entry(1, write("c")));
    assertEquals(List.of("abc"), logged());
    log.answer(0);
    List<Long> positions =
        caller.messages.stream()
            .flatMap(each -> each.getLogged().getPositionsList().stream())
            .toList();
    long position = Position.pack(1, 0);
    assertEquals(List.of(position, position, position), positions);
  }

  @Test
  void aSingleWriteWaitsForNoOtherAndNeedsNoBlock() {
    send(entry(1, write("a")));
    send(entry(1, write("b")));
    assertEquals(List.of("a", "b"), logged());
    assertTrue(log.records.stream().allMatch(LogRecord::hasWrite));
  }

  @Test
  void aSecondWriteOfARecordAndAnotherWriterStartANewBlock() {
    send(
        entry(1, write("a"), write("b"), write("a"), write("c")),
        entry(2, write("d")),
        entry(1, write("e")));
    assertEquals(List.of("ab", "ac", "d", "e"), logged());
  }

  @Test
  void blocksAreLimitedInBytesAndOperations() {
    String value = "v".repeat(25_000);
    send(
        entry(
            1, write("a", value), write("b", value), write("c", value.repeat(3)), write("d", "")));
    assertEquals(List.of("ab", "c", "d"), logged());
    send(
        entry(
            1,
            IntStream.range(0, 1_001).mapToObj(i -> write("k" + i)).toArray(StreamedWrite[]::new)));
    assertEquals(List.of(1_000, 1), log.records.stream().skip(3).map(WriteBlocks::count).toList());
  }

  @Test
  void aRefusedWriteFailsAlone() {
    StreamedWrite first = write("a").toBuilder().setAcceptUntilMs(1).build();
    send(
        entry(
            1, first, write("b"), write("c").toBuilder().setAcceptUntilMs(1).build(), write("d")));
    assertEquals(List.of("bd"), logged());
    assertEquals(List.of(ErrorCode.WRITE_EXPIRED.name(), ErrorCode.WRITE_EXPIRED.name()), errors());
  }

  @Test
  void aFailedBlockFailsEachOfItsWrites() {
    send(entry(1, write("a"), write("b")));
    log.fail(0, ErrorCode.INDETERMINATE);
    assertEquals(List.of(ErrorCode.INDETERMINATE.name(), ErrorCode.INDETERMINATE.name()), errors());
  }

  @Test
  void aWriteWhoseDeadlinePassesBehindABlockedAppendIsNotWritten() {
    log.onAppend = () -> nanos.set(WriteStream.DEFAULT_TIMEOUT.toNanos() + 1);
    send(entry(1, write("a"), write("b"), write("a")));
    assertEquals(List.of("ab"), logged());
    assertEquals(ErrorCode.LOG_UNAVAILABLE.name(), result(3).getError().getReason());
  }

  private StreamedWrite write(String sortKey) {
    return write(sortKey, "");
  }

  private StreamedWrite write(String sortKey, String value) {
    number++;
    return put(number, "p", sortKey, value)
        .setSequence(number)
        .setLowestOpen(1)
        .setAcceptUntilMs(System.currentTimeMillis() + StampTimes.ACCEPTED_FOR_MILLIS)
        .build();
  }

  private static WriteEntry entry(int writer, StreamedWrite... writes) {
    return WriteEntry.newBuilder()
        .setNamespace("n")
        .setNamespaceId(1)
        .setWriterId(ByteString.copyFromUtf8("%16d".formatted(writer)))
        .addAllWrites(List.of(writes))
        .build();
  }

  private void send(WriteEntry... entries) {
    multi.onNext(MultiWriteRequest.newBuilder().addAllEntries(List.of(entries)).build());
    while (!deferred.isEmpty()) {
      deferred.remove(0).run();
    }
  }

  /** The sort keys of each record. */
  private List<String> logged() {
    return log.records.stream()
        .map(
            record ->
                SingleWrites.of(record).stream()
                    .map(single -> single.getWrite().getOperations(0).getSortKey().toStringUtf8())
                    .reduce("", String::concat))
        .toList();
  }

  private List<String> errors() {
    return caller.results().stream().map(result -> result.getError().getReason()).toList();
  }
}
