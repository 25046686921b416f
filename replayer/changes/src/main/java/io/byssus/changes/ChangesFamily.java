package io.byssus.changes;

import io.byssus.changes.service.CatalogService;
import io.byssus.changes.service.ChangeService;
import io.byssus.changes.source.SourceRun;
import io.byssus.changes.source.SourceTrial;
import io.byssus.changes.source.TableRows;
import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.DispatcherContext;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.MeasuredFlow;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.definitions.family.TrialTask;
import io.byssus.proto.definitions.v1.TryDefinitionResponse;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.GenerationFlow;
import io.byssus.tables.flow.RowLookup;
import io.byssus.tables.flow.SourceRows;
import io.byssus.tables.flow.TableFamily;
import io.grpc.BindableService;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Registers change sources. */
public final class ChangesFamily implements TableFamily {
  private final CatalogService catalogs = new CatalogService();

  @Override
  public List<DefinitionKind<?>> kinds() {
    return List.of(ChangeSourceSpec.KIND);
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
    catalogs.add(generation, context);
    return SourceRun.start(generation, context);
  }

  @Override
  public Optional<GenerationRun> monitor(RunnableGeneration generation, ReplayerContext context) {
    return SourceRun.monitor(generation, context);
  }

  @Override
  public void remove(RunnableGeneration generation, ReplayerContext context) {
    catalogs.remove(generation);
    SourceRun.remove(generation, context);
  }

  @Override
  public TryDefinitionResponse trial(TrialTask task, ReplayerContext context) throws IOException {
    SourceTrial.run(task.generation(), context.secrets());
    return TryDefinitionResponse.getDefaultInstance();
  }

  /** A source reports its own freshness. */
  @Override
  public Optional<MeasuredFlow.Resolver> measuredFlow(DefinitionName definition) {
    return Optional.empty();
  }

  @Override
  public GenerationFlow flow(TableGeneration generation, FlowContext context) {
    throw new IllegalArgumentException(generation.definition() + " reads no table");
  }

  @Override
  public Optional<SourceRows> tables(
      String source, ChangeSourceSpec spec, ReplayerContext context) {
    return Optional.of(TableRows.of(source, spec, context));
  }

  @Override
  public Optional<RowLookup> lookup(
      String source, int generation, ChangeSourceSpec spec, ReplayerContext context) {
    return Optional.of(TableRows.lookup(source, generation, spec, context));
  }
}
