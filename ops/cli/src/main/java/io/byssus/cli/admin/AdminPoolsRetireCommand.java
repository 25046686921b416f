package io.byssus.cli.admin;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.client.ByssusClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus admin pools retire}: empties the standby pool. */
@Command(
    name = "retire",
    description = {
      "Removes all replicas from the standby pool, so that its servers can be stopped.",
      "A cut-over to the pool is no longer possible afterwards. Servers of the pool that are down"
          + " leave the cluster at once, and the others when they stop."
    },
    footer = {"", "Example:", "  byssus admin pools retire default"})
final class AdminPoolsRetireCommand extends ClientCommand {

  @Parameters(index = "0", paramLabel = "POOL", description = "The standby pool.")
  private String pool;

  @Option(
      names = "--force",
      description = "Proceed even if the pools' data differs and no majority of replicas agrees.")
  private boolean force;

  @Override
  protected int run(ByssusClient client) {
    client.pools().retire(pool, force);
    streams.out().println("pool " + pool + " holds no replicas; its servers can be stopped");
    return ExitCodes.OK;
  }
}
