package io.byssus.controlplane.config;

import io.byssus.controlplane.backups.BackupConfig;
import io.byssus.runtime.ProcessConfig;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.config.Section;
import io.byssus.runtime.config.Setting;
import io.byssus.runtime.node.NodeConfig;
import io.byssus.runtime.secrets.Secrets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The settings of a control-plane member.
 *
 * @param process its addresses
 * @param nodeId which of the members it is
 * @param data where it keeps its Raft log and snapshots
 * @param members the founders of the group: 1, 3 or 5, the same list on each of them. A member that
 *     joins needs only its own entry.
 * @param join whether an empty data directory waits to be added instead of founding the group
 * @param forceNewGroup whether this member recovers alone from a lost majority
 * @param raftListen where it listens for the other members
 * @param kafkaBootstrap the Kafka cluster that holds the log, {@code host:port} with commas between
 * @param kafkaProperties further settings of Kafka clients, such as those for security
 * @param lease how long a node counts as up after its last heartbeat
 * @param replaceAfter how long a server may be down before its replicas are placed elsewhere
 * @param balanceAfter for how long a leader measures what shards have to do before it moves them by
 *     itself
 * @param electionTimeout how long the leader may be silent before another is elected
 * @param namespaceGrace for how long a deleted namespace can be undeleted
 * @param generationGrace for how long a generation of a definition is kept after another took its
 *     names, so that it can be rolled back to
 * @param finishUpgradeAfter for how long every process must have been of a new release before the
 *     cluster's format is raised by itself
 * @param compareEvery the period of scheduled comparisons of replicas; zero: none
 * @param backups the object store, and the schedule of backups and trimming
 */
