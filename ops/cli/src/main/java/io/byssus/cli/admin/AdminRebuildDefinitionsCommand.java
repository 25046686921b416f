package io.byssus.cli.admin;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.DurationConverter;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.definitions.GenerationWait;
import io.byssus.client.ByssusClient;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.definitions.GenerationDescription;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code byssus admin rebuild-definitions}: makes frozen definitions run again. */
@Command(
    name = "rebuild-definitions",
    description = {
      "Builds a new generation of every frozen definition.",
      "After 'admin recover-log' and 'admin init --from-backup', all definitions are frozen: their"
          + " results can be read, but are not updated. A frozen generation serves reads until the"
          + " new one has caught up. Change sources read their tables again, and merge queues start"
          + " empty.",
      "Sinks and connectors write to their targets again. In a restore drill, first change or"
          + " delete those whose targets are in production."
    },
    footer = {"", "Example:", "  byssus admin rebuild-definitions --wait 10m"})
final class AdminRebuildDefinitionsCommand extends ClientCommand {

  @Mixin private Output output;

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      defaultValue = "1h",
      converter = DurationConverter.class,
      description =
          "Wait for at most TIME (default: ${DEFAULT-VALUE}) until all new generations serve reads."
              + " Exit code 4 on timeout; the builds continue. Exit code 2 if a definition cannot"
              + " be built.")
  private Duration timeout;

  @Option(names = "--no-wait", description = "Return as soon as the builds have started.")
  private boolean noWait;

  @Override
  protected int run(ByssusClient client) throws InterruptedException {
    List<String> started = client.backups().rebuildDefinitions();
    List<DefinitionDescription> rebuilt =
        client.definitions().list().stream()
            .filter(definition -> definition.current().isPresent())
            .filter(definition -> isRebuilt(definition, started))
            .sorted(Comparator.comparingInt(AdminRebuildDefinitionsCommand::generation))
            .toList();
    if (output.json()) {
      Output.printAll(streams, rebuilt, AdminRebuildDefinitionsCommand::json);
    } else if (rebuilt.isEmpty()) {
      streams.out().println("no definition is frozen");
    } else {
      rebuilt.forEach(definition -> streams.out().println(sentence(definition)));
    }
    return noWait
        ? ExitCodes.OK
        : new GenerationWait(client.definitions(), streams.err(), System::nanoTime)
            .await(rebuilt, timeout);
  }

  /** Includes the builds of an earlier call, so that a repeated command waits for them. */
  private static boolean isRebuilt(DefinitionDescription definition, List<String> started) {
    return started.contains(definition.kind() + "/" + definition.name())
        || definition.serving().filter(GenerationDescription::frozen).isPresent();
  }

  private static int generation(DefinitionDescription definition) {
    return definition.current().orElseThrow().number();
  }

  private static String sentence(DefinitionDescription definition) {
    return "%s %s is being rebuilt, generation %s"
        .formatted(definition.kind(), definition.name(), generation(definition));
  }

  private static ObjectNode json(DefinitionDescription definition) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("kind", definition.kind())
        .put("name", definition.name())
        .put("generation", generation(definition));
  }
}
