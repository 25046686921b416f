package io.byssus.sinks.webhook;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.keys.TableName;
import io.byssus.runtime.kafka.Topics;
import io.byssus.sinks.SinkSpec;
import io.byssus.sinks.delivery.Alignment.Comparison;
import io.byssus.sinks.delivery.HandoverPlanner.Shape;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.DerivedTable;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TableInput;
import io.byssus.tables.TablePatterns;
import io.byssus.tables.cuts.CutInput;
import io.byssus.tables.cuts.CutInputs;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.TableTails;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** All generations that a webhook's generation reads, directly or not, with their read tables. */
final class GenerationInputs {
  private final TableGeneration sink;
  private final ReplayerContext context;
  private final Map<TableGeneration, Set<TableName>> tables = new HashMap<>();

  /** Fetches the generations from the control plane. */
  GenerationInputs(TableGeneration sink, ReplayerContext context) {
    this.sink = sink;
    this.context = context;
    add(sink);
  }

  private void add(TableGeneration reader) {
    for (TableInput input : ((DerivedTable) reader.spec()).inputTables()) {
      TableGeneration generation =
          TableGeneration.fetch(
              context.controlPlane(), input.from(), reader.inputs().get(input.from()));
      boolean added = tables.computeIfAbsent(generation, any -> new HashSet<>()).add(input.table());
      if (added && input.isDerived()) {
        add(generation);
      }
    }
  }

  TableGeneration sink() {
    return sink;
  }

  /** The change sources that another generation of the sink does not read. */
  Map<TableGeneration, Set<TableName>> sourcesNotIn(GenerationInputs other) {
    Map<TableGeneration, Set<TableName>> sources = new HashMap<>(tables);
    sources
        .keySet()
        .removeIf(
            one ->
                TableInput.isDerived(one.definition())
                    || other.tables.keySet().stream().anyMatch(it -> it.number() == one.number()));
    return sources;
  }

  /**
   * The nearest input with exact marks of a single source, unless a definition with several inputs
   * precedes it.
   */
  Optional<CutInput> markedInput(Topics topics) {
    for (TableGeneration reader = sink; ; ) {
      List<TableInput> inputs = ((DerivedTable) reader.spec()).inputTables();
      if (inputs.size() != 1 || !inputs.get(0).isDerived()) {
        return Optional.empty();
      }
      DefinitionName from = inputs.get(0).from();
      int number = reader.inputs().get(from);
      CutInput input =
          new CutInputs(FlowContext.of(context, topics))
              .resolve(from, number, Map.of(inputs.get(0).table(), ColumnUse.WHOLE_ROWS));
      if (input.hasCuts()) {
        return Optional.of(input).filter(it -> it.sources().size() == 1);
      }
      reader = TableGeneration.fetch(context.controlPlane(), from, number);
    }
  }

  /** The change source, if the sink reads a captured table. */
  Optional<TableGeneration> directSource() {
    DefinitionName from = ((SinkSpec) sink.spec()).from();
    return tables.keySet().stream()
        .filter(one -> one.definition().equals(from) && !TableInput.isDerived(from))
        .findFirst();
  }

  /** Empty unless the rows follow from the databases' current rows, and all schemas are known. */
  Optional<Shape> shape(TableTails tails) {
    var spec = (SinkSpec) sink.spec();
    Set<List<?>> inputs = new HashSet<>();
    Comparison comparison = Comparison.ROWS;
    long sinceMs = 0;
    for (Map.Entry<TableGeneration, Set<TableName>> input : tables.entrySet()) {
      DefinitionName name = input.getKey().definition();
      Object definition = input.getKey().spec();
      if (definition instanceof DerivedTable derived) {
        DerivedTable.Reproduced reproduced = derived.reproduced();
        if (reproduced == DerivedTable.Reproduced.KEYS && name.equals(spec.from())) {
          comparison = Comparison.KEYS;
        } else if (reproduced != DerivedTable.Reproduced.ROWS) {
          return Optional.empty();
        }
        inputs.add(List.of(name, derived));
        continue;
      }
      var source = (ChangeSourceSpec) definition;
      for (TableName table : input.getValue()) {
        Optional<TableTails.Schema> schema =
            tails.schema(
                new TableInput(name, table).topic(context.clusterName(), input.getKey().number()));
        if (schema.isEmpty()) {
          return Optional.empty();
        }
        sinceMs = Math.max(sinceMs, schema.get().sinceMs());
        inputs.add(
            List.of(
                name,
                table,
                schema.get().digest(),
                of(table, source.leftOut()),
                of(table, source.masked())));
      }
    }
    Map<String, Object> body = ((WebhookSpec) spec.target()).body();
    return Optional.of(new Shape(comparison, List.of(spec.inputTables(), body, inputs), sinceMs));
  }

  /** The patterns of the form {@code DATABASE.TABLE.COLUMN} that concern a table. */
  private static Set<String> of(TableName table, List<String> columns) {
    List<String> matching = new ArrayList<>(columns);
    matching.removeIf(
        one -> !new TablePatterns(List.of(one.substring(0, one.lastIndexOf('.')))).match(table));
    return Set.copyOf(matching);
  }
}
