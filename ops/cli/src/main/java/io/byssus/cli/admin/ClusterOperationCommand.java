package io.byssus.cli.admin;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.operations.OperationJson;
import io.byssus.cli.operations.OperationsWatchCommand;
import io.byssus.client.ByssusClient;
import io.byssus.client.operations.OperationDescription;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that starts an operation on the cluster and, by default, waits until it ends. */
public abstract class ClusterOperationCommand extends ClientCommand {
  @Mixin private Output output;

  @Option(
      names = "--no-wait",
      description =
          "Return as soon as the operation has started. 'byssus operations watch ID'"
              + " waits for it, and 'byssus operations cancel ID' cancels it where possible.")
  private boolean noWait;

  /** Whether the command waits for the operation's end. */
  protected final boolean waits() {
    return !noWait;
  }

  /** Whether the command prints JSON. */
  protected final boolean json() {
    return output.json();
  }

  /** Starts the operation. */
  protected abstract OperationDescription start(ByssusClient client);

  @Override
  protected final int run(ByssusClient client) {
    OperationDescription started = start(client);
    if (!noWait) {
      return OperationsWatchCommand.await(client, started.id(), streams, output);
    }
    output.print(streams, OperationJson.of(started), "operation " + started.id() + " has started");
    return ExitCodes.OK;
  }
}
