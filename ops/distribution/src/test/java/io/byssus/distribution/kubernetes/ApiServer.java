package io.byssus.distribution.kubernetes;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.cluster.ChildProcess;
import io.byssus.ports.FreePorts;
import io.byssus.runtime.Await;
import io.byssus.testkit.Program;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** A Kubernetes API server and its etcd on loopback. It has no controllers and no nodes. */
final class ApiServer implements AutoCloseable {
  private static final Map<String, String> MEMORY = Map.of("GOMEMLIMIT", "512MiB");

  private final Workspace workspace;
  private final ChildProcess etcd;
  private final ChildProcess server;

  ApiServer(Workspace workspace) {
    this.workspace = workspace;
    etcd = new ChildProcess("etcd", workspace.directory().resolve("etcd.log"));
    server = new ChildProcess("kube-apiserver", workspace.directory().resolve("apiserver.log"));
  }

  /** Starts both processes, and writes the workspace's kubeconfig. */
  void start() throws Exception {
    String clients = "http://127.0.0.1:" + FreePorts.nextUntilExit();
    String peers = "http://127.0.0.1:" + FreePorts.nextUntilExit();
    etcd.start(
        List.of(
            Program.KUBERNETES.require("etcd"),
            "--data-dir=" + workspace.directory().resolve("etcd"),
            "--listen-client-urls=" + clients,
            "--advertise-client-urls=" + clients,
            "--listen-peer-urls=" + peers,
            "--initial-advertise-peer-urls=" + peers,
            "--initial-cluster=default=" + peers),
        MEMORY);
    int port = FreePorts.nextUntilExit();
    String token = UUID.randomUUID().toString();
    String key = workspace.write("accounts.key", newKey());
    server.start(
        List.of(
            Program.KUBERNETES.require(),
            "--etcd-servers=" + clients,
            "--bind-address=127.0.0.1",
            "--advertise-address=127.0.0.1",
            "--secure-port=" + port,
            "--endpoint-reconciler-type=none",
            "--cert-dir=" + workspace.directory(),
            "--token-auth-file=" + workspace.write("tokens", token + ",test,test,system:masters"),
            "--authorization-mode=RBAC",
            "--service-account-issuer=https://127.0.0.1:" + port,
            "--service-account-key-file=" + key,
            "--service-account-signing-key-file=" + key,
            "--service-cluster-ip-range=10.96.0.0/24"),
        MEMORY);
    workspace.write(
        "kubeconfig",
        """
        apiVersion: v1
        kind: Config
        clusters:
          - name: test
            cluster: {server: "https://127.0.0.1:%d", certificate-authority: apiserver.crt}
        users: [{name: test, user: {token: %s}}]
        contexts: [{name: test, context: {cluster: test, user: test, namespace: data}}]
        current-context: test
        """
            .formatted(port, token));
    Await.until(
        Duration.ofMinutes(2),
        Duration.ofSeconds(1),
        () -> !server.isAlive() || kubectl("get --raw /readyz").exitCode() == 0);
    assertTrue(kubectl("get --raw /readyz").exitCode() == 0, () -> server.logTail(20));
  }

  Workspace.Result kubectl(String words) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(Program.KUBERNETES.require("kubectl")));
    command.add("--kubeconfig=" + workspace.kubeconfig());
    command.addAll(List.of(words.split(" ", -1)));
    return workspace.run(command);
  }

  private static String newKey() throws GeneralSecurityException {
    byte[] key = KeyPairGenerator.getInstance("RSA").generateKeyPair().getPrivate().getEncoded();
    return "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----\n"
        .formatted(Base64.getMimeEncoder().encodeToString(key));
  }

  @Override
  public void close() {
    server.close();
    etcd.close();
  }
}
