package io.byssus.views;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.family.DispatcherContext;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.OperationTask;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.definitions.family.TrialTask;
import io.byssus.proto.definitions.v1.TryDefinitionResponse;
import io.byssus.runtime.Meters;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.GenerationFlow;
import io.byssus.tables.flow.TableFamily;
import io.byssus.views.pipeline.ViewFlow;
import io.byssus.views.run.ViewRun;
import io.byssus.views.service.ViewService;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.trial.ViewTrial;
import io.byssus.views.verify.ViewExplanation;
import io.byssus.views.verify.ViewVerification;
import io.grpc.BindableService;
import java.io.IOException;
import java.util.List;
import java.util.function.DoubleSupplier;

/** Registers materialised views. */
public final class ViewsFamily implements TableFamily {
  @Override
  public List<DefinitionKind<?>> kinds() {
    return List.of(ViewSpec.KIND);
  }

  @Override
  public List<BindableService> dispatcherServices(DispatcherContext context) {
    return List.of(context.node().closeAtStop("views", new ViewService(context)));
  }

  @Override
  public GenerationRun start(RunnableGeneration generation, ReplayerContext context) {
    return ViewRun.start(generation, context);
  }

  @Override
  public boolean canSleep(RunnableGeneration generation) {
    return true;
  }

  @Override
  public void exportStaleness(Meters meters, DoubleSupplier seconds) {
    meters.seconds(
        "byssus.views.staleness",
        "Staleness of a view: its documents include every source database commit older than this",
        seconds);
  }

  @Override
  public String operate(OperationTask task, RunnableGeneration generation, ReplayerContext context)
      throws Exception {
    return switch (task.kind()) {
      case ViewVerification.KIND -> ViewVerification.run(task, generation, context);
      case ViewExplanation.KIND -> ViewExplanation.run(task, generation, context);
      default -> TableFamily.super.operate(task, generation, context);
    };
  }

  @Override
  public TryDefinitionResponse trial(TrialTask task, ReplayerContext context) throws IOException {
    return ViewTrial.run(task, context);
  }

  @Override
  public GenerationFlow flow(TableGeneration generation, FlowContext context) {
    return ViewFlow.of(generation, context).flow(context.topics()::partitions);
  }

  @Override
  public void remove(RunnableGeneration generation, ReplayerContext context) {
    ViewRun.remove(generation, context);
  }
}
