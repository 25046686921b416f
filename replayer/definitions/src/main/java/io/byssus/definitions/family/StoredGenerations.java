package io.byssus.definitions.family;

import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.definitions.DefinitionName;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.DefinitionStoreServiceGrpc;
import io.byssus.proto.internal.v1.ListStoredDefinitionsRequest;
import io.byssus.proto.internal.v1.ListStoredDefinitionsResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Asks the control plane which generation serves, for all callers together. What it said last
 * stands while it is away.
 */
public final class StoredGenerations implements ServedGenerations {
  private static final Duration CALL_LIMIT = Duration.ofSeconds(5);
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final ControlPlaneClient controlPlane;
  private final String kind;
  private final LongSupplier nanoTime;
  private final Map<String, Known> known = new ConcurrentHashMap<>();

  /** The generations that are not being removed; the first one is that of {@link #of}. */
  private record Known(List<Generation> generations, long atNanos) {}

  /**
   * Knows nothing yet.
   *
   * @param kind of the definitions that are asked for
   */
  public StoredGenerations(ControlPlaneClient controlPlane, String kind, LongSupplier nanoTime) {
    this.controlPlane = controlPlane;
    this.kind = kind;
    this.nanoTime = nanoTime;
  }

  @Override
  public int of(String name) {
    return find(name).getNumber();
  }

  @Override
  public int running(String name) {
    return findRunning(name).getNumber();
  }

  /** Like {@link #running}, with all that is stored. */
  public Generation findRunning(String name) {
    // A cached frozen generation may just have been replaced.
    known.computeIfPresent(
        name, (same, last) -> last.generations().get(0).getFrozen() ? null : last);
    Generation generation = find(name);
    if (generation.getFrozen()) {
      throw new DefinitionName(kind, name).frozenError();
    }
    return generation;
  }

  /** As {@link #of}, with the definition's text and all else that is stored. */
  public Generation find(String name) {
    return all(name).get(0);
  }

  /** The generations that are not being removed, beginning with that of {@link #find}. */
  public List<Generation> all(String name) {
    Known last = known.get(name);
    long now = nanoTime.getAsLong();
    if (last != null && now - last.atNanos() < FRESH_NANOS) {
      return last.generations();
    }
    try {
      Known asked = new Known(ask(name), now);
      known.put(name, asked);
      return asked.generations();
    } catch (ByssusException e) {
      if (e.code() == ErrorCode.DEFINITION_NOT_FOUND) {
        known.remove(name);
      }
      if (last != null && e.code() == ErrorCode.CONTROL_PLANE_UNAVAILABLE) {
        return last.generations();
      }
      throw e;
    }
  }

  /** Requests one page of the stored definitions from the control plane. */
  public static ListStoredDefinitionsResponse page(
      ControlPlaneClient controlPlane, ListStoredDefinitionsRequest request) {
    return controlPlane.call(
        CALL_LIMIT,
        channel ->
            DefinitionStoreServiceGrpc.newBlockingStub(channel).listStoredDefinitions(request));
  }

  private List<Generation> ask(String name) {
    ListStoredDefinitionsRequest request =
        ListStoredDefinitionsRequest.newBuilder().setKind(kind).setName(name).build();
    ListStoredDefinitionsResponse found = page(controlPlane, request);
    if (found.getDefinitionsCount() == 0) {
      throw new ByssusException(
          ErrorCode.DEFINITION_NOT_FOUND, "there is no " + kind + " '" + name + "'");
    }
    List<Generation> generations =
        Stream.of(GenerationState.SERVING, GenerationState.BUILDING, GenerationState.KEPT)
            .flatMap(
                state ->
                    found.getDefinitions(0).getGenerationsList().stream()
                        .filter(each -> each.getState() == state))
            .toList();
    if (generations.isEmpty() || generations.get(0).getState() == GenerationState.KEPT) {
      throw new ByssusException(
          ErrorCode.DEFINITION_NOT_FOUND, kind + " " + name + " is being deleted");
    }
    return generations;
  }
}
