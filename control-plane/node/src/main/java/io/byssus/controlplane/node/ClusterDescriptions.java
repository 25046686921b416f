package io.byssus.controlplane.node;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Pools;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.log.SharedDiskTask;
import io.byssus.controlplane.members.GroupView;
import io.byssus.controlplane.members.ReleaseSurvey;
import io.byssus.controlplane.placement.NodeReports;
import io.byssus.controlplane.replayers.ListPage;
import io.byssus.controlplane.state.RequestChecks;
import io.byssus.model.ByssusException;
import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.DescribeClusterResponse;
import io.byssus.proto.admin.v1.ListNodesRequest;
import io.byssus.proto.admin.v1.ListNodesResponse;
import io.byssus.proto.admin.v1.ListShardsRequest;
import io.byssus.proto.admin.v1.ListShardsResponse;
import io.byssus.proto.admin.v1.NodeDescription;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.admin.v1.ReplicaDescription;
import io.byssus.proto.admin.v1.ShardDescription;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.GroupMember;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.ShardAssignment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** The leader's view of the cluster, as administrators are told it. */
final class ClusterDescriptions {
  private final GroupView view;
  private final Supplier<Set<String>> membersAlive;
  private final ReleaseSurvey survey;

  /**
   * Describes for the leader.
   *
   * @param membersAlive the ids of the members that the leader reaches
   */
  ClusterDescriptions(GroupView view, Supplier<Set<String>> membersAlive, ReleaseSurvey survey) {
    this.view = view;
    this.membersAlive = membersAlive;
    this.survey = survey;
  }

  DescribeClusterResponse cluster(ClusterImage image) {
    Cluster cluster = RequestChecks.initialised(image);
    return DescribeClusterResponse.newBuilder()
        .setClusterId(cluster.getClusterId())
        .setClusterName(cluster.getName())
        .setShardCount(cluster.getShardCount())
        .setReplicationFactor(image.replicasWanted())
        .setRevision(image.revision())
        .setLogReady(image.logReady())
        .setExpectedServers(cluster.getExpectedServers())
        .setPlaced(image.shards().size() == cluster.getShardCount())
        .setFormat(image.format())
        .setServingPool(Pools.serving(image))
        .setStandbyPool(cluster.getStandbyPool())
        .setHighestFormat(Formats.HIGHEST)
        .setLogReplicationFactor(cluster.getLogReplicationFactor())
        .build();
  }

  ListNodesResponse nodes(LeaderTerm term, ListNodesRequest request) {
    ClusterImage image = term.state().image();
    Map<String, Integer> replicas = new HashMap<>();
    for (ShardAssignment shard : image.shards()) {
      Pools.holders(shard).forEach(id -> replicas.merge(id, 1, Integer::sum));
    }
    List<NodeDescription> nodes = new ArrayList<>();
    for (Node node : image.nodes()) {
      HeartbeatRequest heartbeat =
          term.leases().heartbeat(node, term.nanos()).orElse(HeartbeatRequest.getDefaultInstance());
      NodeDescription.Builder described =
          NodeDescription.newBuilder()
              .setNodeId(node.getNodeId())
              .setRole(node.getRole())
              .setAddress(node.getAddress())
              .setUp(node.getUp())
              .setReplicas(replicas.getOrDefault(node.getNodeId(), 0))
              .putAllLabels(node.getLabelsMap())
              .setDraining(node.getDraining())
              .setPool(node.getRole() == NodeRole.SERVER ? Pools.of(node) : node.getPool())
              .setUnprotected(survey.isUnprotected(node))
              .addAllShardProblems(heartbeat.getShardProblemsList());
      if (heartbeat.hasDisk()) {
        described.setDisk(heartbeat.getDisk());
      }
      nodes.add(described.build());
    }
    Set<String> alive = membersAlive.get();
    for (GroupMember member : view.members()) {
      boolean leads = member.getId().equals(view.self().getId());
      NodeDescription.Builder described =
          NodeDescription.newBuilder()
              .setNodeId(member.getId())
              .setRole(NodeRole.CONTROL_PLANE)
              .setAddress(member.getAddress())
              .setUp(leads || alive.contains(member.getId()))
              .setLeader(leads)
              .setUnprotected(survey.isUnprotected(member));
      if (!described.getUp()) {
        survey.haltReason(member).ifPresent(described::setHaltReason);
      }
      survey.disk(member).ifPresent(described::setDisk);
      nodes.add(described.build());
    }
    nodes.sort(Comparator.comparing(NodeDescription::getNodeId));
    ListPage<NodeDescription> page =
        ListPage.of(
            nodes.stream()
                .filter(node -> node.getNodeId().compareTo(request.getPageToken()) > 0)
                .iterator(),
            request.getPageSize(),
            NodeDescription::getNodeId);
    return ListNodesResponse.newBuilder()
        .addAllNodes(page.items())
        .addAllSharedDisks(
            request.getPageToken().isEmpty() ? term.task(SharedDiskTask.class).disks() : List.of())
        .setNextPageToken(page.token())
        .build();
  }

