package io.byssus.cli.admin;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.client.ByssusClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus admin cut-over}: swaps the serving and the standby pool. */
@Command(
    name = "cut-over",
    description = {
      "Makes the standby pool of servers serve, and the serving pool the standby pool.",
      "Reads and writes are not interrupted. It is refused unless every shard is ready in the pool,"
          + " and none of the pool's replicas is known to differ. To undo it, cut over to the other"
          + " pool."
    },
    footer = {"", "Examples:", "  byssus admin cut-over green", "  byssus admin cut-over default"})
final class AdminCutOverCommand extends ClientCommand {

  @Parameters(index = "0", paramLabel = "POOL", description = "The pool that is to serve.")
  private String pool;

  @Option(
      names = "--force",
      description =
          "Require only one replica per shard that follows the log, even if it lags or differs from"
              + " others without a majority.")
  private boolean force;

  @Override
  protected int run(ByssusClient client) {
    String undo =
        client
            .pools()
            .cutOver(pool, force)
            .map(standby -> "; to undo this, run 'byssus admin cut-over " + standby + "'")
            .orElse("");
    streams.out().println("pool " + pool + " is serving" + undo);
    return ExitCodes.OK;
  }
}
