package io.byssus.cli.definitions;

import io.byssus.cli.core.Connection;
import io.byssus.cli.core.DefinitionFiles;
import io.byssus.cli.core.DurationConverter;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.core.Subcommand;
import io.byssus.cli.kv.KeyText;
import io.byssus.cli.text.ShellText;
import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.DefinitionsClient;
import io.byssus.client.InvalidRequestException;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.definitions.AppliedDefinition;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.definitions.GenerationDescription;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code byssus apply}: declares what the cluster derives from other systems' data. */
@Command(
    name = "apply",
    description = {
      "Applies definitions, which declare where data comes from and where it is written.",
      "If any definition is invalid, none is applied. Unchanged definitions are left as they are. A"
          + " changed definition gets a new generation (a new build of its results). The current"
          + " generation keeps serving reads until the new one is ready. Changing the credentials"
          + " or address of the same database causes no rebuild."
    },
    footer = {
      "",
      "Examples:",
      "  byssus apply -f shop.yaml --dry-run",
      "  byssus apply -f shop.yaml --wait",
      "  byssus apply -f definitions/ -f more.yaml",
      "",
      "'byssus schema' prints a JSON Schema that editors can use to complete and"
          + " validate the files."
    })
public final class ApplyCommand extends Subcommand {

  @Mixin private DefinitionFiles files;
  @Mixin private Connection connection;
  @Mixin private Output output;

  @Option(
      names = "--dry-run",
      description =
          "Show what would change, without changing anything. Exit code 2 if a view or aggregate"
              + " does not fit the tables of a running source.")
  private boolean dryRun;

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      arity = "0..1",
      fallbackValue = "1h",
      converter = DurationConverter.class,
      description =
          "Wait for at most TIME (default: ${FALLBACK-VALUE}) until all results are readable,"
              + " webhooks use the new generations and new connection settings are in use. Progress"
              + " is shown meanwhile. Exit code 4 on timeout; the build continues. Exit code 2 if a"
              + " definition cannot be built, such as a view that does not fit the schema of its"
              + " tables. Exit code 6 if you changed a frozen definition; see 'byssus admin"
              + " rebuild-definitions'.")
  private Duration patience;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!files.given()) {
      throw usage("no definition file was given; use -f FILE");
    }
    String yaml = files.read(streams.in());
    try (ByssusClient client = connection.open()) {
      DefinitionsClient definitions = client.definitions();
      List<AppliedDefinition> applied = applied(definitions, yaml);
      for (AppliedDefinition each : applied) {
        each.warnings()
            .forEach(warning -> streams.err().println("warning: " + name(each) + ": " + warning));
      }
      if (patience == null || dryRun) {
        reportChecks(applied);
      }
      if (output.json()) {
        Output.printAll(streams, applied, DefinitionJson::of);
      } else {
        applied.forEach(each -> streams.out().println(sentence(each)));
      }
      if (patience == null || dryRun) {
        return ExitCodes.OK;
      }
      int exit =
          new GenerationWait(definitions, streams, System::nanoTime)
              .await(applied.stream().map(AppliedDefinition::definition).toList(), patience);
      if (exit == ExitCodes.OK) {
        applied.stream()
            .map(AppliedDefinition::definition)
            .filter(each -> each.kind().equals("View"))
            .findFirst()
            .ifPresent(
                view -> streams.err().println("Read it with: " + readCommand(client, view.name())));
      }
      return exit;
    }
  }

  /** A plain apply only warns, because a view may precede its migration. */
  private void reportChecks(List<AppliedDefinition> applied) {
    List<String> problems = new ArrayList<>();
    for (AppliedDefinition each : applied) {
      each.unchecked()
          .ifPresent(
              why ->
                  streams
                      .err()
                      .println("note: the tables of " + name(each) + " were not checked: " + why));
      each.schemaProblems().forEach(problem -> problems.add(files.show(problem)));
    }
    if (dryRun && !problems.isEmpty()) {
      throw new DefinitionFiles.BadDefinitions(problems);
    }
    problems.forEach(problem -> streams.err().println("warning: " + problem));
  }

  /** The command that reads a document of a view, from the cluster that this command uses. */
  private String readCommand(ByssusClient client, String view) {
    Optional<String> key = anyKey(client, view);
    List<String> words =
        new ArrayList<>(List.of("byssus", "views", key.isPresent() ? "get" : "scan", view));
    key.ifPresent(words::add);
    for (String option : List.of("--endpoint", "--context", "--tls", "--token-file")) {
      spec.findOption(option)
          .originalStringValues()
          .forEach(value -> words.add(option + "=" + value));
    }
    return ShellText.command(words);
  }

  private static Optional<String> anyKey(ByssusClient client, String view) {
    try (ScanAllCursor documents = client.views().scanAll(view)) {
      return documents.hasNext()
          ? Optional.of(KeyText.show(documents.next().key())).filter(key -> !key.startsWith("-"))
          : Optional.empty();
    } catch (ByssusClientException e) {
      // The view's author may lack the permission to read it.
      return Optional.empty();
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
    if (applied.inPlace()) {
      return name(applied) + (dryRun ? " would be changed" : " is changed") + " without a rebuild";
    }
    return name(applied)
        + switch (applied.change()) {
          case CREATED -> dryRun ? " would be created" : " is created";
          case CHANGED -> dryRun ? " would be rebuilt" : " is changed" + generation(applied);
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
        .map(
            serving ->
                built + "; generation " + serving.number() + " serves until the new one is ready")
        .orElse(built);
  }
}
