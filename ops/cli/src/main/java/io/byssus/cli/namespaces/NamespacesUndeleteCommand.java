package io.byssus.cli.namespaces;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.client.ByssusClient;
import io.byssus.client.admin.NamespaceDescription;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus namespaces undelete}. */
@Command(
    name = "undelete",
    description = {
      "Restores a deleted namespace with all its records.",
      "Exit code 3 if no deleted namespace with this name can be restored, 6 if the"
          + " name has been reused."
    },
    footer = {
      "",
      "If several deleted namespaces have this name, the last one deleted is"
          + " restored. To choose another:",
      "  byssus namespaces list --deleted",
      "  byssus namespaces undelete orders --id 12"
    })
final class NamespacesUndeleteCommand extends ClientCommand {

  @Mixin private Output output;

  @Parameters(paramLabel = "NAME", description = "The namespace.")
  private String name;

  @Option(
      names = "--id",
      paramLabel = "ID",
      description = "The id of the namespace, if several deleted namespaces have this name.")
  private Integer id;

  @Override
  protected int run(ByssusClient client) {
    NamespaceDescription namespace =
        id == null
            ? client.admin().undeleteNamespace(name)
            : client.admin().undeleteNamespace(ofThisName(client));
    output.print(streams, NamespaceJson.of(namespace), "namespace " + name + " is restored");
    NamespacesCommand.noteDeleted(streams, client, name);
    return ExitCodes.OK;
  }

  private int ofThisName(ByssusClient client) {
    client.admin().listNamespaces(true).stream()
        .filter(namespace -> namespace.id() == id && !namespace.name().equals(name))
        .findFirst()
        .ifPresent(
            other -> {
              throw usage(
                  "the namespace with id " + id + " is '" + other.name() + "', not '" + name + "'");
            });
    return id;
  }
}
