package io.byssus.cli.signals;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.util.RawValue;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.kv.AfterOption;
import io.byssus.cli.text.Table;
import io.byssus.client.ByssusClient;
import io.byssus.client.Namespace;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.signals.KeyValues;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.SpecTypes;
import io.byssus.tables.types.StoredTypes;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code byssus signals values}: the values of aggregates, now or for a training set. */
@Command(
    name = "values",
    description = {
      "Prints the current values of aggregates, or builds a training set.",
      "With --labels FILE, prints each label (a row of FILE) as a JSON line, with the aggregates'"
          + " values at the label's time. Events at or after that time are not included. Standard"
          + " error shows how many labels matched no key."
    },
    footer = {
      "",
      "Examples:",
      "  byssus signals values searching ada",
      "  byssus signals values searching,spending ada bob --json",
      "  byssus signals values searching --labels labels.csv > training.jsonl",
      "  byssus signals values searching,sales --labels labels.csv --key-column sales=shop --output"
          + " training.parquet"
    })
final class SignalsValuesCommand extends ClientCommand {
  @Mixin private AfterOption after;
  @Mixin private Output output;

  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description = "The name of an Aggregate, or several names separated by commas.")
  private String namesText;

  @Parameters(index = "1..*", paramLabel = "KEY", description = "The users or group keys.")
  private List<String> keys = List.of();

  @Mixin private TrainingOptions training;

  private List<String> names;

  @Override
  protected void prepare() {
    names = List.of(namesText.split(",", -1)).stream().distinct().toList();
    if (keys.isEmpty() != training.hasLabels()) {
      throw usage("give either at least one KEY or --labels FILE");
    }
    if (training.hasLabels() && after.commits().isPresent()) {
      throw usage("--after cannot be combined with --labels, which reads past values");
    }
    if (training.hasLabels() && after.maxAge().isPresent()) {
      throw usage("--max-age cannot be combined with --labels, which reads past values");
    }
    try {
      training.prepare(names);
    } catch (IllegalArgumentException e) {
      throw usage(e.getMessage());
    }
  }

  @Override
  protected int run(ByssusClient client) throws IOException, InterruptedException {
    if (training.hasLabels()) {
      training.run(
          names.stream().map(name -> lookup(client, name)).toList(), Clock.systemUTC(), streams);
    } else {
      print(after.signals(client).values(names, keys));
    }
    return ExitCodes.OK;
  }

  private void print(List<KeyValues> results) {
    Table table = new Table("NAME", "KEY", "VALUES");
    for (KeyValues one : results) {
      if (output.json()) {
        Output.print(
            streams,
            after.marked(
                JsonNodeFactory.instance
                    .objectNode()
                    .put("name", one.name())
                    .put("key", one.key())
                    .put("stale", one.stale())
                    .putRawValue("values", new RawValue(one.values()))));
      } else if (results.size() == 1) {
        streams.out().println(one.values());
      } else {
        table.row(one.name(), one.key(), one.values());
      }
      if (one.stale()) {
        streams.report(
            ("the values of %s for %s are stale: the key has more than 10,000 events, so they are"
                    + " those that a replayer last computed")
                .formatted(one.name(), one.key()));
      }
    }
    if (!output.json() && results.size() > 1) {
      table.lines().forEach(streams.out()::println);
    }
  }

  /** Reads the serving generation's own namespace, so that a switch cannot mix generations. */
  private AggregateLookup lookup(ByssusClient client, String name) {
    DefinitionDescription definition = client.definitions().get(AggregateSpec.NAME, name);
    GenerationDescription serving =
        definition
            .serving()
            .orElseThrow(
                () ->
                    new ByssusException(
                        ErrorCode.NAMESPACE_NOT_FOUND,
                        "Aggregate %s is not serving yet; 'byssus describe aggregate %s' shows its progress"
                            .formatted(name, name)));
    AggregateSpec spec =
        SpecTypes.apply(
            Definitions.readStored(serving.yaml(), AggregateSpec.KIND),
            StoredTypes.of(serving.types()));
    if (!spec.hasItems()) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST,
          ("Aggregate %s is over a table, so it has no past values. For a training set, set"
                  + " 'keepFor' to the age of the oldest label")
              .formatted(name));
    }
    Namespace items = client.namespace(serving.namespaces().get(AggregateSpec.items(name)));
    return new AggregateLookup(
        name,
        spec,
        training.keyColumn(name),
        KnownPast.of(
            definition, serving, input -> client.definitions().get(input.kind(), input.name())),
        new NamespaceItems(items));
  }
}