public record ControlPlaneConfig(
    ProcessConfig process,
    String nodeId,
    Path data,
    List<Member> members,
    boolean join,
    boolean forceNewGroup,
    HostPort raftListen,
    String kafkaBootstrap,
    Map<String, String> kafkaProperties,
    Duration lease,
    Duration replaceAfter,
    Duration balanceAfter,
    Duration electionTimeout,
    Duration namespaceGrace,
    Duration generationGrace,
    Duration finishUpgradeAfter,
    Duration compareEvery,
    BackupConfig backups) {
  private static final HostPort LISTEN = new HostPort("127.0.0.1", 7402);
  private static final HostPort METRICS = new HostPort("127.0.0.1", 9402);
  private static final Set<Integer> GROUP_SIZES = Set.of(1, 3, 5);

  /** Takes copies and checks the group. */
  public ControlPlaneConfig {
    members = List.copyOf(members);
    kafkaProperties = Map.copyOf(kafkaProperties);
    Secrets.registerKafka(kafkaProperties);
    List<String> problems = groupProblems(members, nodeId, join);
    if (!problems.isEmpty()) {
      throw new IllegalArgumentException("members: " + String.join("; ", problems));
    }
  }

  /** Omits the Kafka properties, which can contain passwords. */
  @Override
  public String toString() {
    return "ControlPlaneConfig[nodeId=" + nodeId + ", members=" + members + "]";
  }

  /** Reads a configuration file. */
  public static ControlPlaneConfig read(Section file) {
    ProcessConfig process = ProcessConfig.read(file, LISTEN, METRICS);
    String nodeId =
        file.string("node-id").about("the id of this member in the list of members").required();
    Optional<String> survivor =
        file.string("force-new-group")
            .about(
                "the id of the member that continues alone after a majority of members is lost; the"
                    + " setting takes effect once; other members treat it as 'join: true'")
            .optional();
    boolean join =
        file.flag("join")
                .about(
                    "whether a member with an empty data directory waits for 'byssus admin members"
                        + " add' instead of creating a new Raft group")
                .orElse(false)
            || survivor.isPresent();
    List<Member> members = readMembers(file, nodeId, join);
    if (survivor.isPresent()
        && members.stream().map(Member::id).noneMatch(survivor.get()::equals)) {
      file.problem("force-new-group", "must be an id in members, got " + survivor.get());
    }
    HostPort raft =
        members.stream()
            .filter(member -> member.id().equals(nodeId))
            .map(Member::raft)
            .findFirst()
            .orElse(LISTEN);
    HostPort raftListen =
        file.address("raft-listen")
            .about(
                "the address on which to listen for Raft traffic, by default this member's Raft"
                    + " address in the list of members")
            .orElse(raft);
    process.checkReach(file, "raft-listen", raftListen);
    Kafka kafka = NodeConfig.readKafka(file, Kafka::new);
    Path data = file.path("data").about("the directory of the Raft log and snapshots").required();
    Duration lease =
        file.duration("lease", Duration.ofSeconds(1), Duration.ofMinutes(5))
            .about(
                "how long the control plane waits for a node's next heartbeat before it marks the"
                    + " node as down")
            .orElse(Duration.ofSeconds(5));
    Duration replaceAfter =
        file.duration("replace-after", Duration.ofSeconds(1), Duration.ofDays(7))
            .about(
                "how long a server may be down before its replicas are rebuilt on other"
                    + " servers")
            .orElse(Duration.ofMinutes(10));
    Duration balanceAfter =
        file.duration("balance-after", Duration.ofSeconds(1), Duration.ofDays(365))
            .about(
                "how long a newly elected control-plane leader measures the load of the servers"
                    + " before it starts to rebalance shards automatically")
            .orElse(Duration.ofMinutes(15));
    Duration electionTimeout =
        file.duration("election-timeout", Duration.ofMillis(200), Duration.ofMinutes(1))
            .about("how long followers wait for the leader before they start an election")
            .orElse(Duration.ofSeconds(1));
    Duration namespaceGrace =
        file.duration("namespace-grace", Duration.ofSeconds(1), Duration.ofDays(30))
            .about(
                "how long deleted namespaces are kept for undelete, and replaced namespaces for"
                    + " rollback; abandoned loads are kept equally long")
            .orElse(Duration.ofHours(24));
    Duration generationGrace =
        file.duration("generation-grace", Duration.ofSeconds(1), Duration.ofDays(30))
            .about(
                "how long a replaced generation (an earlier build of a definition's results) is"
                    + " kept for rollback")
            .orElse(Duration.ofHours(24));
    Duration finishUpgradeAfter =
        file.duration("finish-upgrade-after", Duration.ofSeconds(1), Duration.ofDays(365))
            .about(
                "how long all processes must run a new release before the upgrade is finished"
                    + " automatically, after which a downgrade is not possible")
            .orElse(Duration.ofHours(24));
    return new ControlPlaneConfig(
        process,
        nodeId,
        data,
        members,
        join,
        survivor.equals(Optional.of(nodeId)),
        raftListen,
        kafka.bootstrap(),
        kafka.properties(),
        lease,
        replaceAfter,
        balanceAfter,
        electionTimeout,
        namespaceGrace,
        generationGrace,
        finishUpgradeAfter,
        file.duration("compare-every", Duration.ZERO, Duration.ofDays(7))
            .about(
                "how often the replicas of every shard are compared, which reads all their data;"
                    + " 0s turns scheduled comparisons off")
            .orElse(Duration.ofHours(24)),
        BackupConfig.read(file));
  }

  private record Kafka(String bootstrap, Map<String, String> properties) {}

  /** The members that could be read; what is wrong with the group is reported. */
  private static List<Member> readMembers(Section file, String nodeId, boolean join) {
    Setting<List<Member>> setting =
        file.sections("members", ControlPlaneConfig::readMember)
            .about(
                "the 1, 3 or 5 initial members, each of which must have the same list; a member"
                    + " that joins later needs only its own entry");
    List<Member> members = setting.required().stream().filter(Objects::nonNull).toList();
    if (setting.optional().isPresent()) {
      groupProblems(members, nodeId, join).forEach(problem -> file.problem("members", problem));
    }
    return members;
  }

  private static Member readMember(Section member) {
    return new Member(
        member.string("id").about("the member's node-id").required(),
        member
            .address("address")
            .about("the member's gRPC address")
            .check(ControlPlaneConfig::hasPort, "an address with a port")
            .required(),
        member
            .address("raft")
            .about("the member's address for Raft traffic")
            .check(ControlPlaneConfig::hasPort, "an address with a port")
            .required());
  }

  private static boolean hasPort(HostPort address) {
    return address.port() != 0;
  }

  private static List<String> groupProblems(List<Member> members, String nodeId, boolean join) {
    List<String> problems = new ArrayList<>();
    if (!join && !GROUP_SIZES.contains(members.size())) {
      problems.add("must have 1, 3 or 5 entries, got " + members.size());
    }
    problems.addAll(repeats("ids", members.stream().map(Member::id)));
    problems.addAll(repeats("addresses", addresses(members, Member::address)));
    problems.addAll(repeats("Raft addresses", addresses(members, Member::raft)));
    // An id that is missing is a problem of its own, told already.
    if (!nodeId.isEmpty() && members.stream().noneMatch(member -> member.id().equals(nodeId))) {
      problems.add("no member has the node-id " + nodeId);
    }
    return problems;
  }

  private static Stream<String> addresses(List<Member> members, Function<Member, HostPort> which) {
    return members.stream().map(which).filter(ControlPlaneConfig::hasPort).map(HostPort::toString);
  }

  private static List<String> repeats(String what, Stream<String> values) {
    Set<String> seen = new HashSet<>();
    return values
        .filter(value -> !value.isEmpty() && !seen.add(value))
        .distinct()
        .map(value -> what + " must be unique; " + value + " appears twice")
        .toList();
  }

  /** This member, as the others know it. */
  public Member self() {
    return members.stream().filter(member -> member.id().equals(nodeId)).findFirst().orElseThrow();
  }
}
