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
import io.byssus.definitions.yaml.DefinitionKinds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus admin rebuild-definitions}: makes frozen definitions run again. */
@Command(
    name = "rebuild-definitions",
    description = {
      "Builds a new generation of every frozen definition, or of the named ones.",
      "After 'admin recover-log' and 'admin init --from-backup', all definitions are frozen: their"
          + " results can be read, but are not updated. A frozen generation serves reads until the"
          + " new one has caught up. Change sources read their tables again, and merge queues start"
          + " empty.",
      "In a restored cluster, a sink, connector or merge queue that could change the original"
          + " cluster's data waits for 'admin take-over'. Exit code 6 in that case."
    },
    footer = {
      "",
      "Example:",
      "  byssus admin rebuild-definitions --wait 10m",
      "  byssus admin rebuild-definitions --drill",
      "  byssus admin rebuild-definitions ChangeSource/shop View/orders"
    })
final class AdminRebuildDefinitionsCommand extends ClientCommand {

  @Mixin private Output output;

  @Parameters(
      paramLabel = "KIND/NAME",
      arity = "0..*",
      description =
          "The definitions to rebuild. Include any frozen definitions that they read. KIND NAME"
              + " also works. Default: all")
  private List<String> arguments = new ArrayList<>();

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

  @Option(
      names = "--drill",
      description =
          "Write nothing outside the cluster. Connectors, merge queues, PostgreSQL sources, and"
              + " Redis, Memcached and OpenSearch sinks stay frozen, as do their dependents. Exit"
              + " code 6 if you name one of them.")
  private boolean drill;

  @Override
  protected int run(ByssusClient client) throws InterruptedException {
    List<String> named = names();
    if (!drill) {
      return rebuild(client, named, databasesOfOriginal(client));
    }
    List<String> allowed = namesForDrill(named, client);
    int exit = ExitCodes.OK;
    if (!allowed.isEmpty()) {
      exit = rebuild(client, allowed, Map.of());
    } else if (output.json()) {
      Output.printAll(
          streams, List.<DefinitionDescription>of(), AdminRebuildDefinitionsCommand::json);
    } else {
      streams
          .out()
          .println((named.isEmpty() ? "no" : "no named") + " definition can be rebuilt in a drill");
    }
    return exit == ExitCodes.OK && !allowed.containsAll(named) ? ExitCodes.CONFLICT : exit;
  }

  /** The databases in which frozen sources would create objects; none after a take-over. */
  private static Map<String, String> databasesOfOriginal(ByssusClient client) {
    Map<String, String> databases = new DrillPlanner(client.definitions().list()).sourceDatabases();
    return !databases.isEmpty()
            && client.backups().status().findings().stream()
                .anyMatch(finding -> finding.kind().equals("not-taken-over"))
        ? databases
        : Map.of();
  }

  private void warnOfSlot(String path, String database) {
    streams
        .err()
        .println(
            ("warning: this cluster has not taken over the original, and %1$s now creates a"
                    + " replication slot of its own in the database %2$s, and a publication unless"
                    + " it names an existing one. In a drill, run 'byssus delete %1$s' and check"
                    + " that the slot is gone before you discard the cluster. Otherwise the slot"
                    + " retains WAL until the database's disk is full.")
                .formatted(path.replace('/', ' '), database));
  }

  /** Rebuilds the named definitions, or all if there are no names. Returns the exit code. */
  private int rebuild(ByssusClient client, List<String> names, Map<String, String> databases)
      throws InterruptedException {
    List<String> started =
        names.isEmpty()
            ? client.backups().rebuildDefinitions()
            : client.backups().rebuildDefinitions(names);
    started.stream()
        .filter(databases::containsKey)
        .forEach(path -> warnOfSlot(path, databases.get(path)));
    List<DefinitionDescription> rebuilt =
        client.definitions().list().stream()
            .filter(definition -> definition.current().isPresent())
            .filter(definition -> names.isEmpty() || names.contains(path(definition)))
            .filter(definition -> isRebuilt(definition, started))
            .sorted(Comparator.comparingInt(AdminRebuildDefinitionsCommand::generation))
            .toList();
    if (output.json()) {
      Output.printAll(streams, rebuilt, AdminRebuildDefinitionsCommand::json);
    } else if (rebuilt.isEmpty()) {
      streams
          .out()
          .println(names.isEmpty() ? "no definition is frozen" : "no named definition is frozen");
    } else {
      rebuilt.forEach(definition -> streams.out().println(sentence(definition)));
    }
    return noWait
        ? ExitCodes.OK
        : new GenerationWait(client.definitions(), streams, System::nanoTime)
            .await(rebuilt, timeout);
  }

  /** Includes the builds of an earlier call, so that a repeated command waits for them. */
  private List<String> namesForDrill(List<String> named, ByssusClient client) {
    List<DefinitionDescription> all = client.definitions().list();
    DrillPlanner planner = new DrillPlanner(all);
    List<String> candidates =
        named.isEmpty()
            ? all.stream()
                .filter(each -> each.current().isPresent())
                .map(AdminRebuildDefinitionsCommand::path)
                .toList()
            : named;
    List<String> allowed = new ArrayList<>();
    for (String name : candidates) {
      planner
          .obstacle(name)
          .ifPresentOrElse(
              why -> streams.err().println(name.replace('/', ' ') + " stays frozen: " + why),
              () -> allowed.add(name));
    }
    return allowed;
  }

  private List<String> names() {
    List<String> words =
        arguments.stream().flatMap(each -> Stream.of(each.split("/", -1))).toList();
    List<String> names = new ArrayList<>();
    for (int i = 0; i < words.size(); i += 2) {
      Optional<String> kind = DefinitionKinds.meant(words.get(i));
      if (kind.isEmpty() || i + 1 == words.size() || words.get(i + 1).isEmpty()) {
        throw usage(
            "expected KIND/NAME at '%s'; the kinds are %s"
                .formatted(words.get(i), String.join(", ", DefinitionKinds.byName().keySet())));
      }
      names.add(kind.get() + "/" + words.get(i + 1));
    }
    return names;
  }

  private static String path(DefinitionDescription definition) {
    return definition.kind() + "/" + definition.name();
  }

  /** Includes the builds of an earlier call, so that a repeated command waits for them. */
  private static boolean isRebuilt(DefinitionDescription definition, List<String> started) {
    return started.contains(path(definition))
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
