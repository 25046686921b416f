package io.byssus.cli.admin;

import io.byssus.client.ByssusClient;
import io.byssus.client.operations.OperationDescription;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus admin drain}: empties a server. */
@Command(
    name = "drain",
    description = {
      "Moves all replicas off a server, so that it can be removed.",
      "The server receives no new replicas until you run this command with --undo. A drained server"
          + " leaves the cluster when it stops; if it is started again, it joins as a new server."
          + " Ctrl-C stops waiting but does not cancel the moves."
    },
    footer = {"", "Example:", "  byssus admin drain server-3"})
final class AdminDrainCommand extends ClusterOperationCommand {

  @Parameters(
      index = "0",
      paramLabel = "SERVER",
      description = "The server's name, as listed by 'byssus admin nodes'.")
  private String server;

  @Option(
      names = "--undo",
      description =
          "Allow the server to receive replicas again. Replicas that have moved are not"
              + " moved back.")
  private boolean undo;

  @Override
  protected OperationDescription start(ByssusClient client) {
    return undo ? client.admin().undrainNode(server) : client.admin().drainNode(server);
  }
}
