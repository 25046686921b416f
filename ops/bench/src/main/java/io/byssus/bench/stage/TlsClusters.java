package io.byssus.bench.stage;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientBuilder;
import io.byssus.client.access.AccessLevel;
import io.byssus.client.access.Role;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.runtime.SecurityMode;

/**
 * Two equal clusters with the same records. One enforces security, and its clients log in with an
 * API token. Both are new, so that neither has had more time to warm up.
 */
public final class TlsClusters implements AutoCloseable {
  private final Closing open = new Closing();
  private LoadedNamespace plaintext;
  private LoadedNamespace secure;

  private TlsClusters() {}

  static TlsClusters start(Stage stage) throws Exception {
    TlsClusters clusters = new TlsClusters();
    try {
      clusters.plaintext = clusters.load(stage, SecurityMode.OFF);
      clusters.secure = clusters.load(stage, SecurityMode.ENFORCE);
      return clusters;
    } catch (Exception e) {
      try (clusters) {
        throw e;
      }
    }
  }

  private LoadedNamespace load(Stage stage, SecurityMode mode) throws Exception {
    boolean tls = mode != SecurityMode.OFF;
    stage.report("starting a cluster " + (tls ? "with" : "without") + " TLS");
    ProcessesConfig config = OwnCluster.config(stage.newFolder("cluster"), stage.main());
    ClusterProcesses cluster =
        OwnCluster.start(tls ? config.withSecurity(mode) : config, Stage.SHARDS, open);
    ByssusClientBuilder client =
        ByssusClient.builder().endpoints(cluster.addresses(NodeRole.DISPATCHER));
    if (tls) {
      // The token takes precedence over the administrator's certificate.
      String token = createToken(client.tls(cluster.security().adminDirectory()));
      client.token(() -> token);
    }
    stage.report("loading " + stage.records().count() + " records");
    return open.add(LoadedNamespace.load(client, stage.records()));
  }

  private static String createToken(ByssusClientBuilder administrator) {
    try (ByssusClient client = administrator.build()) {
      client
          .access()
          .applyRoles(
              Role.of("bench", "token:bench")
                  .granting(AccessLevel.READ, "cluster")
                  .granting(AccessLevel.MANAGE, "namespace/bench-*"));
      return client.access().createToken("bench").text();
    }
  }

  /** The records in the cluster without security. */
  public LoadedNamespace plaintext() {
    return plaintext;
  }

  /** The records in the cluster with security. */
  public LoadedNamespace secure() {
    return secure;
  }

  @Override
  public void close() throws Exception {
    open.close();
  }
}
