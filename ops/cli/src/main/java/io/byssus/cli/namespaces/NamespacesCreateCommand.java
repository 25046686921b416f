package io.byssus.cli.namespaces;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.client.ByssusClient;
import io.byssus.client.admin.ConflictRule;
import io.byssus.client.admin.NamespaceDescription;
import io.byssus.client.admin.NamespaceSettings;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus namespaces create}. */
@Command(
    name = "create",
    description = {
      "Creates a namespace.",
      "Exit code 6 if a namespace with this name already exists."
    },
    footer = {
      "",
      "Examples:",
      "  byssus namespaces create readings --max-versions 5",
      "  byssus namespaces create sessions --default-ttl 30m",
      "  byssus namespaces create signals --conflict-rule version"
    })
final class NamespacesCreateCommand extends ClientCommand {

  @Mixin private NamespaceOptions options;
  @Mixin private Output output;

  @Option(
      names = "--conflict-rule",
      paramLabel = "RULE",
      converter = ConflictRuleText.class,
      defaultValue = "log-order",
      description =
          "Which of two writes to a record wins. log-order: the later one in the log."
              + " version: the one with the higher client-supplied version. Cannot be"
              + " changed. Default: ${DEFAULT-VALUE}")
  private ConflictRule rule;

  @Parameters(
      paramLabel = "NAME",
      description = "The name: a letter a-z, followed by up to 61 characters of a-z, 0-9 and -.")
  private String name;

  private NamespaceSettings settings;

  @Override
  protected void prepare() {
    settings = options.created(NamespaceSettings.of(name).withConflictRule(rule));
  }

  @Override
  protected int run(ByssusClient client) {
    NamespaceDescription namespace = client.admin().createNamespace(settings);
    output.print(
        streams,
        NamespaceJson.of(namespace),
        "namespace " + name + " is created, id " + namespace.id());
    NamespacesCommand.noteDeleted(streams, client, name);
    return ExitCodes.OK;
  }
}
