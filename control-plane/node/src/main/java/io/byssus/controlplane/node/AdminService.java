package io.byssus.controlplane.node;

import io.byssus.controlplane.leader.LeaderTask;
import io.byssus.controlplane.leader.Leadership;
import io.byssus.controlplane.log.TopicAdmin;
import io.byssus.controlplane.members.ReleaseSurvey;
import io.byssus.controlplane.members.UpgradeTask;
import io.byssus.controlplane.namespaces.NamespaceAdmin;
import io.byssus.controlplane.namespaces.QuotaTask;
import io.byssus.controlplane.shards.PlacementAdmin;
import io.byssus.controlplane.traffic.NamespaceTrafficTask;
import io.byssus.controlplane.traffic.TrafficHistory;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.AdminServiceGrpc;
import io.byssus.proto.admin.v1.CheckTopicsRequest;
import io.byssus.proto.admin.v1.CheckTopicsResponse;
import io.byssus.proto.admin.v1.InitClusterRequest;
import io.byssus.proto.admin.v1.InitClusterResponse;
import io.byssus.proto.admin.v1.RepairTopicsRequest;
import io.byssus.proto.admin.v1.RepairTopicsResponse;
import io.byssus.proto.admin.v1.TopicReport;
import io.byssus.runtime.Rpcs;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.ServerServiceDefinition;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Administration. All of it is the leader's: who asks after a change must see it, and what nodes
 * report is known to the leader alone.
 */
final class AdminService implements BindableService {
  private static final Duration INIT_LIMIT = Duration.ofSeconds(60);
  // The reason must reach the caller before its deadline does.
  private static final Duration ANSWER_MARGIN = Duration.ofMillis(200);

  // Each holds a thread of the pool while it waits for the log.
  private static final int INIT_CALLS = 2;

  private final Leadership leadership;
  private final ClusterDescriptions descriptions;
  private final NamespaceAdmin namespaces;
  private final PlacementAdmin placement;
  private final TopicAdmin topics;
  private final ReleaseSurvey releases;
  private final Semaphore initCalls = new Semaphore(INIT_CALLS);

  AdminService(
      Leadership leadership,
      ClusterDescriptions descriptions,
      NamespaceAdmin namespaces,
      TopicAdmin topics,
      ReleaseSurvey releases) {
    this.leadership = leadership;
    this.descriptions = descriptions;
    this.namespaces = namespaces;
    this.placement = new PlacementAdmin(leadership);
    this.topics = topics;
    this.releases = releases;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(AdminServiceGrpc.getServiceDescriptor())
        .unary(AdminServiceGrpc.getInitClusterMethod(), this::initCluster)
        .unary(
            AdminServiceGrpc.getDescribeClusterMethod(),
            request -> descriptions.cluster(leadership.require().image()))
        .unary(AdminServiceGrpc.getCreateNamespaceMethod(), namespaces::create)
        .unary(AdminServiceGrpc.getUpdateNamespaceMethod(), namespaces::update)
        .unary(AdminServiceGrpc.getDeleteNamespaceMethod(), namespaces::delete)
        .unary(AdminServiceGrpc.getUndeleteNamespaceMethod(), namespaces::undelete)
        .unary(AdminServiceGrpc.getUndeleteNamespaceByIdMethod(), namespaces::undelete)
        .unary(AdminServiceGrpc.getDescribeNamespaceMethod(), namespaces::describe)
        .unary(AdminServiceGrpc.getListNamespacesMethod(), namespaces::list)
        .unary(
            AdminServiceGrpc.getListNodesMethod(),
            request -> descriptions.nodes(leadership.term(), request))
        .unary(
            AdminServiceGrpc.getListShardsMethod(),
            request -> descriptions.shards(leadership.term(), request))
        .unary(
            AdminServiceGrpc.getFinishUpgradeMethod(), request -> task(UpgradeTask.class).finish())
        .unary(AdminServiceGrpc.getMoveShardMethod(), placement::move)
        .unary(AdminServiceGrpc.getDrainNodeMethod(), placement::drain)
        .unary(AdminServiceGrpc.getPlanRebalanceMethod(), request -> placement.planned())
        .unary(AdminServiceGrpc.getRebalanceMethod(), request -> placement.rebalance())
        .unary(AdminServiceGrpc.getSetReplicasMethod(), placement::setReplicas)
        .unary(AdminServiceGrpc.getSetQuotaMethod(), request -> task(QuotaTask.class).set(request))
        .unary(
            AdminServiceGrpc.getSetCallerLimitMethod(),
            request -> task(QuotaTask.class).set(request))
        .unary(
            AdminServiceGrpc.getGetQuotaUsageMethod(),
            request -> task(QuotaTask.class).usage(request))
        .unary(
            AdminServiceGrpc.getGetTrafficMethod(), request -> task(TrafficHistory.class).samples())
        .unary(
            AdminServiceGrpc.getListNamespaceTrafficMethod(),
            request -> task(NamespaceTrafficTask.class).list(leadership.require().image()))
        .unary(
            AdminServiceGrpc.getGetNamespaceTrafficMethod(),
            request ->
                task(NamespaceTrafficTask.class)
                    .samples(leadership.require().image(), request.getNamespace()))
        .unary(
            AdminServiceGrpc.getListHotKeysMethod(),
            request ->
                task(NamespaceTrafficTask.class)
                    .hotKeys(leadership.require().image(), request.getNamespace()))
        .unary(AdminServiceGrpc.getCheckTopicsMethod(), this::checkTopics)
        .unary(AdminServiceGrpc.getRepairTopicsMethod(), this::repairTopics)
        .build();
  }

  private InitClusterResponse initCluster(InitClusterRequest request) {
    if (!initCalls.tryAcquire()) {
      throw new ByssusException(
          ErrorCode.OVERLOADED,
          INIT_CALLS
              + " init calls are already waiting for the log to be created; try again later");
    }
    try {
      return new ClusterInitializer(leadership.term(), releases).init(request, timeLeft());
    } finally {
      initCalls.release();
    }
  }

  private <T extends LeaderTask> T task(Class<T> type) {
    return leadership.term().task(type);
  }

  private static Duration timeLeft() {
    Deadline deadline = Context.current().getDeadline();
    if (deadline == null) {
      return INIT_LIMIT;
    }
    return Duration.ofNanos(deadline.timeRemaining(TimeUnit.NANOSECONDS)).minus(ANSWER_MARGIN);
  }

  private CheckTopicsResponse checkTopics(CheckTopicsRequest request) {
    TopicReport report = topics.check(request.getSelection(), timeLeft());
    return CheckTopicsResponse.newBuilder().setReport(report).build();
  }

  private RepairTopicsResponse repairTopics(RepairTopicsRequest request) {
    TopicReport report = topics.repair(request.getSelection(), timeLeft());
    return RepairTopicsResponse.newBuilder().setReport(report).build();
  }
}
