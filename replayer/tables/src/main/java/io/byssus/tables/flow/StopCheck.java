package io.byssus.tables.flow;

import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.StoredGenerations;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.internal.v1.ListStoredDefinitionsRequest;
import io.byssus.proto.internal.v1.StoredDefinition;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import io.byssus.runtime.FreshnessReports;
import io.byssus.tables.TableGeneration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Checks whether the generation that delays a wait is paused or frozen. The lookups run in the
 * background, so a wait also ends while the control plane is unavailable. They start after the
 * wait, so it does not fail for a pause that had ended before. For one thread, and one wait.
 */
public final class StopCheck {
  /** Most waits end before the first lookup. */
  private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final ControlPlaneClient controlPlane;
  private final Executor mayBlock;
  private final boolean withFreshness;
  private long dueNanos = System.nanoTime() + INTERVAL_NANOS;

  /** Null between lookups. */
  private CompletableFuture<List<StoredDefinition>> lookup;

  /**
   * Creates the check of a wait that starts now.
   *
   * @param withFreshness whether {@link #check} returns the reported hold
   */
  public StopCheck(ControlPlaneClient controlPlane, Executor mayBlock, boolean withFreshness) {
    this.mayBlock = mayBlock;
    this.controlPlane = controlPlane;
    this.withFreshness = withFreshness;
  }

  /**
   * Starts or evaluates a lookup. Does not block.
   *
   * @return the code that a lookup has just found in the holder's freshness, which can be outdated
   * @throws HeldException if the holder is paused or frozen
   */
  public Code check(TableGeneration holder) {
    DefinitionName name = holder.definition();
    if (lookup == null && System.nanoTime() - dueNanos >= 0) {
      var request =
          ListStoredDefinitionsRequest.newBuilder()
              .setKind(name.kind())
              .setName(name.name())
              .setWithStatus(withFreshness)
              .build();
      lookup =
          CompletableFuture.supplyAsync(
                  () -> StoredGenerations.page(controlPlane, request).getDefinitionsList(),
                  mayBlock)
              // The wait continues, and its timeout names the holder.
              .exceptionally(unavailable -> List.of());
    }
    if (lookup == null || !lookup.isDone()) {
      return Code.CODE_UNSPECIFIED;
    }
    List<StoredDefinition> found = lookup.join();
    lookup = null;
    dueNanos = System.nanoTime() + INTERVAL_NANOS;
    return evaluate(holder, found);
  }

  /** The lookup may be that of an earlier holder. */
  private static Code evaluate(TableGeneration holder, List<StoredDefinition> found) {
    DefinitionName name = holder.definition();
    for (StoredDefinition definition : found) {
      for (Generation generation : definition.getGenerationsList()) {
        if (generation.getNumber() != holder.number()) {
          continue;
        }
        if (generation.getFrozen()) {
          throw new HeldException(name, FreshnessReports.frozen(name.kind(), name.name()));
        }
        if (definition.hasPause()) {
          throw new HeldException(name, FreshnessReports.paused(name.kind(), name.name()));
        }
        return generation.getFreshness().getHold();
      }
    }
    return Code.CODE_UNSPECIFIED;
  }
}
