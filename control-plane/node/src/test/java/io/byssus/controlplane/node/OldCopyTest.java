package io.byssus.controlplane.node;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.ClusterMapWatcher;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.controlplane.raft.HaltReason;
import io.byssus.controlplane.raft.HaltSwitch;
import io.byssus.model.ByssusException;
import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.AdminServiceGrpc;
import io.byssus.proto.admin.v1.CreateNamespaceRequest;
import io.byssus.proto.admin.v1.NamespaceSpec;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.CreateNamespaceCommand;
import io.byssus.proto.internal.v1.InitClusterCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A control plane that was restored from a backup would give the ids of later namespaces again. */
@Timeout(60)
@Tag("integration")
final class OldCopyTest {
  @TempDir Path directory;

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> all = Files.walk(from)) {
      for (Path path : (Iterable<Path>) all::iterator) {
        Files.copy(path, to.resolve(from.relativize(path).toString()));
      }
    }
  }

  private static void apply(TestGroup group, ControlCommand.Builder command) throws Exception {
    group
        .node(group.awaitLeader())
        .group()
        .propose(command.setFormatVersion(1).setNowMs(1).build())
        .get(20, TimeUnit.SECONDS)
        .accepted();
  }

  private static void create(TestGroup group, String name) throws Exception {
    apply(
        group,
        ControlCommand.newBuilder()
            .setCreateNamespace(
                CreateNamespaceCommand.newBuilder()
                    .setSpec(NamespaceSpec.newBuilder().setName(name))));
  }

  private static void createAs(ControlPlaneClient node, String name) {
    CreateNamespaceRequest request =
        CreateNamespaceRequest.newBuilder()
            .setSpec(NamespaceSpec.newBuilder().setName(name))
            .build();
    node.call(
        Duration.ofSeconds(5),
        channel -> AdminServiceGrpc.newBlockingStub(channel).createNamespace(request));
  }

  private static void awaitNamespace(ClusterMapWatcher node, String name) throws Exception {
    assertTrue(node.await(map -> map.namespace(name).isPresent(), TestGroup.LIMIT).isPresent());
  }

  @Test
  void membersOnOldCopiesHaltWhenANodeKnowsMore() throws Exception {
    try (TestGroup group = new TestGroup(directory.resolve("group"), 1, "127.0.0.1:1").startAll();
        ClusterMapWatcher node = ClusterMapWatcher.start(group.client(), Optional.empty(), "")) {
      apply(
          group,
          ControlCommand.newBuilder()
              .setInitCluster(
                  InitClusterCommand.newBuilder()
                      .setLogFormatVersion(Formats.HIGHEST)
                      .setClusterId("mine")
                      .setClusterName("c")
                      .setShardCount(1)
                      .setReplicationFactor(1)));
      create(group, "accounts");
      group.stop(0);
      Path data = group.config(0).data();
      copy(data, directory.resolve("backup"));
      group.start(0);
      create(group, "orders");
      awaitNamespace(node, "orders");

      group.stop(0);
      Files.move(data, directory.resolve("newest"));
      copy(directory.resolve("backup"), data);
      group.start(0);
      // Asked before any watcher is back.
      assertThrows(ByssusException.class, () -> createAs(group.client(), "logs"));
      assertTrue(group.node(0).replicated().image().namespace("logs").isEmpty());
      await()
          .atMost(TestGroup.LIMIT)
          .until(
              () -> group.node(0).halted().state().map(HaltSwitch.Halted::reason).stream().toList(),
              List.of(HaltReason.CHANGES_LOST)::equals);

      group.stop(0);
      Files.move(data, directory.resolve("old"));
      Files.move(directory.resolve("newest"), data);
      group.start(0);
      create(group, "logs");
      awaitNamespace(node, "logs");
    }
  }
}
