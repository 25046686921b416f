package io.byssus.cli.operations;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.text.Table;
import io.byssus.client.ByssusClient;
import io.byssus.client.operations.OperationDescription;
import io.byssus.client.operations.OperationState;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code byssus operations list}: the operations of the last week. */
@Command(
    name = "list",
    description = "Lists the operations of the last week, the newest first.",
    footer = {"", "Example:", "  byssus operations list --running"})
final class OperationsListCommand extends ClientCommand {
  private static final int MOST_CHARACTERS = 60;

  @Mixin private Output output;

  @Option(names = "--running", description = "Only running operations.")
  private boolean running;

  @Override
  protected int run(ByssusClient client) {
    List<OperationDescription> operations = client.operations().list(running);
    Table table = new Table(">ID", "OPERATION", "ABOUT", "STATE", "STARTED", "");
    for (OperationDescription operation : operations) {
      table.row(
          operation.id(),
          operation.kind(),
          OperationSubject.of(operation),
          operation.state(),
          operation.started(),
          shortened(says(operation)));
    }
    output.print(streams, operations, OperationJson::of, table, "no operations");
    return ExitCodes.OK;
  }

  private static String says(OperationDescription operation) {
    if (operation.state() == OperationState.RUNNING) {
      return OperationProgressLine.line(operation);
    }
    return operation.error().isEmpty() ? operation.result() : operation.error();
  }

  private static String shortened(String text) {
    String line = text.lines().findFirst().orElse("");
    return line.length() <= MOST_CHARACTERS ? line : line.substring(0, MOST_CHARACTERS) + "…";
  }
}
