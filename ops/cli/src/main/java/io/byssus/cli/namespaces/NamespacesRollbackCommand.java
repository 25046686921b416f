package io.byssus.cli.namespaces;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.client.ByssusClient;
import io.byssus.client.admin.NamespaceDescription;
import io.byssus.client.admin.NamespaceSwitch;
import java.time.temporal.ChronoUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus namespaces rollback}. */
@Command(
    name = "rollback",
    description = {
      "Switches a replaced namespace back to its previous table.",
      "Undoes 'byssus import --replace' or a Spark overwrite. By default, the previous table is"
          + " kept for a day. Writes made since the replacement stay in the newer table, and"
          + " running loads into the namespace fail. Repeating the command changes nothing. Exit"
          + " code 3 if no previous table is kept."
    },
    footer = {
      "",
      "Examples:",
      "  byssus namespaces rollback prices",
      "  byssus namespaces rollback prices --to 12"
    })
final class NamespacesRollbackCommand extends ClientCommand {

  @Mixin private Output output;

  @Parameters(paramLabel = "NAME", description = "The namespace.")
  private String name;

  @Option(
      names = "--to",
      paramLabel = "ID",
      description = "The id of the table to switch to. Use it to undo a rollback.")
  private int to;

  @Override
  protected int run(ByssusClient client) {
    NamespaceSwitch result = client.loads().rollBack(name, to);
    String sentence =
        "namespace %s %s table %d%s"
            .formatted(
                name,
                result.changed() ? "now serves" : "already serves",
                result.current().id(),
                result.previous().map(this::wayBack).orElse(""));
    output.print(streams, NamespaceJson.of(result.current()), sentence);
    return ExitCodes.OK;
  }

  private String wayBack(NamespaceDescription previous) {
    return "; until %s, 'byssus namespaces rollback %s --to %d' switches to the other one"
        .formatted(
            previous.deleteAt().orElseThrow().truncatedTo(ChronoUnit.SECONDS), name, previous.id());
  }
}
