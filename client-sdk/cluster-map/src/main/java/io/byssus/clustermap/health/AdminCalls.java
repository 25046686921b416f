package io.byssus.clustermap.health;

import io.byssus.proto.admin.v1.AdminServiceGrpc;
import io.byssus.proto.admin.v1.ListNodesRequest;
import io.byssus.proto.admin.v1.ListNodesResponse;
import io.byssus.proto.admin.v1.ListShardsRequest;
import io.byssus.proto.admin.v1.ListShardsResponse;
import io.byssus.proto.admin.v1.NodeDescription;
import io.byssus.proto.admin.v1.ShardDescription;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.List;

/** The admin service, as a dispatcher or the SDK reaches it. */
public interface AdminCalls {
  /** The page size of listings. */
  int PAGE_SIZE = 1_000;

  /** Makes a unary call. */
  <Q, R> R call(MethodDescriptor<Q, R> method, Q request);

  /** Reads all pages of the nodes. */
  default List<NodeDescription> nodes() {
    List<NodeDescription> all = new ArrayList<>();
    ListNodesRequest.Builder request = ListNodesRequest.newBuilder().setPageSize(PAGE_SIZE);
    do {
      ListNodesResponse page = call(AdminServiceGrpc.getListNodesMethod(), request.build());
      all.addAll(page.getNodesList());
      request.setPageToken(page.getNextPageToken());
    } while (!request.getPageToken().isEmpty());
    return all;
  }

  /** Reads all pages of the shards. */
  default List<ShardDescription> shards() {
    List<ShardDescription> all = new ArrayList<>();
    ListShardsRequest.Builder request = ListShardsRequest.newBuilder().setPageSize(PAGE_SIZE);
    do {
      ListShardsResponse page = call(AdminServiceGrpc.getListShardsMethod(), request.build());
      all.addAll(page.getShardsList());
      request.setPageToken(page.getNextPageToken());
    } while (!request.getPageToken().isEmpty());
    return all;
  }
}
