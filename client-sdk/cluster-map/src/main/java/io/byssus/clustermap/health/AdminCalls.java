package io.byssus.clustermap.health;

import io.byssus.clustermap.Pages;
import io.byssus.proto.admin.v1.AdminServiceGrpc;
import io.byssus.proto.admin.v1.ListNodesRequest;
import io.byssus.proto.admin.v1.ListNodesResponse;
import io.byssus.proto.admin.v1.ListShardsRequest;
import io.byssus.proto.admin.v1.ListShardsResponse;
import io.byssus.proto.admin.v1.NodeDescription;
import io.byssus.proto.admin.v1.ShardDescription;
import io.byssus.proto.admin.v1.SharedDisk;
import io.grpc.MethodDescriptor;
import java.util.List;

/** The admin service, as a dispatcher or the SDK reaches it. */
public interface AdminCalls {
  /** The page size of listings. */
  int PAGE_SIZE = 1_000;

  /** Makes a unary call. */
  <Q, R> R call(MethodDescriptor<Q, R> method, Q request);

  /** Reads all pages of the nodes. */
  default List<NodeDescription> nodes() {
    return Pages.items(
        ListNodesRequest.newBuilder().setPageSize(PAGE_SIZE).build(),
        request -> call(AdminServiceGrpc.getListNodesMethod(), request),
        ListNodesResponse::getNodesList);
  }

  /** Reads the disks of Kafka and of a directory store. */
  default List<SharedDisk> sharedDisks() {
    var request = ListNodesRequest.newBuilder().setPageSize(1).build();
    return call(AdminServiceGrpc.getListNodesMethod(), request).getSharedDisksList();
  }

  /** Reads all pages of the shards. */
  default List<ShardDescription> shards() {
    return Pages.items(
        ListShardsRequest.newBuilder().setPageSize(PAGE_SIZE).build(),
        request -> call(AdminServiceGrpc.getListShardsMethod(), request),
        ListShardsResponse::getShardsList);
  }
}
