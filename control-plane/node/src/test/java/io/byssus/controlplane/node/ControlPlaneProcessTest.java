package io.byssus.controlplane.node;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.clustermap.PeerCredentials;
import io.byssus.model.ByssusException;
import io.byssus.ports.FreePorts;
import io.byssus.proto.admin.v1.AdminServiceGrpc;
import io.byssus.proto.admin.v1.ListNodesRequest;
import io.byssus.proto.admin.v1.NodeDescription;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
  void aVoteThatCannotBeStoredEndsTheProcessAtOnce() throws Exception {
    // A directory where JRaft wants to write the file that it then renames.
    Files.createDirectories(directory.resolve("data/raft/meta/raft_meta.tmp"));
    start("halt");
    assertTrue(process.waitFor(1, TimeUnit.MINUTES), "it still runs");
    assertEquals(ControlPlaneMain.VOTE_NOT_STORED, process.exitValue());
    assertTrue(Files.readString(output).contains("VOTE_NOT_STORED"), Files.readString(output));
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
