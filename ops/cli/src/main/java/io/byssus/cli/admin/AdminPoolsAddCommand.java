package io.byssus.cli.admin;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.client.ByssusClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code byssus admin pools add}: makes a pool the standby pool. */
@Command(
    name = "add",
    description = {
      "Makes a pool the standby pool, whose servers then build replicas of every shard.",
      "Start all servers of the pool first. There is at most one standby pool."
    },
    footer = {"", "Example:", "  byssus admin pools add green"})
final class AdminPoolsAddCommand extends ClientCommand {

  @Parameters(
      index = "0",
      paramLabel = "POOL",
      description = "The pool's name, from its servers' 'pool' setting.")
  private String pool;

  @Override
  protected int run(ByssusClient client) {
    client.pools().add(pool);
    streams
        .out()
        .println(
            "pool "
                + pool
                + " is the standby pool; 'byssus admin pools list' shows when it is ready");
    return ExitCodes.OK;
  }
}
