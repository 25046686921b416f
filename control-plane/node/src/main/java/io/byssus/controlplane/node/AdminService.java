package io.byssus.controlplane.node;

import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.leader.Leadership;
import io.byssus.controlplane.log.LogProvisioning;
import io.byssus.controlplane.log.TopicAdmin;
import io.byssus.controlplane.members.UpgradeLoop;
import io.byssus.controlplane.namespaces.NamespaceAdmin;
import io.byssus.controlplane.namespaces.QuotaAdmin;
import io.byssus.controlplane.raft.ReplicatedState;
import io.byssus.controlplane.shards.PlacementAdmin;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.AdminServiceGrpc;
import io.byssus.proto.admin.v1.CheckTopicsRequest;
import io.byssus.proto.admin.v1.CheckTopicsResponse;
import io.byssus.proto.admin.v1.CreateNamespaceRequest;
import io.byssus.proto.admin.v1.CreateNamespaceResponse;
import io.byssus.proto.admin.v1.DeleteNamespaceRequest;
import io.byssus.proto.admin.v1.DeleteNamespaceResponse;
import io.byssus.proto.admin.v1.DescribeClusterRequest;
import io.byssus.proto.admin.v1.DescribeClusterResponse;
import io.byssus.proto.admin.v1.DescribeNamespaceRequest;
import io.byssus.proto.admin.v1.DescribeNamespaceResponse;
import io.byssus.proto.admin.v1.DrainNodeRequest;
import io.byssus.proto.admin.v1.DrainNodeResponse;
import io.byssus.proto.admin.v1.FinishUpgradeRequest;
import io.byssus.proto.admin.v1.FinishUpgradeResponse;
import io.byssus.proto.admin.v1.GetQuotaUsageRequest;
import io.byssus.proto.admin.v1.GetQuotaUsageResponse;
import io.byssus.proto.admin.v1.GetTrafficRequest;
import io.byssus.proto.admin.v1.GetTrafficResponse;
import io.byssus.proto.admin.v1.InitClusterRequest;
import io.byssus.proto.admin.v1.InitClusterResponse;
import io.byssus.proto.admin.v1.ListNamespacesRequest;
import io.byssus.proto.admin.v1.ListNamespacesResponse;
import io.byssus.proto.admin.v1.ListNodesRequest;
import io.byssus.proto.admin.v1.ListNodesResponse;
import io.byssus.proto.admin.v1.ListShardsRequest;
import io.byssus.proto.admin.v1.ListShardsResponse;
import io.byssus.proto.admin.v1.MoveShardRequest;
import io.byssus.proto.admin.v1.MoveShardResponse;
import io.byssus.proto.admin.v1.PlanRebalanceRequest;
import io.byssus.proto.admin.v1.PlanRebalanceResponse;
import io.byssus.proto.admin.v1.RebalanceRequest;
import io.byssus.proto.admin.v1.RebalanceResponse;
import io.byssus.proto.admin.v1.RepairTopicsRequest;
import io.byssus.proto.admin.v1.RepairTopicsResponse;
import io.byssus.proto.admin.v1.SetQuotaRequest;
import io.byssus.proto.admin.v1.SetQuotaResponse;
import io.byssus.proto.admin.v1.SetReplicasRequest;
import io.byssus.proto.admin.v1.SetReplicasResponse;
import io.byssus.proto.admin.v1.TopicReport;
import io.byssus.proto.admin.v1.UndeleteNamespaceByIdRequest;
import io.byssus.proto.admin.v1.UndeleteNamespaceByIdResponse;
import io.byssus.proto.admin.v1.UndeleteNamespaceRequest;
import io.byssus.proto.admin.v1.UndeleteNamespaceResponse;
import io.byssus.proto.admin.v1.UpdateNamespaceRequest;
import io.byssus.proto.admin.v1.UpdateNamespaceResponse;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.InitClusterCommand;
import io.byssus.proto.internal.v1.MapChange;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Administration. All of it is the leader's: who asks after a change must see it, and what nodes
 * report is known to the leader alone.
 */
final class AdminService extends AdminServiceGrpc.AdminServiceImplBase {
  private static final Duration COMMIT_LIMIT = Duration.ofSeconds(5);
  private static final Duration INIT_LIMIT = Duration.ofSeconds(60);
  // The reason must reach the caller before its deadline does.
  private static final Duration ANSWER_MARGIN = Duration.ofMillis(200);
  private static final Duration LOOK_AGAIN = Duration.ofMillis(500);
  // Each holds a thread of the pool while it waits for the log.
  private static final int INIT_CALLS = 2;

  private final Leadership leadership;
  private final ReplicatedState state;
  private final LogProvisioning logProvisioning;
  private final ClusterDescriptions descriptions;
  private final NamespaceAdmin namespaces;
  private final PlacementAdmin placement;
  private final QuotaAdmin quotas;
  private final TopicAdmin topics;
  private final TrafficHistory traffic;
  private final UpgradeLoop upgrade;
  private final Supplier<UUID> ids;
  private final LongSupplier nanos;
  private final Semaphore initCalls = new Semaphore(INIT_CALLS);

