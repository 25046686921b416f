package io.byssus.controlplane.node;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.clustermap.PeerCredentials;
import io.byssus.model.ByssusException;
import io.byssus.model.Formats;
import io.byssus.ports.FreePorts;
import io.byssus.proto.admin.v1.AdminServiceGrpc;
import io.byssus.proto.admin.v1.ListNodesRequest;
import io.byssus.proto.admin.v1.NodeDescription;
import io.byssus.proto.internal.v1.ControlPlaneServiceGrpc;
import io.byssus.proto.internal.v1.RegisterNodeRequest;
import io.byssus.testkit.SmallDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member as a real process. */
@Timeout(300)
@Tag("slow")
final class ControlPlaneProcessTest {
  @TempDir Path directory;
  private int grpcPort;
  private Path config;
  private Process process;
  private Path output;

  @BeforeEach
  void configure() throws Exception {
    grpcPort = FreePorts.nextUntilExit();
    int raftPort = FreePorts.nextUntilExit();
    config = directory.resolve("cp.yaml");
    Files.writeString(
        config,
        """
        node-id: cp-1
        listen: 127.0.0.1:%d
        metrics-listen: 127.0.0.1:0
        data: data
        members: [{id: cp-1, address: "127.0.0.1:%d", raft: "127.0.0.1:%d"}]
        kafka: {bootstrap: 127.0.0.1:1}
        election-timeout: 300ms
        """
            .formatted(grpcPort, grpcPort, raftPort));
  }

  @AfterEach
  void end() throws Exception {
    if (process != null) {
      process.destroyForcibly().waitFor();
    }
  }

  private void start(String name) throws Exception {
    output = directory.resolve(name + ".log");
    process = ControlPlaneProcess.start(config, output);
  }

  private List<NodeDescription> nodes(ControlPlaneClient client) throws Exception {
    try {
      return client
          .call(
              Duration.ofMinutes(2),
              channel ->
                  AdminServiceGrpc.newBlockingStub(channel)
                      .listNodes(ListNodesRequest.getDefaultInstance()))
          .getNodesList();
    } catch (ByssusException e) {
      throw new AssertionError(e.getMessage() + "; the process: " + Files.readString(output), e);
    }
  }

  @Test
  void aVoteThatCannotBeStoredHaltsTheMemberUntilItCanBe() throws Exception {
    // A directory where JRaft wants to write the file that it then renames.
    Path obstacle = Files.createDirectories(directory.resolve("data/raft/meta/raft_meta.tmp"));
    start("halt");
    try (ControlPlaneClient client =
        new ControlPlaneClient(List.of("127.0.0.1:" + grpcPort), PeerCredentials.PLAINTEXT)) {
      // The disk accepts other writes, so the member tries again and again.
      await()
          .atMost(Duration.ofMinutes(2))
          .until(
              () ->
                  Files.readString(output).split("has halted: reason=VOTE_NOT_STORED", -1).length
                      > 2);
      Files.delete(obstacle);
      assertTrue(nodes(client).get(0).getLeader());
    }
  }

  @Test
  void theOnlyMemberNamesItsFullDiskAndResumesAlsoIfItStartsOnIt() throws Exception {
    try (SmallDisk disk = SmallDisk.mount(directory.resolve("data"), 32);
        ControlPlaneClient client =
            new ControlPlaneClient(List.of("127.0.0.1:" + grpcPort), PeerCredentials.PLAINTEXT)) {
      start("first");
      nodes(client);
      disk.fill();
      List<String> acknowledged = new ArrayList<>(List.of("cp-1"));
      await()
          .atMost(Duration.ofMinutes(2))
          .until(
              () -> register(client, acknowledged),
              error -> error.contains("the Raft log could not be written") && isNamed(error, disk));

      disk.free();
      assertTrue(ids(client).containsAll(acknowledged));
      assertEquals("", register(client, acknowledged));
      assertTrue(process.isAlive());

      process.destroyForcibly().waitFor();
      disk.fill();
      start("second");
      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> register(client, acknowledged), error -> isNamed(error, disk));
      disk.free();
      assertTrue(ids(client).containsAll(acknowledged));
    }
  }

  private static boolean isNamed(String error, SmallDisk disk) {
    return error.contains("DISK_FAILED") && error.contains(disk.path() + " is full");
  }

  private List<String> ids(ControlPlaneClient client) throws Exception {
    return nodes(client).stream().map(NodeDescription::getNodeId).toList();
  }

  /** Adds an entry to the Raft log, and returns the error or an empty string. */
  private static String register(ControlPlaneClient client, List<String> acknowledged) {
    String id = "s" + acknowledged.size();
    var request =
        RegisterNodeRequest.newBuilder()
            .setNode(GroupSteps.server(id, id))
            .setHighestFormat(Formats.HIGHEST);
    try {
      client.call(
          Duration.ofSeconds(5),
          channel ->
              ControlPlaneServiceGrpc.newBlockingStub(channel).registerNode(request.build()));
      acknowledged.add(id);
      return "";
    } catch (ByssusException e) {
      return e.getMessage();
    }
  }

  @Test
  void aProcessThatWasKilledLeadsAgainAndOneThatLosesItsParentEnds() throws Exception {
    try (ControlPlaneClient client =
        new ControlPlaneClient(List.of("127.0.0.1:" + grpcPort), PeerCredentials.PLAINTEXT)) {
      start("first");
      assertTrue(nodes(client).get(0).getLeader());
      process.destroyForcibly().waitFor();
      start("second");
      assertTrue(nodes(client).get(0).getLeader());
      process.getOutputStream().close();
      assertTrue(process.waitFor(1, TimeUnit.MINUTES), "it still runs");
      assertEquals(0, process.exitValue());
    }
  }

  @Test
  void aSecondProcessOnTheSameDirectoryIsRefused() throws Exception {
    try (ControlPlaneClient client =
        new ControlPlaneClient(List.of("127.0.0.1:" + grpcPort), PeerCredentials.PLAINTEXT)) {
      start("first");
      nodes(client);
      Path refused = directory.resolve("second.log");
      Process second = ControlPlaneProcess.start(config, refused);
      assertTrue(second.waitFor(1, TimeUnit.MINUTES), "it still runs");
      assertEquals(1, second.exitValue());
      await().until(() -> Files.readString(refused).contains("is in use by process"));
    }
  }
}
