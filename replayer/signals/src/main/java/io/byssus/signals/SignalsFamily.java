package io.byssus.signals;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.family.DispatcherContext;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.definitions.family.TrialTask;
import io.byssus.engine.streams.ExtraThreads;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.TryDefinitionResponse;
import io.byssus.proto.signals.v1.SignalServiceGrpc;
import io.byssus.signals.forget.ForgetRequestWriter;
import io.byssus.signals.forget.ForgottenUsers;
import io.byssus.signals.plan.SignalResources;
import io.byssus.signals.run.SignalRun;
import io.byssus.signals.service.EventTopics;
import io.byssus.signals.service.SignalService;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SegmentSpec;
import io.byssus.signals.spec.SessionSpec;
import io.byssus.signals.spec.SignalSpec;
import io.byssus.signals.trial.AggregateTrial;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.GenerationFlow;
import io.byssus.tables.flow.TableFamily;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.Set;

/** Registers signals, segments, sessions and aggregates. */
public final class SignalsFamily implements TableFamily {
  /** Shared by the generations in a replayer. */
  private final ForgottenUsers forgotten = new ForgottenUsers();

  /** Also shared; null until the first generation starts. */
  private ExtraThreads threads;

  @Override
  public List<DefinitionKind<?>> kinds() {
    return List.of(SignalSpec.KIND, SegmentSpec.KIND, SessionSpec.KIND, AggregateSpec.KIND);
  }

  @Override
  public List<BindableService> dispatcherServices(DispatcherContext context) {
    return List.of(
        context
            .node()
            .closeAtStop(
                "events",
                new SignalService(
                    context.reads(),
                    context.map(),
                    context.kafka(),
                    context::clusterName,
                    context.controlPlane(),
                    new ForgetRequestWriter(
                        context.kafka(), context::clusterName, Clock.systemUTC()))));
  }

  @Override
  public List<MethodDescriptor<?, ?>> eventLoopMethods() {
    return List.of(SignalServiceGrpc.getQueryMethod(), SignalServiceGrpc.getGetValuesMethod());
  }

  @Override
  public List<MethodDescriptor<?, ?>> keyedMethods() {
    return List.of(SignalServiceGrpc.getSendEventsMethod());
  }

  @Override
  public Set<String> eventTopics(DispatcherContext context) {
    return new EventTopics(context.controlPlane()).find();
  }

  @Override
  public GenerationRun start(RunnableGeneration generation, ReplayerContext context) {
    return SignalRun.start(generation, context, forgotten, threads(context));
  }

  private synchronized ExtraThreads threads(ReplayerContext context) {
    threads = threads == null ? new ExtraThreads(context.extraThreads()) : threads;
    return threads;
  }

  /** Local history files need to be on only one replayer, and all share a copy from S3. */
  @Override
  public boolean needsEveryReplayer(RunnableGeneration generation) {
    return generation.state() == GenerationState.BUILDING
        && ((EventSpec) generation.spec())
            .sources().stream().anyMatch(source -> !source.history().isEmpty());
  }

  @Override
  public boolean canSleep(RunnableGeneration generation) {
    return true;
  }

  @Override
  public TryDefinitionResponse trial(TrialTask task, ReplayerContext context) throws IOException {
    return AggregateTrial.run(task, context);
  }

  @Override
  public GenerationFlow flow(TableGeneration generation, FlowContext context) {
    return SignalResources.flow(generation, context);
  }

  @Override
  public void remove(RunnableGeneration generation, ReplayerContext context) {
    SignalResources.remove(generation, context);
  }
}
