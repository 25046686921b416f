package io.byssus.clustermap.health;

import io.byssus.model.ByssusException;
import io.byssus.proto.admin.v1.AdminServiceGrpc;
import io.byssus.proto.admin.v1.BackupFinding;
import io.byssus.proto.admin.v1.CheckHealthResponse;
import io.byssus.proto.admin.v1.DescribeClusterRequest;
import io.byssus.proto.admin.v1.DescribeClusterResponse;
import io.byssus.proto.admin.v1.GetBackupStatusResponse;
import io.byssus.proto.admin.v1.HealthFinding;
import io.byssus.proto.admin.v1.NodeDescription;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.admin.v1.ReplicaDescription;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.admin.v1.Severity;
import io.byssus.proto.admin.v1.ShardDescription;
import io.byssus.proto.admin.v1.TopicReplication;
import io.byssus.proto.admin.v1.TopicReport;
import io.byssus.proto.definitions.v1.Definition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds a cluster's problems, most severe first, and their remedies. */
public final class ClusterHealth {
  private static final int MAX_NAMED = 5;

  private final DescribeClusterResponse cluster;
  private final List<NodeDescription> nodes;
  private final List<ShardDescription> shards;
  private final List<HealthFinding> findings = new ArrayList<>();

  private ClusterHealth(
      DescribeClusterResponse cluster, List<NodeDescription> nodes, List<ShardDescription> shards) {
    this.cluster = cluster;
    this.nodes = nodes;
    this.shards = shards;
  }

  /**
   * Checks a cluster. A {@link ByssusException} from a supplier becomes a note.
   *
   * @param topics is called only if the log is ready
   * @param mayDescribeTopic other topics are counted, but not named
   * @param definitions those that the caller may not describe have no name
   */
  public static CheckHealthResponse check(
      AdminCalls admin,
      Supplier<TopicReport> topics,
      Predicate<String> mayDescribeTopic,
      Supplier<GetBackupStatusResponse> backups,
      Supplier<List<Definition>> definitions) {
    DescribeClusterResponse cluster =
        admin.call(
            AdminServiceGrpc.getDescribeClusterMethod(),
            DescribeClusterRequest.getDefaultInstance());
    ClusterHealth health = new ClusterHealth(cluster, admin.nodes(), admin.shards());
    health.checkInitialisation();
    health.findings.addAll(WriteHealth.check(health.nodes));
    health.findings.addAll(DiskHealth.check(cluster, health.nodes, health.shards));
    health.findings.addAll(DiskHealth.checkShared(admin.sharedDisks()));
    health.checkMembers();
    health.checkNodes();
    health.checkShards();
    health.findings.addAll(PoolHealth.check(cluster, health.nodes, health.shards));
    if (cluster.getLogReady()) {
      health.checkTopics(topics, mayDescribeTopic);
      health.findings.addAll(DefinitionHealth.check(definitions));
    }
    health.checkUpgrade();
    health.checkPorts();
    CheckHealthResponse.Builder response = CheckHealthResponse.newBuilder();
    health.checkBackups(backups).ifPresent(response::setBackups);
    health.findings.sort(Comparator.comparing(HealthFinding::getSeverity));
    return response
        .addAllFindings(health.findings)
        .setHealthy(health.findings.stream().allMatch(each -> each.getSeverity() == Severity.NOTE))
        .build();
  }

  private void found(Severity severity, String problem, String remedy) {
    findings.add(finding(severity, problem, remedy));
  }

  static HealthFinding finding(Severity severity, String problem, String remedy) {
    return HealthFinding.newBuilder()
        .setSeverity(severity)
        .setProblem(problem)
        .setRemedy(remedy)
        .build();
  }

  private void checkInitialisation() {
    if (!cluster.getLogReady()) {
      found(
          Severity.FAULT,
          "the log is not ready, so writes are refused",
          "check that Kafka is up; the control-plane leader logs what it is waiting for");
    } else if (!cluster.getPlaced()) {
      found(
          Severity.FAULT,
          "the shards are not assigned to servers yet: "
              + up(NodeRole.SERVER)
              + " of the "
              + cluster.getExpectedServers()
              + " expected servers are up",
          "start the missing servers");
    }
  }

