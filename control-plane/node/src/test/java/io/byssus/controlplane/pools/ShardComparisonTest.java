package io.byssus.controlplane.pools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.proto.internal.v1.DigestReport;
import io.byssus.proto.internal.v1.DigestTask;
import io.byssus.proto.internal.v1.ShardAssignment;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ShardComparisonTest {
  private static final long ID = 9;
  private static final DigestReport WAITING = DigestReport.newBuilder().setId(ID).build();
  private static final DigestReport HASHED =
      WAITING.toBuilder().setPosition(5).setDigest(1).build();

  private final ShardComparison comparison =
      new ShardComparison(
          ID,
          ShardAssignment.newBuilder().addReplicas("a").addReplicas("b").addStandby("c").build(),
          0);

  private DigestTask task(String server, DigestReport... reports) {
    return comparison.exchange(server, List.of(reports)).orElseThrow();
  }

  @Test
  void theRecordIsAppendedOnlyWhenEveryReplicaWaitsForIt() {
    assertFalse(task("a", WAITING).getAppend());
    assertFalse(task("b", WAITING).getStarted());
    assertFalse(task("c", WAITING.toBuilder().setId(ID + 1).build()).getStarted());
    assertFalse(task("c", WAITING).getAppend());
    assertTrue(task("a", WAITING).getAppend());
  }

  @Test
  void anotherServerAppendsIfTheFirstGoesDown() {
    List.of("a", "b", "c").forEach(server -> task(server, WAITING));
    comparison.check(server -> Optional.of("is down").filter(why -> server.equals("a")), 0);
    assertTrue(task("b", WAITING).getAppend());
    comparison.exchange("b", List.of(HASHED));
    assertFalse(task("c", WAITING).getAppend());
    assertEquals(Optional.empty(), comparison.verdict());
    comparison.exchange("c", List.of(HASHED));
    assertEquals(List.of("a is down"), comparison.verdict().orElseThrow().skipped());
  }

  @Test
  void aServerThatNeverRespondsIsSkipped() {
    List.of("a", "b").forEach(server -> task(server, WAITING));
    comparison.check(server -> Optional.empty(), ShardComparison.PREPARE_TIMEOUT.toNanos() + 1);
    assertEquals(Set.of("a", "b"), comparison.open());
    assertTrue(task("a", WAITING).getAppend());
  }

  @Test
  void aSingleReplicaIsNeverEqual() {
    ShardAssignment alone = ShardAssignment.newBuilder().addReplicas("a").build();
    assertFalse(new ShardComparison(ID, alone, 0).verdict().orElseThrow().isComplete());
  }
}
