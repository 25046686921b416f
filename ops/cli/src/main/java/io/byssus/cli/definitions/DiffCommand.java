package io.byssus.cli.definitions;

import io.byssus.cli.core.Connection;
import io.byssus.cli.core.DefinitionFiles;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Subcommand;
import io.byssus.cli.text.TextDiff;
import io.byssus.client.ByssusClient;
import io.byssus.client.InvalidRequestException;
import io.byssus.client.definitions.AppliedDefinition;
import io.byssus.client.definitions.DefinitionChange;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.definitions.Partitions;
import io.byssus.runtime.config.YamlDocument;
import io.byssus.runtime.config.YamlGroup;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code byssus diff}: compares files with what is applied. */
@Command(
    name = "diff",
    description = {
      "Shows what applying definitions would change, line by line.",
      "Exit code 0 if nothing would change, 1 if something would, and above 1 on an error."
    },
    footer = {"", "Example:", "  byssus diff -f shop.yaml"})
public final class DiffCommand extends Subcommand {
  private static final int DIFFERENT = 1;

  @Mixin private DefinitionFiles files;
  @Mixin private Connection connection;

  @Override
  public Integer call() throws IOException {
    if (!files.given()) {
      throw usage("no definition file was given; use -f FILE");
    }
    String yaml = files.read(streams.in());
    // The cluster answers document by document, in their order.
    List<YamlDocument> documents = YamlDocument.split(yaml);
    List<AppliedDefinition> checked;
    try (ByssusClient client = connection.open()) {
      checked = client.definitions().validate(yaml);
    } catch (InvalidRequestException e) {
      throw files.refusal(e);
    }
    boolean different = false;
    for (int i = 0; i < checked.size(); i++) {
      if (checked.get(i).change() != DefinitionChange.UNCHANGED) {
        different = true;
        print(checked.get(i).definition(), documents.get(i));
      }
    }
    return different ? DIFFERENT : ExitCodes.OK;
  }

  private void print(DefinitionDescription definition, YamlDocument document) {
    String name = definition.kind() + " " + definition.name();
    String stored = definition.current().map(GenerationDescription::yaml).orElse("");
    List<String> lines =
        TextDiff.of(
            definition
                .current()
                .map(generation -> name + ", generation " + generation.number())
                .orElse("/dev/null"),
            stored,
            name + ", " + files.file(document.line()),
            withKeptPartitions(document.text(), stored));
    if (lines.isEmpty()) {
      streams.out().println(name + " is unchanged, but would be rebuilt from a changed input");
    }
    lines.forEach(streams.out()::println);
  }

  /** A definition with one partition keeps it if the file omits the setting. */
  private static String withKeptPartitions(String file, String stored) {
    Set<String> key = Set.of(Partitions.KEY);
    boolean hasOne =
        YamlGroup.find(stored, "spec")
            .filter(spec -> spec.settings(key).containsValue("1"))
            .isPresent();
    return YamlGroup.find(file, "spec")
        .filter(spec -> hasOne && spec.settings(key).isEmpty())
        .map(spec -> spec.plus(Partitions.KEY, 1))
        .orElse(file);
  }
}
