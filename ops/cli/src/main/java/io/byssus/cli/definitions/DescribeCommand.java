package io.byssus.cli.definitions;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.core.TransferProgress;
import io.byssus.cli.text.Table;
import io.byssus.cli.text.TextDiff;
import io.byssus.client.ByssusClient;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.definitions.Freshness;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.definitions.GenerationState;
import io.byssus.client.definitions.Guarantee;
import io.byssus.client.definitions.PartDescription;
import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.yaml.DefinitionKinds;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.expressions.ValueType;
import io.byssus.proto.definitions.v1.PartStatus.State;
import io.byssus.runtime.config.ConfigException;
import io.byssus.tables.TableKind;
import io.byssus.tables.types.StoredTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code byssus describe}: shows how a definition stands. */
@Command(
    name = "describe",
    description = {
      "Shows a definition's inputs, dependents, placement, progress and problems.",
      "A generation is one build of the definition's results. In the output, PART is one task of a"
          + " generation, such as the work for one table; RECORDS and LAG count the records that"
          + " the task has processed and has yet to process. NAMESPACE is the name that clients"
          + " read; HELD IN is the namespace that stores the records.",
      "Exit code 3 if the definition does not exist."
    },
    footer = {
      "",
      "Examples:",
      "  byssus describe changesource shop",
      "  byssus describe sink orders --compare   # while a rollback is still possible"
    })
public final class DescribeCommand extends ClientCommand {

  @Mixin private DefinitionNameArguments definition;
  @Mixin private Output output;

  @Option(
      names = "--compare",
      description =
          "Also compare all records of the serving generation (the one that clients read) with"
              + " those of the generation it replaced.")
  private boolean compare;

  @Override
  protected int run(ByssusClient client) {
    DefinitionDescription found = client.definitions().get(definition.kind(), definition.name());
    var links = new DefinitionLinks(found, client.definitions().list());
    if (output.json()) {
      ObjectNode json = DefinitionJson.of(found);
      links.readers().forEach(reader -> json.withArrayProperty("read_by").add(reader));
      Output.print(streams, json);
    } else {
      print(found, links);
      if (compare) {
        section(
            "comparison with the previous generation:",
            new GenerationComparison(client).lines(found));
      }
    }
    return ExitCodes.OK;
  }

  private void print(DefinitionDescription found, DefinitionLinks links) {
    streams.out().println(found.kind() + " " + found.name());
    section("", links.lines());
    section("", generations(found));
    section("", found.current().stream().flatMap(one -> properties(found.kind(), one)).toList());
    section("", FrozenText.isFrozen(found) ? List.of(FrozenText.NOTICE) : List.of());
    section("", FrozenText.pauseNotice(found).stream().toList());
    section(
        "",
        found
            .serving()
            .flatMap(GenerationDescription::freshness)
            .map(DescribeCommand::freshness)
            .orElse(List.of()));
    section("", parts(found));
    section("", namespaces(found));
    section("", columns(found));
    section("errors:", errors(found));
    section("authors:", authors(found));
    section("warnings:", warnings(found));
    section("changes to the definition in the newest generation:", changes(found));
  }

  private void section(String title, List<String> lines) {
    if (!lines.isEmpty()) {
      streams.out().println();
      if (!title.isEmpty()) {
        streams.out().println(title);
      }
      lines.forEach(streams.out()::println);
    }
  }

  private static List<String> generations(DefinitionDescription found) {
    Table table = new Table(">GENERATION", "STATE", "APPLIED", "KEPT UNTIL", "READS FROM");
    for (GenerationDescription generation : found.generations()) {
      table.row(
          generation.number(),
          FrozenText.state(generation),
          generation.applied(),
          generation.keptUntil().map(String::valueOf).orElse(""),
          generation.inputs().stream()
              .map(input -> input.kind() + " " + input.name() + ", " + input.generation())
              .collect(Collectors.joining("; ")));
    }
    return table.lines();
  }

  private static Stream<String> properties(String kind, GenerationDescription generation) {
    return Stream.concat(
        partitions(kind, generation),
        generation.guarantee().map(guarantee -> atomicity(kind, guarantee)).stream());
  }

  /** The reason for {@code row} dates from the first build, whose choice every rebuild keeps. */
  private static String atomicity(String kind, Guarantee guarantee) {
    boolean kept =
        guarantee.atomicity().equals("row")
            && guarantee.weakenedBy().isPresent()
            && TableKind.Trait.ATOMICITY.holdsFor(new DefinitionName(kind, ""));
    return "atomicity: "
        + guarantee
        + (kept ? "; after correcting that, set 'atomicity: transaction'" : "");
  }

  private static Stream<String> partitions(String kind, GenerationDescription generation) {
    return Stream.ofNullable(DefinitionKinds.byName().get(kind))
        .flatMapToInt(known -> partitions(known, generation.yaml()).stream())
        .mapToObj(partitions -> "partitions: " + partitions);
  }

