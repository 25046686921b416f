package io.byssus.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.replicas.ReplicaBoard;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.WatchReplicasResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class IsolationGuardTest {
  private long nanos;
  private final ReplicaBoard board = new ReplicaBoard(() -> nanos);
  private final IsolationGuard guard = new IsolationGuard(board, () -> nanos);

  /** Checks a cluster whose only shard has a replica on every server. */
  private boolean isolatedAt(
      int seconds, boolean controlPlane, int servers, int reached, int ageMs) {
    nanos = Duration.ofSeconds(seconds).toNanos();
    var map = ClusterMap.newBuilder().setRevision(1).setCluster(TestCluster.cluster());
    var shard = map.addShardsBuilder();
    for (int i = 0; i < servers; i++) {
      map.addNodesBuilder().setNodeId("s" + i).setRole(NodeRole.SERVER).setUp(true);
      shard.addReplicas("s" + i);
      if (i < reached) {
        var report = WatchReplicasResponse.newBuilder();
        report.addReplicasBuilder().setState(ReplicaState.CATCHING_UP).setAgeMs(ageMs);
        board.heard("s" + i, report.build(), true);
      }
    }
    return guard.check(ClusterImage.of(map.build()), controlPlane).isPresent();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "one of three hosts is cut off,            false, 3, 1, 6000, true",
    "one of two hosts is cut off,              false, 2, 1, 6000, true",
    "a host without a server is cut off,       false, 3, 0, 0,    true",
    "the control plane is down,                false, 3, 3, 0,    false",
    "so are most servers,                      false, 3, 1, 0,    false",
    "so are Kafka and one server,              false, 3, 2, 6000, false",
    "the control plane is up and servers down, true,  3, 0, 0,    false",
    "the cluster has no servers yet,           false, 0, 0, 0,    false"
  })
  void isolationNeedsAllConditions(
      String fault, boolean controlPlane, int servers, int reached, int ageMs, boolean isolated) {
    assertFalse(isolatedAt(0, controlPlane, servers, reached, ageMs), fault);
    assertEquals(isolated, isolatedAt(60, controlPlane, servers, reached, ageMs), fault);
  }

  @Test
  void anIsolationMustLastAndEndsStreamsOnce() {
    List<ErrorCode> ended = new ArrayList<>();
    guard.add(reason -> ended.add(reason.code()));
    assertFalse(isolatedAt(0, false, 3, 0, 0));
    assertFalse(isolatedAt(1, true, 3, 0, 0));
    assertFalse(isolatedAt(2, false, 3, 0, 0));
    assertFalse(isolatedAt(4, false, 3, 0, 0));
    assertTrue(isolatedAt(5, false, 3, 0, 0));
    assertTrue(isolatedAt(6, false, 3, 0, 0));
    assertEquals(
        ErrorCode.SHUTTING_DOWN,
        assertThrows(ByssusException.class, guard::requireConnected).code());
    assertFalse(isolatedAt(7, true, 3, 0, 0));
    guard.requireConnected();
    assertEquals(List.of(ErrorCode.SHUTTING_DOWN), ended);
  }
}
