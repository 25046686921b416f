package io.byssus.signals.trial;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.yaml.CheckedDefinition;
import io.byssus.keys.RowKey;
import io.byssus.signals.events.EventPlugins;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.IdOrder;
import io.byssus.signals.spec.SegmentSpec;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.spec.SignalSpec;
import io.byssus.signals.spec.SpecTypes;
import io.byssus.signals.spec.TableSource;
import io.byssus.signals.topology.Retraction;
import io.byssus.signals.topology.SignalPlan;
import io.byssus.signals.topology.TopologyTrial;
import io.byssus.signals.topology.TopologyTrial.Change;
import io.byssus.tables.TableInput;
import io.byssus.tables.TableRecord;
import io.byssus.tables.types.StoredTypes;
import io.byssus.tables.types.TableType;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.kafka.common.header.internals.RecordHeaders;

/** Runs definitions by the topologies that replayers run, each on what those before it came to. */
public final class DefinitionTrial {
  private static final Comparator<TrialResult> ORDER =
      Comparator.comparing(TrialResult::user)
          .thenComparingLong(TrialResult::timeMs)
          .thenComparing(TrialResult::id, IdOrder.ORDER);

  private final Map<String, List<byte[]>> events;
  private final long nowMs;
  private final Path state;
  private final EventPlugins plugins;
  private final BiConsumer<String, String> problems;

  /** What each definition has sent, by the name of its topic. */
  private final Map<String, List<Change>> sent = new HashMap<>();

  /** The types of the results of the definitions that have run. Samples have no types. */
  private final Map<String, TableType> types = new HashMap<>();

  /** The names of the signals that have run and that set keepLast. */
  private final Set<String> evicting = new HashSet<>();

  /**
   * A trial.
   *
   * @param events by their topics
   * @param nowMs the time at the end: sessions that are over by then are closed
   * @param state an empty folder
   * @param plugins what definitions name of others
   * @param problems takes the name of a definition, and why an event could not be read
   */
  public DefinitionTrial(
      Map<String, List<byte[]>> events,
      long nowMs,
      Path state,
      EventPlugins plugins,
      BiConsumer<String, String> problems) {
    this.events = Map.copyOf(events);
    this.plugins = plugins;
    this.nowMs = nowMs;
    this.state = state;
    this.problems = problems;
  }

  /**
   * Runs a definition for which {@link #whyNot} is empty.
   *
   * @return what it comes to, by user and time
   */
  public List<TrialResult> run(CheckedDefinition definition) {
    EventSpec spec = (EventSpec) definition.spec();
    String name = definition.name().name();
    List<String> sources = spec.sources().stream().map(DefinitionTrial::topic).toList();
    List<String> tables = List.of(results(name), name + "-members", name + "-moves");
    // An Aggregate's second table has its items, which are no results.
    int shown = spec instanceof AggregateSpec ? 1 : tables.size();
    // An event moves an Aggregate's windows to its timestamp, which must not pass the end.
    long timestampMs = Math.max(0, Math.min(nowMs, Clock.systemUTC().millis()) - 1);
    // Events of samples are JSON, as those from files are.
    Map<String, String> samples = new HashMap<>();
    sampled(spec).forEach(source -> samples.put(source, source + ".samples"));
    Retraction retraction = Retraction.of(spec, evicting::contains);
    StoredTypes own = SpecTypes.derive(spec, types);
    types.put(
        StoredTypes.name(TableInput.derived(definition.name())), own.results().withKeyFields());
    var plan =
        new SignalPlan(spec, sources, samples, tables, "dead-letters", plugins, retraction)
            .with(Optional.of(own));
    if (spec instanceof SignalSpec signal && signal.count() > 0) {
      evicting.add(name);
    }
    try (var trial = new TopologyTrial(plan, state.resolve(definition.name().toString()))) {
      // Joined events come first, so that no value fails only because they are still missing.
      List<String> joinedFirst = new ArrayList<>(sources);
      Collections.rotate(joinedFirst, sources.size() - spec.events().size());
      for (String source : new LinkedHashSet<>(joinedFirst)) {
        int line = 0;
        for (byte[] event : events.getOrDefault(source, List.of())) {
          line++;
          byte[] place = String.valueOf(line).getBytes(StandardCharsets.UTF_8);
          if (spec.hasUsers()) {
            trial.add(samples.get(source), place, event);
          } else {
            addRow(trial, source, line, event, timestampMs);
          }
        }
        if (!samples.containsKey(source)) {
          sent.getOrDefault(source, List.of())
              .forEach(
                  change ->
                      trial.add(
                          source, change.key(), change.value(), change.headers(), timestampMs));
        }
      }
      trial.reach(nowMs);
      trial.problems().forEach(why -> problems.accept(name, why));
      sent.put(tables.get(0), trial.changes(0));
      List<TrialResult> results = new ArrayList<>(rows(name, sent.get(tables.get(0))));
      for (int table = 1; table < shown; table++) {
        sent.put(tables.get(table), trial.changes(table));
        results.addAll(rows(tables.get(table), sent.get(tables.get(table))));
      }
      return results;
    }
  }

