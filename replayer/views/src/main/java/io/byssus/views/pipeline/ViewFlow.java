package io.byssus.views.pipeline;

import io.byssus.tables.TableGeneration;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.GenerationFlow;
import io.byssus.tables.plan.GenerationPlan;
import io.byssus.views.spec.ViewNames;
import io.byssus.views.spec.ViewResources;
import io.byssus.views.spec.ViewSource;
import io.byssus.views.spec.ViewSpec;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * What determines the flow through a generation of a view.
 *
 * @param spec the definition's, with the generation's atomicity
 */
public record ViewFlow(ViewSpec spec, ViewLayout layout, List<ViewSource> sources) {

  /** Reads the generation's plan, and the definitions of the results that it reads. Blocks. */
  public static ViewFlow of(TableGeneration view, FlowContext context) {
    return of(view, context.plan(view), context);
  }

  /** Like the other, for a generation whose plan is known. */
  public static ViewFlow of(TableGeneration view, GenerationPlan plan, FlowContext context) {
    var defined = (ViewSpec) view.spec();
    var names = new ViewNames(context.clusterName(), view.definition().name(), view.number());
    ViewLayout layout = ViewLayout.of(plan, defined);
    ViewSpec spec = defined.withDefault(layout.atomicity());
    return new ViewFlow(
        spec,
        layout,
        ViewSource.of(
            names,
            spec,
            view.inputs(),
            (input, number) -> ViewSource.resultsExpire(context.generation(input, number).spec())));
  }

  /**
   * The flow from all sources to the documents and indexes.
   *
   * @param find returns the partitions of a topic
   */
  public GenerationFlow flow(Function<String, List<TopicPartition>> find) {
    return new GenerationFlow(
        sources.stream()
            .collect(Collectors.toMap(ViewSource::input, new UsedColumns(spec, layout)::of)),
        ViewResources.computing(spec, sources, sources, find),
        ViewResources.readable(spec, sources.get(0).view(), find));
  }
}
