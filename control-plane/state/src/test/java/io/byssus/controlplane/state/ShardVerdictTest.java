package io.byssus.controlplane.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.byssus.model.Position;
import io.byssus.proto.admin.v1.ShardMismatch;
import io.byssus.proto.internal.v1.DigestReport;
import io.byssus.proto.internal.v1.ShardAssignment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ShardVerdictTest {
  private static final ShardAssignment SHARD =
      ShardAssignment.newBuilder().addReplicas("a").addReplicas("b").build();
  private static final DigestReport DOWN = DigestReport.newBuilder().setError("is down").build();

  private static DigestReport digest(long digest) {
    return DigestReport.newBuilder().setPosition(Position.pack(1, 7)).setDigest(digest).build();
  }

  /** The reports of the servers a, b, c and so on. */
  private static ShardVerdict verdict(DigestReport... reports) {
    Map<String, DigestReport> byServer = new HashMap<>();
    for (int i = 0; i < reports.length; i++) {
      byServer.put(Character.toString('a' + i), reports[i]);
    }
    return ShardVerdict.of(SHARD, byServer);
  }

  private static Optional<ShardMismatch> mismatch(boolean identified, String... servers) {
    return Optional.of(
        ShardMismatch.newBuilder()
            .setIdentified(identified)
            .addAllServers(List.of(servers))
            .build());
  }

  @Test
  void aMajorityIdentifiesTheOthersWhereverTheyAreListed() {
    assertEquals(Optional.empty(), verdict(digest(0), digest(0)).mismatch());
    assertEquals(mismatch(true, "a"), verdict(digest(2), digest(1), digest(1)).mismatch());
    assertEquals(mismatch(true, "c"), verdict(digest(1), digest(1), digest(2)).mismatch());
  }

  @Test
  void withoutAMajorityOfAllReplicasNoneIsIdentified() {
    assertEquals(mismatch(false, "a", "b"), verdict(digest(1), digest(2)).mismatch());
    assertEquals(
        mismatch(false, "a", "c", "d"), verdict(digest(1), DOWN, digest(2), digest(2)).mismatch());
  }

  @Test
  void theStandbyPoolAloneDoesNotOutvoteTheServingOne() {
    assertFalse(
        verdict(digest(1), digest(1), digest(2), digest(2), digest(2))
            .mismatch()
            .orElseThrow()
            .getIdentified());
  }

  @Test
  void aCorruptFileNeedsNoMajority() {
    DigestReport corrupt = DigestReport.newBuilder().setCorruption("checksum").build();
    assertEquals(mismatch(true, "b"), verdict(digest(1), corrupt).mismatch());
  }

  @Test
  void aDigestAtAnotherPositionIsNotCompared() {
    ShardVerdict verdict =
        verdict(digest(1), digest(2).toBuilder().setPosition(Position.pack(1, 8)).build());
    assertEquals(Optional.empty(), verdict.mismatch());
    assertFalse(verdict.isComplete());
  }

  @Test
  void onlyACompleteComparisonClearsAMismatch() {
    ShardAssignment known =
        SHARD.toBuilder().setMismatch(mismatch(true, "c").orElseThrow()).build();
    assertEquals(Optional.empty(), verdict(digest(1), digest(1), DOWN).update(known));
    assertEquals(Optional.empty(), verdict(digest(1), DOWN, digest(2)).update(known));
    DigestReport corrupt = DigestReport.newBuilder().setCorruption("checksum").build();
    assertEquals(mismatch(true, "c", "b"), verdict(digest(1), corrupt, DOWN).update(known));
    assertEquals(mismatch(false), verdict(digest(1), digest(1), digest(1)).update(known));
  }
}