  /** Each sample is a row of its own, whose primary key is its line number. */
  private static void addRow(TopologyTrial trial, String table, int line, byte[] row, long timeMs) {
    String value = "{\"op\":\"r\",\"after\":" + new String(row, StandardCharsets.UTF_8) + "}";
    trial.add(
        table,
        ("{\"line\":" + line + "}").getBytes(StandardCharsets.UTF_8),
        value.getBytes(StandardCharsets.UTF_8),
        new RecordHeaders(),
        timeMs);
  }

  /** Why a definition cannot run on samples, as the rest of a sentence; empty if it can. */
  public static Optional<String> whyNot(EventSpec spec) {
    return spec.tables().stream()
        .filter(table -> !needsOnlyCurrentRows(spec, table))
        .filter(
            table ->
                table.mode() != TableSource.Mode.ROWS
                    || (table.input().isDerived() && !table.isKeyedByUser()))
        .findFirst()
        .map(
            table ->
                "follows the table "
                    + table.input()
                    + ", whose changes sample files cannot describe; apply it to a cluster, such as"
                    + " 'byssus local'");
  }

  /** Whether it is grouped by an Aggregate or is one, and a trial has its rows. */
  private static boolean needsOnlyCurrentRows(EventSpec spec, TableSource table) {
    return table.condition().isPresent()
        && (table.input().from().kind().equals(AggregateSpec.NAME)
            || (spec instanceof AggregateSpec
                && (!table.input().isDerived() || table.isKeyedByUser())));
  }

  private static boolean isDerived(EventSource source) {
    return source.input().filter(TableInput::isDerived).isPresent();
  }

  /** The topics and captured tables for which a definition takes samples. */
  public static List<String> sampled(EventSpec spec) {
    return spec.sources().stream()
        .filter(source -> !isDerived(source))
        .map(EventSource::name)
        .toList();
  }

  private static String topic(EventSource source) {
    if (!isDerived(source)) {
      return source.name();
    }
    DefinitionName from = source.input().orElseThrow().from();
    return from.kind().equals(SegmentSpec.NAME)
        ? SegmentSpec.members(from.name())
        : results(from.name());
  }

  private static String results(String name) {
    return "byssus.signals." + name + ".results";
  }

  private static List<TrialResult> rows(String name, List<Change> changes) {
    Map<RowKey, TrialResult> rows = new HashMap<>();
    for (Change change : changes) {
      if (change.record() instanceof TableRecord.Written written) {
        String at = written.key().sortKey();
        rows.put(
            written.key(),
            new TrialResult(
                name,
                RowKey.firstColumn(written.key().partitionKey()),
                SignalKey.timeMs(at),
                SignalKey.id(at),
                written.row().toStringUtf8()));
      } else if (change.record() instanceof TableRecord.Deleted deleted) {
        rows.remove(deleted.key());
      }
    }
    return rows.values().stream().sorted(ORDER).toList();
  }
}