  private void checkMembers() {
    for (NodeDescription node : nodes) {
      if (!node.getHaltReason().isEmpty()) {
        found(
            Severity.FAULT,
            node.getNodeId() + " of the control plane has halted: " + node.getHaltReason(),
            "see docs/operations/disks.md for a disk, and docs/details/recover.md otherwise");
      }
    }
    long members = nodes.stream().filter(node -> node.getRole() == NodeRole.CONTROL_PLANE).count();
    long up = up(NodeRole.CONTROL_PLANE);
    if (up < members) {
      List<NodeDescription> down = down(NodeRole.CONTROL_PLANE);
      boolean last = up - 1 <= members / 2;
      found(
          last ? Severity.RISK : Severity.NOTE,
          names(down)
              + " of the control plane is down"
              + (last
                  ? "; if one more member fails, namespaces cannot be created and replicas cannot"
                      + " be moved"
                  : ""),
          down.stream().noneMatch(node -> node.getHaltReason().isEmpty())
              ? "remove the cause of the halt"
              : "restart the member with its existing data directory; if that is lost, replace the"
                  + " member with 'byssus admin members'");
    } else if (members > 0 && members % 2 == 0) {
      found(
          members == 2 ? Severity.RISK : Severity.NOTE,
          "the control plane has %d members, and stops if %d of them %s"
              .formatted(members, members / 2, members == 2 ? "fails" : "fail"),
          "add a member with 'byssus admin members add'");
    }
  }

  private void checkNodes() {
    for (NodeRole role : List.of(NodeRole.SERVER, NodeRole.DISPATCHER, NodeRole.REPLAYER)) {
      List<NodeDescription> down = down(role);
      if (!down.isEmpty()) {
        found(
            Severity.RISK,
            role.name().toLowerCase(Locale.ROOT) + " down: " + names(down),
            role == NodeRole.SERVER
                ? "start it again; if it stays down, its replicas are rebuilt on other servers"
                : "start it again");
      }
    }
    List<NodeDescription> stuck =
        serving().filter(node -> node.getDraining() && node.getReplicas() > 0).toList();
    long taking =
        serving()
            .filter(
                node -> node.getRole() == NodeRole.SERVER && node.getUp() && !node.getDraining())
            .count();
    if (!stuck.isEmpty() && taking < cluster.getReplicationFactor()) {
      found(
          Severity.NOTE,
          names(stuck)
              + " cannot be drained: each shard needs "
              + count(cluster.getReplicationFactor(), "server")
              + ", but only "
              + taking
              + " can receive replicas",
          "start another server, or undo a drain: 'byssus admin drain --undo "
              + stuck.get(0).getNodeId()
              + "'");
    }
    List<NodeDescription> empty =
        nodes.stream().filter(node -> node.getDraining() && node.getReplicas() == 0).toList();
    if (!empty.isEmpty()) {
      found(
          Severity.NOTE,
          names(empty) + " is drained and receives no replicas",
          "stop it, or undo the drain: 'byssus admin drain --undo "
              + empty.get(0).getNodeId()
              + "'");
    }
  }

  private void checkShards() {
    Map<String, List<Integer>> halted = new TreeMap<>();
    Map<String, String> advice = new TreeMap<>();
    for (ShardDescription shard : shards) {
      for (ReplicaDescription replica : shard.getReplicasList()) {
        if (replica.getState() == ReplicaState.HALTED) {
          String reason = replica.getHaltReason().lines().findFirst().orElse("");
          String where = replica.getNodeId() + ": " + reason;
          halted.computeIfAbsent(where, key -> new ArrayList<>()).add(shard.getShard());
          advice.put(where, HaltAdvice.of(reason));
        }
      }
    }
    halted.forEach(
        (where, numbers) ->
            found(Severity.FAULT, shown(numbers) + " halted on " + where, advice.get(where)));
    shards(
        Severity.FAULT,
        shard -> shard.getReplicasList().stream().noneMatch(ClusterHealth::follows),
        "has no replica that is applying the log: reads are stale or refused",
        "start its servers, or recover its halted replicas; 'byssus admin shards' lists them");
    shards(
        Severity.RISK,
        shard -> {
          long ready = shard.getReplicasList().stream().filter(ClusterHealth::caughtUp).count();
          return ready < cluster.getReplicationFactor()
              && shard.getReplicasList().stream().anyMatch(ClusterHealth::follows);
        },
        cluster.getReplicationFactor() == 1
            ? "has no replica that is caught up"
            : "has fewer than " + cluster.getReplicationFactor() + " replicas that are caught up",
        "wait for them to catch up ('byssus admin shards' shows the lag); start"
            + " servers that are down");
    shards(
        Severity.NOTE,
        shard -> shard.getReplicasList().stream().anyMatch(ReplicaDescription::getLeaving),
        "is moving to another server",
        "'byssus operations list --running' shows who requested it");
  }

