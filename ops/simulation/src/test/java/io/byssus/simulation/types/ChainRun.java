package io.byssus.simulation.types;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.yaml.CheckedDefinition;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.engine.feed.TablePartition;
import io.byssus.keys.RowKey;
import io.byssus.signals.events.EventPlugins;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SegmentSpec;
import io.byssus.signals.spec.SpecTypes;
import io.byssus.signals.state.PartitionState;
import io.byssus.signals.topology.Retraction;
import io.byssus.signals.topology.SignalPlan;
import io.byssus.signals.topology.SignalSeat;
import io.byssus.simulation.types.RandomTable.Change;
import io.byssus.sinks.SinkSeat;
import io.byssus.tables.TableInput;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import io.byssus.tables.origin.Table;
import io.byssus.tables.types.StoredTypes;
import io.byssus.tables.types.TableType;
import io.byssus.views.index.IndexSeat;
import io.byssus.views.run.ViewSeat;
import io.byssus.views.spec.ViewNames;
import io.byssus.views.spec.ViewSource;
import io.byssus.views.spec.ViewSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Random;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.test.TestRecord;

/** Runs the definitions of a chain one after the other, each on all changes of its inputs. */
final class ChainRun {
  private static final String CLUSTER = "types";
  private static final Duration STEP = Duration.ofMinutes(1);

  private final RandomTable table;
  private final Table captured;
  private final boolean typed;
  private final Random random;
  private final Path folder;
  private final Map<DefinitionName, List<Change>> changes = new HashMap<>();
  private final Map<DefinitionName, TableType> types = new HashMap<>();

  /** What has failed on a row. */
  final List<String> problems = new ArrayList<>();

  /** Without {@code typed}, the generations follow the rules of cluster format 4. */
  ChainRun(RandomTable table, Table captured, boolean typed, Random random, Path folder) {
    this.table = table;
    this.captured = captured;
    this.typed = typed;
    this.random = random;
    this.folder = folder;
    changes.put(TableInput.parse("shop"), table.changes);
    types.put(TableInput.parse("shop"), TableType.of(captured));
  }

  /** Returns the results, each with its partition key as a field. */
  List<JsonNode> run(Relation definition) throws IOException {
    CheckedDefinition checked = Definitions.read(definition.yaml()).get(0);
    List<Change> output =
        checked.spec() instanceof ViewSpec view
            ? view(checked.name(), definition.yaml(), view)
            : events(checked.name(), (EventSpec) checked.spec(), definition.readsEvents());
    changes.put(checked.name(), output);
    Map<RowKey, ByteString> rows = new LinkedHashMap<>();
    Optional<IndexSeat> index =
        checked.spec() instanceof ViewSpec view
            ? Optional.of(
                new IndexSeat(view.indexes(), Optional.ofNullable(types.get(checked.name()))))
            : Optional.empty();
    for (Change change : output) {
      TableRecord record = TableRecordReader.read(change.key(), change.value());
      if (record instanceof TableRecord.Written row) {
        rows.put(row.key(), row.row());
        index.ifPresent(seat -> seat.put(row.key(), Optional.of(row.row())));
      } else if (record instanceof TableRecord.Deleted row) {
        rows.remove(row.key());
        index.ifPresent(seat -> seat.put(row.key(), Optional.empty()));
      }
    }
    Map<RowKey, JsonNode> results = new LinkedHashMap<>();
    for (var row : rows.entrySet()) {
      var json = (ObjectNode) Oracle.JSON.readTree(row.getValue().toByteArray());
      results.put(
          row.getKey(), json.put(Field.KEY, RowKey.firstColumn(row.getKey().partitionKey())));
    }
    results.forEach(
        (key, json) ->
            index.ifPresent(
                seat ->
                    ((ObjectNode) json)
                        .putArray(Relation.FOUND)
                        .addAll(
                            seat.findLike(rows.get(key)).stream()
                                .map(found -> results.get(found).get("n"))
                                .toList())));
    return List.copyOf(results.values());
  }

