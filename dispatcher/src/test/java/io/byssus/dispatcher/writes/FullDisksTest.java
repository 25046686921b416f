package io.byssus.dispatcher.writes;

import static io.byssus.dispatcher.writes.DiskSeat.RULES;
import static io.byssus.dispatcher.writes.DiskSeat.SHARD;
import static io.byssus.dispatcher.writes.DiskSeat.put;
import static io.byssus.dispatcher.writes.DiskSeat.report;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.log.v1.Delete;
import io.byssus.proto.log.v1.Operation;
import io.byssus.proto.log.v1.Write;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FullDisksTest {
  private static final Write PUT = put(1_000);
  private static final Write DELETE =
      Write.newBuilder()
          .addOperations(Operation.newBuilder().setDelete(Delete.getDefaultInstance()))
          .build();

  private long millis = -5_000;
  private final DiskSeat seat = new DiskSeat(1, () -> millis);

  private ByssusException refusal(Write write) {
    return assertThrows(ByssusException.class, () -> seat.full.admit(RULES, write));
  }

  private List<String> refusing() {
    return seat.disks.refusing(SHARD);
  }

  @Test
  void ifEveryReplicaIsFullOnlyDeletesAreAdmitted() {
    seat.hear(report("a").setWritableBytes(0));
    seat.hear(report("b").setWritableBytes(1 << 20));
    seat.full.admit(RULES, PUT);
    seat.hear(report("b").setWritableBytes(0));
    assertEquals(ErrorCode.OVERLOADED, refusal(PUT).code());
    assertTrue(refusal(PUT).getMessage().contains("the disk is nearly full or failing on a, b;"));
    refusal(DELETE.toBuilder().mergeFrom(PUT).build());
    seat.full.admit(RULES, DELETE);
    assertTrue(seat.disks.isFull(SHARD));
    seat.hear(report("a").setWritableBytes(1 << 20));
    seat.full.admit(RULES, PUT);
  }

  @Test
  void theRoomOfAReplicaThatDoesNotServeDoesNotCount() {
    seat.hear(report("a").setWritableBytes(0));
    seat.hear(report("c").setWritableBytes(1 << 20));
    assertEquals(List.of("a"), refusing(), "b has never reported, and c is a standby");
    var halted = ReplicaReport.newBuilder().setState(ReplicaState.HALTED);
    seat.hear(report("b").setWritableBytes(1 << 20).setReplicas(0, halted));
    assertEquals(List.of("a"), refusing());
    var building = ReplicaReport.newBuilder().setState(ReplicaState.CATCHING_UP).setBuilding(true);
    seat.hear(report("b").setWritableBytes(1 << 20).setReplicas(0, building));
    assertEquals(List.of("a"), refusing());
    seat.hear(report("b").setWritableBytes(1 << 20));
    assertEquals(List.of(), refusing());
    seat.board.disconnected("b");
    assertEquals(List.of("a"), refusing());
  }

  @Test
  void aServerThatStopsStaysFullButDoesNotBecomeFull() {
    seat.hear(report("a").setWritableBytes(10));
    seat.full.admit(RULES, PUT);
    millis += 60_000;
    assertEquals(List.of(), refusing());
    seat.hear(report("a").setWritableBytes(0));
    millis += 60_000;
    assertEquals(List.of("a"), refusing());
  }

  @Test
  void aBurstIsRefusedUntilAReportIncludesIt() {
    seat.hear(report("a").setWritableBytes(4_000));
    seat.full.admit(RULES, PUT);
    seat.full.admit(RULES, PUT);
    refusal(PUT);
    assertFalse(seat.disks.isFull(SHARD), "the status must not report a burst");
    seat.full.ended(PUT.getSerializedSize(), true);
    seat.full.ended(PUT.getSerializedSize(), true);
    millis += 200;
    seat.hear(report("a").setWritableBytes(4_000));
    refusal(PUT);
    millis += 2_000;
    seat.hear(report("a").setWritableBytes(4_000).setBehindMs(2_000));
    refusal(PUT);
    seat.hear(report("a").setWritableBytes(2_000));
    seat.full.admit(RULES, PUT);
  }

  @Test
  void aWriteThatNeverReachedTheLogTakesNoRoom() {
    seat.hear(report("a").setWritableBytes(1_000));
    seat.full.admit(RULES, PUT);
    refusal(PUT);
    seat.full.ended(PUT.getSerializedSize(), false);
    seat.full.admit(RULES, PUT);
  }
}
