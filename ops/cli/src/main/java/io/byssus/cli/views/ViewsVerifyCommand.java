package io.byssus.cli.views;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.Output;
import io.byssus.cli.operations.OperationsWatchCommand;
import io.byssus.client.ByssusClient;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus views verify}: computes documents anew and compares them. */
@Command(
    name = "verify",
    description = {
      "Recomputes a view's documents and compares them with the stored documents.",
      "To find changes that are missing from the database's log, use 'byssus"
          + " changes verify'. Exit code 8 if differences remain."
    },
    footer = {
      "",
      "Examples:",
      "  byssus views verify films",
      "  byssus views verify films --sample 5",
      "  byssus views verify films --repair"
    })
final class ViewsVerifyCommand extends ClientCommand {

  @Mixin private Output output;

  @Option(
      names = "--sample",
      paramLabel = "PERCENT",
      defaultValue = "100",
      description = "The percentage of documents to verify. Default: ${DEFAULT-VALUE}")
  private int sample;

  @Option(names = "--repair", description = "Rewrite documents that differ.")
  private boolean repair;

  @Parameters(index = "0", paramLabel = "VIEW", description = "The name of the View.")
  private String view;

  @Override
  protected int run(ByssusClient client) {
    Map<String, String> arguments = new TreeMap<>();
    arguments.put("sample", Integer.toString(sample));
    if (repair) {
      arguments.put("repair", "true");
    }
    long id = client.operations().start("verify", "View", view, arguments).id();
    return OperationsWatchCommand.await(client, id, streams, output);
  }
}
