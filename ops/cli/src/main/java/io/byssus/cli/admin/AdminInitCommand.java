package io.byssus.cli.admin;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.byssus.cli.core.Connection;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.core.StoreUrlText;
import io.byssus.cli.core.Subcommand;
import io.byssus.cli.definitions.FrozenText;
import io.byssus.cli.operations.OperationProgressLine;
import io.byssus.client.AdminClient;
import io.byssus.client.ByssusClient;
import io.byssus.client.RefusedException;
import io.byssus.client.admin.ClusterDescription;
import io.byssus.client.admin.ClusterSettings;
import io.byssus.client.backups.RestoreSettings;
import io.byssus.client.backups.RestoredCluster;
import io.byssus.model.ErrorCode;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code byssus admin init}: fixes what a cluster is. */
@Command(
    name = "init",
    description = {
      "Initialises a cluster: sets its name and number of shards, and creates its"
          + " log in Kafka.",
      "Run it once. Repeating it with the same settings is not an error. The"
          + " endpoint may be a dispatcher or a control-plane member.",
      "With --from-backup, the new cluster gets the records, namespaces and definitions of a"
          + " backup, and a new id. The backup is copied into this cluster's object store. Ctrl-C"
          + " does not stop the restore; repeat the command to watch progress, or to resume after a"
          + " failure."
    },
    footer = {
      "",
      "Example:",
      "  byssus admin init --name shop --expected-servers 6",
      "  byssus admin init --name shop --shards 256 --replace",
      "  byssus admin init --from-backup s3://backups/shop --expected-servers 6"
    })
final class AdminInitCommand extends Subcommand {
  /** With three copies on three brokers, one may be away and one may be lost. */
  private static final int SAFE_LOG_REPLICAS = 3;

  private static final int DEFAULT_REPLICAS = 3;

