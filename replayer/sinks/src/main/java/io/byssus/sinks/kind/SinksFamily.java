package io.byssus.sinks.kind;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.MeasuredFlow;
import io.byssus.definitions.family.OperationTask;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.keys.TableName;
import io.byssus.sinks.SinkNames;
import io.byssus.sinks.SinkSpec;
import io.byssus.sinks.verify.Verification;
import io.byssus.sinks.verify.VerificationSchedule;
import io.byssus.sinks.verify.VerificationSpec;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.GenerationFlow;
import io.byssus.tables.flow.TableFamily;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Registers sinks and verifications. */
public final class SinksFamily implements TableFamily {
  @Override
  public List<DefinitionKind<?>> kinds() {
    return List.of(SinkKind.KIND, VerificationSpec.KIND);
  }

  @Override
  public GenerationRun start(RunnableGeneration generation, ReplayerContext context) {
    return generation.spec() instanceof SinkSpec sink
        ? sink.target().start(generation, context)
        : VerificationSchedule.start(generation, context);
  }

  @Override
  public boolean canSleep(RunnableGeneration generation) {
    return generation.spec() instanceof SinkSpec sink && sink.target().canSleep();
  }

  /** A verification leaves nothing. */
  @Override
  public void remove(RunnableGeneration generation, ReplayerContext context) {
    if (generation.spec() instanceof SinkSpec sink) {
      sink.target().remove(generation, context);
    }
  }

  @Override
  public String operate(OperationTask task, RunnableGeneration generation, ReplayerContext context)
      throws Exception {
    return task.kind().equals(Verification.KIND) && generation.spec() instanceof SinkSpec
        ? Verification.run(task, generation, context)
        : TableFamily.super.operate(task, generation, context);
  }

  @Override
  public Optional<MeasuredFlow.Resolver> measuredFlow(DefinitionName definition) {
    return TableFamily.super
        .measuredFlow(definition)
        .filter(any -> definition.kind().equals(SinkKind.KIND.name()));
  }

  @Override
  public GenerationFlow flow(TableGeneration generation, FlowContext context) {
    return spec(generation).target().flow(generation, table -> true, context);
  }

  @Override
  public GenerationFlow flow(TableGeneration generation, String namespace, FlowContext context) {
    SinkNames sink = names(generation, context);
    return spec(generation)
        .target()
        .flow(generation, table -> sink.namespace(table).equals(namespace), context);
  }

  @Override
  public Optional<Function<TableName, String>> mirrors(
      TableGeneration generation, FlowContext context) {
    return spec(generation).target().hasMirrors()
        ? Optional.of(names(generation, context)::namespace)
        : Optional.empty();
  }

  @Override
  public String deadLetterTopic(TableGeneration generation, FlowContext context) {
    return spec(generation)
        .target()
        .deadLetterTopic(names(generation, context), () -> context.findPlan(generation));
  }

  @Override
  public long replayDeadLetters(TableGeneration generation, FlowContext context)
      throws InterruptedException {
    SinkSpec sink = spec(generation);
    return sink.target()
        .replayDeadLetters(
            sink,
            names(generation, context),
            deadLetterTopic(generation, context),
            context.kafka());
  }

  private static SinkSpec spec(TableGeneration generation) {
    return (SinkSpec) generation.spec();
  }

  private static SinkNames names(TableGeneration generation, FlowContext context) {
    return new SinkNames(
        context.clusterName(), generation.definition().name(), generation.number());
  }
}