  private List<Change> view(DefinitionName name, String yaml, ViewSpec spec) {
    var names = new ViewNames(CLUSTER, name.name(), 1);
    List<ViewSource> sources =
        ViewSource.of(
            names, spec, Maps.toMap(changes.keySet(), any -> 1), (input, number) -> false);
    var seat =
        new ViewSeat(
            names,
            yaml,
            spec,
            sources,
            captured,
            typed ? Optional.of(types::get) : Optional.empty());
    seat.type().ifPresent(type -> types.put(name, type.withKeyFields()));
    List<Change> output = new ArrayList<>();
    Runnable work =
        () ->
            seat.work(
                random, (key, value) -> output.add(new Change(key, value, new RecordHeaders())));
    for (ViewSource source : sources) {
      SinkTarget target = seat.target(source);
      var from = new TablePartition(source.tables().iterator().next(), 0, 1, false, true);
      long offset = 0;
      for (Change change : changes.get(source.input())) {
        var record = new ConsumerRecord<>("input", 0, offset++, change.key(), change.value());
        SinkSeat.carry(List.of(record), from, target);
        if (random.nextInt(8) == 0) {
          work.run();
        }
      }
    }
    while (!seat.isIdle()) {
      work.run();
    }
    Optional.of(seat.problem()).filter(text -> !text.isEmpty()).ifPresent(problems::add);
    return output;
  }

  private List<Change> events(DefinitionName name, EventSpec spec, boolean readsEvents) {
    TableInput input = spec.inputTables().get(0);
    Optional<StoredTypes> own = Optional.empty();
    if (typed) {
      own =
          Optional.of(
              SpecTypes.derive(spec, Map.of(StoredTypes.name(input), types.get(input.from()))));
      types.put(name, own.get().results().withKeyFields());
    }
    var plan =
        new SignalPlan(
            spec,
            spec.sources().stream().map(any -> "input").toList(),
            Map.of(),
            List.of("results", "members", "moves"),
            "dead-letters",
            new EventPlugins(Optional.empty()),
            Retraction.of(spec, any -> false));
    // The earlier states of a captured row would remain events.
    return process(
        plan.with(own),
        readsEvents && !input.isDerived() ? table.snapshot() : changes.get(input.from()));
  }

  private List<Change> process(SignalPlan plan, List<Change> input) {
    var seat = new SignalSeat();
    var settings = new Properties();
    settings.put(StreamsConfig.APPLICATION_ID_CONFIG, CLUSTER);
    settings.put(StreamsConfig.STATE_DIR_CONFIG, folder.toString());
    Topology topology = seat.topology(plan, random.nextBoolean() ? 3 : PartitionState.STEP_BUDGET);
    try (var driver =
        new TopologyTestDriver(topology, settings, Instant.ofEpochMilli(RandomTable.COMMIT_MS))) {
      var in =
          driver.createInputTopic("input", new ByteArraySerializer(), new ByteArraySerializer());
      for (Change change : input) {
        var headers = new RecordHeaders(change.headers().toArray());
        in.pipeInput(
            new TestRecord<>(change.key(), change.value(), headers, RandomTable.COMMIT_MS));
      }
      seat.reach(RandomTable.COMMIT_MS + STEP.toMillis());
      do {
        driver.advanceWallClockTime(STEP);
      } while (seat.isBehind());
      read(driver, plan.deadLetters())
          .forEach(
              letter ->
                  problems.add(new String(letter.headers().lastHeader("why").value(), UTF_8)));
      return read(driver, plan.spec() instanceof SegmentSpec ? "members" : "results");
    }
  }

  private static List<Change> read(TopologyTestDriver driver, String topic) {
    var bytes = new ByteArrayDeserializer();
    return driver.createOutputTopic(topic, bytes, bytes).readRecordsToList().stream()
        .map(change -> new Change(change.key(), change.value(), change.headers()))
        .toList();
  }
}
