package io.byssus.cli.signals;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.util.RawValue;
import io.byssus.cli.core.DefinitionFiles;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.InstantText;
import io.byssus.cli.core.Output;
import io.byssus.cli.core.Subcommand;
import io.byssus.cli.text.DisplayWidth;
import io.byssus.cli.text.Table;
import io.byssus.cluster.ThrowAwayFolder;
import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.yaml.CheckedDefinition;
import io.byssus.definitions.yaml.DefinitionKinds;
import io.byssus.signals.events.EventPlugins;
import io.byssus.signals.events.HistoryFile;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.trial.DefinitionTrial;
import io.byssus.signals.trial.TrialResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code byssus signals test}: runs definitions on sample events, without a cluster. */
@Command(
    name = "test",
    description = {
      "Runs definitions on sample events, without a cluster.",
      "Prints the resulting signals, segments, sessions and aggregates, and the warnings that"
          + " 'apply' would print for these files.",
      "Exit code 1 if an event could not be read."
    },
    footer = {
      "",
      "Examples:",
      "  byssus signals test -f pages.yaml --events requests.jsonl",
      "  byssus signals test -f orders.yaml --events orders=orders.jsonl --events"
          + " payments=payments.jsonl --json"
    })
final class SignalsTestCommand extends Subcommand {
  private static final int VALUE_COLUMNS = 80;
  private static final long MOST_BYTES = 64L << 20;

  @Mixin private DefinitionFiles files;
  @Mixin private Output output;

  @Option(
      names = "--events",
      paramLabel = "[TOPIC=]FILE",
      required = true,
      description =
          "A file with one JSON event per line, optionally gzipped (.gz), or a .parquet file with"
              + " one event per row. With TOPIC=, the events belong to that topic only; otherwise"
              + " to all topics. May be repeated.")
  private List<String> events;

  @Option(
      names = "--now",
      paramLabel = "TIME",
      converter = InstantText.class,
      description =
          "The simulated current time at the end of the test. It determines which users are in a"
              + " segment and which sessions have closed. Default: now.")
  private Instant now = Clock.systemUTC().instant();

  @Option(
      names = "--plugins",
      paramLabel = "FOLDER",
      description =
          "The directory with the Java classes and Protobuf types that the definitions refer to,"
              + " laid out like a replayer's plugins directory. In the --events file, write"
              + " Protobuf events as JSON with the same field names.")
  private Path plugins;

  @Override
  public Integer call() throws IOException {
    List<CheckedDefinition> definitions = definitions();
    for (CheckedDefinition definition : definitions) {
      Optional<String> obstacle = DefinitionTrial.whyNot((EventSpec) definition.spec());
      if (obstacle.isPresent()) {
        throw usage(definition.name() + " " + obstacle.get());
      }
    }
    List<TrialResult> results = new ArrayList<>();
    int[] bad = {0};
    try (ThrowAwayFolder folder =
        ThrowAwayFolder.create(Path.of(System.getProperty("java.io.tmpdir")), "byssus-test-")) {
      var trial =
          new DefinitionTrial(
              read(definitions),
              now.toEpochMilli(),
              folder.path(),
              new EventPlugins(Optional.ofNullable(plugins)),
              (name, why) -> {
                bad[0]++;
                streams.err().println(name + ": an event cannot be read: " + why);
              });
      definitions.forEach(definition -> results.addAll(trial.run(definition)));
    }
    print(results);
    return bad[0] == 0 ? ExitCodes.OK : ExitCodes.FAILED;
  }

  private List<CheckedDefinition> definitions() throws IOException {
    if (!files.given()) {
      throw usage("no definition file was given; use -f FILE");
    }
    List<CheckedDefinition> all = files.definitions(streams.in());
    Map<DefinitionName, Object> specs = new HashMap<>();
    all.forEach(definition -> specs.put(definition.name(), definition.spec()));
    all.forEach(definition -> warn(definition, specs));
    return all.stream().filter(definition -> definition.spec() instanceof EventSpec).toList();
  }

  /** Prints the warnings of {@code apply} that do not depend on a cluster. */
  @SuppressWarnings("unchecked") // The kind has read the spec.
  private void warn(CheckedDefinition definition, Map<DefinitionName, Object> specs) {
    var kind = (DefinitionKind<Object>) DefinitionKinds.byName().get(definition.name().kind());
    for (String warning : kind.warnings(definition.spec(), specs)) {
      streams.err().println("warning: " + definition.name() + ": " + warning);
    }
  }

  private Map<String, List<byte[]>> read(List<CheckedDefinition> definitions) throws IOException {
    List<String> topics =
        definitions.stream()
            .flatMap(definition -> DefinitionTrial.sampled((EventSpec) definition.spec()).stream())
            .distinct()
            .toList();
    Map<String, List<byte[]>> read = new HashMap<>();
    for (String named : events) {
      int equals = named.indexOf('=');
      String topic = equals < 0 ? "" : named.substring(0, equals);
      boolean one = topics.contains(topic);
      if (!one
          && equals >= 0
          && !Files.exists(Path.of(named))
          && Files.exists(Path.of(named.substring(equals + 1)))) {
        throw usage("no definition reads the topic " + topic + "; they read " + topics);
      }
      List<byte[]> lines = lines(Path.of(one ? named.substring(equals + 1) : named));
      for (String each : one ? List.of(topic) : topics) {
        read.computeIfAbsent(each, none -> new ArrayList<>()).addAll(lines);
      }
    }
    return read;
  }

  private List<byte[]> lines(Path file) throws IOException {
    if (Files.size(file) > MOST_BYTES) {
      throw usage(file + " exceeds 64 MiB; use a smaller sample");
    }
    List<byte[]> lines = new ArrayList<>();
    try (HistoryFile read = HistoryFile.open(file)) {
      for (byte[] event = read.next(); event != null; event = read.next()) {
        lines.add(event);
      }
    }
    return lines;
  }

  private void print(List<TrialResult> results) {
    Table table = new Table("NAME", "USER", "TIME", "ID", "VALUE");
    for (TrialResult result : results) {
      String time = result.timeMs() == 0 ? "" : Instant.ofEpochMilli(result.timeMs()).toString();
      if (output.json()) {
        Output.print(
            streams,
            JsonNodeFactory.instance
                .objectNode()
                .put("name", result.name())
                .put("user", result.user())
                .put("time", time)
                .put("id", result.id())
                .putRawValue("value", new RawValue(result.value())));
      } else {
        table.row(
            result.name(),
            result.user(),
            time,
            result.id(),
            DisplayWidth.cut(result.value(), VALUE_COLUMNS));
      }
    }
    if (!output.json() && !results.isEmpty()) {
      table.lines().forEach(streams.out()::println);
    }
    streams.err().println(results.size() + (results.size() == 1 ? " result" : " results"));
  }
}
