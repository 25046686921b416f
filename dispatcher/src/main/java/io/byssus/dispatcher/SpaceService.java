package io.byssus.dispatcher;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.replicas.Replica;
import io.byssus.clustermap.replicas.ServerCalls;
import io.byssus.dispatcher.calls.LeaderCalls;
import io.byssus.model.ByssusException;
import io.byssus.model.Permission;
import io.byssus.proto.access.v1.Level;
import io.byssus.proto.admin.v1.AdminServiceGrpc;
import io.byssus.proto.admin.v1.CompactRequest;
import io.byssus.proto.admin.v1.CompactResponse;
import io.byssus.proto.admin.v1.DescribeNamespaceRequest;
import io.byssus.proto.admin.v1.GetSpaceUsageRequest;
import io.byssus.proto.admin.v1.GetSpaceUsageResponse;
import io.byssus.proto.admin.v1.NamespaceSpace;
import io.byssus.proto.admin.v1.NamespaceUse;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.admin.v1.PurgeNamespacesRequest;
import io.byssus.proto.admin.v1.PurgeNamespacesResponse;
import io.byssus.proto.admin.v1.ServerSpace;
import io.byssus.proto.admin.v1.SpaceServiceGrpc;
import io.byssus.proto.internal.v1.CompactReplicasRequest;
import io.byssus.proto.internal.v1.MeasureSpaceRequest;
import io.byssus.proto.internal.v1.MeasureSpaceResponse;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.PurgeServiceGrpc;
import io.byssus.proto.internal.v1.ServerSpaceServiceGrpc;
import io.byssus.runtime.Rpcs;
import io.byssus.runtime.access.Caller;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Shows and frees disk space, by calls to the leader and to all servers. Each call blocks. */
record SpaceService(LeaderCalls leader, Supplier<ClusterImage> map, ServerCalls servers)
    implements BindableService {
  private static final int MAX_PURGED = 1_000;

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(SpaceServiceGrpc.getServiceDescriptor())
        .unary(SpaceServiceGrpc.getGetSpaceUsageMethod(), request -> usage())
        .unary(SpaceServiceGrpc.getPurgeNamespacesMethod(), this::purge)
        .unary(SpaceServiceGrpc.getCompactMethod(), this::compact)
        .build();
  }

  private List<NamespaceSpace> uses() {
    return leader
        .call(
            PurgeServiceGrpc.getListNamespaceUsesMethod(),
            GetSpaceUsageRequest.getDefaultInstance())
        .getNamespacesList();
  }

  private static Permission permission(Level level, NamespaceSpace namespace) {
    String type = namespace.getGeneration() == 0 ? Permission.NAMESPACE : namespace.getOwnerKind();
    return new Permission(level, type, namespace.getOwner());
  }

  private GetSpaceUsageResponse usage() {
    Caller caller = Caller.current();
    List<NamespaceSpace> visible = caller.filter(uses(), each -> permission(Level.DESCRIBE, each));
    Map<Integer, Long> bytes = new HashMap<>();
    Map<String, ServerSpace.Builder> measured = new TreeMap<>();
    askServers(
            ServerSpaceServiceGrpc.getMeasureSpaceMethod(),
            MeasureSpaceRequest.getDefaultInstance(),
            (String server, MeasureSpaceResponse answer) -> {
              measured.put(server, answer.getServer().toBuilder());
              answer.getNamespaceBytesMap().forEach((id, size) -> bytes.merge(id, size, Long::sum));
            })
        .forEach((server, why) -> measured.put(server, ServerSpace.newBuilder().setProblem(why)));
    GetSpaceUsageResponse.Builder usage = GetSpaceUsageResponse.newBuilder();
    usage.setComplete(measured.values().stream().allMatch(each -> each.getProblem().isEmpty()));
    visible.stream()
        .map(each -> each.toBuilder().setBytes(bytes.getOrDefault(each.getNamespaceId(), 0L)))
        .filter(each -> !isGone(each))
        .sorted(Comparator.comparingLong(NamespaceSpace.Builder::getBytes).reversed())
        .forEach(usage::addNamespaces);
    if (caller.may(Permission.cluster(Level.DESCRIBE))) {
      measured.forEach((server, space) -> usage.addServers(space.setNodeId(server)));
    }
    return usage.build();
  }

  private static boolean isGone(NamespaceSpace.Builder namespace) {
    return namespace.getUse() == NamespaceUse.USE_REMOVING
        && namespace.getObstacle().isEmpty()
        && namespace.getBytes() == 0;
  }

  private PurgeNamespacesResponse purge(PurgeNamespacesRequest request) {
    Caller caller = Caller.current().checkingEachRequest();
    int count = request.getNamespaceIdsCount();
    if (count < 1 || count > MAX_PURGED) {
      throw ByssusException.invalid(
          "namespace_ids", "must have 1 to " + MAX_PURGED + " ids, got " + count);
    }
    Map<Integer, Permission> needed = new HashMap<>();
    uses().forEach(each -> needed.put(each.getNamespaceId(), permission(Level.MANAGE, each)));
    for (int id : request.getNamespaceIdsList()) {
      // An unknown id could become any namespace, so only an administrator may use it.
      caller.requireUnnamed(
          needed.getOrDefault(id, Permission.MANAGE_CLUSTER),
          Permission.namespace(Level.MANAGE, "#" + Integer.toUnsignedString(id)).toString());
    }
    return leader.call(PurgeServiceGrpc.getPurgeMethod(), request);
  }

  private CompactResponse compact(CompactRequest request) {
    CompactReplicasRequest.Builder order = CompactReplicasRequest.newBuilder();
    if (!request.getNamespace().isEmpty()) {
      var describe = DescribeNamespaceRequest.newBuilder().setName(request.getNamespace()).build();
      var found = leader.call(AdminServiceGrpc.getDescribeNamespaceMethod(), describe);
      order.setNamespaceId(found.getNamespace().getNamespaceId());
    }
    var method = ServerSpaceServiceGrpc.getCompactReplicasMethod();
    return CompactResponse.newBuilder()
        .putAllSkippedServers(askServers(method, order.build(), (server, answer) -> {}))
        .build();
  }

  /** Calls all servers at once, and returns by id why some have not responded. */
  private <Q, R> Map<String, String> askServers(
      MethodDescriptor<Q, R> method, Q request, BiConsumer<String, R> responses) {
    // Half of the time, so that a silent server does not fail the whole call.
    long timeoutNanos = leader.limit(LeaderCalls.LIMIT).toNanos() / 2;
    Map<String, String> failed = new TreeMap<>();
    Map<String, CompletableFuture<R>> calls = new TreeMap<>();
    for (Node node : map.get().nodes()) {
      if (node.getRole() == NodeRole.SERVER && node.getUp()) {
        Replica server = new Replica(node.getNodeId(), node.getAddress());
        calls.put(node.getNodeId(), servers.ask(server, method, request, timeoutNanos));
      } else if (node.getRole() == NodeRole.SERVER) {
        failed.put(node.getNodeId(), "the server is down");
      }
    }
    calls.forEach(
        (server, call) -> {
          try {
            responses.accept(server, call.join());
          } catch (CompletionException e) {
            failed.put(server, String.valueOf(e.getCause().getMessage()));
          }
        });
    return failed;
  }
}
