package io.byssus.dispatcher.writes;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.replicas.ReplicaBoard;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.internal.v1.WatchReplicasResponse;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.proto.log.v1.Operation;
import io.byssus.proto.log.v1.Write;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** One dispatcher's check of disk space, for one shard on servers a and b with c as standby. */
final class DiskSeat {
  static final NamespaceRules RULES = NamespaceRules.newBuilder().setNamespaceId(7).build();
  static final ShardAssignment SHARD =
      ShardAssignment.newBuilder().addAllReplicas(List.of("a", "b")).addStandby("c").build();

  final ReplicaBoard board;
  final FullDisks disks;
  final FullNamespaces full;

  DiskSeat(int dispatchers, LongSupplier millis) {
    ClusterMap.Builder map =
        ClusterMap.newBuilder().setCluster(Cluster.newBuilder().setShardCount(1)).addShards(SHARD);
    for (String server : List.of("a", "b", "c")) {
      map.addNodes(Node.newBuilder().setNodeId(server).setRole(NodeRole.SERVER).setUp(true));
    }
    for (int i = 0; i < dispatchers; i++) {
      map.addNodes(Node.newBuilder().setNodeId("d" + i).setRole(NodeRole.DISPATCHER).setUp(true));
    }
    ClusterImage image = ClusterImage.of(map.build());
    LongSupplier nanos = () -> TimeUnit.MILLISECONDS.toNanos(millis.getAsLong());
    board = new ReplicaBoard(nanos);
    disks = new FullDisks(() -> image, board, nanos);
    board.onReport(disks::heard);
    full = new FullNamespaces(() -> image, id -> Optional.empty(), disks);
  }

  static Write put(int bytes) {
    ByteString value = ByteString.copyFrom(new byte[bytes]);
    return Write.newBuilder().addOperations(Operation.newBuilder().setPut(value)).build();
  }

  static WatchReplicasResponse.Builder report(String server) {
    return WatchReplicasResponse.newBuilder()
        .setNodeId(server)
        .addReplicas(ReplicaReport.newBuilder().setState(ReplicaState.CAUGHT_UP));
  }

  void hear(WatchReplicasResponse.Builder report) {
    board.heard(report.getNodeId(), report.build(), false);
  }
}
