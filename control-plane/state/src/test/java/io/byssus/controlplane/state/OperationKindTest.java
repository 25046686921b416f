package io.byssus.controlplane.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.proto.operations.v1.Operation;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class OperationKindTest {
  @Test
  void theStoredNamesAreThoseOfEarlierReleases() {
    List<String> names =
        List.of(
            "move-shard",
            "drain-node",
            "undrain-node",
            "rebalance",
            "set-replicas",
            "backup",
            "verify-backup",
            "recover-log",
            "compare",
            "rebuild-replica",
            "restore-namespace");
    for (String name : names) {
      OperationKind kind = OperationKind.of(Operation.newBuilder().setKind(name).build());
      assertEquals(name, kind.with(Map.of()).getKind());
    }
  }

  @Test
  void anOperationOnADefinitionRunsOnAReplayerWhateverItsName() {
    Operation compare = OperationKind.COMPARE.with(Map.of());
    assertEquals(OperationKind.Runner.LEADER, OperationKind.of(compare).runner());
    assertEquals(
        OperationKind.Runner.REPLAYER,
        OperationKind.of(compare.toBuilder().setDefinitionKind("View").build()).runner());
  }
}
