package io.byssus.cli.admin;

import io.byssus.client.ByssusClient;
import io.byssus.client.operations.OperationDescription;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code byssus admin rebuild-replica}: replaces a replica's data. */
@Command(
    name = "rebuild-replica",
    description = {
      "Replaces the data of one replica, and then compares the shard's replicas.",
      "The replica is built from another replica's snapshot, or from the log if there is no object"
          + " store. The server keeps the old data in the directory shards/SHARD.discarded-N."
          + " Ctrl-C stops waiting but does not cancel the rebuild."
    },
    footer = {"", "Example:", "  byssus admin rebuild-replica 17 server-2"})
final class AdminRebuildReplicaCommand extends ClusterOperationCommand {

  @Parameters(index = "0", paramLabel = "SHARD", description = "The shard number.")
  private int shard;

  @Parameters(
      index = "1",
      paramLabel = "SERVER",
      description = "The server that holds the replica.")
  private String server;

  @Override
  protected OperationDescription start(ByssusClient client) {
    return client.pools().rebuildReplica(shard, server);
  }
}
