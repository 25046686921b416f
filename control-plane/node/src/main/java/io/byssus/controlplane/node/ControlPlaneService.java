package io.byssus.controlplane.node;

import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.backups.BackupHost;
import io.byssus.controlplane.leader.Leadership;
import io.byssus.controlplane.leader.LeaseTable;
import io.byssus.controlplane.leader.ReplayerReport;
import io.byssus.controlplane.members.GroupRecovery;
import io.byssus.controlplane.members.ReleaseSurvey;
import io.byssus.controlplane.namespaces.QuotaLedger;
import io.byssus.controlplane.pools.PoolHost;
import io.byssus.controlplane.raft.HaltSwitch;
import io.byssus.controlplane.shards.ShardPlacement;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.Decision;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.ChangeNodeCommand;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.ControlPlaneServiceGrpc;
import io.byssus.proto.internal.v1.DeregisterNodeCommand;
import io.byssus.proto.internal.v1.DeregisterNodeRequest;
import io.byssus.proto.internal.v1.DeregisterNodeResponse;
import io.byssus.proto.internal.v1.DescribeReleaseRequest;
import io.byssus.proto.internal.v1.DescribeReleaseResponse;
import io.byssus.proto.internal.v1.FindSnapshotsRequest;
import io.byssus.proto.internal.v1.FindSnapshotsResponse;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.RegisterNodeCommand;
import io.byssus.proto.internal.v1.RegisterNodeRequest;
import io.byssus.proto.internal.v1.RegisterNodeResponse;
import io.byssus.proto.internal.v1.WatchRequest;
import io.byssus.proto.internal.v1.WatchResponse;
import io.byssus.runtime.membership.NodeLease;
import io.byssus.runtime.membership.WatchHub;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What nodes ask. Watching is served by every member, the rest by the leader. */
final class ControlPlaneService extends ControlPlaneServiceGrpc.ControlPlaneServiceImplBase {
  private static final Logger log = LoggerFactory.getLogger(ControlPlaneService.class);
  private static final Duration COMMIT_LIMIT = Duration.ofSeconds(5);

  private final Leadership leadership;
  private final LeaseTable leases;
  private final ShardPlacement placement;
  private final QuotaLedger quotas;
  private final TrafficHistory traffic;
  private final BackupHost backups;
  private final PoolHost pools;
  private final ReleaseSurvey releases;
  private final Duration lease;
  private final WatchHub watches;
  private final HaltSwitch halt;
  private final GroupRecovery recovery;
  private final LongSupplier nanos;

  ControlPlaneService(
      Leadership leadership,
      LeaseTable leases,
      ShardPlacement placement,
      QuotaLedger quotas,
      TrafficHistory traffic,
      BackupHost backups,
      PoolHost pools,
      ReleaseSurvey releases,
      Duration lease,
      WatchHub watches,
      HaltSwitch halt,
      GroupRecovery recovery,
      LongSupplier nanos) {
    this.leadership = leadership;
    this.leases = leases;
    this.placement = placement;
    this.quotas = quotas;
    this.traffic = traffic;
    this.backups = backups;
    this.pools = pools;
    this.releases = releases;
    this.lease = lease;
    this.watches = watches;
    this.halt = halt;
    this.recovery = recovery;
    this.nanos = nanos;
  }

  @Override
  public void registerNode(
      RegisterNodeRequest request, StreamObserver<RegisterNodeResponse> answer) {
    Node node = request.getNode();
    recovery.heard(node.getNodeId(), request.getHighestFormat(), 0);
    int format = leadership.require().format();
    if (Formats.reported(request.getHighestFormat()) < format) {
      throw ByssusException.invalid(
          "highest_format",
          "must be at least "
              + format
              + ", the storage format version that the cluster uses, got "
              + Formats.reported(request.getHighestFormat())
              + ": this node runs an older release; upgrade it");
    }
    ControlCommand command =
        leadership
            .command()
            .setRegisterNode(
                RegisterNodeCommand.newBuilder().setNode(node).setClusterId(request.getClusterId()))
            .build();
    if (leadership.foresee(command) instanceof Decision.Rejected rejected) {
      throw refusal(rejected.reason(), node.getNodeId());
    }
    // Before the commit: a node that is up in the map must not be found without its lease.
    leases.grant(node.getNodeId(), node.getInstanceId(), nanos.getAsLong());
    releases.reported(node.getNodeId(), node.getInstanceId(), request.getHighestFormat());
    long revision = leadership.submit(command, COMMIT_LIMIT).image().revision();
    log.info("Node registered: node={} address={}", node.getNodeId(), node.getAddress());
    answer.onNext(
        RegisterNodeResponse.newBuilder()
            .setLeaseMs(lease.toMillis())
            .setRevision(revision)
            .build());
    answer.onCompleted();
  }

