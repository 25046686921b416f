package io.byssus.cli.admin;

import io.byssus.client.ByssusClient;
import io.byssus.client.operations.OperationDescription;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code byssus admin replicas}: changes how many servers hold each shard. */
@Command(
    name = "replicas",
    description = {
      "Changes how many servers hold each shard: 1 to 7.",
      "New replicas are built from snapshots and the log; surplus replicas are removed when"
          + " enough others have caught up."
    },
    footer = {"", "Example:", "  byssus admin replicas 3"})
final class AdminReplicasCommand extends ClusterOperationCommand {

  @Parameters(index = "0", paramLabel = "NUMBER", description = "The new replication factor.")
  private int replicas;

  @Override
  protected OperationDescription start(ByssusClient client) {
    return client.admin().setReplicas(replicas);
  }
}
