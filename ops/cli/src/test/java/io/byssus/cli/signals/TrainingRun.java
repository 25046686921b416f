package io.byssus.cli.signals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.cli.core.Streams;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.expressions.ValueType;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.SpecTypes;
import io.byssus.signals.values.ItemVersion;
import io.byssus.signals.values.PastValues;
import io.byssus.signals.values.SessionInputs;
import io.byssus.tables.types.StoredTypes;
import io.byssus.tables.types.TableType;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import picocli.CommandLine;

/** Runs {@code signals values --labels} on items in memory, which all its aggregates share. */
final class TrainingRun implements ItemStore {
  static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");

  final AtomicInteger scans = new AtomicInteger();
  KnownPast past = new KnownPast(0, List.of(), Optional.empty(), false, Optional.empty());

  private final Map<String, AggregateSpec> specs = new LinkedHashMap<>();
  private final Map<String, NavigableMap<String, byte[]>> items = new TreeMap<>();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  static AggregateSpec spec(String fields) {
    return Definitions.readStored(
        "{apiVersion: byssus/v1, kind: Aggregate, metadata: {name: a}, spec: {keepFor: 1d, "
            + fields
            + "}}",
        AggregateSpec.KIND);
  }

  /** An aggregate over a captured table with these columns, by its column {@code k}. */
  static AggregateSpec overTable(Map<String, ValueType> columns, String values) {
    AggregateSpec spec = spec("from: db, table: s.t, by: row.k, values: [" + values + "]");
    var table = new TableType(new ValueType.Row(columns), List.of(ValueType.INTEGER), true);
    String name = StoredTypes.name(spec.events().get(0).input().orElseThrow());
    return SpecTypes.apply(spec, Optional.of(SpecTypes.derive(spec, Map.of(name, table))));
  }

  TrainingRun with(String name, AggregateSpec spec) {
    specs.put(name, spec);
    return this;
  }

  /** Adds an event with the JSON inputs of the values. Rows of a table have the time 0. */
  TrainingRun event(String key, long timeMs, String... inputs) {
    String id = String.valueOf(items.containsKey(key) ? items.get(key).size() : 0);
    return item(
        key,
        new ItemVersion(
            timeMs, id, new SessionInputs(List.of(inputs)), 1, ItemVersion.CURRENT, false));
  }

  TrainingRun item(String key, ItemVersion item) {
    items
        .computeIfAbsent(key, none -> new TreeMap<>())
        .put(item.sortKey(), item.toJson().getBytes(UTF_8));
    return this;
  }

  @Override
  public PastValues.Items of(String key) {
    scans.incrementAndGet();
    return (from, to, visitor) ->
        items.getOrDefault(key, new TreeMap<>()).subMap(from, to).forEach(visitor);
  }

  @Override
  public boolean has(String key) {
    return items.containsKey(key);
  }

  @Override
  public Optional<String> anyKey() {
    return items.keySet().stream().findFirst();
  }

  /** Returns the lines of standard output. Without {@code --labels}, it reads {@code input}. */
  List<String> run(String input, String... arguments) throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(List.of(arguments));
    if (!words.contains("--labels")) {
      words.add("--labels=-");
    }
    TrainingOptions options =
        CommandLine.populateCommand(new TrainingOptions(), words.toArray(String[]::new));
    options.prepare(List.copyOf(specs.keySet()));
    List<AggregateLookup> lookups = new ArrayList<>();
    specs.forEach(
        (name, spec) ->
            lookups.add(new AggregateLookup(name, spec, options.keyColumn(name), past, this)));
    var out = new ByteArrayOutputStream();
    err.reset();
    options.run(
        lookups,
        Clock.fixed(NOW, ZoneOffset.UTC),
        new Streams(
            new ByteArrayInputStream(input.getBytes(UTF_8)),
            new PrintStream(out, true, UTF_8),
            new PrintStream(err, true, UTF_8),
            false));
    return out.toString(UTF_8).lines().toList();
  }

  /** The lines of standard error that follow the progress. */
  List<String> report() {
    return err.toString(UTF_8).lines().dropWhile(line -> line.endsWith("/s")).toList();
  }

  /** Runs a statement in DuckDB; returns the first column of its result. */
  static List<String> duckDb(String sql) throws SQLException {
    List<String> values = new ArrayList<>();
    try (Connection duckDb = DriverManager.getConnection("jdbc:duckdb:");
        Statement statement = duckDb.createStatement()) {
      if (statement.execute(sql)) {
        try (ResultSet rows = statement.getResultSet()) {
          while (rows.next()) {
            values.add(rows.getString(1));
          }
        }
      }
    }
    return values;
  }
}
