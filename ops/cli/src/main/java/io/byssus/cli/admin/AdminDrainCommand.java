package io.byssus.cli.admin;

import io.byssus.cli.core.Streams;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus admin drain}: empties a server. */
@Command(
    name = "drain",
    description = {
      "Moves all replicas off a server, so that it can be stopped for good.",
      "It is given none until --undo. One that is empty and is stopped leaves the cluster: started"
          + " again, it counts as new. Ctrl-C ends the waiting, and not the moves."
    },
    footer = {"", "Example:", "  byssus admin drain server-3"})
final class AdminDrainCommand implements Callable<Integer> {
  private final Streams streams;

  @Mixin private ClusterOperation operation;

  @Parameters(index = "0", paramLabel = "SERVER", description = "Its name in 'byssus admin nodes'.")
  private String server;

  @Option(
      names = "--undo",
      description = "Let it be given replicas again. What has gone from it stays where it is.")
  private boolean undo;

  AdminDrainCommand(Streams streams) {
    this.streams = streams;
  }

  @Override
  public Integer call() {
    return operation.run(
        streams,
        client -> undo ? client.admin().undrainNode(server) : client.admin().drainNode(server));
  }
}
