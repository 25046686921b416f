package io.byssus.dispatcher;

import io.byssus.clustermap.reads.CallDeadline;
import io.byssus.dispatcher.calls.LeaderCalls;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Permission;
import io.byssus.proto.access.v1.Level;
import io.byssus.proto.admin.v1.AdminServiceGrpc;
import io.byssus.proto.admin.v1.AdminServiceGrpc.AdminServiceBlockingStub;
import io.byssus.proto.admin.v1.AdminServiceGrpc.AdminServiceImplBase;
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
import io.byssus.proto.admin.v1.Namespace;
import io.byssus.proto.admin.v1.NamespaceSizes;
import io.byssus.proto.admin.v1.NamespaceState;
import io.byssus.proto.admin.v1.NamespaceUsage;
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
import io.byssus.proto.admin.v1.TopicReplication;
import io.byssus.proto.admin.v1.TopicReport;
import io.byssus.proto.admin.v1.UndeleteNamespaceByIdRequest;
import io.byssus.proto.admin.v1.UndeleteNamespaceByIdResponse;
import io.byssus.proto.admin.v1.UndeleteNamespaceRequest;
import io.byssus.proto.admin.v1.UndeleteNamespaceResponse;
import io.byssus.proto.admin.v1.UpdateNamespaceRequest;
import io.byssus.proto.admin.v1.UpdateNamespaceResponse;
import io.byssus.runtime.access.Caller;
import io.byssus.runtime.access.NamespaceIds;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The administration API, passed on to the control plane's leader and its answer passed back; only
 * what a namespace holds is asked of the servers. Each call blocks a thread.
 */
final class AdminService extends AdminServiceImplBase {
  private static final Duration LIMIT = LeaderCalls.LIMIT;

  /** Creating a log takes its time. */
  private static final Duration INIT_LIMIT = Duration.ofMinutes(1);

  /** What adding up sizes gets at the most, of what the caller's deadline leaves. */
  private static final Duration SIZES_LIMIT = Duration.ofSeconds(5);

  private final LeaderCalls leader;
  private final NamespaceIds namespaces;
  private final NamespaceSizer sizer;
  private final Supplier<Set<String>> eventTopics;

  AdminService(
      LeaderCalls leader,
      NamespaceIds namespaces,
      NamespaceSizer sizer,
      Supplier<Set<String>> eventTopics) {
    this.namespaces = namespaces;
    this.leader = leader;
    this.sizer = sizer;
    this.eventTopics = eventTopics;
  }

  @Override
  public void initCluster(InitClusterRequest request, StreamObserver<InitClusterResponse> caller) {
    caller.onNext(ask(INIT_LIMIT, stub -> stub.initCluster(request)));
    caller.onCompleted();
  }

  @Override
  public void describeCluster(
      DescribeClusterRequest request, StreamObserver<DescribeClusterResponse> caller) {
    passOn(AdminServiceBlockingStub::describeCluster, request, caller);
  }

  @Override
  public void createNamespace(
      CreateNamespaceRequest request, StreamObserver<CreateNamespaceResponse> caller) {
    passOn(AdminServiceBlockingStub::createNamespace, request, caller);
  }

  @Override
  public void updateNamespace(
      UpdateNamespaceRequest request, StreamObserver<UpdateNamespaceResponse> caller) {
    passOn(AdminServiceBlockingStub::updateNamespace, request, caller);
  }

  @Override
  public void deleteNamespace(
      DeleteNamespaceRequest request, StreamObserver<DeleteNamespaceResponse> caller) {
    passOn(AdminServiceBlockingStub::deleteNamespace, request, caller);
  }

  @Override
  public void undeleteNamespace(
      UndeleteNamespaceRequest request, StreamObserver<UndeleteNamespaceResponse> caller) {
    passOn(AdminServiceBlockingStub::undeleteNamespace, request, caller);
  }

