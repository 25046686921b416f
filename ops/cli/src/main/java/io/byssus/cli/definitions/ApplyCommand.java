package io.byssus.cli.definitions;

import io.byssus.cli.core.Connection;
import io.byssus.cli.core.DefinitionFiles;
import io.byssus.cli.core.DurationText;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.core.Streams;
import io.byssus.client.ByssusClient;
import io.byssus.client.DefinitionsClient;
import io.byssus.client.InvalidRequestException;
import io.byssus.client.definitions.AppliedDefinition;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.definitions.GenerationDescription;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code byssus apply}: declares what the cluster derives from other systems' data. */
@Command(
    name = "apply",
    description = {
      "Applies definitions: which data comes from where, and where to it is carried.",
      "All of them are applied, or none where any has a problem. What means the same as before"
          + " stays as it is; the rest is built anew, while what is in use serves on until the new"
          + " is ready."
    },
    footer = {
      "",
      "Examples:",
      "  byssus apply -f shop.yaml --dry-run",
      "  byssus apply -f shop.yaml --wait",
      "  byssus apply -f definitions/ -f more.yaml",
      "",
      "'byssus schema' prints a JSON Schema of the files, with which editors complete and check"
          + " them."
    })
public final class ApplyCommand implements Callable<Integer> {
  private final Streams streams;

  @Spec private CommandSpec spec;
  @Mixin private DefinitionFiles files;
  @Mixin private Connection connection;
  @Mixin private Output output;

  @Option(names = "--dry-run", description = "Only say what would change, and change nothing.")
  private boolean dryRun;

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      arity = "0..1",
      fallbackValue = "1h",
      converter = DurationText.class,
      description =
          "Wait until all of it serves, showing progress; at the most so long, by default"
              + " ${FALLBACK-VALUE}. Exit code 4 where it takes longer: the work goes on. Exit code"
              + " 2 where a view does not fit its tables.")
  private Duration patience;

  public ApplyCommand(Streams streams) {
    this.streams = streams;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!files.given()) {
      throw new ParameterException(spec.commandLine(), "name a file: -f FILE");
    }
    String yaml = files.read(streams.in());
    try (ByssusClient client = connection.open()) {
      DefinitionsClient definitions = client.definitions();
      List<AppliedDefinition> applied = applied(definitions, yaml);
      for (AppliedDefinition each : applied) {
        each.warnings()
            .forEach(warning -> streams.err().println("warning: " + name(each) + ": " + warning));
      }
      if (output.json()) {
        Output.printAll(streams, applied, DefinitionJson::of);
      } else {
        applied.forEach(each -> streams.out().println(sentence(each)));
      }
      return patience == null || dryRun
          ? ExitCodes.OK
          : new GenerationWait(definitions, streams.err(), System::nanoTime)
              .await(applied.stream().map(AppliedDefinition::definition).toList(), patience);
    }
  }

  private List<AppliedDefinition> applied(DefinitionsClient definitions, String yaml) {
    try {
      return dryRun ? definitions.validate(yaml) : definitions.apply(yaml);
    } catch (InvalidRequestException e) {
      throw files.refusal(e);
    }
  }

  private static String name(AppliedDefinition applied) {
    return applied.definition().kind() + " " + applied.definition().name();
  }

  private String sentence(AppliedDefinition applied) {
    return name(applied)
        + switch (applied.change()) {
          case CREATED -> dryRun ? " would be created" : " is created" + generation(applied);
          case CHANGED -> dryRun ? " would be built anew" : " is changed" + generation(applied);
          case UNCHANGED -> " is unchanged";
          case UNKNOWN -> " is applied";
        };
  }

  private static String generation(AppliedDefinition applied) {
    DefinitionDescription definition = applied.definition();
    String built =
        definition
            .current()
            .map(GenerationDescription::number)
            .map(n -> ", generation " + n)
            .orElse("");
    return definition
        .serving()
        .filter(serving -> !definition.current().equals(definition.serving()))
        .map(serving -> built + "; generation " + serving.number() + " serves until it is ready")
        .orElse(built);
  }
}
