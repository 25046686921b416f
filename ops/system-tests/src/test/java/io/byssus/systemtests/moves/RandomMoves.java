package io.byssus.systemtests.moves;

import io.byssus.client.ByssusClient;
import io.byssus.client.admin.ReplicaDescription;
import io.byssus.client.admin.ReplicaState;
import io.byssus.client.admin.ShardDescription;
import io.byssus.client.operations.OperationDescription;
import io.byssus.systemtests.Retryable;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import org.awaitility.Awaitility;

/** Moves random shards of a cluster with two replicas per shard. */
public final class RandomMoves {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private RandomMoves() {}

  /** Starts to move a shard that is not moving to one of the servers. */
  public static OperationDescription start(
      ByssusClient client, List<String> servers, RandomGenerator random) {
    List<ShardDescription> still =
        Awaitility.await("a shard is not moving")
            .atMost(TIMEOUT)
            .ignoreExceptionsMatching(Retryable::isTransient)
            .until(
                () -> client.admin().listShards().stream().filter(s -> !isMoving(s)).toList(),
                found -> !found.isEmpty());
    ShardDescription shard = still.get(random.nextInt(still.size()));
    List<String> holders = shard.replicas().stream().map(ReplicaDescription::nodeId).toList();
    List<String> others = servers.stream().filter(server -> !holders.contains(server)).toList();
    return client
        .admin()
        .moveShard(
            shard.shard(),
            holders.get(random.nextInt(holders.size())),
            others.get(random.nextInt(others.size())));
  }

  /** Whether a shard is not moving, and both its replicas are caught up. */
  static boolean isSettled(ShardDescription shard) {
    return !isMoving(shard)
        && shard.replicas().stream().allMatch(r -> r.state() == ReplicaState.CAUGHT_UP);
  }

  private static boolean isMoving(ShardDescription shard) {
    return shard.replicas().size() != 2
        || shard.replicas().stream().anyMatch(ReplicaDescription::leaving);
  }
}
