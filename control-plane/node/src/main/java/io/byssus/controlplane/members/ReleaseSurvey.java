package io.byssus.controlplane.members;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.clustermap.PeerCredentials;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.DiskUsage;
import io.byssus.proto.internal.v1.ControlPlaneServiceGrpc;
import io.byssus.proto.internal.v1.DescribeReleaseRequest;
import io.byssus.proto.internal.v1.DescribeReleaseResponse;
import io.byssus.proto.internal.v1.GroupMember;
import io.byssus.proto.internal.v1.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Which format each process of the cluster knows: the leader asks the other members, and nodes
 * report theirs with their heartbeats. One that has not been heard counts as of the previous
 * release. The same messages report which processes have unprotected ports, and the members' disks.
 */
public final class ReleaseSurvey implements AutoCloseable {
  private static final Duration ASK_LIMIT = Duration.ofSeconds(1);

  private final Map<String, ControlPlaneClient> clients = new ConcurrentHashMap<>();
  private final Map<String, Report> reports = new ConcurrentHashMap<>();
  private final Set<String> unprotectedNodes = ConcurrentHashMap.newKeySet();
  private final Set<String> unprotectedMembers = ConcurrentHashMap.newKeySet();
  private final Map<String, DiskUsage> memberDisks = new ConcurrentHashMap<>();
  private final Map<String, String> haltReasons = new ConcurrentHashMap<>();
  private final Supplier<DiskUsage> ownDisk;
  private final GroupView view;
  private final PeerCredentials credentials;

  private record Report(String instanceId, int format) {}

  /**
   * What is known of a process.
   *
   * @param id its node id
   * @param up whether it responds, or holds a lease
   * @param format the highest format that it knows; empty where it has not been heard
   */
  record Release(String id, boolean up, Optional<Integer> format) {
    int lowestFormat() {
      return format.orElse(Formats.OLDEST_RUNNING);
    }
  }

  public ReleaseSurvey(
      GroupView view,
      PeerCredentials credentials,
      boolean unprotected,
      Supplier<DiskUsage> ownDisk) {
    this.ownDisk = ownDisk;
    this.view = view;
    this.credentials = credentials;
    mark(unprotectedMembers, view.self().getId(), unprotected);
  }

  /** Keeps what a node reported. */
  public void reported(String nodeId, String instanceId, int format) {
    reports.put(nodeId, new Report(instanceId, Formats.reported(format)));
  }

  /** Records whether a node's heartbeat reported an unprotected port. */
  public void reportedPorts(String nodeId, boolean unprotected) {
    mark(unprotectedNodes, nodeId, unprotected);
  }

  public boolean isUnprotected(Node node) {
    return unprotectedNodes.contains(node.getNodeId());
  }

  /** As of the last call of {@link #releases}. */
  public boolean isUnprotected(GroupMember member) {
    return unprotectedMembers.contains(member.getId());
  }

  /** This member's disk now, or another's as of the last call of {@link #releases}. */
  public Optional<DiskUsage> disk(GroupMember member) {
    return member.getId().equals(view.self().getId())
        ? Optional.of(ownDisk.get())
        : Optional.ofNullable(memberDisks.get(member.getId()));
  }

  /** Why another member has halted, as of the last call of {@link #releases}. */
  public Optional<String> haltReason(GroupMember member) {
    return Optional.ofNullable(haltReasons.get(member.getId()));
  }

  /** This member's response to the others. */
  public DescribeReleaseResponse describe() {
    return DescribeReleaseResponse.newBuilder()
        .setHighestFormat(Formats.HIGHEST)
        .setUnprotected(isUnprotected(view.self()))
        .setDisk(ownDisk.get())
        .build();
  }

  private static <T> void mark(Set<T> marked, T element, boolean mark) {
    if (mark) {
      marked.add(element);
    } else {
      marked.remove(element);
    }
  }

  /** The highest format that a node knows, as last reported by this instance. */
  Optional<Integer> format(Node node) {
    return Optional.ofNullable(reports.get(node.getNodeId()))
        .filter(report -> report.instanceId().equals(node.getInstanceId()))
        .map(Report::format);
  }

  /**
   * Asks the other members, for a second each at the most, and looks at the nodes. One that is down
   * and holds no replica is left out: it has to register again, and is refused if it is too old.
   */
  List<Release> releases(ClusterImage image) {
    List<Release> releases = new ArrayList<>();
    List<GroupMember> others = view.others();
    for (GroupMember member : others) {
      Optional<Integer> format = ask(member);
      releases.add(new Release(member.getId(), format.isPresent(), format));
    }
    clients.forEach(
        (address, client) -> {
          if (others.stream().noneMatch(member -> member.getAddress().equals(address))) {
            clients.remove(address);
            client.close();
          }
        });
    reports.keySet().removeIf(nodeId -> image.node(nodeId).isEmpty());
    unprotectedNodes.retainAll(reports.keySet());
    for (Node node : image.nodes()) {
      if (node.getUp()) {
        releases.add(new Release(node.getNodeId(), true, format(node)));
      } else if (image.holdsReplicas(node.getNodeId())) {
        releases.add(new Release(node.getNodeId(), false, Optional.empty()));
      }
    }
    return releases;
  }

  /** The highest format that every process supports, with which a new cluster starts. */
  public int commonFormat(ClusterImage image) {
    return Math.max(Formats.OLDEST_RUNNING, lowest(releases(image)));
  }

  static int lowest(List<Release> releases) {
    return releases.stream().mapToInt(Release::lowestFormat).reduce(Formats.HIGHEST, Math::min);
  }

  private Optional<Integer> ask(GroupMember member) {
    try {
      DescribeReleaseResponse release =
          clients
              .computeIfAbsent(
                  member.getAddress(), to -> new ControlPlaneClient(List.of(to), credentials))
              .call(
                  ASK_LIMIT,
                  channel ->
                      ControlPlaneServiceGrpc.newBlockingStub(channel)
                          .describeRelease(DescribeReleaseRequest.getDefaultInstance()));
      haltReasons.remove(member.getId());
      mark(unprotectedMembers, member.getId(), release.getUnprotected());
      memberDisks.compute(
          member.getId(), (id, old) -> release.hasDisk() ? release.getDisk() : null);
      return Optional.of(Formats.reported(release.getHighestFormat()));
    } catch (ByssusException e) {
      memberDisks.remove(member.getId());
      haltReasons.compute(
          member.getId(),
          (id, old) ->
              e.getCause() instanceof ByssusException response
                  ? response.metadata().get(ControlPlaneClient.HALTED)
                  : null);
      // The first release lacks the method.
      return Optional.of(Formats.FIRST).filter(_ -> e.code() == ErrorCode.NOT_SUPPORTED);
    }
  }

  @Override
  public void close() {
    clients.values().forEach(ControlPlaneClient::close);
  }
}
