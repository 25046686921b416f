package io.byssus.tables.flow;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.Family;
import io.byssus.definitions.family.MeasuredFlow;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.keys.TableName;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TableInput;
import java.util.Optional;
import java.util.function.Function;

/** A family with definitions that read tables, or whose results are tables. */
public interface TableFamily extends Family {
  @Override
  default Optional<MeasuredFlow.Resolver> measuredFlow(DefinitionName definition) {
    return Optional.of(
        (running, topics, replayer) -> {
          FlowContext context = FlowContext.of(replayer, topics);
          TableGeneration generation = context.generation(definition, running.number());
          return MeasuredFlows.of(
              generation, flow(generation, context), mirrors(generation, context), context);
        });
  }

  /**
   * The flow through a generation that has started, and is not a change source. {@link TableFlow}
   * adds the flows of its inputs. Runs in replayers and in dispatchers, and may block.
   */
  GenerationFlow flow(TableGeneration generation, FlowContext context);

  /**
   * The part of that flow on which one namespace depends.
   *
   * @param namespace the namespace's own name, not the one under which it is served
   */
  default GenerationFlow flow(TableGeneration generation, String namespace, FlowContext context) {
    return flow(generation, context);
  }

  /** The own name of each table's namespace; empty unless the generation mirrors each table. */
  default Optional<Function<TableName, String>> mirrors(
      TableGeneration generation, FlowContext context) {
    return Optional.empty();
  }

  /** The topic with the dead letters of a generation. Runs in dispatchers, and may block. */
  default String deadLetterTopic(TableGeneration generation, FlowContext context) {
    return TableInput.topics(context.clusterName(), generation.definition(), generation.number())
        .deadLetters();
  }

  /** Replays the dead letters of a generation, and returns their number. Runs in dispatchers. */
  default long replayDeadLetters(TableGeneration generation, FlowContext context)
      throws InterruptedException {
    throw new UnsupportedOperationException(generation.definition() + " replays no dead letters");
  }

  /** Reads whole tables of a change source; empty unless this family captures them. */
  default Optional<SourceRows> tables(
      String source, ChangeSourceSpec spec, ReplayerContext context) {
    return Optional.empty();
  }

  /** Reads the current rows of a change source; empty unless this family captures them. */
  default Optional<RowLookup> lookup(
      String source, int generation, ChangeSourceSpec spec, ReplayerContext context) {
    return Optional.empty();
  }
}
