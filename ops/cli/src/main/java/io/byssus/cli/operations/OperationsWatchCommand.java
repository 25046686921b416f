package io.byssus.cli.operations;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.core.Streams;
import io.byssus.client.ByssusClient;
import io.byssus.client.operations.OperationDescription;
import io.byssus.client.operations.OperationState;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code byssus operations watch}: waits for an operation. */
@Command(
    name = "watch",
    description = {
      "Shows the progress of an operation until it ends, then its result.",
      "Ctrl-C stops watching but does not cancel the operation. With --json: one"
          + " line per update."
    },
    footer = {"", "Example:", "  byssus operations watch 17"})
public final class OperationsWatchCommand extends ClientCommand {

  @Mixin private Output output;

  @Parameters(index = "0", paramLabel = "ID", description = "The operation's number.")
  private long id;

  @Override
  protected int run(ByssusClient client) {
    return await(client, id, streams, output);
  }

  /**
   * Waits for an operation as this command does; returns the exit code, which is {@link
   * ExitCodes#DIFFERENT} where it has found problems that are left.
   */
  public static int await(ByssusClient client, long id, Streams streams, Output output) {
    OperationProgressLine line = new OperationProgressLine(streams);
    OperationDescription ended;
    try {
      ended =
          client
              .operations()
              .await(
                  id,
                  operation -> {
                    if (output.json()) {
                      Output.print(streams, OperationJson.of(operation));
                    } else if (operation.state() == OperationState.RUNNING) {
                      line.show(operation);
                    }
                  });
    } finally {
      line.end();
    }
    if (ended.state() == OperationState.SUCCEEDED) {
      if (!output.json()) {
        streams.out().println(ended.result().isEmpty() ? "done" : ended.result());
      }
      return ended.progress().problems() > 0 ? ExitCodes.DIFFERENT : ExitCodes.OK;
    }
    if (!output.json()) {
      streams
          .err()
          .println(
              ended.state() == OperationState.CANCELLED
                  ? "operation " + id + " was cancelled"
                  : "operation " + id + " failed: " + ended.error());
    }
    return ExitCodes.FAILED;
  }
}
