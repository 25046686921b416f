package io.byssus.controlplane.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.admin.v1.NamespaceSpec;
import io.byssus.proto.admin.v1.NamespaceState;
import io.byssus.proto.internal.v1.ChangeBackupCommand;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.PlannedShard;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.WatchResponse;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.lifecycle.AddLifecycleHook;

/** Random histories: every way to a revision leads to the same state. */
@AddLifecycleHook(PropertySeed.class)
final class ReplayPropertyTest {
  @Property(tries = 60)
  void equalCommandsGiveEqualStatesAlsoOverASnapshot(
      @ForAll long seed, @ForAll @IntRange(max = 60) int snapshotAt) {
    List<ControlCommand> log = log(seed, 60);
    ControlPlaneState straight = ControlPlaneState.initial();
    ControlPlaneState restarted = ControlPlaneState.initial();
    for (int i = 0; i < log.size(); i++) {
      if (i == snapshotAt) {
        restarted = ControlPlaneState.of(restarted.toSnapshot());
      }
      straight = next(straight, log.get(i));
      restarted = next(restarted, log.get(i));
    }
    assertEquals(straight.toSnapshot(), restarted.toSnapshot());
  }

  @Property(tries = 60)
  void aWatcherThatFollowsTheChangesHoldsTheSameMap(@ForAll long seed) {
    ControlPlaneState state = ControlPlaneState.initial();
    ClusterImage watcher = ClusterImage.empty();
    for (ControlCommand command : log(seed, 60)) {
      Changes changes = ControlPlaneStateMachine.decide(state, command).changes();
      state = ControlPlaneStateMachine.replay(state, changes);
      watcher =
          watcher.apply(
              WatchResponse.newBuilder()
                  .setRevision(state.image().revision())
                  .addAllChanges(changes.map())
                  .build());
    }
    assertEquals(state.image().toMap(), watcher.toMap());
  }

  @Property(tries = 20)
  void theCatalogStaysSoundAndEqualOverSnapshots(@ForAll long seed) {
    Random random = new Random(seed);
    ControlPlaneState straight = new CatalogCluster().state();
    ControlPlaneState restarted = straight;
    ControlPlaneState seen = straight;
    for (long now = 1_000; now < 1_300; now++) {
      // A deposed or slow leader plans from an earlier state.
      seen = random.nextInt(4) == 0 ? seen : straight;
      ControlCommand command = CatalogCommands.at(now, catalogCommand(seen, random, now));
      ControlPlaneState before = straight;
      straight = next(straight, command);
      restarted = next(restarted, command);
      if (random.nextInt(40) == 0) {
        restarted = ControlPlaneState.of(restarted.toSnapshot());
      }
      assertSound(before, straight, random.nextInt(2));
    }
    assertEquals(straight.toSnapshot(), restarted.toSnapshot());
  }

  private static ControlCommand.Builder catalogCommand(
      ControlPlaneState seen, Random random, long now) {
    int shard = random.nextInt(2);
    int incarnation = seen.image().shard(shard).orElseThrow().getIncarnation();
    long backup = Math.max(1, seen.catalog().lastBackup() - random.nextInt(3));
    long operation = seen.operations().last() - random.nextInt(3);
    return switch (random.nextInt(20)) {
      case 0 -> CatalogCommands.startBackup(random.nextBoolean(), CatalogCommands.KEEP_MS);
      case 1, 2, 3, 4 ->
          CatalogCommands.changeBackup(
              backup, ChangeBackupCommand.Step.forNumber(1 + random.nextInt(3)));
      case 5, 6, 7 ->
          CatalogCommands.raiseFloor(
              incarnation, shard, Math.max(0, seen.catalog().sequence(shard) - random.nextInt(3)));
      case 8 -> CatalogCommands.verify(backup, random.nextBoolean());
      case 9 -> CatalogCommands.restoreAt("films", "at-" + now, now - random.nextInt(30));
      case 10 -> CatalogCommands.restoreBackup("films", "of-" + now, backup);
      case 11 -> CatalogCommands.recover();
      case 12 -> CatalogCommands.switchLog(seen, Math.max(1, operation));
      case 13, 14, 15 -> CatalogCommands.end(operation, OperationState.CANCELLED);
      default ->
          CatalogCommands.record(
              CatalogCommands.nextSnapshot(seen, shard, now - random.nextInt(9)).setClockMs(now));
    };
  }

