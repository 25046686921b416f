package io.byssus.controlplane.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.NamespaceEntry;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The quota of a definition's result stays with its name. */
class ServedQuotasTest {
  private static final String NONE = "0 units, 0 bytes, callers []";

  private final LiveState live = LiveState.ready(1, 1, 1);
  private long now = 1_000;

  @Test
  void aRebuildAndARollbackKeepTheLatestLimits() {
    raiseFormat(5);
    build(1);
    limit(10);
    build(2);
    assertEquals("10 units, 10 bytes, callers [10]", limits("films"));

    limit(20);
    assertEquals("20 units, 20 bytes, callers [20]", limits("_g1-films"));
    build(3);
    limit(0);
    live.granted(DefinitionCommands.revert(now++, "View", "films", 2));
    assertEquals("_g2-films", live.image().namespace("films").orElseThrow().getRules().getName());
    assertEquals(NONE, limits("films"));
  }

  @Test
  void beforeFormat5ASwitchIsAppliedAsByEarlierReleases() {
    raiseFormat(4);
    build(1);
    quota(10);
    build(2);
    assertEquals(NONE, limits("films"));
    quota(20);
    assertEquals("10 units, 10 bytes, callers []", limits("_g1-films"));
  }

  private void raiseFormat(int format) {
    live.granted(DefinitionCommands.raise(format));
  }

  private void build(int generation) {
    String own = "_g" + generation + "-films";
    live.granted(DefinitionCommands.store(now++, DefinitionCommands.text("View", "films", own)));
    live.granted(Commands.namespace(own));
    live.granted(DefinitionCommands.serve(now++, generation, Map.of("films", own)));
  }

  private void quota(long size) {
    var command = ControlCommand.newBuilder();
    var quota = command.getSetQuotaBuilder().setNamespace("films").getQuotaBuilder();
    quota.setUnitsPerSecond(size).setStoredBytes(size);
    live.granted(ControlPlaneStateMachine.sealed(command.build()));
  }

  private void limit(long size) {
    quota(size);
    var command = ControlCommand.newBuilder();
    var limit = command.getSetCallerLimitBuilder().setNamespace("films").getLimitBuilder();
    limit.setCaller("reports").setUnitsPerSecond(size);
    live.granted(ControlPlaneStateMachine.sealed(command.build()));
  }

  private String limits(String name) {
    NamespaceEntry entry = live.image().namespace(name).orElseThrow();
    return "%d units, %d bytes, callers %s"
        .formatted(
            entry.getQuota().getUnitsPerSecond(),
            entry.getQuota().getStoredBytes(),
            entry.getCallerLimitsList().stream().map(each -> each.getUnitsPerSecond()).toList());
  }
}
