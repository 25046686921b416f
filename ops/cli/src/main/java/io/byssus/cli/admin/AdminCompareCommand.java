package io.byssus.cli.admin;

import io.byssus.client.ByssusClient;
import io.byssus.client.operations.OperationDescription;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code byssus admin compare}: compares replicas by their digests. */
@Command(
    name = "compare",
    description = {
      "Compares the replicas of every shard, across server pools, at the same log position.",
      "Each replica hashes all its data in the background. Exits with code 8 if replicas differ,"
          + " and otherwise with code 1 if a replica could not be compared. Ctrl-C stops waiting"
          + " but does not cancel the comparison."
    },
    footer = {"", "Examples:", "  byssus admin compare", "  byssus admin compare --shard 17"})
final class AdminCompareCommand extends ClusterOperationCommand {

  @Option(names = "--shard", paramLabel = "SHARD", description = "Compare only this shard.")
  private Integer shard;

  @Override
  protected OperationDescription start(ByssusClient client) {
    return shard == null ? client.pools().compare() : client.pools().compare(shard);
  }
}
