package io.byssus.controlplane.node;

import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.backups.BackupTask;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.leader.Leadership;
import io.byssus.controlplane.leader.LeaseTable;
import io.byssus.controlplane.members.GroupRecovery;
import io.byssus.controlplane.members.ReleaseSurvey;
import io.byssus.controlplane.raft.HaltSwitch;
import io.byssus.controlplane.state.Decision;
import io.byssus.controlplane.state.RequestChecks;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.proto.internal.v1.ChangeNodeCommand;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.ControlPlaneServiceGrpc;
import io.byssus.proto.internal.v1.DeregisterNodeCommand;
import io.byssus.proto.internal.v1.DeregisterNodeRequest;
import io.byssus.proto.internal.v1.DeregisterNodeResponse;
import io.byssus.proto.internal.v1.DescribeReleaseResponse;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.RegisterNodeCommand;
import io.byssus.proto.internal.v1.RegisterNodeRequest;
import io.byssus.proto.internal.v1.RegisterNodeResponse;
import io.byssus.proto.internal.v1.WatchRequest;
import io.byssus.proto.internal.v1.WatchResponse;
import io.byssus.runtime.Rpcs;
import io.byssus.runtime.membership.NodeLease;
import io.byssus.runtime.membership.WatchHub;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What nodes ask. Watching is served by every member, the rest by the leader. */
final class ControlPlaneService implements BindableService {
  private static final Logger log = LoggerFactory.getLogger(ControlPlaneService.class);

  private final Leadership leadership;
  private final ReleaseSurvey releases;
  private final Duration lease;
  private final WatchHub watches;
  private final HaltSwitch halt;
  private final GroupRecovery recovery;

  ControlPlaneService(
      Leadership leadership,
      ReleaseSurvey releases,
      Duration lease,
      WatchHub watches,
      HaltSwitch halt,
      GroupRecovery recovery) {
    this.leadership = leadership;
    this.releases = releases;
    this.lease = lease;
    this.watches = watches;
    this.halt = halt;
    this.recovery = recovery;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(ControlPlaneServiceGrpc.getServiceDescriptor())
        .unary(ControlPlaneServiceGrpc.getRegisterNodeMethod(), this::registerNode)
        .unary(ControlPlaneServiceGrpc.getHeartbeatMethod(), this::heartbeat)
        .unary(ControlPlaneServiceGrpc.getDeregisterNodeMethod(), this::deregisterNode)
        .unary(ControlPlaneServiceGrpc.getDescribeReleaseMethod(), request -> describeRelease())
        .unary(
            ControlPlaneServiceGrpc.getFindSnapshotsMethod(),
            request -> leadership.term().task(BackupTask.class).find(request))
        .serverStream(ControlPlaneServiceGrpc.getWatchMethod(), this::watch)
        .build();
  }

  private RegisterNodeResponse registerNode(RegisterNodeRequest request) {
    Node node = request.getNode();
    recovery.heard(node.getNodeId(), 0);
    LeaderTerm term = leadership.term();
    int format = term.state().format();
    if (Formats.reported(request.getHighestFormat()) < format) {
      throw ByssusException.invalid(
          "highest_format",
          "must be at least "
              + format
              + ", the storage format version that the cluster uses, got "
              + Formats.reported(request.getHighestFormat())
              + ": this node runs an older release; upgrade it");
    }
    ControlCommand.Builder command =
        ControlCommand.newBuilder()
            .setRegisterNode(
                RegisterNodeCommand.newBuilder()
                    .setNode(node)
                    .setClusterId(request.getClusterId()));
    if (term.foresee(command) instanceof Decision.Rejected rejected) {
      throw refusal(term, rejected.reason(), node.getNodeId());
    }
    // Before the commit: a node that is up in the map must not be found without its lease.
    term.leases().grant(node.getNodeId(), node.getInstanceId(), term.nanos());
    releases.reported(node.getNodeId(), node.getInstanceId(), request.getHighestFormat());
    long revision = term.submit(command).image().revision();
    log.info("Node registered: node={} address={}", node.getNodeId(), node.getAddress());
    return RegisterNodeResponse.newBuilder()
        .setLeaseMs(lease.toMillis())
        .setRevision(revision)
        .build();
  }

  /**
   * A node id that is in use may only wait for the end of its own former life's lease. So the
   * caller is told what it needs to find out which it is.
   */
  private static ByssusException refusal(LeaderTerm term, ByssusException reason, String nodeId) {
    Optional<Node> holder = term.state().image().node(nodeId).filter(Node::getUp);
    if (reason.code() != ErrorCode.NODE_ID_IN_USE || holder.isEmpty()) {
      return reason;
    }
    LeaseTable.Standing lease = term.leases().standing(holder.get(), term.nanos());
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

  private HeartbeatResponse heartbeat(HeartbeatRequest request) {
    recovery.heard(request.getNodeId(), request.getDefinitionsRevision());
    LeaderTerm term = leadership.term();
    ClusterImage image = term.state().image();
    Node node =
        image
            .node(request.getNodeId())
            .filter(n -> n.getInstanceId().equals(request.getInstanceId()))
            // One that registered while the format was raised: its next registration is refused.
            .filter(n -> Formats.reported(request.getHighestFormat()) >= image.format())
            .orElseThrow(() -> RequestChecks.notRegistered(request.getNodeId()));
    term.leases().grant(request, term.nanos());
    releases.reported(node.getNodeId(), node.getInstanceId(), request.getHighestFormat());
    releases.reportedPorts(node.getNodeId(), request.getUnprotected());
    if (!node.getUp()) {
      log.info("Node rejoined: node={} address={}", node.getNodeId(), node.getAddress());
      term.submit(
          ControlCommand.newBuilder()
              .setChangeNode(
                  ChangeNodeCommand.newBuilder()
                      .setNodeId(node.getNodeId())
                      .setInstanceId(node.getInstanceId())
                      .setUp(true)));
    }
    HeartbeatResponse.Builder response =
        HeartbeatResponse.newBuilder().setLeaseMs(lease.toMillis());
    term.heartbeat(node, request, response);
    return response.build();
  }

  private DeregisterNodeResponse deregisterNode(DeregisterNodeRequest request) {
    LeaderTerm term = leadership.term();
    term.submit(
        ControlCommand.newBuilder()
            .setDeregisterNode(
                DeregisterNodeCommand.newBuilder()
                    .setNodeId(request.getNodeId())
                    .setInstanceId(request.getInstanceId())));
    term.leases().end(request.getNodeId(), request.getInstanceId());
    log.info("Node left: node={}", request.getNodeId());
    return DeregisterNodeResponse.getDefaultInstance();
  }

  private DescribeReleaseResponse describeRelease() {
    halt.check();
    return releases.describe();
  }

  private void watch(WatchRequest request, ServerCallStreamObserver<WatchResponse> steps) {
    halt.check();
    recovery.refuseWatch();
    watches.watch(request, steps);
  }
}
