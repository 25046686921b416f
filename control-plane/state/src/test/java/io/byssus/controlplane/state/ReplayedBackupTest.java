package io.byssus.controlplane.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.ClusterImage;
import io.byssus.model.Formats;
import io.byssus.proto.internal.v1.BackupFile;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.ReplaceCommand.Step;
import io.byssus.proto.internal.v1.StoredBackup;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.NamespaceDrop;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.proto.log.v1.WriterStamp;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplayedBackupTest {
  private final RecoveredDefinitions world = new RecoveredDefinitions();
  private final NamespaceRules places = create("places");
  private final TailNamespaces first = tail();
  private final TailNamespaces second = tail();

  @Test
  void laterNamespacesAreDroppedAndNamedAndNoIdOfTheLogIsReused() {
    int id = world.state.nextNamespaceId();
    first.replay(write(places.toBuilder().setNamespaceId(id).setName("later").build()));
    second.replay(drop(id + 50_000));

    List<String> notes = restore(world.now, true);

    assertTrue(world.state.image().namespacesToDrop().contains(id));
    assertEquals("none", world.served("later"));
    assertTrue(create("new").getNamespaceId() > id + 50_000);
    assertEquals(1, notes.size());
    assertTrue(notes.get(0).endsWith("left out: later (id " + id + ")."), notes::toString);
  }

  @Test
  void theMapGetsTheNewestRulesOfAnyShardUnderTheBackupsName() {
    NamespaceRules newest = places.toBuilder().setVersion(5).setDefaultTtlMs(5).build();
    first.replay(write(newest.toBuilder().setName("swapped").build()));
    second.replay(write(places.toBuilder().setVersion(4).setDefaultTtlMs(4).build()));

    List<String> notes = restore(world.now, true);

    assertEquals(newest, world.state.image().namespace("places").orElseThrow().getRules());
    assertEquals(2, notes.size(), notes::toString);
  }

  @Test
  void aDropAndTheWritesAfterItAreRedirectedInTheirShardOnly() {
    LogRecord write = write(places);
    assertSame(write, first.replay(write));

    assertEquals(drop(TailNamespaces.NO_NAMESPACE), first.replay(drop(places.getNamespaceId())));

    assertEquals(
        write(places.toBuilder().setNamespaceId(TailNamespaces.NO_NAMESPACE).build()),
        first.replay(write));
    assertSame(write, second.replay(write));
    assertTrue(restore(world.now, true).get(0).contains("were deleted after the backup"));
    assertEquals("places", world.served("places"));
  }

  @Test
  void aWriteNeedsEarlierRulesOnlyIfTheyAreNewerThanTheBackup() {
    NamespaceRules newer = places.toBuilder().setVersion(2).build();
    NamespaceRules later = places.toBuilder().setNamespaceId(99).build();
    assertFalse(first.lacksRules(withoutRules(places)));
    for (NamespaceRules rules : List.of(newer, later)) {
      assertTrue(first.lacksRules(withoutRules(rules)));
      assertFalse(first.lacksRules(write(rules)));
      first.replay(write(rules));
      assertFalse(first.lacksRules(withoutRules(rules)));
    }
  }

  @Test
  void aGenerationThatWasFirstServedDuringTheBackupIsServedAfterACompleteReplay() {
    restore(1, true);

    assertEquals("_g2-films", world.served("films"));
  }

  @Test
  void suchAGenerationIsNotServedAfterAPartialReplay() {
    restore(1, false);

    assertEquals("none", world.served("films"));
  }

  @Test
  void aTableThatWasLoadedThroughTheLogDuringTheBackupIsServedAfterACompleteReplay() {
    long startedMs = world.now;
    int loaded = replace(Step.START, Step.SEAL);

    assertEquals(List.of(), restore(startedMs, true));
    assertEquals(loaded, servedTable());
  }

  @Test
  void aTableThatWasLoadedFromFilesDuringTheBackupIsLeftOutBecauseTheLogLacksItsRecords() {
    int before = replace(Step.START_FILES, Step.LIST_FILES, Step.SEAL_FILES);
    long startedMs = world.now;
    int during = replace(Step.START_FILES, Step.LIST_FILES, Step.SEAL_FILES);

    List<String> notes = restore(startedMs, true);

    assertEquals(before, servedTable());
    assertTrue(notes.get(0).endsWith("left out: places (id " + during + ")."), notes::toString);
  }

  @Test
  void suchATableCannotBeRolledBackTo() {
    long startedMs = world.now;
    int during = replace(Step.START_FILES, Step.LIST_FILES, Step.SEAL_FILES);
    grant(Step.ROLL_BACK, 0);

    restore(startedMs, true);

    assertEquals(places.getNamespaceId(), servedTable());
    assertFalse(ClusterImage.isActive(world.state.image().namespace(during).orElseThrow()));
  }

  /** Takes the steps of a load and switches to its table, whose id is returned. */
  private int replace(Step... steps) {
    world.raiseFormat(Formats.HIGHEST);
    int id = world.state.nextNamespaceId();
    List.of(steps).forEach(step -> grant(step, id));
    grant(Step.SWITCH, id);
    return id;
  }

  private void grant(Step step, int id) {
    ControlCommand.Builder command = ReplaceWorld.command(step, "places", id).toBuilder();
    if (step == Step.LIST_FILES) {
      command.getReplaceBuilder().setManifestSha256(ByteString.copyFromUtf8("parts"));
    }
    world.grant(world.sealed(command));
  }

  private int servedTable() {
    return ReplaceWorld.id(world.state.image().namespace("places").orElseThrow());
  }

  private List<String> restore(long startedMs, boolean complete) {
    BackupFile file =
        BackupFile.newBuilder()
            .setBackup(StoredBackup.newBuilder().setStartedMs(startedMs))
            .setState(world.state.toBackup())
            .build();
    ReplayedBackup replayed = new ReplayedBackup(file, List.of(first, second), complete);
    world.state = ControlPlaneState.of(replayed.file().getState());
    world.restore(replayed.file().getBackup().getStartedMs());
    return replayed.notes();
  }

  private NamespaceRules create(String name) {
    world.grant(Commands.namespace(name));
    return world.state.image().namespace(name).orElseThrow().getRules();
  }

  private TailNamespaces tail() {
    return new TailNamespaces(world.state.image(), world.state.nextNamespaceId());
  }

  private static LogRecord write(NamespaceRules rules) {
    return withoutRules(rules).toBuilder().setNamespaceRules(rules).build();
  }

  private static LogRecord withoutRules(NamespaceRules rules) {
    return LogRecord.newBuilder()
        .setNamespaceId(rules.getNamespaceId())
        .setRulesVersion(rules.getVersion())
        .setStamp(WriterStamp.getDefaultInstance())
        .build();
  }

  private static LogRecord drop(int id) {
    return LogRecord.newBuilder()
        .setNamespaceId(id)
        .setNamespaceDrop(NamespaceDrop.getDefaultInstance())
        .build();
  }
}
