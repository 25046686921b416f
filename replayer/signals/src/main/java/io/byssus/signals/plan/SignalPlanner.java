package io.byssus.signals.plan;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SignalSpec;
import io.byssus.signals.spec.SpecColumns;
import io.byssus.signals.spec.SpecTypes;
import io.byssus.signals.topology.Retraction;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.plan.GenerationPlan;
import io.byssus.tables.plan.InputTypes;
import io.byssus.tables.types.FieldUses;
import io.byssus.tables.types.StoredTypes;
import io.byssus.tables.types.TableType;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Makes the decisions of a new generation. Reads its inputs and the generation that it replaces.
 */
public record SignalPlanner(RunnableGeneration generation, InputTypes inputs, FlowContext context) {
  public GenerationPlan plan() {
    var spec = (EventSpec) generation.spec();
    var names = SignalNames.of(generation, context.clusterName());
    Optional<StoredTypes> types = generation.typed() ? Optional.of(types(spec)) : Optional.empty();
    var mode = new AtomicityDecider(generation, inputs.databases(), context).decide();
    Inheritance inheritance =
        new InheritanceDecider(context, Clock.systemUTC()).decide(names, spec, generation.inputs());
    List<String> withoutHistory =
        spec.sources().stream()
            .map(source -> names.events(source, generation.inputs()))
            .filter(topic -> !names.histories(spec).containsKey(topic))
            .toList();
    var decisions =
        new SignalDecisions(
            Retraction.of(spec, this::setsKeepLast),
            inheritance,
            mode.forced(),
            inheritance.inherits()
                ? Map.of()
                : NeededOffsets.starts(context.topics(), withoutHistory));
    return new GenerationPlan(
        types, mode.atomicity(), mode.weakness(), mode.isGated(), decisions.toJson());
  }

  private StoredTypes types(EventSpec spec) {
    Map<String, TableType> current = inputs.current(spec.inputTables());
    for (EventSource source : spec.sources()) {
      var uses = FieldUses.of(SpecColumns.uses(spec, source));
      source.input().ifPresent(table -> inputs.requireFormer(table, uses, current));
    }
    return SpecTypes.derive(spec, current);
  }

  private boolean setsKeepLast(String signal) {
    var name = new DefinitionName(SignalSpec.NAME, signal);
    return ((SignalSpec) context.generation(name, generation.inputs().get(name)).spec()).count()
        > 0;
  }
}
