package io.byssus.controlplane.node;

import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.clustermap.PeerCredentials;
import io.byssus.controlplane.backups.BackupConfig;
import io.byssus.controlplane.config.ControlPlaneConfig;
import io.byssus.controlplane.config.Member;
import io.byssus.ports.FreePorts;
import io.byssus.runtime.ProcessConfig;
import io.byssus.runtime.SecurityConfig;
import io.byssus.runtime.SecurityMode;
import io.byssus.runtime.certs.CertificateTree;
import io.byssus.runtime.config.HostPort;
import io.byssus.snapshots.StoreConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** A control plane of some members in this JVM, each on ports and a directory that stay its own. */
public final class TestGroup implements AutoCloseable {
  static final Duration LIMIT = Duration.ofSeconds(20);
  static final Duration LEASE = Duration.ofSeconds(2);
  static final Duration REPLACE_AFTER = Duration.ofSeconds(2);
  private static final HostPort ANY = new HostPort("127.0.0.1", 0);

  private final Path directory;
  private final String kafka;
  private final Duration lease;
  private final Duration replaceAfter;
  private Duration namespaceGrace = Duration.ofHours(1);
  private Duration finishUpgradeAfter = Duration.ofHours(24);
  private Optional<CertificateTree> certificates = Optional.empty();
  private BackupConfig backups = BackupConfig.DEFAULT;
  private final List<Member> members;
  private final List<Member> joiners = new ArrayList<>();
  private final Set<Integer> forced = new HashSet<>();
  private ControlPlaneNode[] nodes;
  private final ControlPlaneClient client;

  public TestGroup(Path directory, int size, String kafka) throws IOException {
    this(directory, size, kafka, LEASE, REPLACE_AFTER);
  }

  public TestGroup(Path directory, int size, String kafka, Duration lease, Duration replaceAfter)
      throws IOException {
    this.directory = directory;
    this.lease = lease;
    this.replaceAfter = replaceAfter;
    this.kafka = kafka;
    List<Member> all = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      all.add(
          new Member(
              "cp-" + i,
              ANY.withPort(FreePorts.nextUntilExit()),
              ANY.withPort(FreePorts.nextUntilExit())));
    }
    this.members = List.copyOf(all);
    this.nodes = new ControlPlaneNode[size];
    this.client =
        new ControlPlaneClient(
            members.stream().map(m -> m.address().toString()).toList(), PeerCredentials.PLAINTEXT);
  }

  /** For how long members that start from now on let a deleted namespace come back. */
  TestGroup namespaceGrace(Duration grace) {
    namespaceGrace = grace;
    return this;
  }

  /** After what time members that start from now on finish an upgrade by themselves. */
  TestGroup finishUpgradeAfter(Duration time) {
    finishUpgradeAfter = time;
    return this;
  }

  /** Members that start from now on enforce TLS, each with the folder of its id. */
  TestGroup enforcing(CertificateTree tree) {
    certificates = Optional.of(tree);
    return this;
  }

  /** Members that start from now on use an object store. */
  void useStore(StoreConfig store) {
    backups =
        new BackupConfig(
            Optional.of(store),
            backups.every(),
            backups.keep(),
            backups.logHistory(),
            backups.deadLettersKeep());
  }

  /** Adds a process that starts with {@code join}, and returns its number. */
  int joiner() {
    int i = nodes.length;
    joiners.add(
        new Member(
            "cp-" + i,
            ANY.withPort(FreePorts.nextUntilExit()),
            ANY.withPort(FreePorts.nextUntilExit())));
    nodes = Arrays.copyOf(nodes, i + 1);
    return i;
  }

  /** Sets {@code force-new-group} for a member's next starts. */
  void force(int i) {
    forced.add(i);
  }

  public ControlPlaneConfig config(int i) {
    Member member = member(i);
    boolean joins = i >= members.size();
    return new ControlPlaneConfig(
        new ProcessConfig(
            member.address(),
            member.address(),
            ANY,
            certificates.map(
                tree -> new SecurityConfig(tree.folder(member.id()), SecurityMode.ENFORCE, false))),
        member.id(),
        directory.resolve(member.id()),
        joins ? List.of(member) : members,
        joins,
        forced.contains(i),
        member.raft(),
        kafka,
        Map.of(),
        lease,
        replaceAfter,
        Duration.ofHours(1),
        Duration.ofMillis(400),
        namespaceGrace,
        Duration.ofHours(1),
        finishUpgradeAfter,
        Duration.ZERO,
        backups);
  }

  ControlPlaneNode start(int i) throws IOException {
    return start(i, UnaryOperator.identity());
  }

  ControlPlaneNode start(int i, UnaryOperator<RaftMetaStorage> disk) throws IOException {
    nodes[i] = ControlPlaneNode.start(config(i), () -> {}, disk);
    return nodes[i];
  }

  TestGroup startAll() throws IOException {
    for (int i = 0; i < nodes.length; i++) {
      start(i);
    }
    awaitLeader();
    return this;
  }

  void stop(int i) {
    nodes[i].close();
    nodes[i] = null;
  }

  void stopAll() {
    for (int i = 0; i < nodes.length; i++) {
      if (nodes[i] != null) {
        stop(i);
      }
    }
  }

  Member member(int i) {
    return i < members.size() ? members.get(i) : joiners.get(i - members.size());
  }

  ControlPlaneNode node(int i) {
    return nodes[i];
  }

  /** The number of the member that leads. */
  int awaitLeader() {
    Optional<Integer> found = await().atMost(LIMIT).until(this::leader, Optional::isPresent);
    return found.orElseThrow();
  }

  int aFollower() {
    int leader = awaitLeader();
    for (int i = 0; i < nodes.length; i++) {
      if (i != leader && nodes[i] != null) {
        return i;
      }
    }
    throw new AssertionError("there is no follower");
  }

  private Optional<Integer> leader() {
    for (int i = 0; i < nodes.length; i++) {
      if (nodes[i] != null && nodes[i].leads()) {
        return Optional.of(i);
      }
    }
    return Optional.empty();
  }

  /** Waits until all running members have applied the same. */
  void awaitAgreement() {
    await()
        .atMost(LIMIT)
        .until(
            () -> {
              Set<Long> revisions = new HashSet<>();
              for (ControlPlaneNode node : nodes) {
                if (node != null) {
                  revisions.add(node.replicated().image().revision());
                }
              }
              return revisions.size() == 1;
            });
  }

  ControlPlaneClient client() {
    return client;
  }

  @Override
  public void close() {
    client.close();
    stopAll();
  }
}
