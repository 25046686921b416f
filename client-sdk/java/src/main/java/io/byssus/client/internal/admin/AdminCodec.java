package io.byssus.client.internal.admin;

import io.byssus.client.admin.CallerLimit;
import io.byssus.client.admin.ClusterDescription;
import io.byssus.client.admin.ClusterSettings;
import io.byssus.client.admin.DiskUsage;
import io.byssus.client.admin.NodeDescription;
import io.byssus.client.admin.NodeRole;
import io.byssus.client.admin.PoolDescription;
import io.byssus.client.admin.Quota;
import io.byssus.client.admin.QuotaUsage;
import io.byssus.client.admin.RebalancePlan;
import io.byssus.client.admin.ReplicaDescription;
import io.byssus.client.admin.ReplicaState;
import io.byssus.client.admin.ShardDescription;
import io.byssus.client.admin.TopicReport;
import io.byssus.model.Formats;
import io.byssus.model.Position;
import io.byssus.proto.admin.v1.CheckTopicsRequest;
import io.byssus.proto.admin.v1.DescribeClusterResponse;
import io.byssus.proto.admin.v1.GetQuotaUsageResponse;
import io.byssus.proto.admin.v1.InitClusterRequest;
import io.byssus.proto.admin.v1.PlanRebalanceResponse;
import io.byssus.proto.admin.v1.RepairTopicsRequest;
import io.byssus.proto.admin.v1.SetCallerLimitRequest;
import io.byssus.proto.admin.v1.SetQuotaRequest;
import io.byssus.proto.admin.v1.TopicSelection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Between the messages of the admin API and the values that users see. */
public final class AdminCodec {
  private AdminCodec() {}

  public static InitClusterRequest toProto(ClusterSettings settings) {
    return InitClusterRequest.newBuilder()
        .setClusterName(settings.name())
        .setShardCount(settings.shardCount())
        .setReplicationFactor(settings.replicationFactor())
        .setExpectedServers(settings.expectedServers())
        .setLogReplicationFactor(settings.logReplicationFactor())
        .setLimitLogReplicasToBrokers(settings.limitLogReplicasToBrokers())
        .build();
  }

  public static ClusterDescription cluster(DescribeClusterResponse cluster) {
    return new ClusterDescription(
        cluster.getClusterId(),
        cluster.getClusterName(),
        cluster.getShardCount(),
        cluster.getReplicationFactor(),
        cluster.getExpectedServers(),
        cluster.getRevision(),
        cluster.getLogReady(),
        cluster.getPlaced(),
        Formats.reported(cluster.getFormat()),
        Formats.reported(cluster.getHighestFormat()),
        cluster.getLogReplicationFactor());
  }

  public static NodeDescription node(io.byssus.proto.admin.v1.NodeDescription node) {
    return new NodeDescription(
        node.getNodeId(),
        role(node.getRole()),
        node.getAddress(),
        node.getUp(),
        node.getLeader(),
        node.getReplicas(),
        node.getLabelsMap(),
        node.getDraining(),
        node.getUnprotected(),
        node.hasDisk() ? Optional.of(disk(node.getDisk())) : Optional.empty());
  }

  private static DiskUsage disk(io.byssus.proto.admin.v1.DiskUsage disk) {
    return new DiskUsage(
        disk.getPath(),
        disk.getTotalBytes(),
        disk.getFreeBytes(),
        disk.hasFullInSeconds()
            ? Optional.of(Duration.ofSeconds(disk.getFullInSeconds()))
            : Optional.empty(),
        disk.hasWritableBytes() ? OptionalLong.of(disk.getWritableBytes()) : OptionalLong.empty(),
        disk.getError());
  }

  private static NodeRole role(io.byssus.proto.admin.v1.NodeRole role) {
    return switch (role) {
      case SERVER -> NodeRole.SERVER;
      case DISPATCHER -> NodeRole.DISPATCHER;
      case CONTROL_PLANE -> NodeRole.CONTROL_PLANE;
      case REPLAYER -> NodeRole.REPLAYER;
      case NODE_ROLE_UNSPECIFIED, UNRECOGNIZED -> NodeRole.UNKNOWN;
    };
  }

  public static ShardDescription shard(io.byssus.proto.admin.v1.ShardDescription shard) {
    return new ShardDescription(
        shard.getShard(),
        shard.getIncarnation(),
        shard.getEpoch(),
        shard.getFeedOwner(),
        shard.getReplicasList().stream().map(AdminCodec::replica).toList(),
        shard.getStandbyList().stream().map(AdminCodec::replica).toList(),
        shard.getMismatch().getServersList());
  }

