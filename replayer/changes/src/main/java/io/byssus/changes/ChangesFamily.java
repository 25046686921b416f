package io.byssus.changes;

import io.byssus.changes.service.ChangeService;
import io.byssus.changes.source.SlotRemoval;
import io.byssus.changes.source.SourceRun;
import io.byssus.changes.verify.Verification;
import io.byssus.changes.verify.VerificationSchedule;
import io.byssus.changes.verify.VerificationSpec;
import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.family.DispatcherContext;
import io.byssus.definitions.family.Family;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.OperationTask;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.sinks.SinkRun;
import io.byssus.sinks.SinkSpec;
import io.byssus.tables.ChangeSourceSpec;
import io.grpc.BindableService;
import java.util.List;
import java.util.Optional;

/** Registers change data capture: sources, sinks and verifications. */
public final class ChangesFamily implements Family {
  private final SlotRemoval slots = new SlotRemoval();

  @Override
  public List<DefinitionKind<?>> kinds() {
    return List.of(ChangeSourceSpec.KIND, SinkSpec.KIND, VerificationSpec.KIND);
  }

  @Override
  public List<BindableService> dispatcherServices(DispatcherContext context) {
    return List.of(new ChangeService(context));
  }

  @Override
  public GenerationRun start(RunnableGeneration generation, ReplayerContext context) {
    if (isOf(ChangeSourceSpec.KIND, generation)) {
      return SourceRun.start(generation, context);
    }
    return isOf(SinkSpec.KIND, generation)
        ? SinkRun.start(generation, context)
        : VerificationSchedule.start(generation, context);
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
      SourceRun.remove(generation, context, slots);
    } else if (isOf(SinkSpec.KIND, generation)) {
      SinkRun.remove(generation, context);
    }
  }

  @Override
  public String operate(OperationTask task, RunnableGeneration generation, ReplayerContext context)
      throws Exception {
    return task.kind().equals(Verification.KIND) && isOf(SinkSpec.KIND, generation)
        ? Verification.run(task, generation, context)
        : Family.super.operate(task, generation, context);
  }

  private static boolean isOf(DefinitionKind<?> kind, RunnableGeneration generation) {
    return generation.definition().kind().equals(kind.name());
  }
}
