package io.byssus.controlplane.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.ClusterMapWatcher;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.CreateNamespaceRequest;
import io.byssus.proto.admin.v1.FinishUpgradeRequest;
import io.byssus.proto.admin.v1.FinishUpgradeResponse;
import io.byssus.proto.admin.v1.NamespaceSpec;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.DefinitionText;
import io.byssus.proto.internal.v1.InitClusterCommand;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.StoreDefinitionsCommand;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a cluster that an older release made comes to the format of this one. */
@Timeout(90)
@Tag("integration")
final class UpgradeTest {
  private static final Node NODE = GroupSteps.server("s1", "i-1");

  @TempDir Path directory;
  private TestGroup group;
  private GroupSteps steps;

  private void start(int format, Duration finishAfter) throws Exception {
    startEmpty(format, finishAfter);
    NamespaceSpec spec = NamespaceSpec.newBuilder().setName("a").build();
    steps.admin(s -> s.createNamespace(CreateNamespaceRequest.newBuilder().setSpec(spec).build()));
  }

  private void startEmpty(int format, Duration finishAfter) throws Exception {
    Duration lease = Duration.ofMinutes(4);
    group =
        new TestGroup(directory, 3, "127.0.0.1:1", lease, lease)
            .finishUpgradeAfter(finishAfter)
            .startAll();
    steps = new GroupSteps(group);
    // With a node of the old release from the start: without one the format would rise at once.
    steps.register(NODE, format);
    group
        .node(group.awaitLeader())
        .group()
        .propose(
            ControlCommand.newBuilder()
                .setFormatVersion(Formats.FIRST)
                .setInitCluster(
                    InitClusterCommand.newBuilder()
                        .setClusterId("mine")
                        .setClusterName("c")
                        .setShardCount(1)
                        .setReplicationFactor(1)
                        .setLogFormatVersion(format))
                .build())
        .get(10, TimeUnit.SECONDS)
        .accepted();
  }

  @AfterEach
  void stop() {
    group.close();
  }

  private FinishUpgradeResponse finish() {
    return steps.admin(s -> s.finishUpgrade(FinishUpgradeRequest.getDefaultInstance()));
  }

  @Test
  void theFormatRisesWhenEveryProcessKnowsItAndOlderOnesAreRefusedFromThenOn() throws Exception {
    start(Formats.OLDEST_RUNNING, Duration.ofHours(1));
    ByssusException older = assertThrows(ByssusException.class, this::finish);
    assertEquals(ErrorCode.FORMAT_NOT_RAISED, older.code());
    assertTrue(older.getMessage().contains("s1 supports format 5"), older.getMessage());

    steps.register(NODE, Formats.HIGHEST);
    int away = group.aFollower();
    group.stop(away);
    ByssusException silent = assertThrows(ByssusException.class, this::finish);
    assertTrue(silent.getMessage().contains(group.member(away).id()), silent.getMessage());

    group.start(away);
    group.awaitLeader();
    // A real node reports its format to each new leader.
    steps.register(NODE, Formats.HIGHEST);
    assertEquals(
        FinishUpgradeResponse.newBuilder()
            .setFormat(Formats.HIGHEST)
            .setPreviousFormat(Formats.OLDEST_RUNNING)
            .build(),
        finish());
    assertEquals(Formats.HIGHEST, finish().getPreviousFormat(), "a repeat changes nothing");
    ByssusException refused =
        assertThrows(
            ByssusException.class,
            () -> steps.register(GroupSteps.server("s2", "i-2"), Formats.OLDEST_RUNNING));
    assertEquals(ErrorCode.INVALID_REQUEST, refused.code());
    assertTrue(refused.getMessage().contains("upgrade it"), refused.getMessage());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void aFormatBelowTheFloorIsRaisedOnceNoOldProcessRuns(int format) throws Exception {
    start(format, Duration.ofHours(1));
    try (var node = ClusterMapWatcher.start(group.client(), Optional.empty(), "", () -> {})) {
      Awaitility.await()
          .during(Duration.ofSeconds(5))
          .atMost(Duration.ofSeconds(30))
          .until(() -> node.refusal().orElse("").contains("Stop every process of the old release"));
      ByssusException refused = assertThrows(ByssusException.class, this::finish);
      assertTrue(refused.getMessage().contains("s1 runs an earlier release"), refused.getMessage());
      assertEquals(format, steps.leaderImage().format());
      assertEquals(0, node.current().revision());

      // A member that is down is no obstacle.
      group.stop(group.aFollower());
      steps.register(NODE, Formats.HIGHEST);
      ClusterImage first =
          node.await(image -> image.cluster().isPresent(), Duration.ofSeconds(30)).orElseThrow();
      assertEquals(Formats.HIGHEST, first.format());
      assertTrue(first.namespace("a").isPresent());
    }
  }

  @Test
  void aClusterWithOnlyDefinitionsKeepsItsWayBack() throws Exception {
    startEmpty(Formats.OLDEST_RUNNING, Duration.ofHours(1));
    var source = DefinitionText.newBuilder().setKind("ChangeSource").setName("shop").setYaml("a");
    group
        .node(group.awaitLeader())
        .group()
        .propose(
            ControlCommand.newBuilder()
                .setFormatVersion(Formats.OLDEST_RUNNING)
                .setStoreDefinitions(StoreDefinitionsCommand.newBuilder().addDefinitions(source))
                .build())
        .get(10, TimeUnit.SECONDS)
        .accepted();
    steps.register(NODE, Formats.HIGHEST);

    Awaitility.await()
        .during(Duration.ofSeconds(5))
        .atMost(Duration.ofSeconds(30))
        .until(() -> steps.leaderImage().format() == Formats.OLDEST_RUNNING);
    assertEquals(Formats.HIGHEST, finish().getFormat());
  }

  @Test
  void anUpgradeFinishesByItselfAfterAWhile() throws Exception {
    start(Formats.OLDEST_RUNNING, Duration.ofSeconds(1));
    steps.register(NODE, Formats.HIGHEST);
    steps.awaitImage(image -> image.format() == Formats.HIGHEST);
  }
}
