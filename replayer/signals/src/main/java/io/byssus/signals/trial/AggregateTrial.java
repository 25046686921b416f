package io.byssus.signals.trial;

import com.google.protobuf.ByteString;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.TrialTask;
import io.byssus.expressions.CelExpression;
import io.byssus.expressions.JsonValues;
import io.byssus.keys.RowKey;
import io.byssus.model.ByssusException;
import io.byssus.proto.definitions.v1.TrialKey;
import io.byssus.proto.definitions.v1.TryDefinitionResponse;
import io.byssus.runtime.config.ConfigException;
import io.byssus.runtime.config.ConfigProblem;
import io.byssus.signals.events.EventPlugins;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.SpecTypes;
import io.byssus.signals.spec.TableSource;
import io.byssus.signals.topology.Retraction;
import io.byssus.signals.topology.SignalPlan;
import io.byssus.signals.topology.TopologyTrial;
import io.byssus.tables.SourceDatabases;
import io.byssus.tables.TableInput;
import io.byssus.tables.TableRecord;
import io.byssus.tables.flow.RowQuery;
import io.byssus.tables.origin.Table;
import io.byssus.tables.plan.InputTypes;
import io.byssus.tables.trial.TrialRows;
import io.byssus.tables.types.StoredTypes;
import io.byssus.tables.types.Values;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.utils.Utils;

/** Computes an aggregate over a table for one key, from the table's current rows. */
public final class AggregateTrial {
  private static final Pattern COLUMN = Pattern.compile("(?:row|event)[.](\\w+)");
  private static final int MAX_FAILURES = 20;

  private final AggregateSpec spec;
  private final StoredTypes types;
  private final ReplayerContext context;
  private final List<String> failures = new ArrayList<>();

  private AggregateTrial(AggregateSpec spec, StoredTypes types, ReplayerContext context) {
    this.spec = spec;
    this.types = types;
    this.context = context;
  }

  /** See {@link io.byssus.definitions.family.Family#trial}. */
  public static TryDefinitionResponse run(TrialTask task, ReplayerContext context)
      throws IOException {
    var spec = (AggregateSpec) task.generation().spec();
    TableInput table = spec.inputTables().get(0);
    var inputs = new InputTypes(task.generation(), context);
    SourceDatabases databases = inputs.databases().after(task.newInputs());
    if (!table.isDerived()) {
      check(
          spec,
          table,
          databases.tables(table.from().name(), List.of(table.table())).get(table.table()));
    }
    TryDefinitionResponse.Builder response = TryDefinitionResponse.newBuilder();
    if (task.checkOnly()) {
      return response.build();
    }
    if (task.keys().size() > 1) {
      throw ByssusException.invalid("keys", "may have only one entry for an aggregate");
    }
    var trial =
        new AggregateTrial(spec, SpecTypes.derive(spec, inputs.current(List.of(table))), context);
    try (var rows = new TrialRows(task.generation().inputs(), databases, context)) {
      Optional<String> key = task.keys().stream().map(TrialKey::getPartitionKey).findFirst();
      if (key.isEmpty()) {
        key = trial.compute(rows.read(table, RowQuery.first(100))).keySet().stream().findFirst();
      }
      if (key.isPresent()) {
        trial.addResult(key.get(), rows.read(table, trial.query(key.get())), response);
      } else {
        response
            .addWarnings("none of the first rows belongs to a group; name a key")
            .addAllWarnings(trial.failures);
      }
      return response.addAllWarnings(rows.warnings()).build();
    }
  }

  private static void check(AggregateSpec spec, TableInput input, Table table) {
    EventSource source = spec.events().get(0);
    List<String> problems =
        table.columns().isEmpty()
            ? List.of("spec.table: " + input.from() + " does not capture table " + input.table())
            : Stream.concat(
                    Stream.of(source.user(), source.where()),
                    spec.values().stream()
                        .flatMap(value -> Stream.of(value.of()).filter(text -> !text.isEmpty())))
                .flatMap(
                    text ->
                        new CelExpression(text, TableSource.ROW_VARIABLES)
                            .requiredFields(TableSource.ROW).stream())
                .distinct()
                .flatMap(column -> table.row(input.table().toString()).problem(column).stream())
                .toList();
    if (!problems.isEmpty()) {
      throw new ConfigException(
          "", problems.stream().map(text -> new ConfigProblem(1, 1, text)).toList());
    }
  }

  /** A computed key cannot be looked up, so the whole table must fit into the trial's budget. */
  private RowQuery query(String key) {
    Matcher column = COLUMN.matcher(spec.events().get(0).user().strip());
    if (!column.matches() || spec.events().get(0).function().isPresent()) {
      return RowQuery.first(TrialRows.MAX_ROWS + 1);
    }
    var row = types.input(spec.inputTables().get(0)).row();
    var named = ByteString.copyFrom(JsonValues.write(Map.of(column.group(1), key)));
    List<String> columns = List.of(column.group(1));
    return RowQuery.of(
        columns, TrialRows.texts(named, columns, row).stream().toList(), TrialRows.MAX_ROWS + 1);
  }

  private void addResult(
      String key, Map<RowKey, ByteString> rows, TryDefinitionResponse.Builder response)
      throws IOException {
    ByteString values = compute(rows).get(Values.key(key, types.results().firstKey()));
    var result = response.addResultsBuilder().addAllFailures(failures);
    result.getKeyBuilder().setPartitionKey(key);
    if (values == null) {
      result.setOmitted("no row counts for this key");
    } else {
      result.setJsonBytes(values).setBytes(values.size());
    }
  }

  /** Passes rows through the aggregate's topology, and returns the values by their keys. */
  private Map<String, ByteString> compute(Map<RowKey, ByteString> rows) throws IOException {
    var plugins = new EventPlugins(context.plugins(), context.classes(), context.secrets());
    var plan =
        new SignalPlan(
                spec,
                List.of("rows"),
                Map.of(),
                List.of("results", "members", "moves"),
                "dead-letters",
                plugins,
                Retraction.of(spec, name -> false))
            .with(Optional.of(types));
    long nowMs = Clock.systemUTC().millis();
    Map<String, ByteString> values = new LinkedHashMap<>();
    Path state = Files.createTempDirectory(Files.createDirectories(context.caches()), "trial");
    try (var topology = new TopologyTrial(plan, state)) {
      rows.forEach(
          (key, row) -> topology.add("rows", key(key), value(row), new RecordHeaders(), nowMs - 1));
      topology.reach(nowMs);
      for (TopologyTrial.Change change : topology.changes(0)) {
        if (change.record() instanceof TableRecord.Written written) {
          values.put(RowKey.firstColumn(written.key().partitionKey()), written.row());
        }
      }
      failures.clear();
      topology.problems().stream().distinct().limit(MAX_FAILURES).forEach(failures::add);
    } finally {
      Utils.delete(state.toFile());
    }
    return values;
  }

  private static byte[] key(RowKey key) {
    Map<String, Object> columns =
        new LinkedHashMap<>(Map.of("first", RowKey.firstColumn(key.partitionKey())));
    if (!key.sortKey().isEmpty()) {
      columns.put("others", key.sortKey());
    }
    return JsonValues.write(columns);
  }

  private static byte[] value(ByteString row) {
    return ByteString.copyFromUtf8("{\"op\":\"r\",\"after\":")
        .concat(row)
        .concat(ByteString.copyFromUtf8("}"))
        .toByteArray();
  }
}
