package io.byssus.cli.admin;

import io.byssus.cli.core.Connection;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Streams;
import io.byssus.client.ByssusClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code byssus admin pools add}: makes a pool the standby pool. */
@Command(
    name = "add",
    description = {
      "Makes a pool the standby pool, whose servers then build replicas of every shard.",
      "Start all servers of the pool first. There is at most one standby pool."
    },
    footer = {"", "Example:", "  byssus admin pools add green"})
final class AdminPoolsAddCommand implements Callable<Integer> {
  private final Streams streams;

  @Mixin private Connection connection;

  @Parameters(index = "0", paramLabel = "POOL", description = "The servers' setting 'pool'.")
  private String pool;

  AdminPoolsAddCommand(Streams streams) {
    this.streams = streams;
  }

  @Override
  public Integer call() {
    try (ByssusClient client = connection.open()) {
      client.pools().add(pool);
    }
    streams
        .out()
        .println(
            "pool "
                + pool
                + " is the standby pool; 'byssus admin pools list' shows when it is ready");
    return ExitCodes.OK;
  }
}
