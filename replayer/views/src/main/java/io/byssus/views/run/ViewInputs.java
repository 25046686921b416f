package io.byssus.views.run;

import io.byssus.client.views.DocumentFunction;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.definitions.family.WorkTopics;
import io.byssus.keys.TableName;
import io.byssus.proto.definitions.v1.Guarantee;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.cuts.CutInput;
import io.byssus.tables.cuts.CutInputs;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.GenerationFlow;
import io.byssus.tables.plan.Atomicity;
import io.byssus.tables.plan.Weakness;
import io.byssus.views.pipeline.DocumentTemplate;
import io.byssus.views.pipeline.UsedColumns;
import io.byssus.views.pipeline.ViewFlow;
import io.byssus.views.pipeline.ViewPlan;
import io.byssus.views.spec.ViewNames;
import io.byssus.views.spec.ViewResources;
import io.byssus.views.spec.ViewSource;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.spec.ViewTable;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a generation of a view reads.
 *
 * @param names of the generation
 * @param spec the definition's, with the generation's atomicity
 * @param plan made of it
 * @param sources the change sources and other definitions
 */
public record ViewInputs(ViewNames names, ViewSpec spec, ViewPlan plan, List<ViewSource> sources) {
  /** Reads the stored plan, so the generation must have started. */
  public static ViewInputs of(RunnableGeneration generation, ReplayerContext context) {
    try (Topics topics = context.kafka().topics(context.clusterName())) {
      var flows = FlowContext.of(context, topics);
      return of(ViewFlow.of(flows.generation(generation.definition(), generation.number()), flows));
    }
  }

  public static ViewInputs of(ViewFlow flow) {
    return new ViewInputs(
        flow.sources().getFirst().view(),
        flow.spec(),
        new ViewPlan(flow.spec(), flow.layout()),
        flow.sources());
  }

  /** The generations of the definitions whose results it reads. */
  Map<DefinitionName, Integer> derived() {
    return sources.stream()
        .filter(ViewSource::isDerived)
        .collect(Collectors.toMap(ViewSource::input, ViewSource::generation));
  }

  static ViewNames names(RunnableGeneration generation, ReplayerContext context) {
    return new ViewNames(
        context.clusterName(), generation.definition().name(), generation.number());
  }

  /** What makes its documents. */
  public DocumentTemplate template(ReplayerContext context) {
    return new DocumentTemplate(
        spec,
        spec.function().map(name -> context.classes().create(DocumentFunction.class, name)),
        plan.layout());
  }

  /** The topics of all stages. */
  WorkTopics workTopics() {
    return GenerationFlow.workTopics(find -> ViewResources.stages(spec, sources, sources, find));
  }

  UsedColumns columns() {
    return new UsedColumns(spec, plan.layout());
  }

  /** Whether the generation writes marks, and stops at those of its inputs. */
  boolean hasMarks() {
    return plan.layout().marks();
  }

  /**
   * Resolves the sources of a view with {@code atomicity: transaction}; none for another. Blocks.
   */
  Map<ViewSource, CutInput> cuts(Topics topics, ReplayerContext context) {
    Map<ViewSource, CutInput> cuts = new LinkedHashMap<>();
    for (ViewSource source : spec.isTransactional() ? sources : List.<ViewSource>of()) {
      Map<TableName, ColumnUse> uses = columns().of(source);
      cuts.put(
          source,
          source.isDerived() && (source.expires() || !hasMarks())
              ? new CutInput(source.input(), source.indexedTopics(), uses, false, Set.of())
              : new CutInputs(FlowContext.of(context, topics))
                  .resolve(source.input(), source.generation(), uses));
    }
    return cuts;
  }

  /** The status of the generation, given the result of {@link #cuts}. */
  Guarantee guarantee(Collection<CutInput> cuts) {
    return spec.isTransactional()
        ? CutInputs.transactional(List.copyOf(cuts))
        : Atomicity.ROW.guarantee(Weakness.parse(plan.layout().rowReason()));
  }

  public int partitions() {
    return spec.partitions();
  }

  /** The tables of a source by their numbers in the plan. */
  Map<TableName, Integer> numbers(ViewSource source) {
    Map<TableName, Integer> numbers = new HashMap<>();
    for (int number = 0; number < plan.tables().size(); number++) {
      ViewTable table = plan.tables().get(number);
      if (table.source().equals(source.name())) {
        numbers.put(table.name(), number);
      }
    }
    return numbers;
  }
}
