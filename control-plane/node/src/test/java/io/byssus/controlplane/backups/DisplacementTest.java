package io.byssus.controlplane.backups;

import static io.byssus.controlplane.backups.TestLeader.CLUSTER;
import static io.byssus.controlplane.backups.TestLeader.assertContains;
import static io.byssus.controlplane.backups.TestLeader.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.DefinitionKey;
import io.byssus.controlplane.state.DefinitionRecovery;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.ControlSnapshot;
import io.byssus.proto.internal.v1.DefinitionText;
import io.byssus.proto.internal.v1.RebuildDefinitionsCommand;
import io.byssus.proto.internal.v1.StoreDefinitionsCommand;
import io.byssus.snapshots.BackupStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Take-overs from a cluster that has run the same definitions. */
class DisplacementTest {
  private static final Duration A_WHILE = Duration.ofSeconds(20);
  private static final String FIRST = "22222222-2222-4333-8444-555555555555";
  private static final String SECOND = "33333333-2222-4333-8444-555555555555";
  private static final String THIRD = "44444444-2222-4333-8444-555555555555";
  private static final DefinitionKey SOURCE = new DefinitionKey("ChangeSource", "shop");
  private static final List<String> ONLY_THE_SOURCE = List.of("ChangeSource/shop");
  private static final String REBUILD = "run 'byssus admin rebuild-definitions'";

  @TempDir Path directory;
  private TestLeader original;

  @BeforeEach
  void start() throws IOException {
    original = new TestLeader(directory.resolve(CLUSTER)).withLog();
    for (String kind : List.of("ChangeSource", "Signal", "Session", "Segment")) {
      apply(original, kind, "first text");
    }
    original.round("a");
    run(A_WHILE, original);
  }

  @Test
  void eachCloneRebuildsAllButItsSignalsWithHigherNumbersThanTheLastOwner() throws IOException {
    List<TestLeader> clones = List.of(original.copy(), original.copy());
    apply(original, "ChangeSource", "second text");
    TestLeader owner = original;

    for (TestLeader clone : clones) {
      run(A_WHILE, owner, clone);
      assertContains(REBUILD, clone.takeOver(false).getResult());
      assertEquals(ONLY_THE_SOURCE, DefinitionRecovery.frozen(clone.state));
      assertRebuildsAbove(source(owner), clone);
      owner = clone;
    }
  }

  @Test
  void aSuccessorKeepsItsRebuildAndAReturningOriginalDisplacesIt() throws IOException {
    TestLeader first = restore(original, FIRST);
    rebuild(first);
    for (int repeat = 0; repeat < 2; repeat++) {
      assertFalse(first.takeOver(false).getResult().contains(REBUILD));
      assertEquals(List.of(), DefinitionRecovery.frozen(first.state));
    }
    run(A_WHILE, original, first);

    assertContains(REBUILD, original.takeOver(false).getResult());

    assertTrue(original.lineage().owns(FIRST));
    assertRebuildsAbove(source(first), original);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eachRestoreOfOneBackupDisplacesTheEarlierOnes(boolean storeIsLost) throws IOException {
    TestLeader first = successor(FIRST);
    if (storeIsLost) {
      Files.move(directory.resolve(FIRST), directory.resolve("lost"));
    }
    TestLeader second = restore(original, SECOND);
    rebuild(second);
    assertEquals(source(first), source(second));

    String result = second.takeOver(storeIsLost).getResult();

    assertContains("displaced cluster " + FIRST, result);
    assertContains(REBUILD, result);
    assertTrue(second.lineage().owns(FIRST));
    assertRebuildsAbove(source(first), second);
    second.takeOver(false);
    assertEquals(List.of(), DefinitionRecovery.frozen(second.state));

    TestLeader third = successor(THIRD);
    assertEquals(List.of(SECOND, FIRST), third.lineage().displaced());
    assertTrue(source(third) > source(second));
  }

  @Test
  void aRestoreOvertakesTheNumbersThatACloneHasSkippedSinceTheBackup() throws IOException {
    TestLeader restored = restore(original, FIRST);
    rebuild(restored);
    TestLeader clone = original.copy();
    run(A_WHILE, original, clone);
    clone.takeOver(false);
    rebuild(clone);

    assertContains(REBUILD, restored.takeOver(false).getResult());

    assertRebuildsAbove(source(clone), restored);
  }

  @Test
  void aTakeOverThatWasNotCommittedIsCompletedFromItsOwnClaim() throws IOException {
    TestLeader first = successor(FIRST);
    TestLeader second = restore(original, SECOND);
    ControlSnapshot before = second.state.toSnapshot();
    second.takeOver(false);
    second.state =
        ControlPlaneState.of(
            before.toBuilder().setCatalog(second.state.toSnapshot().getCatalog()).build());
    second.newTerm();

    second.takeOver(false);

    assertTrue(second.lineage().owns(FIRST));
    assertRebuildsAbove(source(first), second);
  }

  @Test
  void aDrillOwnsNothingOfTheClustersThatItsOriginalHasDisplaced() throws IOException {
    successor(FIRST);
    TestLeader second = successor(SECOND);
    new BackupStore(second.store, SECOND)
        .write(original.files().read(1).toBuilder().setState(second.state.toSnapshot()).build());
    TestLeader drill = restore(second, THIRD);
    assertFalse(drill.lineage().owns(FIRST));

    drill.takeOver(false);

    assertTrue(drill.lineage().owns(FIRST));
  }

  private TestLeader restore(TestLeader source, String id) throws IOException {
    TestLeader cluster = new TestLeader(directory.resolve(id));
    cluster.restoreFrom(source, id);
    return cluster;
  }

  private TestLeader successor(String id) throws IOException {
    TestLeader cluster = restore(original, id);
    cluster.takeOver(false);
    rebuild(cluster);
    run(A_WHILE, cluster);
    return cluster;
  }

  private static void assertRebuildsAbove(int generation, TestLeader cluster) {
    rebuild(cluster);
    assertTrue(source(cluster) > generation, source(cluster) + " must exceed " + generation);
  }

  /** The number of the source's newest generation. */
  private static int source(TestLeader cluster) {
    return cluster.state.definitions().get(SOURCE).orElseThrow().getGenerations(0).getNumber();
  }

  private static void apply(TestLeader cluster, String kind, String yaml) {
    var text = DefinitionText.newBuilder().setKind(kind).setName("shop").setYaml(yaml);
    cluster.leader.submit(
        ControlCommand.newBuilder()
            .setStoreDefinitions(StoreDefinitionsCommand.newBuilder().addDefinitions(text)));
  }

  private static void rebuild(TestLeader cluster) {
    cluster.leader.submit(
        ControlCommand.newBuilder()
            .setRebuildDefinitions(RebuildDefinitionsCommand.getDefaultInstance()));
  }
}
