package io.byssus.client;

import io.byssus.client.admin.PoolDescription;
import io.byssus.client.internal.admin.AdminCodec;
import io.byssus.client.internal.admin.OperationCodec;
import io.byssus.client.operations.OperationDescription;
import io.byssus.proto.admin.v1.AddPoolRequest;
import io.byssus.proto.admin.v1.CompareReplicasRequest;
import io.byssus.proto.admin.v1.CutOverRequest;
import io.byssus.proto.admin.v1.ListPoolsRequest;
import io.byssus.proto.admin.v1.PoolServiceGrpc;
import io.byssus.proto.admin.v1.RebuildReplicaRequest;
import io.byssus.proto.admin.v1.RetirePoolRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Runs a standby pool of servers beside the serving one, and compares replicas. Every call can be
 * repeated.
 *
 * <pre>{@code
 * client.pools().add("green");
 * // When list() shows that every shard is ready:
 * OperationDescription compared = client.operations().await(client.pools().compare().id(), step -> {});
 * if (compared.state() == OperationState.SUCCEEDED && compared.progress().problems() == 0) {
 *   client.pools().cutOver("green", false);
 * }
 * }</pre>
 *
 * <p>Every method throws as those of {@link AdminClient} do. The code {@code NOT_FOUND_IN_CLUSTER}
 * means that no server is in the named pool, and {@code FORMAT_NOT_RAISED} that the cluster's
 * upgrade is not finished.
 */
public final class PoolsClient {
  private final ByssusClient client;
  private final Duration deadline;

  PoolsClient(ByssusClient client, Duration deadline) {
    this.client = client;
    this.deadline = deadline;
  }

  /** Lists the pools: the serving one, the standby one, then the others by name. */
  public List<PoolDescription> list() {
    var request = ListPoolsRequest.getDefaultInstance();
    var response = client.call(deadline, PoolServiceGrpc.getListPoolsMethod(), request);
    return response.getPoolsList().stream().map(AdminCodec::pool).toList();
  }

  /**
   * Makes a pool the standby pool. Its servers then build replicas of every shard.
   *
   * @throws InvalidRequestException if the pool serves, has fewer servers than the replication
   *     factor, or there is another standby pool
   */
  public void add(String pool) {
    var request = AddPoolRequest.newBuilder().setPool(pool).build();
    client.call(deadline, PoolServiceGrpc.getAddPoolMethod(), request);
  }

  /**
   * Makes the standby pool serve, and the serving pool the standby pool. Fails with code {@code
   * CLUSTER_NOT_READY} unless every shard is ready in the pool.
   *
   * @param force whether one replica per shard that follows the log is enough, even if it lags or
   *     differs from others without a majority
   * @return the standby pool after the call
   */
  public Optional<String> cutOver(String pool, boolean force) {
    var request = CutOverRequest.newBuilder().setPool(pool).setForce(force).build();
    var response = client.call(deadline, PoolServiceGrpc.getCutOverMethod(), request);
    return Optional.of(response.getStandbyPool()).filter(name -> !name.isEmpty());
  }

  /**
   * Removes all replicas from the standby pool, whose servers can then be stopped. Fails with code
   * {@code CLUSTER_NOT_READY} if a shard has no ready replica in the serving pool.
   *
   * @param force whether to proceed although its replicas differ from others without a majority
   * @throws InvalidRequestException if the pool serves
   */
  public void retire(String pool, boolean force) {
    var request = RetirePoolRequest.newBuilder().setPool(pool).setForce(force).build();
    client.call(deadline, PoolServiceGrpc.getRetirePoolMethod(), request);
  }

  /**
   * Starts to compare the replicas of every shard, in both pools. The operation's {@code problems}
   * counts the shards that differ. It fails if none differs and a replica could not be compared.
   */
  public OperationDescription compare() {
    return compare(CompareReplicasRequest.getDefaultInstance());
  }

  /** As {@link #compare()}, for one shard. */
  public OperationDescription compare(int shard) {
    return compare(CompareReplicasRequest.newBuilder().setShard(shard).build());
  }

  private OperationDescription compare(CompareReplicasRequest request) {
    return OperationCodec.operation(
        client.call(deadline, PoolServiceGrpc.getCompareReplicasMethod(), request).getOperation());
  }

  /**
   * Starts to replace a replica's data by a snapshot of another replica, or without an object store
   * by a replay of the log. The operation ends with a comparison of the shard.
   *
   * @throws InvalidRequestException if the server does not hold the shard, or holds the serving
   *     pool's only usable replica
   */
  public OperationDescription rebuildReplica(int shard, String server) {
    var request = RebuildReplicaRequest.newBuilder().setShard(shard).setNodeId(server).build();
    return OperationCodec.operation(
        client.call(deadline, PoolServiceGrpc.getRebuildReplicaMethod(), request).getOperation());
  }
}
