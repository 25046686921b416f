package io.byssus.server;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Replacements;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.ResultConditions;
import io.byssus.proto.admin.v1.NamespaceState;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.kv.v1.ResultCondition;
import io.byssus.runtime.PaidCalls;
import io.byssus.runtime.access.CallerName;
import io.byssus.runtime.quotas.QuotaGate;
import io.byssus.runtime.quotas.RequestCounter;
import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Lets reads of namespaces in use pass, and no others. A caller may know that a namespace has been
 * created or taken back before this server's map tells of it: such a read waits for the map, for a
 * second at the most.
 */
final class NamespaceGate {
  /** Reads that may wait for the map. */
  static final int MOST_WAITING = 1_024;

  private static final Duration PATIENCE = Duration.ofSeconds(1);

  private final Supplier<ClusterImage> map;
  private final QuotaGate quotas;
  private final ReadWaits waits;
  private final ResultTimes results;
  private final Map<CompletableFuture<Void>, Integer> waiting = new HashMap<>();
  private volatile Loaded loaded = new Loaded(-1, new BitSet());

  /** The namespaces that bulk loads have created, as of one revision of the map. */
  private record Loaded(long revision, BitSet ids) {}

  NamespaceGate(
      Supplier<ClusterImage> map, QuotaGate quotas, ReadWaits waits, ResultTimes results) {
    this.results = results;
    this.map = map;
    this.quotas = quotas;
    this.waits = waits;
  }

  /** Takes note that there is a newer map. */
  void mapChanged() {
    ClusterImage image = map.get();
    List<CompletableFuture<Void>> told = new ArrayList<>();
    synchronized (waiting) {
      waiting.forEach(
          (read, namespaceId) -> {
            if (!mayComeIntoUse(image, namespaceId)) {
              told.add(read);
            }
          });
      told.forEach(waiting::remove);
    }
    told.forEach(read -> read.complete(null));
  }

  /** Whether reads of a namespace pass without waiting, for the map or for their quota. */
  boolean isOpen(int namespaceId) {
    ClusterImage image = map.get();
    return image.isInUse(namespaceId)
        && !pays(image, namespaceId)
        && refusal(namespaceId).isEmpty();
  }

  /** A dispatcher refuses its own callers, except for the replayers that remove the values. */
  private Optional<ResultCondition> refusal(int namespaceId) {
    return results.refusal(namespaceId).filter(any -> !PaidCalls.current());
  }

  /** Fails with RESULT_HELD if the results in a namespace may contain hidden values. */
  void checkNotHidden(int namespaceId) {
    Optional<ResultCondition> refusal = results.refusal(namespaceId);
    if (refusal.isPresent()) {
      throw ResultConditions.refusedError(refusal.get());
    }
  }

  /**
   * Whether a replica holds a namespace completely, unlike one that is still applying its bulk
   * load. Call it after {@link #pass} or {@link #isOpen}, so that the map contains the namespace.
   */
  boolean isComplete(Replica replica, int namespaceId) {
    ClusterImage image = map.get();
    Loaded known = loaded;
    if (known.revision != image.revision()) {
      known = new Loaded(image.revision(), new BitSet());
      image.namespaces().stream()
          .filter(Replacements::isLoaded)
          .mapToInt(entry -> entry.getRules().getNamespaceId())
          .forEach(known.ids::set);
      loaded = known;
    }
    return !known.ids.get(namespaceId) || replica.loads.contains(namespaceId);
  }

  /** Returns the replica if it {@link #isComplete}, and otherwise fails with REPLICA_BEHIND. */
  Replica complete(Replica replica, int namespaceId) {
    if (!isComplete(replica, namespaceId)) {
      ReplicaReadiness.checkWhole(replica);
      throw new ByssusException(
          ErrorCode.REPLICA_BEHIND,
          "the replica of shard %d has not applied the end of the bulk load of namespace %d"
              .formatted(replica.shard(), namespaceId));
    }
    return replica;
  }

  /** As {@link #pass(int)}, for a read of one replica, which must be {@link #complete}. */
  CompletableFuture<Void> pass(Replica replica, int namespaceId) {
    return pass(namespaceId).thenRun(() -> complete(replica, namespaceId));
  }

  /** Whether the call at hand has to pay: a client's own, of a namespace with a quota. */
  private static boolean pays(ClusterImage image, int namespaceId) {
    return image.hasQuota(namespaceId) && !PaidCalls.current();
  }