  private static <T> OptionalInt partitions(DefinitionKind<T> kind, String yaml) {
    try {
      return kind.partitions(Definitions.readStored(yaml, kind));
    } catch (ConfigException e) {
      // The cluster may run a later release, whose settings this command cannot read.
      return OptionalInt.empty();
    }
  }

  private static List<String> freshness(Freshness freshness) {
    String age = String.format(Locale.ROOT, "%.1f s", freshness.staleness().toMillis() / 1e3);
    String time =
        freshness
            .asOf()
            .map(asOf -> "up to date as of %s (%s ago)".formatted(asOf, age))
            .orElse("unknown for " + age);
    return Stream.concat(
            Stream.of("freshness: " + time), freshness.heldBy().map(why -> "  " + why).stream())
        .toList();
  }

  private static List<String> authors(DefinitionDescription found) {
    return found.generations().stream()
        .flatMap(
            generation ->
                generation.author().stream()
                    .map(author -> "  generation " + generation.number() + ": " + author))
        .toList();
  }

  private static List<String> parts(DefinitionDescription found) {
    Table table =
        new Table(">GENERATION", "PART", "REPLAYER", "STATE", ">RECORDS", ">LAG", "DOING");
    boolean any = false;
    for (GenerationDescription generation : found.generations()) {
      for (PartDescription part : generation.parts()) {
        any = true;
        table.row(
            generation.number(),
            part.part(),
            part.nodeId(),
            state(part),
            TransferProgress.number(part.records()),
            // Nothing measures the lag during a pause.
            part.state().equals(State.PAUSED.name()) && !part.running()
                ? ""
                : TransferProgress.number(part.lagRecords()),
            part.progress());
      }
    }
    if (any) {
      return table.lines();
    }
    return FrozenText.isFrozen(found) || found.pause().isPresent()
        ? List.of()
        : List.of(
            "no replayer reports that it is running this definition; 'byssus admin nodes' lists the"
                + " running replayers");
  }

  private static String state(PartDescription part) {
    if (part.state().equals(State.PAUSED.name())) {
      return "paused";
    } else if (part.state().equals(State.ASLEEP.name())) {
      return "asleep";
    } else if (!part.running()) {
      return "stopped";
    }
    return part.state().equals(State.FAILING.name()) ? "failing" : "running";
  }

  private static List<String> namespaces(DefinitionDescription found) {
    Map<String, String> namespaces =
        found.serving().map(GenerationDescription::namespaces).orElse(Map.of());
    Table table = new Table("NAMESPACE", "HELD IN");
    new TreeMap<>(namespaces).forEach(table::row);
    return namespaces.isEmpty() ? List.of() : table.lines();
  }

  private static List<String> columns(DefinitionDescription found) {
    Map<String, ValueType> columns =
        found
            .current()
            .flatMap(generation -> StoredTypes.of(generation.types()))
            .map(types -> types.results().row().fields())
            .orElse(Map.of());
    Table table = new Table("COLUMN", "TYPE");
    columns.forEach(table::row);
    return columns.isEmpty() ? List.of() : table.lines();
  }

  private static List<String> errors(DefinitionDescription found) {
    List<String> errors = new ArrayList<>();
    for (GenerationDescription generation : found.generations()) {
      // A kept generation still reports the error that its successor has resolved.
      String origin =
          generation.state() == GenerationState.KEPT
              ? "kept generation " + generation.number() + ", which does not serve: "
              : "";
      generation.parts().stream()
          .filter(part -> !part.error().isEmpty())
          .forEach(
              part ->
                  errors.add(
                      "  "
                          + origin
                          + place(part)
                          + ": "
                          + part.error()
                          + " ["
                          + part.reason()
                          + "]"));
    }
    return errors;
  }

  /** The control plane's own parts have no node. */
  static String place(PartDescription part) {
    return part.nodeId().isEmpty() ? part.part() : part.part() + " on " + part.nodeId();
  }

  /** Of the generation that holds; several replayers may have found the same. */
  private static List<String> warnings(DefinitionDescription found) {
    return found.current().stream()
        .flatMap(generation -> generation.parts().stream())
        .flatMap(part -> part.warnings().stream())
        .distinct()
        .map(warning -> "  " + warning)
        .toList();
  }

  private static List<String> changes(DefinitionDescription found) {
    Optional<GenerationDescription> newest =
        found.current().filter(generation -> generation.state() == GenerationState.BUILDING);
    if (newest.isEmpty() || found.serving().isEmpty()) {
      return List.of();
    }
    GenerationDescription serving = found.serving().get();
    return TextDiff.of(
        "generation " + serving.number(),
        serving.yaml(),
        "generation " + newest.get().number(),
        newest.get().yaml());
  }
}
