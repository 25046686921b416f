package io.byssus.changes.commits;

import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.StoredGenerations;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Permission;
import io.byssus.proto.access.v1.Level;
import io.byssus.proto.internal.v1.ListStoredDefinitionsRequest;
import io.byssus.proto.internal.v1.StoredDefinition;
import io.byssus.runtime.access.Caller;
import io.byssus.tables.TableInput;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Words the failure of a wait for one caller. A wait needs only the permission to read its
 * namespace, so an error names other definitions only if the caller may describe them. Thread-safe.
 */
final class WaitErrors {
  /** After this time, a timeout is reported without the check for a pause. */
  static final long LOOKUP_TIMEOUT_MILLIS = 100;

  /** The messages of these errors can name the topics or generations of any definition. */
  private static final Set<ErrorCode> REVEALING =
      Set.of(ErrorCode.LOG_UNAVAILABLE, ErrorCode.DEFINITION_NOT_FOUND);

  private final ControlPlaneClient controlPlane;
  private final Executor mayBlock;

  /** The checks for a pause that are in flight. Callers share them. */
  private final Map<DefinitionName, CompletableFuture<Boolean>> lookups = new ConcurrentHashMap<>();

  WaitErrors(ControlPlaneClient controlPlane, Executor mayBlock) {
    this.controlPlane = controlPlane;
    this.mayBlock = mayBlock;
  }

  /** The definitions that the errors of a caller's wait in a namespace may name. */
  static Predicate<DefinitionName> visible(Caller caller, String namespace) {
    return name ->
        (TableInput.isDerived(name) && name.name().equals(namespace))
            || caller.may(new Permission(Level.DESCRIBE, name.kind(), name.name()));
  }

  /** The error of a wait that has timed out. */
  CompletableFuture<Throwable> timedOut(Caller caller, String namespace, Obstacle obstacle) {
    return obstacle
        .holder()
        .map(this::isPaused)
        .orElse(CompletableFuture.completedFuture(false))
        .thenApply(
            paused ->
                new ByssusException(
                    ErrorCode.DEADLINE_PASSED,
                    "%s does not include the commits yet: %s"
                        .formatted(
                            namespace, obstacle.describe(paused, visible(caller, namespace)))));
  }

  /** The error of a wait whose round has failed. */
  static Throwable failed(Caller caller, String namespace, Throwable failure) {
    if (failure instanceof UnknownSourceException unknown) {
      return unknown.toError(namespace, visible(caller, namespace));
    }
    if (failure instanceof ByssusException known
        && REVEALING.contains(known.code())
        && !caller.may(Permission.MANAGE_CLUSTER)) {
      return new ByssusException(
          known.code(),
          "failed to wait for the commits; retry, or check 'byssus status'. The cause is"
              + " shown only with the permission 'manage cluster'");
    }
    return failure;
  }

  private CompletableFuture<Boolean> isPaused(DefinitionName definition) {
    CompletableFuture<Boolean> lookup =
        lookups.computeIfAbsent(
            definition, name -> CompletableFuture.supplyAsync(() -> readPause(name), mayBlock));
    return lookup
        .whenComplete((paused, failure) -> lookups.remove(definition, lookup))
        .exceptionally(failure -> false)
        .completeOnTimeout(false, LOOKUP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
  }

  private boolean readPause(DefinitionName name) {
    var request =
        ListStoredDefinitionsRequest.newBuilder().setKind(name.kind()).setName(name.name());
    return StoredGenerations.page(controlPlane, request.build()).getDefinitionsList().stream()
        .anyMatch(StoredDefinition::hasPause);
  }
}
