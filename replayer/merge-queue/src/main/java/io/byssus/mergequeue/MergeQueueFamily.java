package io.byssus.mergequeue;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.family.DispatcherContext;
import io.byssus.definitions.family.Family;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.mergequeue.run.LiveQueue;
import io.byssus.mergequeue.run.MergeQueueService;
import io.byssus.mergequeue.run.QueueRun;
import io.byssus.mergequeue.service.MergeQueueRouter;
import io.byssus.mergequeue.spec.MergeQueueSpec;
import io.grpc.BindableService;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Registers merge queues. */
public final class MergeQueueFamily implements Family {
  /** The queues that this process runs, by name. */
  private final Map<String, LiveQueue> live = new ConcurrentHashMap<>();

  @Override
  public List<DefinitionKind<?>> kinds() {
    return List.of(MergeQueueSpec.KIND);
  }

  @Override
  public List<BindableService> dispatcherServices(DispatcherContext context) {
    return List.of(
        context
            .node()
            .closeAtStop("queues", new MergeQueueRouter(context.map(), context.controlPlane())));
  }

  @Override
  public List<BindableService> replayerServices() {
    return List.of(new MergeQueueService(live));
  }

  @Override
  public boolean runsWhilePaused() {
    return true;
  }

  @Override
  public GenerationRun start(RunnableGeneration generation, ReplayerContext context) {
    context
        .ownership()
        .get()
        .requireTakeOver("the original cluster may still push to the queue's branch");
    return QueueRun.start(generation, context, live);
  }

  @Override
  public void remove(RunnableGeneration generation, ReplayerContext context) {
    QueueRun.remove(generation, context);
  }
}