  ListShardsResponse shards(LeaderTerm term, ListShardsRequest request) {
    ClusterImage image = term.state().image();
    NodeReports reports = term.reports();
    int last = lastShard(request.getPageToken());
    ListPage<ShardDescription> page =
        ListPage.of(
            image.shards().stream()
                .filter(shard -> shard.getShard() > last)
                .map(shard -> shard(image, shard, reports))
                .iterator(),
            request.getPageSize(),
            shard -> Integer.toString(shard.getShard()));
    return ListShardsResponse.newBuilder()
        .addAllShards(page.items())
        .setNextPageToken(page.token())
        .build();
  }

  private static int lastShard(String token) {
    try {
      return token.isEmpty() ? -1 : Integer.parseInt(token);
    } catch (NumberFormatException e) {
      throw ByssusException.invalid(
          "page_token", "is not a token from a shard listing; omit it to start from the beginning");
    }
  }

  private ShardDescription shard(ClusterImage image, ShardAssignment shard, NodeReports reports) {
    ShardDescription.Builder described =
        ShardDescription.newBuilder()
            .setShard(shard.getShard())
            .setIncarnation(shard.getIncarnation())
            .setEpoch(shard.getEpoch())
            .setFeedOwner(image.feedOwner(shard.getShard()).orElse(""));
    for (String nodeId : shard.getReplicasList()) {
      described.addReplicas(
          replica(image, nodeId, shard.getShard(), reports).toBuilder()
              .setLeaving(shard.getLeavingList().contains(nodeId)));
    }
    for (String nodeId : shard.getStandbyList()) {
      described.addStandby(
          replica(image, nodeId, shard.getShard(), reports).toBuilder()
              .setLeaving(shard.getStandbyLeavingList().contains(nodeId)));
    }
    if (shard.hasMismatch()) {
      described.setMismatch(shard.getMismatch());
    }
    return described.build();
  }

  /** A node that is down, or has not reported to this leader yet, leaves the state unspecified. */
  private ReplicaDescription replica(
      ClusterImage image, String nodeId, int shard, NodeReports reports) {
    ReplicaReport report =
        image
            .node(nodeId)
            .filter(Node::getUp)
            .flatMap(node -> reports.replica(node, shard))
            .orElse(ReplicaReport.getDefaultInstance());
    return ReplicaDescription.newBuilder()
        .setNodeId(nodeId)
        .setState(report.getState())
        .setHaltReason(report.getHaltReason())
        .setAppliedPosition(report.getAppliedPosition())
        .setLagRecords(report.getLagRecords())
        .setRecordsEstimate(report.getRecordsEstimate())
        .setDiskBytes(report.getDiskBytes())
        .build();
  }
}
