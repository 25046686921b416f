package io.byssus.signals.service;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.ByteString;
import io.byssus.clustermap.ClusterImage;
import io.byssus.definitions.family.ResultAge;
import io.byssus.definitions.family.StoreReads;
import io.byssus.keys.RowKey;
import io.byssus.model.ErrorValue;
import io.byssus.model.ResultConditions;
import io.byssus.proto.kv.v1.Consistency;
import io.byssus.proto.kv.v1.GetRequest;
import io.byssus.proto.kv.v1.ReadOptions;
import io.byssus.proto.kv.v1.ResultCondition;
import io.byssus.proto.signals.v1.QueryRequest;
import io.byssus.signals.spec.SegmentSpec;
import io.byssus.signals.spec.SignalKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Marks the reads that depend on a row which could not be evaluated, although their own records
 * have no error value. Thread-safe.
 */
final class FailedRows {
  /** Without the cache, one shard would take part in every read of a definition. */
  private static final Duration MAX_AGE = Duration.ofMillis(100);

  private static final int MAX_NAMESPACES = 10_000;

  private final StoreReads reads;

  /** Whether there are unassigned rows, by a namespace's own name. */
  private final Cache<String, Boolean> unassigned =
      CacheBuilder.newBuilder().expireAfterWrite(MAX_AGE).maximumSize(MAX_NAMESPACES).build();

  FailedRows(StoreReads reads) {
    this.reads = reads;
  }

  /** The condition of a read that includes, or leaves out, a user whose membership is an error. */
  static ResultCondition unknownMember(String user) {
    return user.equals(SignalKey.UNASSIGNED)
        ? unassignedRows("the segment")
        : condition(
            ResultCondition.Code.INCOMPLETE,
            "the membership of '%s' is unknown, because a row could not be evaluated"
                .formatted(user));
  }

  private static ResultCondition unassignedRows(String definition) {
    return condition(
        ResultCondition.Code.INPUT_LOST,
        "every result of %s may lack a row whose 'by' or 'user' could not be evaluated"
            .formatted(definition));
  }

  private static ResultCondition condition(ResultCondition.Code code, String problem) {
    return ResultConditions.of(code, problem + "; 'byssus dead-letters' shows the row");
  }

  /**
   * Marks a read if the results in a namespace have the key {@link SignalKey#UNASSIGNED}. The
   * generation reports that too, but only some seconds later.
   */
  CompletableFuture<Void> checkUnassigned(
      String name, String namespace, ReadOptions options, ResultAge age) {
    Boolean known =
        options.getConsistency() == Consistency.LINEARIZABLE
            ? null
            : unassigned.getIfPresent(namespace);
    CompletableFuture<Boolean> found =
        known != null
            ? CompletableFuture.completedFuture(known)
            : isError(namespace, SignalKey.UNASSIGNED, options)
                .thenApply(
                    exists -> {
                      unassigned.put(namespace, exists);
                      return exists;
                    });
    return found.thenAccept(exists -> mark(exists, unassignedRows(name), age));
  }

  /** Checks the segments of a query. Their intervals count a failed row in its last known state. */
  CompletableFuture<Void> checkSegments(ClusterImage map, QueryRequest request, ResultAge age) {
    ReadOptions options = request.getOptions();
    List<CompletableFuture<Void>> checks = new ArrayList<>();
    for (String name : request.getNamesList()) {
      Optional<String> ofIntervals = members(map, SegmentSpec.members(name));
      members(map, name)
          .or(() -> ofIntervals)
          .ifPresent(members -> checks.add(checkUnassigned(name, members, options, age)));
      for (String user : ofIntervals.isPresent() ? request.getUsersList() : List.<String>of()) {
        checks.add(
            isError(ofIntervals.get(), user, options)
                .thenAccept(unknown -> mark(unknown, unknownMember(user), age)));
      }
    }
    return CompletableFuture.allOf(checks.toArray(CompletableFuture<?>[]::new));
  }

  private static void mark(boolean applies, ResultCondition condition, ResultAge age) {
    if (applies) {
      age.add(condition);
    }
  }

  /** The own name of a namespace, if it holds the members of a segment. */
  private static Optional<String> members(ClusterImage map, String name) {
    return map.namespace(name)
        .map(entry -> entry.getRules().getName())
        .filter(own -> own.startsWith(SegmentSpec.MEMBERS_PREFIX));
  }

  private CompletableFuture<Boolean> isError(String namespace, String key, ReadOptions options) {
    var get =
        GetRequest.newBuilder()
            .setNamespace(namespace)
            .setOptions(options.toBuilder().clearNamespaceId());
    get.getKeyBuilder()
        .setPartitionKey(ByteString.copyFromUtf8(RowKey.of(List.of(key, "")).partitionKey()));
    return reads
        .get(get.build())
        .thenApply(response -> ErrorValue.occursIn(response.getRecord().getValue()));
  }
}