  AdminService(
      Leadership leadership,
      ReplicatedState state,
      LogProvisioning logProvisioning,
      ClusterDescriptions descriptions,
      NamespaceAdmin namespaces,
      PlacementAdmin placement,
      QuotaAdmin quotas,
      TopicAdmin topics,
      TrafficHistory traffic,
      UpgradeLoop upgrade,
      Supplier<UUID> ids,
      LongSupplier nanos) {
    this.leadership = leadership;
    this.state = state;
    this.logProvisioning = logProvisioning;
    this.descriptions = descriptions;
    this.namespaces = namespaces;
    this.placement = placement;
    this.quotas = quotas;
    this.topics = topics;
    this.traffic = traffic;
    this.upgrade = upgrade;
    this.ids = ids;
    this.nanos = nanos;
  }

  @Override
  public void initCluster(InitClusterRequest request, StreamObserver<InitClusterResponse> answer) {
    if (!initCalls.tryAcquire()) {
      throw new ByssusException(
          ErrorCode.OVERLOADED,
          INIT_CALLS
              + " init calls are already waiting for the log to be created; try again later");
    }
    try {
      long end = nanos.getAsLong() + timeLeft().toNanos();
      ClusterImage image = leadership.require().image();
      if (request.getReplace() && image.cluster().isPresent() && image.namespaces().isEmpty()) {
        // It would come by itself, some seconds after all processes are up.
        upgrade.finish();
      }
      ControlCommand command = examined(request, end);
      long attempts = logProvisioning.attempts();
      leadership.submit(command, COMMIT_LIMIT);
      awaitLog(attempts, end);
    } finally {
      initCalls.release();
    }
    send(answer, InitClusterResponse.newBuilder().setClusterId(state.image().clusterId()).build());
  }

  private ControlCommand command(InitClusterRequest request) {
    return leadership
        .command()
        .setInitCluster(
            InitClusterCommand.newBuilder()
                .setClusterId(ids.get().toString())
                .setClusterName(request.getClusterName())
                .setShardCount(request.getShardCount())
                .setReplicationFactor(request.getReplicationFactor())
                .setExpectedServers(request.getExpectedServers())
                .setLogReplicationFactor(logReplicas(request))
                .setLogFormatVersion(upgrade.commonFormat())
                // Where there is none to be replaced, the command is one that any release reads.
                .setReplace(
                    request.getReplace() && leadership.require().image().cluster().isPresent()))
        .build();
  }

  /**
   * Where the number of the log's copies was left to the brokers, a repeat means that of the first
   * time, however many brokers there are by now.
   */
  private int logReplicas(InitClusterRequest request) {
    int wanted = request.getLogReplicationFactor();
    return leadership
        .require()
        .image()
        .cluster()
        .filter(present -> request.getLimitLogReplicasToBrokers() && !request.getReplace())
        .map(present -> Math.min(present.getLogReplicationFactor(), wanted))
        .orElse(wanted);
  }

  /**
   * The command with as many copies of the log as the brokers can hold. A cluster is made once: not
   * where its log could not be created or would be refused ever after.
   */
  private ControlCommand examined(InitClusterRequest request, long endNanos) {
    ControlCommand command = command(request);
    List<MapChange> changes = leadership.foresee(command).changes().map();
    if (changes.isEmpty()) {
      // Refused, or a repeat: the submission says which.
      return command;
    }
    try {
      int replicas =
          logProvisioning.examine(
              changes.get(0).getCluster(),
              request.getLimitLogReplicasToBrokers(),
              Duration.ofNanos(endNanos - nanos.getAsLong()));
      return command.toBuilder()
          .setInitCluster(command.getInitCluster().toBuilder().setLogReplicationFactor(replicas))
          .build();
    } catch (ByssusException e) {
      // Another call may have made the cluster meanwhile; then the log that is there is its own.
      ControlCommand repeat = command(request);
      if (!leadership.foresee(repeat).changes().isEmpty()) {
        throw e;
      }
      return repeat;
    } catch (InterruptedException e) {
      throw stopping(e);
    }
  }

  private static ByssusException stopping(InterruptedException e) {
    Thread.currentThread().interrupt();
    return new ByssusException(ErrorCode.SHUTTING_DOWN, "this member is stopping", e);
  }

  private static Duration timeLeft() {
    Deadline deadline = Context.current().getDeadline();
    if (deadline == null) {
      return INIT_LIMIT;
    }
    return Duration.ofNanos(deadline.timeRemaining(TimeUnit.NANOSECONDS)).minus(ANSWER_MARGIN);
  }