  @Mixin private Connection connection;
  @Mixin private Output output;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description =
          "The cluster's name, used in its topic names: up to 40 characters of a-z, 0-9 and -."
              + " Required without --from-backup. Default: the name in the backup")
  private String name;

  @Option(
      names = "--shards",
      paramLabel = "N",
      description =
          "The number of shards. Only a restore can change it: with --from-backup, give a multiple"
              + " of the backup's count. Default: the existing cluster's or backup's count;"
              + " otherwise 8 per expected server, rounded up to a power of two, at least 16")
  private Integer shards;

  @Option(
      names = "--replication-factor",
      paramLabel = "N",
      description =
          "How many servers hold each shard. Default: 3, or the backup's value with --from-backup")
  private Integer replicationFactor;

  @Option(
      names = "--expected-servers",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Wait until this many servers are up before assigning the shards to servers. Default: the"
              + " replication factor")
  private int expectedServers;

  @Option(
      names = "--log-replication-factor",
      paramLabel = "N",
      description =
          "The Kafka replication factor of the log; 0: the broker default. Default: 3,"
              + " or the number of brokers if there are fewer")
  private Integer logReplicationFactor;

  @Option(
      names = "--replace",
      description =
          "Replace the settings of an earlier 'byssus admin init'. This is possible only until the"
              + " first namespace is created.")
  private boolean replace;

  @Option(
      names = "--from-backup",
      paramLabel = "URL",
      converter = StoreUrlText.class,
      description =
          "Restore this backup, as listed by 'byssus backup list --store URL'. If a store holds one"
              + " cluster, the store's URL selects the newest backup. The log after that backup is"
              + " then replayed, if Kafka still has it. Append +log to a backup's URL to replay the"
              + " log after that backup. The control plane reads the backup with the endpoint and"
              + " credentials of its own store.")
  private String fromBackup;

  @Option(
      names = "--if-absent",
      description =
          "Change nothing and succeed if the cluster already has this --name, even if its other"
              + " settings differ.")
  private boolean ifAbsent;

  @Override
  public Integer call() {
    if (ifAbsent && reportExisting()) {
      return ExitCodes.OK;
    }
    if (fromBackup != null) {
      return restore();
    }
    if (name == null) {
      throw usage("missing required option: '--name=NAME'");
    }
    int replicas = replicationFactor == null ? DEFAULT_REPLICAS : replicationFactor;
    int servers = expectedServers == 0 ? replicas : expectedServers;
    try (ByssusClient client = connection.open()) {
      Optional<ClusterDescription> former =
          replace || shards == null ? describe(client.admin()) : Optional.empty();
      // A repeated command keeps the shards, which an earlier release chose differently.
      Optional<Integer> fixed =
          Optional.ofNullable(shards)
              .or(
                  () ->
                      former
                          .filter(
                              cluster ->
                                  !replace
                                      || (cluster.name().equals(name)
                                          && cluster.expectedServers() == servers))
                          .map(ClusterDescription::shardCount));
      ClusterSettings settings =
          new ClusterSettings(
              name,
              fixed.orElse(ClusterSettings.shardsFor(servers)),
              replicas,
              expectedServers,
              logReplicationFactor == null ? SAFE_LOG_REPLICAS : logReplicationFactor,
              logReplicationFactor == null);
      String id =
          replace ? client.admin().replaceCluster(settings) : client.admin().initCluster(settings);
      int copies = client.admin().describeCluster().logReplicationFactor();
      print(id, "cluster " + name + " is initialised, id " + id);
      if (fixed.isEmpty()) {
        streams
            .err()
            .printf(
                "note: the cluster has %d shards, which suits %d to %d servers. Until the first"
                    + " namespace exists, --replace --shards N changes that.%n",
                settings.shardCount(), servers, settings.shardCount());
      }
      former
          .map(ClusterDescription::name)
          .filter(other -> !other.equals(name))
          .ifPresent(this::nameLeftOverTopics);
      warnOfFewCopies(copies);
    }
    return ExitCodes.OK;
  }

  private boolean reportExisting() {
    if (name == null || replace) {
      throw usage("--if-absent needs --name, and cannot be combined with --replace");
    }
    try (ByssusClient client = connection.open()) {
      if (!describe(client.admin()).map(ClusterDescription::name).equals(Optional.of(name))) {
        return false;
      }
      String id = client.admin().describeCluster().id();
      print(id, "cluster " + name + " already exists, id " + id + "; its settings are unchanged");
      return true;
    }
  }

  private int restore() {
    if (shards != null && shards < 1) {
      throw usage("--shards must be at least 1, got " + shards);
    }
    if (replace) {
      throw usage(
          "--replace cannot be combined with --from-backup: a restore needs a control plane that"
              + " was never initialised");
    }
    RestoreSettings settings =
        new RestoreSettings(
            fromBackup,
            name == null ? "" : name,
            replicationFactor == null ? 0 : replicationFactor,
            expectedServers,
            logReplicationFactor == null ? SAFE_LOG_REPLICAS : logReplicationFactor,
            logReplicationFactor == null,
            shards == null ? 0 : shards);
    OperationProgressLine line = new OperationProgressLine(streams);
    try (ByssusClient client = connection.open()) {
      RestoredCluster restored;
      try {
        restored = client.backups().restore(settings, output.json() ? step -> {} : line::show);
      } finally {
        line.end();
      }
      ClusterDescription cluster = client.admin().describeCluster();
      output.print(
          streams,
          JsonNodeFactory.instance
              .objectNode()
              .put("cluster_id", restored.id())
              .put("log_replayed", restored.logReplayed()),
          "cluster " + cluster.name() + " is restored, id " + restored.id());
      restored.notes().forEach(note -> streams.err().println("note: " + note));
      if (restored.alreadyRestored()) {
        streams
            .err()
            .println("note: an earlier command restored the cluster; this one changed nothing.");
      }
      if (shards != null) {
        streams
            .err()
            .println(
                "note: if the number of shards has changed, restart all clients before they"
                    + " connect. A client of an earlier release that has used the old cluster can"
                    + " lose writes.");
      }
      streams.err().println("note: " + FrozenText.AFTER_RESTORE);
      warnOfFewCopies(cluster.logReplicationFactor());
    }
    return ExitCodes.OK;
  }

  private void print(String clusterId, String text) {
    output.print(streams, JsonNodeFactory.instance.objectNode().put("cluster_id", clusterId), text);
  }

  /** Returns empty if the cluster is not initialised. */
  private static Optional<ClusterDescription> describe(AdminClient admin) {
    try {
      return Optional.of(admin.describeCluster());
    } catch (RefusedException e) {
      if (e.code() == ErrorCode.CLUSTER_NOT_READY) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private void nameLeftOverTopics(String former) {
    streams
        .err()
        .println(
            "note: the topics "
                + former
                + ".wal and "
                + former
                + ".wal.dead-letter remain in Kafka. They are empty and can be deleted.");
  }

  private void warnOfFewCopies(int copies) {
    if (logReplicationFactor != null) {
      return;
    }
    if (copies == 1) {
      streams
          .err()
          .println(
              "note: the log has 1 copy, as Kafka has 1 broker. If that broker's disk is"
                  + " lost, every record is lost. Start 3 brokers before you initialise a"
                  + " production cluster.");
    } else if (copies == 2) {
      streams
          .err()
          .println(
              "note: the log has 2 copies, as Kafka has 2 brokers. While one broker is"
                  + " down, new writes are stored on one disk only. Start 3 brokers before you"
                  + " initialise a production cluster.");
    }
  }
}
