package io.byssus.controlplane.pools;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Pools;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.leader.Leadership;
import io.byssus.controlplane.leader.ShardProblems;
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
import io.byssus.runtime.Rpcs;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The public API for pools and comparisons. Only the leader serves it. */
public final class PoolService implements BindableService {
  private static final Logger log = LoggerFactory.getLogger(PoolService.class);

  private final Leadership leadership;

  public PoolService(Leadership leadership) {
    this.leadership = leadership;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(PoolServiceGrpc.getServiceDescriptor())
        .unary(PoolServiceGrpc.getListPoolsMethod(), request -> listPools())
        .unary(PoolServiceGrpc.getAddPoolMethod(), this::addPool)
        .unary(PoolServiceGrpc.getCutOverMethod(), this::cutOver)
        .unary(PoolServiceGrpc.getRetirePoolMethod(), this::retirePool)
        .unary(PoolServiceGrpc.getCompareReplicasMethod(), this::compareReplicas)
        .unary(PoolServiceGrpc.getRebuildReplicaMethod(), this::rebuildReplica)
        .build();
  }

  private ListPoolsResponse listPools() {
    LeaderTerm term = leadership.term();
    ControlPlaneState state = term.state();
    PoolReadiness readiness = new PoolReadiness(state, term.reports());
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
    return response.build();
  }

  private static PoolRole role(ClusterImage image, String pool) {
    if (pool.equals(Pools.serving(image))) {
      return PoolRole.POOL_SERVING;
    }
    return Pools.isStandby(image, pool) ? PoolRole.POOL_STANDBY : PoolRole.POOL_UNUSED;
  }

  private synchronized AddPoolResponse addPool(AddPoolRequest request) {
    submit(leadership.term(), PoolCommand.newBuilder().setAdd(request.getPool()));
    log.info("Added the standby pool: pool={}", request.getPool());
    return AddPoolResponse.getDefaultInstance();
  }

  /** Changes of roles are serialised, so that each check still holds when its command applies. */
  private synchronized CutOverResponse cutOver(CutOverRequest request) {
    LeaderTerm term = leadership.term();
    ControlPlaneState state = term.state();
    if (Pools.isStandby(state.image(), request.getPool())) {
      PoolReadiness readiness = readiness(term, state);
      Map<Integer, String> obstacles = readiness.againstCutOver(request.getForce());
      if (!obstacles.isEmpty()) {
        throw new ByssusException(
            ErrorCode.CLUSTER_NOT_READY,
            "pool %s is not ready to serve: %s. Try again when 'byssus status' has no finding about it%s"
                .formatted(
                    request.getPool(),
                    ShardProblems.text(obstacles),
                    readiness.againstCutOver(true).isEmpty()
                        ? ", or accept this with --force"
                        : ""));
      }
    }
    ClusterImage after =
        submit(term, PoolCommand.newBuilder().setCutOver(request.getPool())).image();
    log.info("Cut over: serving-pool={} force={}", request.getPool(), request.getForce());
    return CutOverResponse.newBuilder().setStandbyPool(Pools.standby(after).orElse("")).build();
  }

  private synchronized RetirePoolResponse retirePool(RetirePoolRequest request) {
    LeaderTerm term = leadership.term();
    ControlPlaneState state = term.state();
    if (Pools.isStandby(state.image(), request.getPool())) {
      List<Integer> shards = readiness(term, state).againstRetiring();
      if (!shards.isEmpty()) {
        throw new ByssusException(
            ErrorCode.CLUSTER_NOT_READY,
            "the serving pool has no ready replica of %s, so pool %s may hold the only usable copy; 'byssus status' shows why"
                .formatted(ShardProblems.names(shards), request.getPool()));
      }
      List<Integer> disputed = readiness(term, state).disputed();
      if (!disputed.isEmpty() && !request.getForce()) {
        throw new ByssusException(
            ErrorCode.CLUSTER_NOT_READY,
            ("the replicas of %s differ without a majority, so pool %s may hold the only correct"
                    + " data; resolve the difference, or accept this with --force")
                .formatted(ShardProblems.names(disputed), request.getPool()));
      }
    }
    submit(term, PoolCommand.newBuilder().setRetire(request.getPool()));
    log.info("Retired a pool: pool={}", request.getPool());
    return RetirePoolResponse.getDefaultInstance();
  }

  /** Callers retry the error, which lasts until every server has sent a new leader a heartbeat. */
  private static PoolReadiness readiness(LeaderTerm term, ControlPlaneState state) {
    NodeReports reports = term.reports();
    if (!PoolTask.haveReported(state.image(), reports)) {
      throw new ByssusException(
          ErrorCode.CONTROL_PLANE_UNAVAILABLE,
          "a server has not reported to the control plane's leader yet; try again");
    }
    return new PoolReadiness(state, reports);
  }

  private CompareReplicasResponse compareReplicas(CompareReplicasRequest request) {
    ControlPlaneState after =
        submit(
            leadership.term(),
            PoolCommand.newBuilder().setCompare(Formats.asOf(Formats.HIGHEST, request)));
    Operation operation =
        after.operations().running(ComparisonRules.operation(request)).orElseThrow();
    return CompareReplicasResponse.newBuilder().setOperation(operation).build();
  }

  private synchronized RebuildReplicaResponse rebuildReplica(RebuildReplicaRequest request) {
    LeaderTerm term = leadership.term();
    int shard = request.getShard();
    String server = request.getNodeId();
    ControlPlaneState after =
        submit(
            term,
            term.task(RepairTask.class).isDamaged(shard, server)
                ? RepairTask.command(shard, server, false)
                : PoolCommand.newBuilder().setRebuild(Formats.asOf(Formats.HIGHEST, request)));
    Operation operation = ComparisonRules.runningRebuild(after, shard, server).orElseThrow();
    return RebuildReplicaResponse.newBuilder().setOperation(operation).build();
  }

  private static ControlPlaneState submit(LeaderTerm term, PoolCommand.Builder command) {
    return term.submit(ControlCommand.newBuilder().setPool(command));
  }
}