  /**
   * A node id that is in use may only wait for the end of its own former life's lease. So the
   * caller is told what it needs to find out which it is.
   */
  private ByssusException refusal(ByssusException reason, String nodeId) {
    Optional<Node> holder = leadership.require().image().node(nodeId).filter(Node::getUp);
    if (reason.code() != ErrorCode.NODE_ID_IN_USE || holder.isEmpty()) {
      return reason;
    }
    LeaseTable.Standing lease = leases.standing(holder.get(), nanos.getAsLong());
    String leftMs = Long.toString(lease.left().toMillis());
    Map<String, String> metadata = new HashMap<>();
    metadata.put(NodeLease.LEFT_MS, leftMs);
    lease
        .sinceHeard()
        .ifPresent(ago -> metadata.put(NodeLease.HEARD_MS_AGO, Long.toString(ago.toMillis())));
    return new ByssusException(
        reason.code(),
        reason.getMessage()
            + "; the id becomes free in "
            + leftMs
            + " ms if that process sends no further heartbeat",
        List.of(),
        metadata,
        reason);
  }

  @Override
  public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> answer) {
    recovery.heard(
        request.getNodeId(), request.getHighestFormat(), request.getDefinitionsRevision());
    ClusterImage image = leadership.require().image();
    Node node =
        image
            .node(request.getNodeId())
            .filter(n -> n.getInstanceId().equals(request.getInstanceId()))
            // One that registered while the format was raised: its next registration is refused.
            .filter(n -> Formats.reported(request.getHighestFormat()) >= image.format())
            .orElseThrow(
                () ->
                    new ByssusException(
                        ErrorCode.NOT_FOUND_IN_CLUSTER,
                        "node "
                            + request.getNodeId()
                            + " is not registered with the control plane, or another process has"
                            + " registered with the same node id"));
    leases.grant(
        node.getNodeId(),
        node.getInstanceId(),
        nanos.getAsLong(),
        request.getMapRevision(),
        request.getReplicasList(),
        request.getKeptCopiesList(),
        new ReplayerReport(
            request.getDefinitionsRevision(),
            request.getGenerationsList(),
            request.getOperationsList()));
    releases.reported(node.getNodeId(), node.getInstanceId(), request.getHighestFormat());
    traffic.record(request);
    releases.reportedPorts(node.getNodeId(), request.getUnprotected());
    if (!node.getUp()) {
      log.info("Node rejoined: node={} address={}", node.getNodeId(), node.getAddress());
      leadership.submit(
          leadership
              .command()
              .setChangeNode(
                  ChangeNodeCommand.newBuilder()
                      .setNodeId(node.getNodeId())
                      .setInstanceId(node.getInstanceId())
                      .setUp(true))
              .build(),
          COMMIT_LIMIT);
    }
    HeartbeatResponse.Builder response =
        HeartbeatResponse.newBuilder()
            .setLeaseMs(lease.toMillis())
            .addAllSpareCopies(
                placement.spare(image, node.getNodeId(), request.getKeptCopiesList()))
            .addAllQuotaShares(
                quotas.exchange(
                    image, node.getNodeId(), request.getQuotaDemandsList(), nanos.getAsLong()));
    ControlPlaneState state = leadership.require();
    response.addAllOperations(state.operations().runningOn(node.getNodeId()));
    if (node.getRole() == NodeRole.REPLAYER) {
      response.setDefinitionsRevision(state.definitions().revision());
    } else if (node.getRole() == NodeRole.SERVER) {
      backups.exchange(state, request, response);
      pools.exchange(request, response);
    }
    answer.onNext(response.build());
    answer.onCompleted();
  }

  @Override
  public void deregisterNode(
      DeregisterNodeRequest request, StreamObserver<DeregisterNodeResponse> answer) {
    leadership.submit(
        leadership
            .command()
            .setDeregisterNode(
                DeregisterNodeCommand.newBuilder()
                    .setNodeId(request.getNodeId())
                    .setInstanceId(request.getInstanceId()))
            .build(),
        COMMIT_LIMIT);
    leases.end(request.getNodeId(), request.getInstanceId());
    log.info("Node left: node={}", request.getNodeId());
    answer.onNext(DeregisterNodeResponse.getDefaultInstance());
    answer.onCompleted();
  }

  @Override
  public void describeRelease(
      DescribeReleaseRequest request, StreamObserver<DescribeReleaseResponse> answer) {
    halt.check();
    answer.onNext(releases.describe());
    answer.onCompleted();
  }

  @Override
  public void findSnapshots(
      FindSnapshotsRequest request, StreamObserver<FindSnapshotsResponse> answer) {
    answer.onNext(backups.find(request));
    answer.onCompleted();
  }

  @Override
  public void watch(WatchRequest request, StreamObserver<WatchResponse> steps) {
    halt.check();
    recovery.refuseWatch();
    watches.watch(request, (ServerCallStreamObserver<WatchResponse>) steps);
  }
}
