package io.byssus.cli.admin;

import io.byssus.client.ByssusClient;
import io.byssus.client.operations.OperationDescription;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus admin move-shard}: moves a replica to another server. */
@Command(
    name = "move-shard",
    description = {
      "Moves a replica of a shard to another server.",
      "The new replica is built from a snapshot and the log. The old one is removed when all"
          + " replicas of the shard have caught up, so reads and writes are not"
          + " interrupted. Ctrl-C stops waiting but does not cancel the move."
    },
    footer = {"", "Example:", "  byssus admin move-shard 17 --from server-1 --to server-4"})
final class AdminMoveShardCommand extends ClusterOperationCommand {

  @Parameters(
      index = "0",
      paramLabel = "SHARD",
      description = "The shard number; 'byssus admin shards' lists the servers of each shard.")
  private int shard;

  @Option(
      names = "--from",
      paramLabel = "SERVER",
      required = true,
      description = "The source server.")
  private String from;

  @Option(
      names = "--to",
      paramLabel = "SERVER",
      required = true,
      description = "The destination server.")
  private String to;

  @Override
  protected OperationDescription start(ByssusClient client) {
    return client.admin().moveShard(shard, from, to);
  }
}
