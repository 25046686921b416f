package io.byssus.dispatcher;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.reads.CallDeadline;
import io.byssus.clustermap.replicas.Replica;
import io.byssus.clustermap.replicas.ServerCalls;
import io.byssus.clustermap.replicas.ShardRouter;
import io.byssus.model.Position;
import io.byssus.proto.admin.v1.NamespaceSizes;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.NamespaceSize;
import io.byssus.proto.internal.v1.NamespaceSizesRequest;
import io.byssus.proto.internal.v1.NamespaceSizesResponse;
import io.byssus.proto.internal.v1.ShardServiceGrpc;
import io.byssus.runtime.Rpcs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds up how much a namespace holds: one replica of each shard is asked, a server once for all
 * shards that it answers for, many servers at a time. Shards that were not told of are asked for at
 * up to two other replicas, and then left out: the answer says how many were counted.
 */
final class NamespaceSizer {
  private static final Logger log = LoggerFactory.getLogger(NamespaceSizer.class);
  private static final int SERVERS_AT_ONCE = 16;
  private static final int REPLICAS_ASKED = 3;
  private static final Duration BYTES_LIMIT = Duration.ofSeconds(10);

  private final Supplier<ClusterImage> map;
  private final ShardRouter router;
  private final ServerCalls servers;

  NamespaceSizer(Supplier<ClusterImage> map, ShardRouter router, ServerCalls servers) {
    this.map = map;
    this.router = router;
    this.servers = servers;
  }

  /**
   * Returns the bytes that count against a namespace's quota, or empty if a shard did not report.
   * If they exceed the quota, every replica is asked to free the space of deleted records. Blocks.
   */
  Optional<Long> bytes(int namespaceId) {
    NamespaceSizes sizes = sizes(namespaceId, CallDeadline.after(BYTES_LIMIT, System::nanoTime));
    if (map.get().exceedsByteQuota(namespaceId, sizes.getDiskBytes())) {
      reclaim(namespaceId, sizes.getShardCount());
    }
    return sizes.getShardsCounted() == sizes.getShardCount()
        ? Optional.of(sizes.getDiskBytes())
        : Optional.empty();
  }

  /** Asks all replicas, because the next measurement may come from any of them. */
  private void reclaim(int namespaceId, int shardCount) {
    Map<Replica, List<Integer>> byServer = new LinkedHashMap<>();
    for (int shard = 0; shard < shardCount; shard++) {
      for (Replica replica : router.replicas(shard, Position.NONE)) {
        byServer.computeIfAbsent(replica, server -> new ArrayList<>()).add(shard);
      }
    }
    ask(
        NamespaceSizesRequest.newBuilder().setNamespaceId(namespaceId).setReclaim(true).build(),
        byServer,
        CallDeadline.after(BYTES_LIMIT, System::nanoTime),
        server -> {},
        size -> {});
  }

  /** The sizes, as far as they are told before the deadline; blocks. */
  NamespaceSizes sizes(int namespaceId, CallDeadline deadline) {
    return sizes(List.of(namespaceId), deadline).get(namespaceId);
  }

  /**
   * Measures namespaces one after another, to limit the load on servers. A server that fails is
   * skipped for the remaining namespaces, so that its timeouts do not use up the deadline.
   */
  Map<Integer, NamespaceSizes> sizes(List<Integer> namespaceIds, CallDeadline deadline) {
    Set<Replica> failed = ConcurrentHashMap.newKeySet();
    Map<Integer, NamespaceSizes> sizes = new TreeMap<>();
    namespaceIds.forEach(id -> sizes.put(id, measure(id, deadline, failed)));
    return sizes;
  }

  private NamespaceSizes measure(int namespaceId, CallDeadline deadline, Set<Replica> failed) {
    int shardCount = map.get().cluster().map(Cluster::getShardCount).orElse(0);
    NamespaceSizes.Builder sizes = NamespaceSizes.newBuilder().setShardCount(shardCount);
    // The best to ask first; the order is made once, so that each is asked once.
    Map<Integer, Iterator<Replica>> missing = new TreeMap<>();
    for (int shard = 0; shard < shardCount; shard++) {
      missing.put(
          shard,
          router.replicas(shard, Position.NONE).stream()
              .filter(each -> !failed.contains(each))
              .toList()
              .iterator());
    }
    for (int i = 0; i < REPLICAS_ASKED && !missing.isEmpty(); i++) {
      ask(
          NamespaceSizesRequest.newBuilder().setNamespaceId(namespaceId).build(),
          byServer(missing),
          deadline,
          failed::add,
          size -> {
            if (missing.remove(size.getShard()) != null) {
              sizes.setRecordsEstimate(sizes.getRecordsEstimate() + size.getRecordsEstimate());
              sizes.setDiskBytes(sizes.getDiskBytes() + size.getDiskBytes());
            }
          });
    }
    return sizes.setShardsCounted(shardCount - missing.size()).build();
  }

  /** The shards by the server to ask for them next. */
  private static Map<Replica, List<Integer>> byServer(Map<Integer, Iterator<Replica>> shards) {
    Map<Replica, List<Integer>> byServer = new LinkedHashMap<>();
    shards.forEach(
        (shard, replicas) -> {
          if (replicas.hasNext()) {
            byServer.computeIfAbsent(replicas.next(), server -> new ArrayList<>()).add(shard);
          }
        });
    return byServer;
  }

  private void ask(
      NamespaceSizesRequest request,
      Map<Replica, List<Integer>> byServer,
      CallDeadline deadline,
      Consumer<Replica> onFailure,
      Consumer<NamespaceSize> sizes) {
    List<Map.Entry<Replica, List<Integer>>> all = List.copyOf(byServer.entrySet());
    for (int from = 0; from < all.size() && !deadline.passed(); from += SERVERS_AT_ONCE) {
      long timeout = deadline.attemptNanos();
      List<CompletableFuture<NamespaceSizesResponse>> answers = new ArrayList<>();
      for (Map.Entry<Replica, List<Integer>> each :
          all.subList(from, Math.min(all.size(), from + SERVERS_AT_ONCE))) {
        NamespaceSizesRequest question = request.toBuilder().addAllShards(each.getValue()).build();
        answers.add(
            servers
                .ask(each.getKey(), ShardServiceGrpc.getNamespaceSizesMethod(), question, timeout)
                .exceptionally(
                    failure -> {
                      onFailure.accept(each.getKey());
                      return untold(each.getKey(), failure);
                    }));
      }
      for (CompletableFuture<NamespaceSizesResponse> answer : answers) {
        answer.join().getSizesList().forEach(sizes);
      }
    }
  }

  private static NamespaceSizesResponse untold(Replica server, Throwable failure) {
    log.info(
        "Failed to get namespace sizes from a server: server={} reason={}",
        server.nodeId(),
        Rpcs.causeOf(failure).getMessage());
    return NamespaceSizesResponse.getDefaultInstance();
  }
}