  private static void assertSound(ControlPlaneState before, ControlPlaneState after, int shard) {
    Catalog catalog = after.catalog();
    int incarnation = after.image().shard(shard).orElseThrow().getIncarnation();
    long floor = catalog.shard(shard).getFloor();
    long previous = before.catalog().sequence(shard);
    List<ShardSnapshot> added = new ArrayList<>(catalog.referenced(shard));
    added.removeAll(before.catalog().referenced(shard));

    assertTrue(
        added.stream().allMatch(each -> each.getSequence() == previous + 1),
        "an unreferenced snapshot is back");
    assertTrue(catalog.sequence(shard) >= previous, "the sequence fell");
    assertTrue(
        floor >= before.catalog().shard(shard).getFloor()
            || before.image().shard(shard).orElseThrow().getIncarnation() < incarnation,
        "the floor fell");
    assertTrue(
        floor == 0 || Catalog.offsetIn(incarnation, catalog.shard(shard).getSnapshots(0)) == floor,
        "no snapshot is at the floor");
    assertTrue(
        catalog.lastStored().isPresent() || before.catalog().lastStored().isEmpty(),
        "the last stored backup is gone");
    for (Operation restore : OperationKind.RESTORE_NAMESPACE.running(after)) {
      Optional<ShardSnapshot> source = RestoreRules.snapshot(catalog, restore, shard);
      assertTrue(
          source.map(catalog.referenced(shard)::contains).orElse(floor == 0 && incarnation == 1),
          "a restore has lost its source");
    }
  }

  private static ControlPlaneState next(ControlPlaneState state, ControlCommand command) {
    return ControlPlaneStateMachine.replay(
        state, ControlPlaneStateMachine.decide(state, command).changes());
  }

  private static NamespaceSpec spec(String name, Random random) {
    return NamespaceSpec.newBuilder()
        .setName(name)
        .setMaxVersions(random.nextInt(3))
        .setConflictRuleValue(random.nextInt(3))
        .build();
  }

  /** Commands that hit each other: few nodes and names, plans that may be stale. */
  private static List<ControlCommand> log(long seed, int length) {
    Random random = new Random(seed);
    LiveState live = LiveState.ready(8, 2, 0);
    List<ControlCommand> log =
        new ArrayList<>(List.of(Commands.init(Commands.settings(8, 2, 2)), Commands.logReady("t")));
    List<PlannedShard> plan = List.of();
    for (int now = 1; now < length; now++) {
      String node = "s" + random.nextInt(4);
      String name = "n" + random.nextInt(3);
      ControlCommand command =
          switch (random.nextInt(10)) {
            case 0, 1 -> Commands.register(node, now);
            case 2 -> Commands.change(node, random.nextBoolean(), now);
            case 3 -> Commands.deregister(node, now);
            case 4 -> Commands.namespace(name);
            case 5 -> Commands.update(spec(name, random), random.nextInt(3));
            case 6 -> Commands.delete(name, random.nextInt(8), now);
            case 7 -> Commands.undelete(name, now);
            case 8 ->
                Commands.advance(
                    1 + random.nextInt(6),
                    random.nextBoolean() ? NamespaceState.DROPPING : NamespaceState.DROPPED,
                    now);
            default -> Commands.assign(plan);
          };
      live.apply(command);
      log.add(command);
      if (random.nextBoolean()) {
        plan = live.plan(now, LiveState.ALWAYS);
      }
    }
    return log;
  }
}
