package io.byssus.cli.definitions;

import io.byssus.cli.core.Connection;
import io.byssus.cli.core.DefinitionFiles;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Subcommand;
import io.byssus.client.ByssusClient;
import io.byssus.client.RefusedException;
import io.byssus.definitions.DefinitionName;
import io.byssus.model.ErrorCode;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code byssus delete}: deletes definitions. */
@Command(
    name = "delete",
    description = {
      "Deletes definitions, and all topics and namespaces that were built for them.",
      "This cannot be undone, but the definitions can be applied again. Exit code 3"
          + " if a definition does not exist, 6 if other definitions read from it."
    },
    footer = {"", "Examples:", "  byssus delete sink orders", "  byssus delete -f shop.yaml"})
public final class DeleteCommand extends Subcommand {

  @Mixin private DefinitionFiles files;
  @Mixin private Connection connection;

  @Mixin private OptionalNameArguments named;

  @Override
  public Integer call() throws IOException {
    if (files.given() == (named.name != null)) {
      throw usage("give either KIND and NAME, or -f FILE");
    }
    List<DefinitionName> names =
        files.given() ? inFiles() : List.of(new DefinitionName(named.kind, named.name));
    int exit = ExitCodes.OK;
    try (ByssusClient client = connection.open()) {
      for (DefinitionName each : names) {
        try {
          client.definitions().delete(each.kind(), each.name());
          streams.out().println(each + " is deleted");
        } catch (RefusedException e) {
          if (e.code() != ErrorCode.DEFINITION_NOT_FOUND) {
            throw e;
          }
          // The others are deleted all the same, so that the command can be repeated.
          streams.report("there is no " + each);
          exit = ExitCodes.NOT_FOUND;
        }
      }
    }
    return exit;
  }

  /** Those that read from others first. */
  private List<DefinitionName> inFiles() throws IOException {
    return files.definitions(streams.in()).reversed().stream().map(each -> each.name()).toList();
  }
}
