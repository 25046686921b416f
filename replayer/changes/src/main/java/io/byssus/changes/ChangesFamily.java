package io.byssus.changes;

import io.byssus.changes.service.CatalogService;
import io.byssus.changes.service.ChangeService;
import io.byssus.changes.source.SourceRun;
import io.byssus.changes.source.SourceTrial;
import io.byssus.changes.source.TableRows;
import io.byssus.changes.verify.Verification;
import io.byssus.changes.verify.VerificationSchedule;
import io.byssus.changes.verify.VerificationSpec;
import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.DispatcherContext;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.MeasuredFlow;
import io.byssus.definitions.family.OperationTask;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.definitions.family.TrialTask;
import io.byssus.proto.definitions.v1.TryDefinitionResponse;
import io.byssus.sinks.SinkNames;
import io.byssus.sinks.SinkSpec;
import io.byssus.sinks.TargetSpec;
import io.byssus.sinks.kind.SinkKind;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TableName;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.GenerationFlow;
import io.byssus.tables.flow.RowLookup;
import io.byssus.tables.flow.TableFamily;
import io.grpc.BindableService;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Registers change data capture: sources, sinks and verifications. */
public final class ChangesFamily implements TableFamily {
  private final CatalogService catalogs = new CatalogService();

  @Override
  public List<DefinitionKind<?>> kinds() {
    return List.of(ChangeSourceSpec.KIND, SinkKind.KIND, VerificationSpec.KIND);
  }

  @Override
  public List<BindableService> dispatcherServices(DispatcherContext context) {
    return List.of(new ChangeService(context));
  }

  @Override
  public List<BindableService> replayerServices() {
    return List.of(catalogs);
  }

  @Override
  public GenerationRun start(RunnableGeneration generation, ReplayerContext context) {
    if (isOf(ChangeSourceSpec.KIND, generation)) {
      catalogs.add(generation, context);
      return SourceRun.start(generation, context);
    }
    return isOf(SinkKind.KIND, generation)
        ? target(generation.spec()).start(generation, context)
        : VerificationSchedule.start(generation, context);
  }

  @Override
  public boolean canSleep(RunnableGeneration generation) {
    return isOf(SinkKind.KIND, generation) && target(generation.spec()).canSleep();
  }

  @Override
  public Optional<GenerationRun> monitor(RunnableGeneration generation, ReplayerContext context) {
    return isOf(ChangeSourceSpec.KIND, generation)
        ? SourceRun.monitor(generation, context)
        : Optional.empty();
  }

  /** A verification leaves nothing. */
  @Override
  public void remove(RunnableGeneration generation, ReplayerContext context) {
    if (isOf(ChangeSourceSpec.KIND, generation)) {
      catalogs.remove(generation);
      SourceRun.remove(generation, context);
    } else if (isOf(SinkKind.KIND, generation)) {
      target(generation.spec()).remove(generation, context);
    }
  }

  @Override
  public String operate(OperationTask task, RunnableGeneration generation, ReplayerContext context)
      throws Exception {
    return task.kind().equals(Verification.KIND) && isOf(SinkKind.KIND, generation)
        ? Verification.run(task, generation, context)
        : TableFamily.super.operate(task, generation, context);
  }

  @Override
  public TryDefinitionResponse trial(TrialTask task, ReplayerContext context) throws IOException {
    SourceTrial.run(task.generation(), context.secrets());
    return TryDefinitionResponse.getDefaultInstance();
  }

  @Override
  public Optional<MeasuredFlow.Resolver> measuredFlow(DefinitionName definition) {
    return TableFamily.super
        .measuredFlow(definition)
        .filter(any -> definition.kind().equals(SinkKind.KIND.name()));
  }

  @Override
  public GenerationFlow flow(TableGeneration generation, FlowContext context) {
    return target(generation.spec()).flow(generation, table -> true, context);
  }

  @Override
  public GenerationFlow flow(TableGeneration generation, String namespace, FlowContext context) {
    var sink =
        new SinkNames(context.clusterName(), generation.definition().name(), generation.number());
    return target(generation.spec())
        .flow(generation, table -> sink.namespace(table).equals(namespace), context);
  }

  @Override
  public Optional<Function<TableName, String>> mirrors(
      TableGeneration generation, FlowContext context) {
    var sink =
        new SinkNames(context.clusterName(), generation.definition().name(), generation.number());
    return target(generation.spec()).hasMirrors() ? Optional.of(sink::namespace) : Optional.empty();
  }

  @Override
  public Optional<RowLookup> lookup(
      String source, int generation, ChangeSourceSpec spec, ReplayerContext context) {
    return Optional.of(TableRows.lookup(source, generation, spec, context));
  }

  private static TargetSpec target(Object sink) {
    return ((SinkSpec) sink).target();
  }

  private static boolean isOf(DefinitionKind<?> kind, RunnableGeneration generation) {
    return generation.definition().kind().equals(kind.name());
  }
}
