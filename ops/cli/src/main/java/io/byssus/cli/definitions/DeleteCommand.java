package io.byssus.cli.definitions;

import io.byssus.cli.core.Connection;
import io.byssus.cli.core.DefinitionFiles;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Subcommand;
import io.byssus.client.ByssusClient;
import io.byssus.client.RefusedException;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.model.ErrorCode;
import io.byssus.runtime.config.ConfigException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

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

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "KIND",
      converter = KindText.class,
      completionCandidates = KindText.Names.class,
      description =
          "The kind, such as ChangeSource. Case-insensitive; short forms such as sinks"
              + " and cs also work.")
  private String kind;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "NAME",
      description = "The definition's name.")
  private String name;

  @Override
  public Integer call() throws IOException {
    if (files.given() == (name != null)) {
      throw usage("give either KIND and NAME, or -f FILE");
    }
    List<DefinitionName> names =
        files.given() ? inFiles() : List.of(new DefinitionName(kind, name));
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
          streams.err().println("byssus: there is no " + each);
          exit = ExitCodes.NOT_FOUND;
        }
      }
    }
    return exit;
  }

  /** Those that read from others first. */
  private List<DefinitionName> inFiles() throws IOException {
    try {
      List<DefinitionName> names = new ArrayList<>();
      Definitions.read(files.read(streams.in())).forEach(each -> names.add(each.name()));
      Collections.reverse(names);
      return names;
    } catch (ConfigException e) {
      throw files.refusal(e.problems());
    }
  }
}