  @Override
  public void undeleteNamespaceById(
      UndeleteNamespaceByIdRequest request, StreamObserver<UndeleteNamespaceByIdResponse> caller) {
    namespaces.require(Caller.current(), Level.MANAGE, request.getNamespaceId());
    passOn(AdminServiceBlockingStub::undeleteNamespaceById, request, caller);
  }

  @Override
  public void finishUpgrade(
      FinishUpgradeRequest request, StreamObserver<FinishUpgradeResponse> caller) {
    passOn(AdminServiceBlockingStub::finishUpgrade, request, caller);
  }

  @Override
  public void listNamespaces(
      ListNamespacesRequest request, StreamObserver<ListNamespacesResponse> caller) {
    Caller reader = Caller.current();
    CallDeadline deadline = CallDeadline.after(leader.limit(LIMIT), leader.nanoTime());
    var unfiltered =
        ListNamespacesRequest.newBuilder().setIncludeDeleted(request.getIncludeDeleted()).build();
    ListNamespacesResponse all = ask(LIMIT, stub -> stub.listNamespaces(unfiltered));
    List<Namespace> visible =
        reader.filter(all.getNamespacesList(), namespace -> toDescribe(reader, namespace));
    ListNamespacesResponse.Builder page = NamespacePage.of(visible, request);
    if (request.getWithUsage()) {
      List<Namespace> active =
          page.getNamespacesList().stream()
              .filter(namespace -> namespace.getState() == NamespaceState.ACTIVE)
              .toList();
      Map<Integer, NamespaceSizes> sizes =
          sizer.sizes(
              active.stream().map(Namespace::getNamespaceId).toList(),
              deadline.atMost(SIZES_LIMIT));
      active.forEach(
          each ->
              page.putUsage(each.getNamespaceId(), usage(each, sizes.get(each.getNamespaceId()))));
    }
    caller.onNext(page.build());
    caller.onCompleted();
  }

  private NamespaceUsage usage(Namespace namespace, NamespaceSizes sizes) {
    var usage = NamespaceUsage.newBuilder().setSizes(sizes);
    if (namespace.hasQuota()) {
      var request =
          GetQuotaUsageRequest.newBuilder().setNamespace(namespace.getSpec().getName()).build();
      try {
        GetQuotaUsageResponse used = ask(LIMIT, stub -> stub.getQuotaUsage(request));
        usage.setQuotaUsage(used);
      } catch (ByssusException e) {
        // A namespace that was deleted since the listing has no usage.
        if (e.code() != ErrorCode.NAMESPACE_NOT_FOUND) {
          throw e;
        }
      }
    }
    return usage.build();
  }

  /** A served namespace is visible under either of its names. */
  private static Permission toDescribe(Caller reader, Namespace namespace) {
    String name =
        namespace.getKeptFor().isEmpty() ? namespace.getSpec().getName() : namespace.getKeptFor();
    Permission own = Permission.namespace(Level.DESCRIBE, name);
    return namespace.getServedAs().isEmpty() || reader.may(own)
        ? own
        : Permission.namespace(Level.DESCRIBE, namespace.getServedAs());
  }

  @Override
  public void describeNamespace(
      DescribeNamespaceRequest request, StreamObserver<DescribeNamespaceResponse> caller) {
    CallDeadline deadline = CallDeadline.after(leader.limit(LIMIT), leader.nanoTime());
    DescribeNamespaceResponse answer = ask(LIMIT, stub -> stub.describeNamespace(request));
    int namespaceId = answer.getNamespace().getNamespaceId();
    caller.onNext(
        answer.toBuilder()
            .setSizes(sizer.sizes(namespaceId, deadline.atMost(SIZES_LIMIT)))
            .build());
    caller.onCompleted();
  }

  @Override
  public void listNodes(ListNodesRequest request, StreamObserver<ListNodesResponse> caller) {
    passOn(AdminServiceBlockingStub::listNodes, request, caller);
  }

