package io.byssus.controlplane.state;

import static io.byssus.controlplane.state.CatalogCluster.assertRejected;
import static io.byssus.controlplane.state.ReplaceWorld.KEEP_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.ClusterImage;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.NamespaceSpec;
import io.byssus.proto.admin.v1.Quota;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.ReplaceCommand.Step;
import io.byssus.proto.internal.v1.SetQuotaCommand;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplaceRulesTest {
  private final CatalogCluster cluster = new CatalogCluster();

  private static ControlCommand.Builder step(Step step, int id) {
    return ReplaceWorld.command(step, "films", id).toBuilder();
  }

  private int start() {
    cluster.now += 100;
    cluster.grant(step(Step.START, 0));
    return cluster.state().nextNamespaceId() - 1;
  }

  private int commit(int id) {
    cluster.now += 100;
    cluster.grant(step(Step.SEAL, id));
    cluster.grant(step(Step.SWITCH, id));
    return id;
  }

  private NamespaceEntry entry(String name) {
    return cluster.live.image().namespace(name).orElseThrow();
  }

  private List<String> names() {
    return cluster.live.image().namespaces().stream()
        .filter(ClusterImage::isActive)
        .map(entry -> entry.getRules().getName())
        .toList();
  }

  @Test
  void theNameKeepsTheSettingsAndTheQuotaThatItGotDuringTheLoad() {
    int load = start();
    var spec = NamespaceSpec.newBuilder().setName("films").setChangeRetentionMs(5_000).build();
    cluster.grant(Commands.update(spec, 1).toBuilder());
    Quota quota = Quota.newBuilder().setStoredBytes(7).build();
    var setQuota = SetQuotaCommand.newBuilder().setNamespace("films").setQuota(quota);
    cluster.grant(ControlCommand.newBuilder().setSetQuota(setQuota));
    assertEquals(quota, entry("_load-2-films").getQuota());

    commit(load);

    assertEquals(List.of("_previous-1-films", "films"), names());
    assertEquals(quota, entry("films").getQuota());
    assertEquals(5_000, entry("films").getRules().getChangeRetentionMs());
    var stale = Commands.update(spec.toBuilder().setMaxVersions(2).build(), 2);
    assertRejected(
        ErrorCode.NAMESPACE_CHANGED, "another client", cluster.refuse(stale.toBuilder()));
  }

  @Test
  void aRepeatedRollbackCommitOrAbortChangesNothing() {
    int load = commit(start());
    assertRejected(
        ErrorCode.NAMESPACE_CHANGED, "already replaced", cluster.refuse(step(Step.RENEW, load)));
    cluster.grant(step(Step.ABORT, load));
    cluster.grant(step(Step.ROLL_BACK, 0));
    ClusterImage rolledBack = cluster.live.image();

    cluster.grant(step(Step.ROLL_BACK, 0));
    cluster.grant(step(Step.ROLL_BACK, 1));
    cluster.grant(step(Step.ABORT, commit(load)));

    assertEquals(rolledBack.revision(), cluster.live.image().revision());
    assertEquals(List.of("films", "_previous-2-films"), names());
    cluster.grant(step(Step.ROLL_BACK, load));
    assertEquals(List.of("_previous-1-films", "films"), names());
  }

  @Test
  void theRulesMarkTheStartOfALoadAndTheLossOfTheName() {
    cluster.grant(CatalogCommands.raiseFormat(Formats.NAME_MARKS));
    int load = start();
    cluster.grant(
        Commands.update(NamespaceSpec.newBuilder().setName("films").setMaxVersions(2).build(), 2)
            .toBuilder());
    assertEquals(2, entry("films").getRules().getWatchedVersion());
    assertEquals(2, entry("_load-2-films").getReplacement().getWatchedVersion());
    commit(load);
    assertEquals(4, entry("_previous-1-films").getRules().getRetiredVersion());
    assertEquals(2, entry("_previous-1-films").getRules().getWatchedVersion());
    cluster.grant(step(Step.ROLL_BACK, 0));
    assertEquals(0, entry("films").getRules().getRetiredVersion());
    assertEquals(5, entry("_previous-2-films").getRules().getRetiredVersion());
  }

  @Test
  void aFourthLoadDeletesTheLeastRecentlyRenewedOne() {
    int renewed = start();
    int abandoned = start();
    start();
    cluster.grant(step(Step.RENEW, renewed));

    start();

    assertEquals(List.of("films", "_load-2-films", "_load-4-films", "_load-5-films"), names());
    assertRejected(
        ErrorCode.NAMESPACE_CHANGED, "was deleted", cluster.refuse(step(Step.SEAL, abandoned)));
  }

  @Test
  void aRenewalOvertakesAPlannedExpiry() {
    int load = start();
    cluster.now += KEEP_MS;
    var planned = ReplacePlanner.expired(cluster.live.image(), cluster.now).get(0);

    cluster.grant(step(Step.RENEW, load));
    cluster.grant(ControlCommand.newBuilder().setReplace(planned));

    assertTrue(cluster.live.image().isInUse(load));
  }

  @Test
  void anIdOfAnotherNameIsNeverUsed() {
    int load = start();
    cluster.live.granted(Commands.namespace("other"));

    cluster.grant(ReplaceWorld.command(Step.ABORT, "other", load).toBuilder());

    assertTrue(cluster.live.image().isInUse(load));
    for (Step step : List.of(Step.SEAL, Step.ROLL_BACK)) {
      assertRejected(
          ErrorCode.NAMESPACE_NOT_FOUND,
          "namespace 'other' has no",
          cluster.refuse(ReplaceWorld.command(step, "other", load).toBuilder()));
    }
    assertRejected(
        ErrorCode.INVALID_REQUEST,
        "must not begin with _",
        cluster.refuse(ReplaceWorld.command(Step.START, "_load-2-films", 0).toBuilder()));
  }

  @Test
  void theLongestNameCanBeReplacedAndRolledBack() {
    String name = "n".repeat(62);
    cluster.live.granted(Commands.namespace(name));

    for (Step step : List.of(Step.START, Step.SEAL, Step.SWITCH)) {
      cluster.grant(ReplaceWorld.command(step, name, 3).toBuilder());
    }
    cluster.grant(ReplaceWorld.command(Step.ROLL_BACK, name, 0).toBuilder());

    assertEquals(List.of("films", name, "_previous-3-" + "n".repeat(51)), names());
  }

  @Test
  void aDeletedPreviousNamespaceIsGoneAtOnce() {
    commit(start());

    cluster.live.granted(Commands.delete("_previous-1-films", KEEP_MS, cluster.now));

    assertFalse(cluster.live.image().isInUse(1));
    assertEquals(cluster.now, cluster.live.image().namespace(1).orElseThrow().getUndeleteUntilMs());
    assertRejected(
        ErrorCode.NAMESPACE_NOT_FOUND, "no previous", cluster.refuse(step(Step.ROLL_BACK, 0)));
  }

  @Test
  void aRestoreReadsTheNamespaceThatHadTheNameAtThatTime() {
    commit(start());
    long switchedMs = cluster.now;
    cluster.now += 100;
    cluster.grant(step(Step.ROLL_BACK, 0));

    assertEquals("1", restoredId("a", switchedMs - 1));
    assertEquals("2", restoredId("b", switchedMs));
    assertEquals("1", restoredId("c", cluster.now));
  }

  private String restoredId(String into, long atMs) {
    long restore = cluster.start(CatalogCommands.restoreAt("films", into, atMs));
    return cluster.operation(restore).getArgumentsOrThrow("namespace_id");
  }

  @Test
  void aClusterWhoseUpgradeIsNotFinishedRefusesALoad() {
    LiveState old = LiveState.ready(1, 1, 1);
    old.granted(Commands.namespace("films"));

    var refused = old.refused(CatalogCommands.at(1, step(Step.START, 0)));

    assertRejected(ErrorCode.FORMAT_NOT_RAISED, "finish-upgrade", refused);
  }
}
