package io.byssus.cli.operations;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.client.ByssusClient;
import io.byssus.client.operations.OperationDescription;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code byssus operations cancel}: gives an operation up. */
@Command(
    name = "cancel",
    description = {
      "Cancels an operation. Completed steps are not undone.",
      "Cancelling a shard move leaves the replica on its source server, and cancelling a drain lets"
          + " the server receive replicas again. Cancelling a change of the replication factor does"
          + " not restore the old value; set it with 'byssus admin replicas'."
    },
    footer = {"", "Example:", "  byssus operations cancel 17"})
final class OperationsCancelCommand extends ClientCommand {

  @Mixin private Output output;

  @Parameters(index = "0", paramLabel = "ID", description = "The operation's number.")
  private long id;

  @Override
  protected int run(ByssusClient client) {
    OperationDescription operation = client.operations().cancel(id);
    output.print(
        streams,
        OperationJson.of(operation),
        "operation " + id + ": " + operation.state().name().toLowerCase(Locale.ROOT));
    return ExitCodes.OK;
  }
}
