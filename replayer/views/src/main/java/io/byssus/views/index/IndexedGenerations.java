package io.byssus.views.index;

import io.byssus.clustermap.ClusterImage;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.types.StoredTypes;
import io.byssus.views.spec.ViewNames;
import io.byssus.views.spec.ViewSpec;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Finds the generation that a query reads. It follows the cluster map, so that queries switch
 * together with other reads, and only a generation's first query needs the control plane.
 * Thread-safe.
 */
public final class IndexedGenerations {
  private static final int MAX_CACHED = 10_000;

  private final Supplier<ClusterImage> map;
  private final Function<String, Generation> current;
  private final BiFunction<String, Integer, Optional<Generation>> generations;
  private final Executor threads;
  private final Map<ViewNames, CompletableFuture<IndexPlan>> plans = new ConcurrentHashMap<>();

  /**
   * Creates it with an empty cache.
   *
   * @param current returns the serving, or else the building, generation of a view; blocks
   * @param generations returns a generation of a view, unless it was removed; blocks
   */
  public IndexedGenerations(
      Supplier<ClusterImage> map,
      Function<String, Generation> current,
      BiFunction<String, Integer, Optional<Generation>> generations,
      Executor threads) {
    this.map = map;
    this.current = current;
    this.generations = generations;
    this.threads = threads;
  }

  /** Finds the generation that a page token names, or else the one that serves. */
  public CompletableFuture<IndexedGeneration> find(String view, Optional<Integer> ofToken) {
    return ofToken
        .or(() -> map.get().namespace(view).flatMap(served -> number(view, served)))
        .map(number -> find(view, number))
        .orElseGet(() -> lookUp(() -> serving(view)).thenCompose(number -> find(view, number)));
  }

  private CompletableFuture<IndexedGeneration> find(String view, int number) {
    ViewNames names = names(view, number);
    Optional<NamespaceEntry> documents = map.get().namespace(names.documentNamespace());
    if (documents.isEmpty()) {
      return CompletableFuture.failedFuture(removed(names));
    }
    if (plans.size() >= MAX_CACHED) {
      plans.clear();
    }
    CompletableFuture<IndexPlan> plan =
        plans.computeIfAbsent(names, absent -> lookUp(() -> plan(names)));
    return plan.whenComplete(
            (found, failure) -> {
              if (failure != null) {
                plans.remove(names, plan);
              }
            })
        .thenApply(found -> new IndexedGeneration(names, found, documents.get()));
  }

  private ViewNames names(String view, int number) {
    return new ViewNames(map.get().cluster().map(Cluster::getName).orElse(""), view, number);
  }

  /** The generation whose documents a namespace holds; empty if it is not one of this view's. */
  private Optional<Integer> number(String view, NamespaceEntry namespace) {
    String name = namespace.getRules().getName();
    try {
      return Optional.of(Integer.parseUnsignedInt(name.substring(name.lastIndexOf('-') + 1)))
          .filter(number -> names(view, number).documentNamespace().equals(name));
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }

  /** The map of this dispatcher may not show the view's first switch yet. */
  private int serving(String view) {
    Generation generation = current.apply(view);
    if (generation.getState() != GenerationState.SERVING) {
      throw new ByssusException(
          ErrorCode.NAMESPACE_NOT_FOUND,
          "View %s is still being built; see 'byssus describe View %s'".formatted(view, view));
    }
    return generation.getNumber();
  }

  private IndexPlan plan(ViewNames names) {
    TableGeneration view =
        generations
            .apply(names.view(), names.generation())
            .map(
                found ->
                    new TableGeneration(new DefinitionName(ViewSpec.NAME, names.view()), found))
            .orElseThrow(() -> removed(names));
    return new IndexPlan(
        Definitions.readStored(view.yaml(), ViewSpec.KIND).indexes(),
        StoredTypes.of(view.stored()).map(StoredTypes::results));
  }

  private static ByssusException removed(ViewNames names) {
    return new ByssusException(
        ErrorCode.GENERATION_NOT_KEPT,
        "generation %s of View %s was removed; repeat the query from its first page"
            .formatted(Integer.toUnsignedString(names.generation()), names.view()));
  }

  private <T> CompletableFuture<T> lookUp(Supplier<T> blocking) {
    try {
      return CompletableFuture.supplyAsync(blocking, threads);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(
          new ByssusException(ErrorCode.OVERLOADED, "too many lookups of views are pending", e));
    }
  }
}
