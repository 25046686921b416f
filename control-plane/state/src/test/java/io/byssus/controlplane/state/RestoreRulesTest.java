package io.byssus.controlplane.state;

import static io.byssus.controlplane.state.CatalogCluster.assertRejected;
import static io.byssus.controlplane.state.CatalogCommands.KEEP_MS;
import static io.byssus.controlplane.state.CatalogCommands.nextSnapshot;
import static io.byssus.controlplane.state.CatalogCommands.raiseFloor;
import static io.byssus.controlplane.state.CatalogCommands.record;
import static io.byssus.controlplane.state.CatalogCommands.recover;
import static io.byssus.controlplane.state.CatalogCommands.restoreAt;
import static io.byssus.controlplane.state.CatalogCommands.restoreBackup;
import static io.byssus.controlplane.state.CatalogCommands.startBackup;
import static io.byssus.controlplane.state.CatalogCommands.verify;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.NamespaceSpec;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.ChangeBackupCommand;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.OperationReport;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RestoreRulesTest {
  private final CatalogCluster cluster = new CatalogCluster();
  private Map<String, Long> room = Map.of();

  /** The sequence from which a restore reads a shard; 0 if it replays the log from its start. */
  private long source(long restore, int shard) {
    return RestoreRules.snapshot(cluster.catalog(), cluster.operation(restore), shard)
        .map(ShardSnapshot::getSequence)
        .orElse(0L);
  }

  private void plan(Map<String, List<OperationReport>> reports) {
    for (Operation operation : cluster.state().operations().newestFirst()) {
      assertNotEquals(OperationKind.Runner.PLACEMENT, OperationKind.of(operation).runner());
    }
    OperationPlanner.plan(
            cluster.state(),
            cluster.now,
            reports,
            any -> Set.of(),
            server -> room.getOrDefault(server, 0L))
        .forEach(command -> cluster.grant(command.toBuilder()));
  }

  @Test
  void aRestoreCreatesItsNamespaceWithTheRulesOfTheSourceOnce() {
    cluster.live.granted(
        Commands.namespace(NamespaceSpec.newBuilder().setName("rates").setMaxVersions(3).build()));

    long restore = cluster.start(restoreAt("rates", "old", 500));
    cluster.grant(restoreAt("rates", "old", 500));

    assertEquals(restore, cluster.state().operations().last());
    assertEquals(
        Map.of(
            "namespace",
            "rates",
            "namespace_id",
            "2",
            "into",
            "old",
            "into_id",
            "3",
            "at_ms",
            "500"),
        cluster.operation(restore).getArgumentsMap());
    NamespaceEntry created = cluster.live.image().namespace("old").orElseThrow();
    assertEquals(3, created.getRules().getNamespaceId());
    assertEquals(3, created.getRules().getMaxVersions());
  }

  @Test
  void aNameRefersToTheNamespaceThatHadItAtTheTime() {
    cluster.live.granted(Commands.delete("films", 100, 2_000));
    cluster.now = 3_000;
    cluster.grant(Commands.namespace("films").toBuilder());

    long before = cluster.start(restoreAt("films", "before", 1_999));
    long after = cluster.start(restoreAt("films", "after", 3_000));

    assertEquals(1, StoreOperations.number(cluster.operation(before), "namespace_id"));
    assertEquals(2, StoreOperations.number(cluster.operation(after), "namespace_id"));
    assertRejected(
        ErrorCode.NAMESPACE_NOT_FOUND,
        "1970-01-01T00:00:02.500Z",
        cluster.refuse(restoreAt("films", "between", 2_500)));
  }

  @Test
  void aBackupRestoresTheNamespaceThatHadTheNameWhenItBegan() {
    cluster.grant(CatalogCommands.startBackup(true, 60_000));
    cluster.live.granted(Commands.delete("films", 100_000, 2_000));
    cluster.now = 3_000;
    cluster.grant(Commands.namespace("films").toBuilder());
    cluster.snapshotsAt(3_000, 10);
    cluster.grant(CatalogCommands.changeBackup(1, ChangeBackupCommand.Step.COMPLETE));
    cluster.grant(CatalogCommands.changeBackup(1, ChangeBackupCommand.Step.STORED));

    long restore = cluster.start(restoreBackup("films", "old", 1));

    assertEquals(1, StoreOperations.number(cluster.operation(restore), "namespace_id"));
  }

  @Test
  void anInvalidRequestCreatesNoNamespace() {
    assertRejected(
        ErrorCode.INVALID_REQUEST, "future", cluster.refuse(restoreAt("films", "old", 1_001)));
    assertRejected(
        ErrorCode.INVALID_REQUEST, "at_ms", cluster.refuse(restoreAt("films", "old", 0)));
    assertRejected(
        ErrorCode.INVALID_REQUEST, "at_ms", cluster.refuse(restoreBackup("films", "old", 0)));
    assertRejected(
        ErrorCode.INVALID_REQUEST, "into", cluster.refuse(restoreAt("films", "_old", 500)));
    assertRejected(
        ErrorCode.INVALID_REQUEST, "namespace", cluster.refuse(restoreAt("", "old", 500)));
    assertRejected(
        ErrorCode.NAMESPACE_EXISTS, "films", cluster.refuse(restoreAt("films", "films", 500)));
    assertRejected(
        ErrorCode.NOT_FOUND_IN_CLUSTER,
        "backup 4",
        cluster.refuse(restoreBackup("films", "old", 4)));
  }

  @Test
  void aRestoreReadsTheLastSnapshotBeforeItsTimeAndKeepsIt() {
    cluster.snapshotsAt(2_000, 10);
    cluster.snapshotsAt(3_000, 20);
    cluster.snapshotsAt(4_000, 30);
    long early = cluster.start(restoreAt("films", "early", 1_999));
    long middle = cluster.start(restoreAt("films", "middle", 3_000));
    long late = cluster.start(restoreAt("films", "late", 4_000));

    cluster.now = 5_000;
    cluster.grant(record(nextSnapshot(cluster.state(), 0, 30).setClockMs(4_000)));

    assertEquals(
        List.of(0L, 2L, 3L), List.of(source(early, 0), source(middle, 0), source(late, 0)));
  }

  @Test
  void aTimeBeforeTheLatestFloorIsRejectedWithTheEarliestTime() {
    cluster.snapshotsAt(2_000, 10);
    cluster.snapshotsAt(3_000, 20);
    cluster.grant(raiseFloor(1, 0, 1));
    cluster.grant(raiseFloor(1, 1, 2));

    assertRejected(
        ErrorCode.INVALID_REQUEST,
        "1970-01-01T00:00:03Z or later",
        cluster.refuse(restoreAt("films", "old", 1_500)));
    assertEquals(2, source(cluster.start(restoreAt("films", "old", 3_000)), 1));
  }

  @Test
  void aNewLogReachesBackToItsOriginsOnly() {
    cluster.snapshotsAt(2_000, 10);
    cluster.replaceLog();

    assertRejected(
        ErrorCode.INVALID_REQUEST, "or later", cluster.refuse(restoreAt("films", "old", 1_999)));
    assertEquals(1, source(cluster.start(restoreAt("films", "old", 2_000)), 0));
  }

  @Test
  void aRestoreFromABackupHoldsNoFloor() {
    long backup = cluster.storeBackup(10);
    cluster.snapshotsAt(2_000, 20);
    long restore = cluster.start(restoreBackup("films", "old", backup));

    cluster.grant(raiseFloor(1, 0, 2));

    assertEquals(20, cluster.catalog().shard(0).getFloor());
    assertEquals(1, source(restore, 0));
  }

  @Test
  void aRestoreIsAssignedToAServerAndToAnotherIfThatOneIsDown() {
    Node replayer =
        Commands.server("r0", "i-r0", Map.of()).toBuilder().setRole(NodeRole.REPLAYER).build();
    cluster.grant(Commands.register(replayer, "", 0).toBuilder());
    long restore = cluster.start(restoreAt("films", "old", 500));

    plan(Map.of());
    assertEquals("s0", cluster.operation(restore).getNodeId());
    cluster.live.granted(Commands.change("s0", false, cluster.now));
    plan(Map.of());
    assertEquals("s1", cluster.operation(restore).getNodeId());

    List<OperationReport> done =
        List.of(
            OperationReport.newBuilder().setId(restore).setState(OperationState.SUCCEEDED).build());
    plan(Map.of("s0", done));
    assertEquals(OperationState.RUNNING, cluster.operation(restore).getState());
    plan(Map.of("s1", done));
    assertEquals(OperationState.SUCCEEDED, cluster.operation(restore).getState());
  }

  @Test
  void restoresAreAssignedToServersWithRoom() {
    room = Map.of("s0", 0L, "s1", 1L << 30);
    long first = cluster.start(restoreAt("films", "old", 500));
    long second = cluster.start(restoreAt("films", "older", 400));

    plan(Map.of());

    assertEquals("s1", cluster.operation(first).getNodeId());
    assertEquals("s1", cluster.operation(second).getNodeId());
  }

  @Test
  void theOperationsOfTheLeaderAreNeitherAssignedNorEndedByThePlanner() {
    cluster.storeBackup(10);
    List<Long> operations =
        Stream.of(startBackup(false, KEEP_MS), verify(0, false), recover())
            .map(cluster::start)
            .toList();

    plan(Map.of());

    for (long id : operations) {
      assertEquals(OperationState.RUNNING, cluster.operation(id).getState());
      assertEquals("", cluster.operation(id).getNodeId());
    }
  }
}
