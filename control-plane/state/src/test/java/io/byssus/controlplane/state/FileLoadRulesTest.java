package io.byssus.controlplane.state;

import static io.byssus.controlplane.state.CatalogCluster.assertRejected;
import static io.byssus.controlplane.state.CatalogCommands.raiseFloor;
import static io.byssus.controlplane.state.CatalogCommands.raiseFormat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.controlplane.placement.NodeReports;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.NamespaceState;
import io.byssus.proto.admin.v1.Quota;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.LoadReport;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.ReplaceCommand.Step;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.SetQuotaCommand;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class FileLoadRulesTest implements NodeReports {
  private final CatalogCluster cluster = new CatalogCluster();
  private final Map<String, ReplicaReport> reports = new HashMap<>();

  @BeforeEach
  void upgrade() {
    cluster.grant(raiseFormat(Formats.HIGHEST));
  }

  @Test
  void theFirstListWinsAndNoStepOfTheOtherPathIsAccepted() {
    int load = start();
    assertInvalid("CommitFileLoad", step(Step.SEAL, load));
    assertInvalid("before the parts are committed", step(Step.SEAL_FILES, load));
    cluster.grant(list(load, "first"));
    assertInvalid("committed first", list(load, "second"));
    cluster.grant(step(Step.START, 0));
    assertInvalid("with CommitLoad", list(load + 1, "first"));
    assertInvalid("with CommitLoad", step(Step.SEAL_FILES, load + 1));

    cluster.grant(step(Step.SEAL_FILES, load));
    cluster.grant(step(Step.SWITCH, load));

    assertEquals(OperationState.SUCCEEDED, operation(load).getState());
    cluster.grant(list(load, "first"));
    assertInvalid("committed first", list(load, "second"));
    cluster.cancel(operation(load).getId());
    assertEquals(entry(load), cluster.live.image().namespace("films").orElseThrow());
  }

  @Test
  void aLoadAndItsOperationEndTogether() {
    int cancelled = start();
    cluster.cancel(operation(cancelled).getId());
    int failed = start();
    ControlCommand.Builder fail = step(Step.FAIL_FILES, failed);
    fail.getReplaceBuilder().setError("part 7 is damaged");
    cluster.grant(fail);
    int deleted = start();
    cluster.live.granted(Commands.delete(entry(deleted).getRules().getName(), 1, cluster.now));
    int superseded = start();
    cluster.grant(step(Step.SWITCH, sealed()));

    assertEnded(cancelled, OperationState.CANCELLED, "operation 1 was cancelled");
    assertEnded(failed, OperationState.FAILED, "part 7 is damaged");
    assertEquals("part 7 is damaged", operation(failed).getError());
    assertEnded(deleted, OperationState.CANCELLED, "start the load again");
    assertEnded(superseded, OperationState.CANCELLED, "start the load again");
  }

  @Test
  void anAbandonedLoadExpiresAndReleasesItsParts() {
    int load = start();
    cluster.grant(list(load, "parts"));
    assertFalse(isCollectable(load));
    cluster.now = entry(load).getReplacement().getDeleteAtMs();
    cluster.grant(step(Step.EXPIRE, load));
    assertEnded(load, OperationState.CANCELLED, "not renewed in time");
  }

  private void assertEnded(int load, OperationState state, String reason) {
    assertEquals(state, operation(load).getState());
    assertRejected(ErrorCode.NAMESPACE_CHANGED, reason, cluster.refuse(step(Step.RENEW, load)));
    assertTrue(isCollectable(load));
  }

  @Test
  void partsStayUntilEveryFloorBelongsToABackupThatBeganAfterTheSwitch() {
    int load = sealed();
    raiseFloors(cluster.storeBackup(10), 0, 1);
    assertFalse(isCollectable(load));
    cluster.grant(step(Step.SWITCH, load));
    long later = cluster.storeBackup(20);
    raiseFloors(later, 0);
    assertFalse(isCollectable(load));
    raiseFloors(later, 1);
    assertTrue(isCollectable(load));
  }

  @Test
  void aFirstSnapshotThatIsNoFloorReleasesNoParts() {
    int load = sealed();
    cluster.grant(step(Step.SWITCH, load));
    cluster.storeBackup(10);
    assertFalse(isCollectable(load));
  }

  @Test
  void aSealedLoadThatIsCancelledEndsWithItsDrop() {
    int load = sealed();
    cluster.cancel(operation(load).getId());
    cluster.live.granted(Commands.advance(load, NamespaceState.DROPPING, cluster.now));
    raiseFloors(cluster.storeBackup(10), 0, 1);
    cluster.live.granted(Commands.advance(load, NamespaceState.DROPPED, cluster.now));
    assertFalse(isCollectable(load));
    raiseFloors(cluster.storeBackup(20), 0, 1);
    assertTrue(isCollectable(load));
  }

  @Test
  void aLoadDoesNotSurviveALogRecovery() {
    int load = sealed();
    cluster.storeBackup(10);
    cluster.replaceLog();
    assertEquals(Optional.of(ReplaceRules.LOG_REPLACED), planner(load).failure(0));
    assertFalse(isCollectable(load));
    cluster.grant(step(Step.FAIL_FILES, load));
    assertTrue(isCollectable(load));
  }

  @Test
  void theSealWaitsForEveryServingReplica() {
    int load = start();
    cluster.grant(list(load, "parts"));
    LoadReport.Builder report = LoadReport.newBuilder().setNamespaceId(load);
    report("s0", report.clone().setBuilt(true));
    assertEquals(Optional.of("s1 has not built the files of shard 0"), planner(load).obstacle());
    report("s1", report.clone().setDoneBytes(50).setObstacle("the disk is full"));
    assertTrue(planner(load).obstacle().orElseThrow().endsWith(": the disk is full"));
    assertEquals(0.75, planner(load).builtFraction(shard -> 100));

    reports.put("s1", ReplicaReport.newBuilder().setBuilding(true).build());
    assertEquals(Optional.empty(), planner(load).obstacle());
    cluster.live.granted(Commands.change("s0", false, cluster.now));
    assertEquals(Optional.of("shard 0 has no running replica"), planner(load).obstacle());

    report("s1", report.clone().setError("part 7 is missing"));
    assertEquals(
        Optional.of("s1 cannot build shard 0: part 7 is missing"), planner(load).failure(0));
    cluster.grant(step(Step.SEAL_FILES, load));
    assertEquals(Optional.empty(), planner(load).failure(0));
  }

  @Test
  void theByteQuotaLimitsThePartsAndOneCopyOfTheBuiltFiles() {
    var quota = SetQuotaCommand.newBuilder().setNamespace("films");
    cluster.grant(
        ControlCommand.newBuilder()
            .setSetQuota(quota.setQuota(Quota.newBuilder().setStoredBytes(100))));
    int load = start();
    assertEquals(Optional.empty(), planner(load).failure(100));
    assertTrue(planner(load).failure(101).orElseThrow().contains("quota of 100 B"));
    cluster.grant(list(load, "parts"));
    report("s0", LoadReport.newBuilder().setNamespaceId(load).setBuiltBytes(50));
    report("s1", LoadReport.newBuilder().setNamespaceId(load).setBuiltBytes(50));
    assertEquals(Optional.empty(), planner(load).failure(0));
    report("s1", LoadReport.newBuilder().setNamespaceId(load).setBuiltBytes(51));
    assertTrue(planner(load).failure(0).orElseThrow().contains("hold 102 B"));
  }

  private static ControlCommand.Builder step(Step step, int id) {
    return ReplaceWorld.command(step, "films", id).toBuilder();
  }

  private static ControlCommand.Builder list(int load, String manifest) {
    ControlCommand.Builder command = step(Step.LIST_FILES, load);
    command.getReplaceBuilder().setManifestSha256(ByteString.copyFromUtf8(manifest));
    return command;
  }

  private int start() {
    cluster.start(step(Step.START_FILES, 0));
    return cluster.state().nextNamespaceId() - 1;
  }

  private int sealed() {
    int load = start();
    cluster.grant(list(load, "parts"));
    cluster.grant(step(Step.SEAL_FILES, load));
    return load;
  }

  /** Each backup has added one snapshot, so its number is also a sequence. */
  private void raiseFloors(long backup, Integer... shards) {
    List.of(shards).forEach(shard -> cluster.grant(raiseFloor(1, shard, backup)));
  }

  private void assertInvalid(String text, ControlCommand.Builder command) {
    assertRejected(ErrorCode.INVALID_REQUEST, text, cluster.refuse(command));
  }

  private NamespaceEntry entry(int load) {
    return cluster.live.image().namespace(load).orElseThrow();
  }

  private Operation operation(int load) {
    return cluster.operation(entry(load).getReplacement().getFiles().getOperation());
  }

  private boolean isCollectable(int load) {
    return FileLoadPlanner.isCollectable(cluster.state(), entry(load));
  }

  private FileLoadPlanner planner(int load) {
    return new FileLoadPlanner(cluster.live.image(), entry(load), this);
  }

  private void report(String server, LoadReport.Builder load) {
    reports.put(server, ReplicaReport.newBuilder().addLoads(load).build());
  }

  @Override
  public Optional<ReplicaReport> replica(Node node, int shard) {
    return Optional.ofNullable(reports.get(node.getNodeId()));
  }

  @Override
  public Optional<Long> mapRevision(Node node) {
    return Optional.empty();
  }

  @Override
  public boolean keepsWholeCopy(Node node, int shard) {
    return false;
  }
}
