package io.byssus.controlplane.node;

import static io.byssus.clustermap.tls.CertificateRole.CONTROL_PLANE;
import static io.byssus.clustermap.tls.CertificateRole.SERVER;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.clustermap.PeerCredentials;
import io.byssus.clustermap.tls.CertificateRole;
import io.byssus.clustermap.tls.TlsFiles;
import io.byssus.controlplane.raft.RaftGroup;
import io.byssus.controlplane.raft.RaftTransport;
import io.byssus.model.Formats;
import io.byssus.proto.internal.v1.ControlPlaneServiceGrpc;
import io.byssus.proto.internal.v1.RegisterNodeRequest;
import io.byssus.runtime.certs.Authority;
import io.byssus.runtime.certs.CertificateTree;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Control-plane members that enforce TLS. They need no Kafka before a cluster is initialised. */
@Tag("integration")
final class RaftTlsTest {
  private static final Duration DAY = Duration.ofDays(1);
  private static final List<String> LOOPBACK = List.of("127.0.0.1");

  @TempDir Path directory;
  @AutoClose private TestGroup group;
  private CertificateTree tree;

  @BeforeEach
  void createAuthority() throws IOException {
    tree = new CertificateTree(directory.resolve("tls"));
    tree.create("test");
  }

  private void start(int members) throws IOException {
    for (int i = 0; i < members; i++) {
      issue(CONTROL_PLANE, "cp-" + i);
    }
    group = new TestGroup(directory, members, "127.0.0.1:1").enforcing(tree).startAll();
  }

  private Path issue(CertificateRole role, String name) throws IOException {
    return tree.issue(role, name, LOOPBACK, DAY).folder();
  }

  @Test
  void theRaftPortAdmitsOnlyControlPlaneCertificatesOfItsAuthority() throws Exception {
    start(1);
    Path foreign = directory.resolve("foreign");
    Authority.create("test")
        .alsoTrusting(tree.authority())
        .issue(foreign, CONTROL_PLANE, "cp-1", LOOPBACK, DAY);

    assertEquals(Status.Code.OK, ping(issue(CONTROL_PLANE, "cp-1")));
    assertEquals(Status.Code.UNAVAILABLE, ping(PeerCredentials.PLAINTEXT));
    assertEquals(Status.Code.UNAVAILABLE, ping(tree.folder(CertificateTree.CLIENT)));
    assertEquals(Status.Code.PERMISSION_DENIED, ping(issue(SERVER, "server-1")));
    assertEquals(Status.Code.UNAVAILABLE, ping(foreign));
  }

  @Test
  void aMemberBehindTheLogReceivesASnapshotOverTls() throws Exception {
    start(3);
    int behind = group.aFollower();
    group.stop(behind);
    // JRaft keeps the log back to the previous snapshot, so only the second one removes entries.
    for (String server : List.of("server-1", "server-2")) {
      register(server);
      group.awaitAgreement();
      for (int i = 0; i < 3; i++) {
        if (i != behind) {
          group.node(i).group().snapshot().get(TestGroup.LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
      }
    }

    ControlPlaneNode restarted = group.start(behind);

    await()
        .atMost(TestGroup.LIMIT)
        .until(() -> restarted.replicated().image().node("server-2").isPresent());
    try (var snapshots = Files.list(group.config(behind).data().resolve("raft/snapshot"))) {
      assertTrue(snapshots.anyMatch(path -> path.getFileName().toString().startsWith("snapshot_")));
    }
  }

  private void register(String server) throws IOException {
    RegisterNodeRequest request =
        RegisterNodeRequest.newBuilder()
            .setNode(GroupSteps.server(server, "first"))
            .setHighestFormat(Formats.HIGHEST)
            .build();
    try (TlsFiles files = TlsFiles.open(issue(SERVER, server), any -> {});
        var client = new ControlPlaneClient(group.client().members(), files.credentials())) {
      client.call(
          TestGroup.LIMIT, to -> ControlPlaneServiceGrpc.newBlockingStub(to).registerNode(request));
    }
  }

  private Status.Code ping(Path certificates) throws Exception {
    try (TlsFiles files = TlsFiles.open(certificates, any -> {})) {
      return ping(files.credentials());
    }
  }

  private Status.Code ping(PeerCredentials credentials) throws InterruptedException {
    RpcClient client = RaftTransport.instance().client(credentials);
    try {
      client.invokeSync(
          RaftGroup.peer(group.member(0).founder()).getEndpoint(),
          PingRequest.newBuilder().setSendTimestamp(1).build(),
          TestGroup.LIMIT.toMillis());
      return Status.Code.OK;
    } catch (RemotingException e) {
      return Status.fromThrowable(e).getCode();
    } finally {
      client.shutdown();
    }
  }
}
