package io.byssus.dispatcher.calls;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Replacements;
import io.byssus.clustermap.reads.CallDeadline;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.NamespaceEntry;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Finds namespaces by name: in the map, or, where the name is unknown, by asking the control plane
 * once and waiting until the map has caught up. So a namespace can be used through any dispatcher
 * as soon as its creation, or its undeletion, was answered. Its deletion holds here as soon as the
 * map tells of it.
 *
 * <p>No negative answer is remembered: one that is only a moment old may be wrong for a namespace
 * created within it. Instead callers who ask for the same name share a question that has not been
 * sent yet, so that however many ask, a name costs the control plane one question at a time.
 */
public final class NamespaceResolver {
  /** How long the control plane may take to answer, and then the map to catch up. */
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  private final Supplier<ClusterImage> map;
  private final MapAwait mapAwait;
  private final Directory directory;
  private final Executor executor;
  private final Map<String, CompletableFuture<NamespaceEntry>> unsent = new HashMap<>();

  /** The control plane's word on namespaces. */
  @FunctionalInterface
  public interface Directory {
    /**
     * Whether a namespace of the name exists; blocks.
     *
     * @throws ByssusException CONTROL_PLANE_UNAVAILABLE where nobody could tell in time
     */
    boolean exists(String name, Duration limit);
  }

  /** Waits for a map; see {@link io.byssus.clustermap.ClusterMapWatcher#await}. */
  @FunctionalInterface
  public interface MapAwait {
    /** The first map of which that is true; empty where there is none in time. */
    Optional<ClusterImage> await(Predicate<ClusterImage> test, Duration limit)
        throws InterruptedException;
  }

  /**
   * A resolver.
   *
   * @param executor where questions to the control plane wait and block; bounded
   */
  public NamespaceResolver(
      Supplier<ClusterImage> map, MapAwait mapAwait, Directory directory, Executor executor) {
    this.map = map;
    this.mapAwait = mapAwait;
    this.directory = directory;
    this.executor = executor;
  }

  /**
   * The namespace of a name. Fails NAMESPACE_NOT_FOUND, CONTROL_PLANE_UNAVAILABLE where the name is
   * unknown here and nobody could tell more, OVERLOADED, DEADLINE_PASSED.
   */
  public CompletableFuture<NamespaceEntry> resolve(String name, CallDeadline deadline) {
    Optional<NamespaceEntry> known = map.get().namespace(name);
    if (known.isPresent()) {
      return CompletableFuture.completedFuture(known.get());
    }
    return question(name)
        .copy()
        .orTimeout(deadline.remainingNanos(), TimeUnit.NANOSECONDS)
        .exceptionally(
            failure -> {
              if (failure instanceof TimeoutException) {
                throw new ByssusException(
                    ErrorCode.DEADLINE_PASSED, "timed out resolving namespace '" + name + "'");
              }
              throw failure instanceof CompletionException wrapped
                  ? wrapped
                  : new CompletionException(failure);
            });
  }

  /** As {@link #resolve}, for a read. Fails with INVALID_REQUEST for a staging namespace. */
  public CompletableFuture<NamespaceEntry> readable(String name, CallDeadline deadline) {
    CompletableFuture<NamespaceEntry> found = resolve(name, deadline);
    return Replacements.isGeneratedName(name)
        ? found.thenApply(NamespaceResolver::unlessStaging)
        : found;
  }

  private static NamespaceEntry unlessStaging(NamespaceEntry namespace) {
    if (Replacements.isStaging(namespace)) {
      throw ByssusException.invalid(
          "namespace",
          "is being loaded; its records can be read as '%s' once the load is committed"
              .formatted(Replacements.name(namespace)));
    }
    return namespace;
  }

  private CompletableFuture<NamespaceEntry> question(String name) {
    CompletableFuture<NamespaceEntry> question;
    synchronized (unsent) {
      CompletableFuture<NamespaceEntry> shared = unsent.get(name);
      if (shared != null) {
        return shared;
      }
      question = new CompletableFuture<>();
      unsent.put(name, question);
    }
    try {
      executor.execute(() -> ask(name, question));
    } catch (RejectedExecutionException e) {
      synchronized (unsent) {
        unsent.remove(name);
      }
      question.completeExceptionally(
          new ByssusException(
              ErrorCode.OVERLOADED, "too many lookups of unknown namespaces are pending"));
    }
    return question;
  }

  private void ask(String name, CompletableFuture<NamespaceEntry> question) {
    synchronized (unsent) {
      unsent.remove(name);
    }
    try {
      question.complete(find(name));
    } catch (ByssusException e) {
      question.completeExceptionally(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      question.completeExceptionally(
          new ByssusException(ErrorCode.SHUTTING_DOWN, "the dispatcher is stopping", e));
    } catch (RuntimeException e) {
      question.completeExceptionally(
          new ByssusException(ErrorCode.INTERNAL_FAULT, "a namespace could not be looked up", e));
    }
  }

  /**
   * Holds a writer to the namespace that it knows.
   *
   * @param name the name by which it was asked for
   * @param expectedId the id that the writer knows the namespace by; 0: any
   * @throws ByssusException NAMESPACE_READ_ONLY where the name leads to what a definition keeps up
   *     to date; NAMESPACE_CHANGED
   */
  public static void checkWritable(NamespaceEntry namespace, String name, int expectedId) {
    if (!ClusterImage.isOwnName(namespace, name)) {
      throw new ByssusException(
          ErrorCode.NAMESPACE_READ_ONLY,
          "namespace '"
              + name
              + "' is maintained by a definition and is read-only: change the data at its"
              + " source, or write to another namespace");
    }
    if (Replacements.isReadOnly(namespace)) {
      throw new ByssusException(
          ErrorCode.NAMESPACE_READ_ONLY,
          "namespace '%s' is read-only, because its load has ended or it has been replaced; write to '%s'"
              .formatted(name, Replacements.name(namespace)));
    }
    if (Replacements.isFromFiles(namespace) && Replacements.isStaging(namespace)) {
      throw new ByssusException(
          ErrorCode.NAMESPACE_READ_ONLY,
          "namespace '%s' is being loaded from files, and accepts no writes".formatted(name));
    }
    ClusterImage.checkId(namespace, expectedId);
  }

  private NamespaceEntry find(String name) throws InterruptedException {
    if (!exists(name)) {
      throw map.get().namespaceNotFound(name);
    }
    return mapAwait
        .await(image -> image.namespace(name).isPresent(), PATIENCE)
        .flatMap(image -> image.namespace(name))
        .orElseThrow(
            () ->
                new ByssusException(
                    ErrorCode.CONTROL_PLANE_UNAVAILABLE,
                    "namespace '"
                        + name
                        + "' exists, but this dispatcher's copy of the cluster map does not include"
                        + " it yet; try again"));
  }

  /**
   * A namespace that is deleted by the map may have come back; while nobody can tell, it has not.
   */
  private boolean exists(String name) {
    try {
      return directory.exists(name, PATIENCE);
    } catch (ByssusException e) {
      if (map.get().deletedNamespace(name).isPresent()) {
        return false;
      }
      throw e;
    }
  }
}