  private void shards(
      Severity severity, Predicate<ShardDescription> which, String what, String next) {
    List<Integer> numbers = shards.stream().filter(which).map(ShardDescription::getShard).toList();
    if (!numbers.isEmpty()) {
      String said =
          numbers.size() == 1
              ? what
              : what.replaceFirst("^has ", "have ").replaceFirst("^is ", "are ");
      found(severity, shown(numbers) + " " + said, next);
    }
  }

  private void checkTopics(Supplier<TopicReport> topics, Predicate<String> mayDescribe) {
    TopicReport report;
    try {
      report = topics.get();
    } catch (ByssusException e) {
      found(
          Severity.NOTE,
          "the replication of the Kafka topics was not checked: " + e.getMessage(),
          "check that Kafka is up; 'byssus admin repair-topics --dry-run' repeats this check"
              + " with a longer timeout");
      return;
    }
    List<String> names =
        report.getTopicsList().stream()
            .map(TopicReplication::getTopic)
            .filter(mayDescribe)
            .toList();
    int hidden = report.getTopicsCount() - names.size();
    if (report.getTopicsCount() > 0) {
      found(
          Severity.RISK,
          count(report.getTopicsCount(), "Kafka topic")
              + " with less replication than the log (which has "
              + replication(report.getLogReplicationFactor(), report.getLogMinInsyncReplicas())
              + "): "
              + listed(names)
              + (hidden == 0
                  ? ""
                  : (names.isEmpty() ? "" : ", and ") + hidden + " that you may not describe"),
          "run 'byssus admin repair-topics' to raise their replication, or add --dry-run to list"
              + " them");
    }
  }

  /** The log's replication in words. */
  public static String replication(int factor, int minInsyncReplicas) {
    return "replication factor " + factor + " and min.insync.replicas " + minInsyncReplicas;
  }

  private Optional<GetBackupStatusResponse> checkBackups(
      Supplier<GetBackupStatusResponse> backups) {
    GetBackupStatusResponse status;
    try {
      status = backups.get();
    } catch (ByssusException e) {
      found(
          Severity.NOTE,
          "backups were not checked: " + e.getMessage(),
          "check again with 'byssus status'");
      return Optional.empty();
    }
    for (BackupFinding finding : status.getFindingsList()) {
      Severity severity = finding.getNeedsAction() ? Severity.RISK : Severity.NOTE;
      // A message about a single problem has the next step after a semicolon.
      String[] parts = finding.getMessage().split("; ");
      if (parts.length == 2) {
        found(severity, parts[0], parts[1]);
      } else {
        found(severity, finding.getMessage(), "see docs/operations/backup.md");
      }
    }
    return Optional.of(status);
  }

  private void checkUpgrade() {
    if (cluster.getFormat() < cluster.getHighestFormat()) {
      found(
          Severity.NOTE,
          "an upgrade is not finished: the new release's storage format is not in use yet",
          "run 'byssus admin finish-upgrade' once you no longer need to downgrade");
    }
  }

  private void checkPorts() {
    List<NodeDescription> unprotected =
        nodes.stream().filter(node -> node.getUp() && node.getUnprotected()).toList();
    if (!unprotected.isEmpty()) {
      found(
          Severity.NOTE,
          "other machines can connect without credentials to " + names(unprotected),
          "restrict the network, or enforce TLS: see docs/operations/tls.md");
    }
  }

  private static boolean follows(ReplicaDescription replica) {
    return replica.getState() == ReplicaState.CAUGHT_UP
        || replica.getState() == ReplicaState.CATCHING_UP;
  }

  private static boolean caughtUp(ReplicaDescription replica) {
    return replica.getState() == ReplicaState.CAUGHT_UP;
  }

  private long up(NodeRole role) {
    return serving().filter(node -> node.getRole() == role && node.getUp()).count();
  }

  private List<NodeDescription> down(NodeRole role) {
    return serving().filter(node -> node.getRole() == role && !node.getUp()).toList();
  }

  /** All nodes except the servers outside the serving pool. */
  private Stream<NodeDescription> serving() {
    return nodes.stream().filter(node -> !PoolHealth.isOutside(cluster, node));
  }

  private static String count(long count, String what) {
    return count + " " + what + (count == 1 ? "" : "s");
  }

  private static String names(List<NodeDescription> nodes) {
    return listed(nodes.stream().map(NodeDescription::getNodeId).toList());
  }

  static String shown(List<Integer> numbers) {
    return (numbers.size() == 1 ? "shard " : numbers.size() + " shards: ")
        + listed(numbers.stream().map(String::valueOf).toList());
  }

  static String listed(List<String> all) {
    return all.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
        + (all.size() > MAX_NAMED ? " and " + (all.size() - MAX_NAMED) + " more" : "");
  }
}
