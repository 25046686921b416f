package io.byssus.controlplane.node;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.controlplane.members.GroupView;
import io.byssus.controlplane.raft.HaltReason;
import io.byssus.controlplane.raft.Outcome;
import io.byssus.controlplane.raft.RaftGroup;
import io.byssus.controlplane.state.ControlPlaneStateMachine;
import io.byssus.ports.FreePorts;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.RegisterNodeCommand;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks the guards of {@code ops/decisions/0006-jraft-guards.md} on real JRaft nodes. */
@Timeout(90)
@Tag("integration")
final class RaftGuardsTest {
  @TempDir Path directory;
  @AutoClose private TestGroup group;

  @Test
  void aMemberContinuesAfterASnapshotCouldNotBeWritten() throws Exception {
    ControlPlaneNode node = start(1);
    CompletableFuture<Void> applying = new CompletableFuture<>();
    CompletableFuture<Void> obstructed = new CompletableFuture<>();
    // Holds JRaft's thread between the creation of the snapshot's directory and of its file.
    node.replicated()
        .onChange(
            () -> {
              applying.complete(null);
              obstructed.join();
            });
    Future<Outcome> first = register(node, "s1");
    Future<Void> snapshot;
    try {
      applying.get();
      snapshot = node.group().snapshot();
      Files.createDirectory(snapshots().resolve("temp/state"));
    } finally {
      obstructed.complete(null);
    }
    first.get().accepted();
    assertThrows(ExecutionException.class, snapshot::get);

    register(node, "s2").get().accepted();
    node.group().snapshot().get();
    assertEquals(Optional.empty(), node.halted().state());
  }

  @Test
  void livenessFailsOnlyAfterAHaltThatARestartCanCure() throws Exception {
    ControlPlaneNode node = start(1);
    register(node, "s1").get().accepted();
    // JRaft stops if it cannot create a snapshot's directory.
    Files.delete(snapshots());
    Path obstacle = Files.createFile(snapshots());
    assertThrows(ExecutionException.class, node.group().snapshot()::get);
    assertEquals(200, livenessAfterHalt(node).statusCode());
    assertEquals(HaltReason.DISK_FAILED, node.halted().state().orElseThrow().reason());

    group.stop(0);
    Files.delete(obstacle);
    ControlPlaneNode restarted = group.startAll().node(0);
    register(restarted, "s2").get().accepted();
    restarted.halted().halt(HaltReason.RAFT_FAILED, "planted by the test", null);
    HttpResponse<String> failed = livenessAfterHalt(restarted);
    assertEquals(503, failed.statusCode());
    assertTrue(failed.body().contains("RAFT_FAILED"), failed.body());

    group.stop(0);
    ControlPlaneNode last = group.startAll().node(0);
    last.halted().halt(HaltReason.CHANGES_LOST, "planted by the test", null);
    assertEquals(200, livenessAfterHalt(last).statusCode());
  }

  @Test
  void aNewLeaderDoesNotCountAMemberThatHasNotResponded() throws Exception {
    start(3);
    // Its port stays open, so a new leader starts to replicate to it.
    group.node(2).group().leave();
    int leader = await().atMost(TestGroup.LIMIT).until(group::awaitLeader, each -> each != 2);
    Set<String> responding = Set.of("cp-0", "cp-1");
    await()
        .atMost(TestGroup.LIMIT)
        .until(() -> group.node(group.awaitLeader()).group().alive(), responding::equals);
    ControlPlaneNode next = group.node(1 - leader);
    CompletableFuture<Set<String>> atElection = new CompletableFuture<>();
    next.replicated()
        .onLeadership(
            term -> {
              if (term != 0) {
                atElection.complete(next.group().alive());
              }
            });

    await()
        .atMost(TestGroup.LIMIT)
        .until(
            () -> {
              group.node(leader).group().transferTo(group.member(1 - leader).founder());
              return atElection.isDone();
            });

    assertFalse(atElection.get().contains("cp-2"));
  }

  @Test
  void aMemberWhoseLogWasCompactedStillReportsItsLastEntry() throws Exception {
    ControlPlaneNode node = start(1);
    RaftGroup raft = node.group();
    register(node, "s1").get().accepted();
    var before = raft.describeLog();

    await().atMost(TestGroup.LIMIT).until(raft::compactLog);

    assertEquals(before.getLastLogTerm(), raft.describeLog().getLastLogTerm());
    assertTrue(raft.describeLog().getLastLogIndex() >= before.getLastLogIndex());
  }

  private ControlPlaneNode start(int members) throws IOException {
    group = new TestGroup(directory, members, "127.0.0.1:" + FreePorts.nextUntilExit());
    return group.startAll().node(0);
  }

  private Path snapshots() {
    return group.config(0).data().resolve(GroupView.RAFT_FOLDER).resolve("snapshot");
  }

  private static Future<Outcome> register(ControlPlaneNode node, String server) {
    ControlCommand command =
        ControlCommand.newBuilder()
            .setRegisterNode(
                RegisterNodeCommand.newBuilder().setNode(GroupSteps.server(server, server)))
            .build();
    return node.group().propose(ControlPlaneStateMachine.sealed(command));
  }

  private static HttpResponse<String> livenessAfterHalt(ControlPlaneNode node) throws Exception {
    await().atMost(TestGroup.LIMIT).until(() -> node.state().reason().contains("has halted"));
    URI probe = URI.create("http://" + node.metricsAddress() + "/livez");
    return HttpClient.newHttpClient()
        .send(HttpRequest.newBuilder(probe).build(), HttpResponse.BodyHandlers.ofString());
  }
}
