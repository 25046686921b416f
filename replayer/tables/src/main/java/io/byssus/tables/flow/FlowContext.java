package io.byssus.tables.flow;

import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.DispatcherContext;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.migrations.LayoutRows;
import io.byssus.tables.migrations.ReleasedPlans;
import io.byssus.tables.plan.GenerationPlan;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;

/**
 * The lookups that resolve a flow, in a replayer or in a dispatcher. The methods may block.
 *
 * @param topics the caller of {@code of} closes them
 */
public record FlowContext(
    String clusterName,
    KafkaClients kafka,
    Topics topics,
    ControlPlaneClient controlPlane,
    LayoutRows layouts) {
  public static FlowContext of(ReplayerContext context, Topics topics) {
    return new FlowContext(
        context.clusterName(),
        context.kafka(),
        topics,
        context.controlPlane(),
        LayoutRows.of(context.client()));
  }

  public static FlowContext of(DispatcherContext context, Topics topics) {
    return new FlowContext(
        context.clusterName(),
        context.kafka(),
        topics,
        context.controlPlane(),
        LayoutRows.of(context.reads()));
  }

  /** See {@link TableGeneration#fetch}. */
  public TableGeneration generation(DefinitionName definition, int number) {
    return TableGeneration.fetch(controlPlane, definition, number);
  }

  /** The generation that serves a definition, unless it has this number. */
  public Optional<TableGeneration> predecessor(DefinitionName definition, int number) {
    return TableGeneration.serving(controlPlane, definition).filter(one -> one.number() != number);
  }

  /** The plan of a generation; empty if it has not started, or if its kind has none. */
  public Optional<GenerationPlan> findPlan(TableGeneration generation) {
    if (generation.stored().hasPlan()) {
      return GenerationPlan.stored(generation.stored());
    }
    var released = new ReleasedPlans(clusterName, kafka, topics, layouts);
    if (!released.hasBegun(generation)) {
      return Optional.empty();
    }
    // The plan and the types are stored before the topics exist, so only this reading has them.
    TableGeneration current = generation(generation.definition(), generation.number());
    return GenerationPlan.stored(current.stored()).or(() -> released.read(current));
  }

  /** Like {@link #findPlan}, but fails as the lookup of a missing topic does. */
  public GenerationPlan plan(TableGeneration generation) {
    return findPlan(generation)
        .orElseThrow(
            () ->
                new KafkaException(
                    "%s has not started yet; see 'byssus describe %1$s'"
                        .formatted(generation.definition())));
  }
}
