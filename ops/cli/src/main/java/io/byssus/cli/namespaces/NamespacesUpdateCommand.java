package io.byssus.cli.namespaces;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.client.AdminClient;
import io.byssus.client.ByssusClient;
import io.byssus.client.admin.NamespaceDescription;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code byssus namespaces update}. */
@Command(
    name = "update",
    description = {
      "Changes a namespace's settings. The new settings apply from the next write.",
      "Settings that are not specified keep their values. The conflict rule cannot"
          + " be changed. Exit code 6 if another client changed the namespace"
          + " concurrently."
    },
    footer = {
      "",
      "Examples:",
      "  byssus namespaces update readings --max-versions 10",
      "  byssus namespaces update sessions --default-ttl none --read-level bounded:2s"
    })
final class NamespacesUpdateCommand extends ClientCommand {

  @Mixin private NamespaceOptions options;
  @Mixin private Output output;

  @Parameters(paramLabel = "NAME", description = "The namespace.")
  private String name;

  @Override
  protected int run(ByssusClient client) {
    AdminClient admin = client.admin();
    NamespaceDescription present = admin.describeNamespace(name);
    NamespaceDescription namespace =
        admin.updateNamespace(options.applied(present.settings()), present.rulesVersion());
    output.print(
        streams,
        NamespaceJson.of(namespace),
        "namespace " + name + " is updated, rules version " + namespace.rulesVersion());
    return ExitCodes.OK;
  }
}
