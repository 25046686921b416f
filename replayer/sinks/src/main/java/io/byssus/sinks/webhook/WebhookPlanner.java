package io.byssus.sinks.webhook;

import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.sinks.SinkSpec;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.plan.GenerationPlan;
import io.byssus.tables.plan.InputTypes;
import io.byssus.tables.types.FieldUses;
import io.byssus.tables.types.StoredTypes;
import java.util.Map;
import java.util.Optional;

/** Decides a new generation's series (see {@link WebhookNames}), and the types for its body. */
record WebhookPlanner(RunnableGeneration generation, InputTypes inputs, FlowContext context) {
  private static final String SERIES = "series";

  static int series(GenerationPlan plan) {
    return ((Number) plan.decisions().get(SERIES)).intValue();
  }

  /** Empty if the generation has not started, or has another target. Blocks. */
  static Optional<Integer> series(TableGeneration generation, FlowContext context) {
    return context.findPlan(generation).map(WebhookPlanner::series);
  }

  /** A generation continues the serving one's series. A deleted sink has no serving generation. */
  GenerationPlan plan() {
    var sink = (SinkSpec) generation.spec();
    var spec = (WebhookSpec) sink.target();
    Optional<StoredTypes> types =
        generation.typed() && !spec.body().isEmpty()
            ? Optional.of(inputs.ofInput(sink.inputTables().getFirst(), FieldUses.of(spec.uses())))
            : Optional.empty();
    long series =
        context
            .predecessor(generation.definition(), generation.number())
            .filter(serving -> !serving.frozen())
            .filter(
                serving ->
                    ((SinkSpec) serving.spec()).target() instanceof WebhookSpec other
                        && other.store() == spec.store())
            .flatMap(serving -> series(serving, context))
            .orElse(generation.number());
    return GenerationPlan.of(types, Map.of(SERIES, series));
  }
}
