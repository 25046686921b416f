package io.byssus.cli.namespaces;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.client.ByssusClient;
import io.byssus.client.admin.NamespaceDescription;
import io.byssus.clustermap.Replacements;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code byssus admin namespaces delete}. */
@Command(
    name = "delete",
    description = {
      "Deletes a namespace. It can be undeleted for a limited time.",
      "The namespace becomes inaccessible immediately. The output shows until when"
          + " it can be undeleted; after that its records are removed permanently. Exit"
          + " code 3 if it does not exist."
    })
final class NamespacesDeleteCommand extends ClientCommand {

  @Mixin private Output output;

  @Parameters(paramLabel = "NAME", description = "The namespace.")
  private String name;

  @Override
  protected int run(ByssusClient client) {
    NamespaceDescription namespace = client.admin().deleteNamespace(name);
    output.print(
        streams,
        NamespaceJson.of(namespace),
        "namespace "
            + name
            + " is deleted"
            + namespace
                .undeleteUntil()
                .filter(until -> !Replacements.isGeneratedName(name))
                .map(until -> "; it can be undeleted until " + until)
                .orElse(""));
    return ExitCodes.OK;
  }
}
