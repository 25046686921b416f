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
      "Swaps the roles of the standby and serving pools of servers.",
      "Reads and writes are not interrupted. The cut-over is refused if any shard is not ready in"
          + " POOL, or if a replica in POOL is known to hold different data. To undo, cut over to"
          + " the other pool."
    },
    footer = {"", "Examples:", "  byssus admin cut-over green", "  byssus admin cut-over default"})
final class AdminCutOverCommand extends ClientCommand {

  @Parameters(index = "0", paramLabel = "POOL", description = "The pool that is to serve.")
  private String pool;

  @Option(
      names = "--force",
      description =
          "Require only one replica per shard to be replaying the log. That replica may lag, or"
              + " differ from the others if no majority agrees.")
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