  public static PoolDescription pool(io.byssus.proto.admin.v1.PoolDescription pool) {
    return new PoolDescription(
        pool.getName(),
        switch (pool.getRole()) {
          case POOL_SERVING -> PoolDescription.Role.SERVING;
          case POOL_STANDBY -> PoolDescription.Role.STANDBY;
          case POOL_UNUSED -> PoolDescription.Role.UNUSED;
          case POOL_ROLE_UNSPECIFIED, UNRECOGNIZED -> PoolDescription.Role.UNKNOWN;
        },
        pool.getServersList(),
        pool.getServersUp(),
        pool.getReadyShards(),
        pool.getShardCount());
  }

  private static ReplicaDescription replica(io.byssus.proto.admin.v1.ReplicaDescription replica) {
    long applied = replica.getAppliedPosition();
    return new ReplicaDescription(
        replica.getNodeId(),
        state(replica.getState()),
        replica.getHaltReason(),
        Position.incarnation(applied) == 0 ? Optional.empty() : Optional.of(Position.of(applied)),
        replica.getLagRecords(),
        replica.getRecordsEstimate(),
        replica.getDiskBytes(),
        replica.getLeaving());
  }

  public static RebalancePlan plan(PlanRebalanceResponse plan) {
    return new RebalancePlan(
        plan.getMovesList().stream()
            .map(
                move ->
                    new RebalancePlan.Move(move.getShard(), move.getFromNode(), move.getToNode()))
            .toList(),
        plan.getServersList().stream()
            .map(
                server ->
                    new RebalancePlan.Server(
                        server.getNodeId(), server.getReplicas(), server.getReplicasAfter()))
            .toList());
  }

  public static SetQuotaRequest quota(String namespace, Quota quota) {
    return SetQuotaRequest.newBuilder()
        .setNamespace(namespace)
        .setQuota(
            io.byssus.proto.admin.v1.Quota.newBuilder()
                .setUnitsPerSecond(quota.unitsPerSecond())
                .setCountOnly(quota.countOnly())
                .setStoredBytes(quota.storedBytes()))
        .build();
  }

  public static SetCallerLimitRequest callerLimit(String namespace, String caller, long units) {
    var request = SetCallerLimitRequest.newBuilder().setNamespace(namespace);
    request.getLimitBuilder().setCaller(caller).setUnitsPerSecond(units);
    return request.build();
  }

  public static List<CallerLimit> callerLimits(GetQuotaUsageResponse usage) {
    return usage.getCallerLimitsList().stream()
        .map(
            each ->
                new CallerLimit(
                    each.getLimit().getCaller(),
                    each.getLimit().getUnitsPerSecond(),
                    each.getAskedPerSecond(),
                    each.getTakenPerSecond()))
        .toList();
  }

  public static QuotaUsage usage(GetQuotaUsageResponse usage) {
    return new QuotaUsage(
        new Quota(
            usage.getQuota().getUnitsPerSecond(),
            usage.getQuota().getCountOnly(),
            usage.getQuota().getStoredBytes()),
        usage.getAskedPerSecond(),
        usage.getTakenPerSecond());
  }

  private static ReplicaState state(io.byssus.proto.admin.v1.ReplicaState state) {
    return switch (state) {
      case OPENING -> ReplicaState.OPENING;
      case CATCHING_UP -> ReplicaState.CATCHING_UP;
      case CAUGHT_UP -> ReplicaState.CAUGHT_UP;
      case HALTED -> ReplicaState.HALTED;
      case REPLICA_STATE_UNSPECIFIED, UNRECOGNIZED -> ReplicaState.UNKNOWN;
    };
  }

  /** Converts a topic report. */
  public static TopicReport topics(io.byssus.proto.admin.v1.TopicReport report) {
    return new TopicReport(
        report.getLogReplicationFactor(),
        report.getLogMinInsyncReplicas(),
        report.getTopicsList().stream()
            .map(
                t ->
                    new TopicReport.Topic(
                        t.getTopic(),
                        t.getReplicationFactor(),
                        t.getMinInsyncReplicas(),
                        t.getCopying()))
            .toList());
  }

  /** The request to check the cluster's topics and these. */
  public static CheckTopicsRequest checkTopics(List<String> others) {
    return CheckTopicsRequest.newBuilder()
        .setSelection(TopicSelection.newBuilder().addAllTopics(others))
        .build();
  }

  /** The request to repair the cluster's topics and these. */
  public static RepairTopicsRequest repairTopics(List<String> others) {
    return RepairTopicsRequest.newBuilder()
        .setSelection(TopicSelection.newBuilder().addAllTopics(others))
        .build();
  }
}