  /**
   * Completes where the namespace is in use, and has quota left. Fails with NAMESPACE_NOT_FOUND,
   * RESULT_HELD or OVERLOADED.
   */
  CompletableFuture<Void> pass(int namespaceId) {
    Optional<ResultCondition> refusal = refusal(namespaceId);
    if (refusal.isPresent()) {
      return CompletableFuture.failedFuture(ResultConditions.refusedError(refusal.get()));
    }
    ClusterImage image = map.get();
    Deadline deadline = Context.current().getDeadline();
    long listens = deadline == null ? Long.MAX_VALUE : deadline.timeRemaining(TimeUnit.NANOSECONDS);
    if (!pays(image, namespaceId)) {
      return inUse(image, namespaceId);
    }
    NamespaceEntry namespace = image.namespace(namespaceId).orElseThrow();
    return quotas
        .enter(namespace, CallerName.current(), 1, listens)
        .thenRunAsync(() -> {}, Context.currentContextExecutor(waits.readers()));
  }

  /**
   * Charges the current call for the size of its response, beyond the unit that {@link #pass} has
   * charged. The caller's next request waits until that is paid.
   */
  <T extends MessageLite> CompletableFuture<T> charged(int namespaceId, CompletableFuture<T> read) {
    ClusterImage image = map.get();
    if (!pays(image, namespaceId)) {
      return read;
    }
    NamespaceEntry namespace = image.namespace(namespaceId).orElseThrow();
    String caller = CallerName.current();
    return read.thenApply(
        response -> {
          quotas.payMore(namespace, caller, QuotaGate.readUnits(response.getSerializedSize()) - 1);
          return response;
        });
  }

  /**
   * Makes a read. If it comes directly from a client, counts it and charges the size of its
   * response.
   */
  <T extends MessageLite> CompletableFuture<T> metered(
      int namespaceId, ByteString partitionKey, Supplier<CompletableFuture<T>> read) {
    return PaidCalls.current()
        ? read.get()
        : charged(
            namespaceId, requests().read(namespaceId, CallerName.current(), partitionKey, read));
  }

  /**
   * Like {@link #metered}, for a streamed scan. The result receives each chunk, and returns a
   * future that completes when the next chunk may be read.
   */
  Function<MessageLite, CompletableFuture<Void>> meteredScan(
      int namespaceId, ByteString partitionKey) {
    CompletableFuture<Void> free = CompletableFuture.completedFuture(null);
    if (PaidCalls.current()) {
      return chunk -> free;
    }
    String caller = CallerName.current();
    requests().scan(namespaceId, caller, partitionKey, false);
    return chunk -> {
      requests().scanned(namespaceId, caller, chunk.getSerializedSize());
      long units = QuotaGate.readUnits(chunk.getSerializedSize()) - 1;
      ClusterImage image = map.get();
      return units > 0 && image.hasQuota(namespaceId)
          ? quotas.goOn(image.namespace(namespaceId).orElseThrow(), caller, units)
          : free;
    };
  }

  RequestCounter requests() {
    return quotas.requests();
  }

  private CompletableFuture<Void> inUse(ClusterImage image, int namespaceId) {
    if (!mayComeIntoUse(image, namespaceId)) {
      return verdict(namespaceId, image.namespace(namespaceId));
    }
    return waits
        .until(waitForMap(namespaceId), PATIENCE)
        .thenCompose(told -> verdict(namespaceId, map.get().namespace(namespaceId)));
  }

  private static CompletableFuture<Void> verdict(int id, Optional<NamespaceEntry> entry) {
    return entry.isPresent() && ClusterImage.isActive(entry.get())
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.failedFuture(notInUse(id, entry));
  }

  /** Whether a later map may say so. Ids are given in rising order and stay in the map. */
  private static boolean mayComeIntoUse(ClusterImage image, int namespaceId) {
    Optional<NamespaceEntry> known = image.namespace(namespaceId);
    return known.isPresent()
        ? known.get().getState() == NamespaceState.DELETED
        : image.namespaces().stream()
            .allMatch(
                entry ->
                    Integer.compareUnsigned(entry.getRules().getNamespaceId(), namespaceId) < 0);
  }

  private Waiting<Void> waitForMap(int namespaceId) {
    CompletableFuture<Void> told = new CompletableFuture<>();
    synchronized (waiting) {
      if (waiting.size() >= MOST_WAITING) {
        return Waiting.failed(
            new ByssusException(
                ErrorCode.OVERLOADED,
                MOST_WAITING
                    + " reads of unknown namespaces are already waiting for the cluster map, which"
                    + " is the limit"));
      }
      waiting.put(told, namespaceId);
    }
    // The map may have come between.
    mapChanged();
    return new Waiting<>(
        told,
        () -> {
          synchronized (waiting) {
            waiting.remove(told);
          }
        },
        () -> notInUse(namespaceId, map.get().namespace(namespaceId)));
  }

  private static ByssusException notInUse(int namespaceId, Optional<NamespaceEntry> entry) {
    return new ByssusException(
        ErrorCode.NAMESPACE_NOT_FOUND,
        entry
            .map(known -> "namespace '" + known.getRules().getName() + "' is deleted")
            .orElseGet(
                () -> "there is no namespace with id " + Integer.toUnsignedString(namespaceId)));
  }
}
