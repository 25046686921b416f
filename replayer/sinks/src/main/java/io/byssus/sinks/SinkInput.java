package io.byssus.sinks;

import io.byssus.definitions.DefinitionName;
import io.byssus.engine.tracking.ExpiringCopy;
import io.byssus.engine.tracking.TrackerPlan;
import io.byssus.keys.TableName;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.DerivedTable;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TableInput;
import io.byssus.tables.TableKind.Trait;
import io.byssus.tables.TopicClock.Stage;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.GenerationFlow;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/**
 * The topics that a sink's generation reads.
 *
 * @param generation the generation to which they belong
 * @param copy the application that writes them, if they are a copy of a table whose rows expire
 */
public record SinkInput(ChangeTopics topics, int generation, Optional<TrackerPlan> copy) {
  /**
   * Resolves an input.
   *
   * @param source the generation of {@code spec.from()}
   * @throws IllegalStateException if that has no table
   */
  static SinkInput of(
      SinkSpec spec,
      SinkNames names,
      int source,
      BiFunction<DefinitionName, Integer, TableGeneration> fetch) {
    ChangeTopics topics = TableInput.topics(names.cluster(), spec.from(), source);
    // Documents never expire, so sinks of views can start while the control plane is unavailable.
    if (spec.derived().isPresent()
        && !Trait.DOCUMENTS.holdsFor(spec.from())
        && fetch.apply(spec.from(), source).spec() instanceof DerivedTable results) {
      if (results.whyNoTable().isPresent()) {
        throw new IllegalStateException(spec.from() + ": " + results.whyNoTable().get());
      }
      if (results.rowAge().isPresent()) {
        TableInput table = spec.derived().orElseThrow();
        return new SinkInput(
            ExpiringCopy.topics(names.expiry()),
            names.generation(),
            Optional.of(ExpiringCopy.plan(names.expiry(), table, topics.topic(table.table()))));
      }
    }
    return new SinkInput(topics, source, Optional.empty());
  }

  /** The flow of some tables into a {@link RowTargetSpec}. It omits tables that have no topic. */
  static GenerationFlow flow(
      TableGeneration sink, Predicate<TableName> selected, FlowContext context) {
    var spec = (SinkSpec) sink.spec();
    var names = new SinkNames(context.clusterName(), sink.definition().name(), sink.number());
    SinkInput input = of(spec, names, sink.inputs().get(spec.from()), context::generation);
    Topics topics = context.topics();
    List<TableInput> tables =
        spec.derived().isPresent()
            ? spec.inputTables()
            : topics.names().stream()
                .flatMap(topic -> input.topics.table(topic).stream())
                .filter(selected.and(spec::carries))
                .map(table -> new TableInput(spec.from(), table))
                .toList();
    List<TopicPartition> partitions =
        tables.stream()
            .flatMap(table -> topics.partitions(input.topics.topic(table.table())).stream())
            .toList();
    return new GenerationFlow(
        GenerationFlow.using(
            tables, new ColumnUse(((RowTargetSpec) spec.target()).keyColumns(), true)),
        input.copy.map(copy -> copy.stage(topics)).stream().toList(),
        partitions.isEmpty() ? List.of() : List.of(new Stage(names.group(), partitions)));
  }
}