  private void awaitLog(long attemptsBefore, long endNanos) {
    while (!state.image().logReady()) {
      leadership.require();
      long attempts = logProvisioning.attempts();
      if (attempts > attemptsBefore) {
        logProvisioning
            .failure()
            .filter(failure -> failure.code() == ErrorCode.LOG_REFUSED)
            .ifPresent(
                failure -> {
                  throw failure;
                });
      }
      Duration left = Duration.ofNanos(endNanos - nanos.getAsLong());
      if (left.isNegative() || left.isZero()) {
        throw new ByssusException(
            ErrorCode.LOG_UNAVAILABLE,
            "the cluster is initialised, but its log is not ready yet: "
                + logProvisioning
                    .failure()
                    .map(Throwable::getMessage)
                    .orElse("creating it is taking longer than expected"));
      }
      try {
        logProvisioning.awaitAttempt(attempts, left.compareTo(LOOK_AGAIN) < 0 ? left : LOOK_AGAIN);
      } catch (InterruptedException e) {
        throw stopping(e);
      }
    }
  }

  @Override
  public void describeCluster(
      DescribeClusterRequest request, StreamObserver<DescribeClusterResponse> answer) {
    send(answer, descriptions.cluster(leadership.require().image()));
  }

  @Override
  public void createNamespace(
      CreateNamespaceRequest request, StreamObserver<CreateNamespaceResponse> answer) {
    send(answer, namespaces.create(request));
  }

  @Override
  public void updateNamespace(
      UpdateNamespaceRequest request, StreamObserver<UpdateNamespaceResponse> answer) {
    send(answer, namespaces.update(request));
  }

  @Override
  public void deleteNamespace(
      DeleteNamespaceRequest request, StreamObserver<DeleteNamespaceResponse> answer) {
    send(answer, namespaces.delete(request));
  }

  @Override
  public void undeleteNamespace(
      UndeleteNamespaceRequest request, StreamObserver<UndeleteNamespaceResponse> answer) {
    send(answer, namespaces.undelete(request));
  }

  @Override
  public void undeleteNamespaceById(
      UndeleteNamespaceByIdRequest request, StreamObserver<UndeleteNamespaceByIdResponse> answer) {
    send(answer, namespaces.undelete(request));
  }

  @Override
  public void describeNamespace(
      DescribeNamespaceRequest request, StreamObserver<DescribeNamespaceResponse> answer) {
    send(answer, namespaces.describe(request));
  }

  @Override
  public void listNamespaces(
      ListNamespacesRequest request, StreamObserver<ListNamespacesResponse> answer) {
    send(answer, namespaces.list(request));
  }

  @Override
  public void listNodes(ListNodesRequest request, StreamObserver<ListNodesResponse> answer) {
    send(answer, descriptions.nodes(leadership.require().image(), request));
  }

  @Override
  public void listShards(ListShardsRequest request, StreamObserver<ListShardsResponse> answer) {
    send(answer, descriptions.shards(leadership.require().image(), request, nanos.getAsLong()));
  }

  @Override
  public void finishUpgrade(
      FinishUpgradeRequest request, StreamObserver<FinishUpgradeResponse> answer) {
    send(answer, upgrade.finish());
  }

  @Override
  public void moveShard(MoveShardRequest request, StreamObserver<MoveShardResponse> answer) {
    send(answer, placement.move(request));
  }

  @Override
  public void drainNode(DrainNodeRequest request, StreamObserver<DrainNodeResponse> answer) {
    send(answer, placement.drain(request));
  }

  @Override
  public void planRebalance(
      PlanRebalanceRequest request, StreamObserver<PlanRebalanceResponse> answer) {
    send(answer, placement.planned());
  }

  @Override
  public void rebalance(RebalanceRequest request, StreamObserver<RebalanceResponse> answer) {
    send(answer, placement.rebalance());
  }

  @Override
  public void setReplicas(SetReplicasRequest request, StreamObserver<SetReplicasResponse> answer) {
    send(answer, placement.setReplicas(request));
  }

  @Override
  public void setQuota(SetQuotaRequest request, StreamObserver<SetQuotaResponse> answer) {
    send(answer, quotas.set(request));
  }

  @Override
  public void getQuotaUsage(
      GetQuotaUsageRequest request, StreamObserver<GetQuotaUsageResponse> answer) {
    send(answer, quotas.usage(request));
  }

  @Override
  public void getTraffic(GetTrafficRequest request, StreamObserver<GetTrafficResponse> answer) {
    leadership.require();
    send(answer, traffic.samples());
  }

  @Override
  public void checkTopics(CheckTopicsRequest request, StreamObserver<CheckTopicsResponse> answer) {
    TopicReport report = topics.check(request.getSelection(), timeLeft());
    send(answer, CheckTopicsResponse.newBuilder().setReport(report).build());
  }

  @Override
  public void repairTopics(
      RepairTopicsRequest request, StreamObserver<RepairTopicsResponse> answer) {
    TopicReport report = topics.repair(request.getSelection(), timeLeft());
    send(answer, RepairTopicsResponse.newBuilder().setReport(report).build());
  }

  private static <T> void send(StreamObserver<T> answer, T message) {
    answer.onNext(message);
    answer.onCompleted();
  }
}
