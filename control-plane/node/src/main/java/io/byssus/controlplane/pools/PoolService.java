package io.byssus.controlplane.pools;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Pools;
import io.byssus.controlplane.backups.Leader;
import io.byssus.controlplane.backups.ShardProblems;
import io.byssus.controlplane.placement.NodeReports;
import io.byssus.controlplane.state.ComparisonRules;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.PoolReadiness;
import io.byssus.controlplane.state.PoolRules;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.AddPoolRequest;
import io.byssus.proto.admin.v1.AddPoolResponse;
import io.byssus.proto.admin.v1.CompareReplicasRequest;
import io.byssus.proto.admin.v1.CompareReplicasResponse;
import io.byssus.proto.admin.v1.CutOverRequest;
import io.byssus.proto.admin.v1.CutOverResponse;
import io.byssus.proto.admin.v1.ListPoolsRequest;
import io.byssus.proto.admin.v1.ListPoolsResponse;
import io.byssus.proto.admin.v1.PoolDescription;
import io.byssus.proto.admin.v1.PoolRole;
import io.byssus.proto.admin.v1.PoolServiceGrpc;
import io.byssus.proto.admin.v1.RebuildReplicaRequest;
import io.byssus.proto.admin.v1.RebuildReplicaResponse;
import io.byssus.proto.admin.v1.RetirePoolRequest;
import io.byssus.proto.admin.v1.RetirePoolResponse;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.PoolCommand;
import io.byssus.proto.operations.v1.Operation;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The public API for pools and comparisons. Only the leader serves it. */
final class PoolService extends PoolServiceGrpc.PoolServiceImplBase {
  private static final Logger log = LoggerFactory.getLogger(PoolService.class);

  private final Leader leader;

  PoolService(Leader leader) {
    this.leader = leader;
  }

  @Override
  public void listPools(ListPoolsRequest request, StreamObserver<ListPoolsResponse> out) {
    ControlPlaneState state = leader.required().get();
    PoolReadiness readiness = new PoolReadiness(state, leader.reports().get());
    ListPoolsResponse.Builder response = ListPoolsResponse.newBuilder();
    for (String pool : PoolRules.names(state.image())) {
      List<Node> servers = Pools.servers(state.image(), pool);
      response.addPools(
          PoolDescription.newBuilder()
              .setName(pool)
              .setRole(role(state.image(), pool))
              .addAllServers(servers.stream().map(Node::getNodeId).toList())
              .setServersUp((int) servers.stream().filter(Node::getUp).count())
              .setReadyShards(readiness.readyShards(pool))
              .setShardCount(state.image().cluster().map(Cluster::getShardCount).orElse(0)));
    }
    send(out, response.build());
  }

  private static PoolRole role(ClusterImage image, String pool) {
    if (pool.equals(Pools.serving(image))) {
      return PoolRole.POOL_SERVING;
    }
    return Pools.isStandby(image, pool) ? PoolRole.POOL_STANDBY : PoolRole.POOL_UNUSED;
  }

  @Override
  public synchronized void addPool(AddPoolRequest request, StreamObserver<AddPoolResponse> out) {
    submit(PoolCommand.newBuilder().setAdd(request.getPool()));
    log.info("Added the standby pool: pool={}", request.getPool());
    send(out, AddPoolResponse.getDefaultInstance());
  }

  /** Changes of roles are serialised, so that each check still holds when its command applies. */
  @Override
  public synchronized void cutOver(CutOverRequest request, StreamObserver<CutOverResponse> out) {
    ControlPlaneState state = leader.required().get();
    if (Pools.isStandby(state.image(), request.getPool())) {
      PoolReadiness readiness = readiness(state);
      Map<Integer, String> obstacles = readiness.againstCutOver(request.getForce());
      if (!obstacles.isEmpty()) {
        throw new ByssusException(
            ErrorCode.CLUSTER_NOT_READY,
            "pool %s is not ready to serve: %s. Try again when 'byssus admin status' has no finding about it%s"
                .formatted(
                    request.getPool(),
                    ShardProblems.text(obstacles),
                    readiness.againstCutOver(true).isEmpty()
                        ? ", or accept this with --force"
                        : ""));
      }
    }
    ClusterImage after = submit(PoolCommand.newBuilder().setCutOver(request.getPool())).image();
    log.info("Cut over: serving-pool={} force={}", request.getPool(), request.getForce());
    send(out, CutOverResponse.newBuilder().setStandbyPool(Pools.standby(after).orElse("")).build());
  }

  @Override
  public synchronized void retirePool(
      RetirePoolRequest request, StreamObserver<RetirePoolResponse> out) {
    ControlPlaneState state = leader.required().get();
    if (Pools.isStandby(state.image(), request.getPool())) {
      List<Integer> shards = readiness(state).againstRetiring();
      if (!shards.isEmpty()) {
        throw new ByssusException(
            ErrorCode.CLUSTER_NOT_READY,
            "the serving pool has no ready replica of %s, so pool %s may hold the only usable copy; 'byssus admin status' shows why"
                .formatted(ShardProblems.names(shards), request.getPool()));
      }
      List<Integer> disputed = readiness(state).disputed();
      if (!disputed.isEmpty() && !request.getForce()) {
        throw new ByssusException(
            ErrorCode.CLUSTER_NOT_READY,
            ("the replicas of %s differ without a majority, so pool %s may hold the only correct"
                    + " data; resolve the difference, or accept this with --force")
                .formatted(ShardProblems.names(disputed), request.getPool()));
      }
    }
    submit(PoolCommand.newBuilder().setRetire(request.getPool()));
    log.info("Retired a pool: pool={}", request.getPool());
    send(out, RetirePoolResponse.getDefaultInstance());
  }

  /** Callers retry the error, which lasts until every server has sent a new leader a heartbeat. */
  private PoolReadiness readiness(ControlPlaneState state) {
    NodeReports reports = leader.reports().get();
    if (!PoolHost.haveReported(state.image(), reports)) {
      throw new ByssusException(
          ErrorCode.CONTROL_PLANE_UNAVAILABLE,
          "a server has not reported to the control plane's leader yet; try again");
    }
    return new PoolReadiness(state, reports);
  }

  @Override
  public void compareReplicas(
      CompareReplicasRequest request, StreamObserver<CompareReplicasResponse> out) {
    ControlPlaneState after =
        submit(PoolCommand.newBuilder().setCompare(Formats.asOf(Formats.HIGHEST, request)));
    Operation operation =
        after.operations().running(ComparisonRules.operation(request)).orElseThrow();
    send(out, CompareReplicasResponse.newBuilder().setOperation(operation).build());
  }

  @Override
  public synchronized void rebuildReplica(
      RebuildReplicaRequest request, StreamObserver<RebuildReplicaResponse> out) {
    ControlPlaneState after =
        submit(PoolCommand.newBuilder().setRebuild(Formats.asOf(Formats.HIGHEST, request)));
    Operation operation =
        after.operations().running(ComparisonRules.operation(request)).orElseThrow();
    send(out, RebuildReplicaResponse.newBuilder().setOperation(operation).build());
  }

  private ControlPlaneState submit(PoolCommand.Builder command) {
    return leader.submit(ControlCommand.newBuilder().setPool(command));
  }

  private static <T> void send(StreamObserver<T> out, T response) {
    out.onNext(response);
    out.onCompleted();
  }
}
