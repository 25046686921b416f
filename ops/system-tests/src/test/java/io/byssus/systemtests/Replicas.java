package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.cluster.ReplicaComparison;
import io.byssus.cluster.ServerView;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Position;
import io.byssus.proto.admin.v1.ReplicaDescription;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.admin.v1.ShardDescription;
import io.byssus.proto.internal.v1.DumpReplicaResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.awaitility.Awaitility;

/** What the servers of a cluster hold, asked of them directly. */
public final class Replicas {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final int MAX_REPEATED_DUMPS = 10;

  private Replicas() {}

  /**
   * Waits until every replica of every shard is caught up, and compares those of each shard.
   *
   * @return how many records were found equal
   */
  public static long assertEqual(TestCluster cluster) {
    return assertEqual(cluster, shard -> true);
  }

  /** Like {@link #assertEqual(TestCluster)} for some shards. */
  static long assertEqual(TestCluster cluster, Predicate<ShardDescription> which) {
    ReplicaComparison comparison = new ReplicaComparison();
    for (ShardDescription shard : cluster.describeShards().stream().filter(which).toList()) {
      List<ReplicaDescription> replicas = shard.getReplicasList();
      try (ServerView one = view(cluster, replicas.get(0).getNodeId());
          ServerView other = view(cluster, replicas.get(1).getNodeId())) {
        one.awaitCaughtUp(Map.of(shard.getShard(), Position.NONE), LIMIT);
        other.awaitCaughtUp(Map.of(shard.getShard(), Position.NONE), LIMIT);
        List<DumpReplicaResponse> left = dump(one, shard, Position.NONE);
        List<DumpReplicaResponse> right = dump(other, shard, Position.NONE);
        // A replica that is caught up can be a second behind, and a tick can arrive between the
        // dumps. A difference at the same position is never retried.
        for (int i = 0; i < MAX_REPEATED_DUMPS && position(left) != position(right); i++) {
          long later = Position.later(position(left), position(right));
          left = dump(one, shard, later);
          right = dump(other, shard, later);
        }
        assertEquals(
            "",
            comparison.difference(left.iterator(), right.iterator()).orElse(""),
            "shard " + shard.getShard());
      }
    }
    return comparison.records();
  }

  private static List<DumpReplicaResponse> dump(
      ServerView server, ShardDescription shard, long atLeast) {
    List<DumpReplicaResponse> pieces = new ArrayList<>();
    server.dump(shard.getShard(), atLeast, LIMIT).forEachRemaining(pieces::add);
    return pieces;
  }

  private static long position(List<DumpReplicaResponse> dump) {
    return dump.get(0).getPosition();
  }

  /** How many records of a namespace all replicas hold together. */
  static long recordsOf(TestCluster cluster, int namespaceId) {
    long count = 0;
    for (ShardDescription shard : cluster.describeShards()) {
      for (ReplicaDescription replica : shard.getReplicasList()) {
        try (ServerView server = view(cluster, replica.getNodeId())) {
          for (var piece = server.dump(shard.getShard(), 0, LIMIT); piece.hasNext(); ) {
            count +=
                piece.next().getRecordsList().stream()
                    .filter(record -> record.getNamespaceId() == namespaceId)
                    .count();
          }
        }
      }
    }
    return count;
  }

  static ServerView view(TestCluster cluster, String server) {
    return new ServerView(
        cluster.processes().address(server), cluster.processes().security().admin(server));
  }

  /**
   * Waits until the control plane has heard that every replica of some shards has halted.
   *
   * @param reason the name that it must give, as a regular expression
   */
  static void awaitHalted(TestCluster cluster, Predicate<ShardDescription> which, String reason) {
    Awaitility.await("replicas halted: " + reason)
        .atMost(LIMIT)
        // It may still be starting.
        .ignoreExceptionsMatching(
            failure ->
                failure instanceof ByssusException error
                    && error.code() == ErrorCode.CONTROL_PLANE_UNAVAILABLE)
        .untilAsserted(
            () -> {
              List<ShardDescription> shards =
                  cluster.describeShards().stream().filter(which).toList();
              assertTrue(!shards.isEmpty(), "there are such shards");
              for (ShardDescription shard : shards) {
                for (ReplicaDescription replica : shard.getReplicasList()) {
                  assertEquals(ReplicaState.HALTED, replica.getState(), replica.toString());
                  assertTrue(
                      replica.getHaltReason().matches(reason + ": .*"), replica.getHaltReason());
                }
              }
            });
  }
}