  @Override
  public void listShards(ListShardsRequest request, StreamObserver<ListShardsResponse> caller) {
    passOn(AdminServiceBlockingStub::listShards, request, caller);
  }

  @Override
  public void getTraffic(GetTrafficRequest request, StreamObserver<GetTrafficResponse> caller) {
    passOn(AdminServiceBlockingStub::getTraffic, request, caller);
  }

  @Override
  public void moveShard(MoveShardRequest request, StreamObserver<MoveShardResponse> caller) {
    passOn(AdminServiceBlockingStub::moveShard, request, caller);
  }

  @Override
  public void drainNode(DrainNodeRequest request, StreamObserver<DrainNodeResponse> caller) {
    passOn(AdminServiceBlockingStub::drainNode, request, caller);
  }

  @Override
  public void planRebalance(
      PlanRebalanceRequest request, StreamObserver<PlanRebalanceResponse> caller) {
    passOn(AdminServiceBlockingStub::planRebalance, request, caller);
  }

  @Override
  public void rebalance(RebalanceRequest request, StreamObserver<RebalanceResponse> caller) {
    passOn(AdminServiceBlockingStub::rebalance, request, caller);
  }

  @Override
  public void setReplicas(SetReplicasRequest request, StreamObserver<SetReplicasResponse> caller) {
    passOn(AdminServiceBlockingStub::setReplicas, request, caller);
  }

  @Override
  public void setQuota(SetQuotaRequest request, StreamObserver<SetQuotaResponse> caller) {
    passOn(AdminServiceBlockingStub::setQuota, request, caller);
  }

  @Override
  public void getQuotaUsage(
      GetQuotaUsageRequest request, StreamObserver<GetQuotaUsageResponse> caller) {
    passOn(AdminServiceBlockingStub::getQuotaUsage, request, caller);
  }

  @Override
  public void checkTopics(CheckTopicsRequest request, StreamObserver<CheckTopicsResponse> caller) {
    TopicReport report = allTopics(request, leader.limit(LIMIT));
    List<TopicReplication> visible =
        Caller.current().filter(report.getTopicsList(), topic -> toDescribeTopic(topic.getTopic()));
    caller.onNext(
        CheckTopicsResponse.newBuilder()
            .setReport(report.toBuilder().clearTopics().addAllTopics(visible))
            .build());
    caller.onCompleted();
  }

  /** Checks the topics, including those that the caller may not describe. */
  TopicReport allTopics(CheckTopicsRequest request, Duration timeout) {
    CheckTopicsRequest.Builder extended = request.toBuilder();
    extended.getSelectionBuilder().addAllEventTopics(eventTopics.get());
    return leader
        .controlPlane()
        .call(timeout, to -> AdminServiceGrpc.newBlockingStub(to).checkTopics(extended.build()))
        .getReport();
  }

  /** A topic's name needs a permission, because it contains names of definitions and tables. */
  static Permission toDescribeTopic(String topic) {
    return new Permission(Level.DESCRIBE, "topic", topic);
  }

  @Override
  public void repairTopics(
      RepairTopicsRequest request, StreamObserver<RepairTopicsResponse> caller) {
    RepairTopicsRequest.Builder extended = request.toBuilder();
    extended.getSelectionBuilder().addAllEventTopics(eventTopics.get());
    passOn(AdminServiceBlockingStub::repairTopics, extended.build(), caller);
  }

  private <Q, T> void passOn(
      BiFunction<AdminServiceBlockingStub, Q, T> call, Q request, StreamObserver<T> caller) {
    caller.onNext(ask(LIMIT, stub -> call.apply(stub, request)));
    caller.onCompleted();
  }

  private <T> T ask(Duration limit, Function<AdminServiceBlockingStub, T> call) {
    return leader.call(limit, channel -> call.apply(AdminServiceGrpc.newBlockingStub(channel)));
  }
}
