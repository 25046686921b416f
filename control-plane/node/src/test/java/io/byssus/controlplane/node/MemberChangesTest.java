package io.byssus.controlplane.node;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.clustermap.PeerCredentials;
import io.byssus.clustermap.tls.CertificateRole;
import io.byssus.clustermap.tls.TlsFiles;
import io.byssus.controlplane.members.MemberProbe;
import io.byssus.controlplane.raft.HaltReason;
import io.byssus.controlplane.raft.HaltSwitch;
import io.byssus.controlplane.state.ControlPlaneStateMachine;
import io.byssus.model.ByssusException;
import io.byssus.model.Formats;
import io.byssus.ports.FreePorts;
import io.byssus.proto.admin.v1.AddMemberRequest;
import io.byssus.proto.admin.v1.ListMembersRequest;
import io.byssus.proto.admin.v1.MemberDescription;
import io.byssus.proto.admin.v1.MemberServiceGrpc;
import io.byssus.proto.admin.v1.MemberServiceGrpc.MemberServiceBlockingStub;
import io.byssus.proto.admin.v1.MemberState;
import io.byssus.proto.admin.v1.RemoveMemberRequest;
import io.byssus.proto.internal.v1.BackupFile;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.ControlSnapshot;
import io.byssus.proto.internal.v1.DescribeMemberRequest;
import io.byssus.proto.internal.v1.DescribeMemberResponse;
import io.byssus.proto.internal.v1.GroupServiceGrpc;
import io.byssus.proto.internal.v1.InitClusterCommand;
import io.byssus.proto.internal.v1.OfferStateRequest;
import io.byssus.proto.internal.v1.RaiseFormatCommand;
import io.byssus.runtime.certs.CertificateTree;
import io.byssus.snapshots.BackupStore;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.StoreConfig;
import io.byssus.testkit.proxy.Direction;
import io.byssus.testkit.proxy.FaultProxy;
import io.byssus.testkit.proxy.Passage;
import io.byssus.testkit.proxy.ProxyLoop;
import io.grpc.Server;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Changes of a group in one JVM, with the mistakes that operators make. */
@Tag("slow")
final class MemberChangesTest {
  @TempDir Path directory;
  @AutoClose private TestGroup group;
  private PeerCredentials credentials = PeerCredentials.PLAINTEXT;
  private int processes;

  @Test
  void unsafeChangesAreRefusedAndALostDiskIsReplaced() throws Exception {
    start(new TestGroup(directory, 3, "127.0.0.1:1"), 3);
    int lost = group.aFollower();
    int leader = group.awaitLeader();
    int joiner = joiner();
    assertRefused("its members are cp-0, cp-1, cp-2", () -> remove("cp-9"));
    assertRefused("host:port", () -> add("cp-3"));
    assertRefused("running control-plane process", () -> add(group.member(0).raft().toString()));
    add(leader);
    for (int i : List.of(leader, 3 - leader - lost)) {
      awaitFoundersKnown(i);
    }

    group.stop(lost);
    MoreFiles.deleteRecursively(group.config(lost).data());
    await().atMost(TestGroup.LIMIT).until(() -> upAndVoting().size() == 2);
    assertRefused("cp-" + lost + " is down", () -> add(joiner));
    assertRefused("cp-" + lost + " is down", () -> remove("cp-" + leader));
    // Its configuration still makes it a founder.
    group.start(lost);
    assertRefused("first run 'byssus admin members remove cp-" + lost, () -> add(lost));
    assertEquals(0, group.node(lost).storedTerm());

    assertFalse(remove("cp-" + lost));
    awaitMembers(2);
    assertTrue(remove("cp-" + lost));
    add(lost);
    add(lost);
    awaitMembers(3);
    group.stop(joiner);
    group.awaitAgreement();
  }

  @Test
  void oneMemberGrowsFromASnapshotAndHandsOver() throws Exception {
    start(new TestGroup(directory, 1, "127.0.0.1:1"), 1);
    assertRefused("last voting member", () -> remove("cp-0"));
    // JRaft keeps the log back to the previous snapshot.
    for (int i = 0; i < 2; i++) {
      propose(
          ControlCommand.newBuilder()
              .setRaiseFormat(RaiseFormatCommand.newBuilder().setFormat(Formats.HIGHEST)));
      group.node(0).group().snapshot().get(20, TimeUnit.SECONDS);
    }
    int joiner = joiner();
    addSlowly(joiner);
    awaitMembers(2);

    remove("cp-0");
    awaitMembers(1);
    awaitNotAMember(0);
    group.stop(0);
    group.start(0);
    assertThrows(ByssusException.class, () -> add(0));
    awaitNotAMember(0);
    group.stop(joiner);
    group.start(joiner);
    assertEquals(joiner, group.awaitLeader());
  }

  @Test
  void aForcedGroupIsRefusedOnAnEmptyOrOutdatedMember() throws Exception {
    start(new TestGroup(directory, 3, "127.0.0.1:1"), 3);
    int behind = group.aFollower();
    int leader = group.awaitLeader();
    group.stop(behind);
    propose(
        ControlCommand.newBuilder()
            .setRaiseFormat(RaiseFormatCommand.newBuilder().setFormat(Formats.HIGHEST)));
    group.stopAll();
    group.start(leader);
    group.force(behind);
    int empty = group.joiner();
    group.force(empty);

    assertTrue(failedStart(behind).contains("Set 'force-new-group: cp-" + leader));
    assertTrue(failedStart(empty).contains("has no Raft log"));
  }

  @Test
  void aMemberJoinsAfterARecoveryWhoseStateExceedsOneRaftMessage() throws Exception {
    start(new TestGroup(directory, 1, "127.0.0.1:" + FreePorts.nextUntilExit()), 1);
    ControlSnapshot before = group.node(0).replicated().state().toSnapshot();
    group.stop(0);
    group.useStore(storeWithLargeBackups(before));
    group.force(0);
    ControlPlaneNode survivor = group.start(0);
    OfferStateRequest offer =
        OfferStateRequest.newBuilder().setNodeId("s1").setMap(before.getMap()).build();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () -> {
              group
                  .client()
                  .call(
                      TestGroup.LIMIT,
                      to -> GroupServiceGrpc.newBlockingStub(to).offerState(offer));
              return survivor.leads();
            });

    int joiner = joiner();
    add(joiner);

    awaitMembers(2);
    assertTrue(group.node(joiner).replicated().state().toSnapshot().getSerializedSize() > 16 << 20);
  }

  /** A long server name makes each backup as large as one of many shards. */
  private StoreConfig storeWithLargeBackups(ControlSnapshot state) throws IOException {
    StoreConfig store =
        StoreConfig.of(Files.createDirectory(directory.resolve("store")).toUri().toString());
    try (ObjectStore objects = store.open()) {
      for (int number = 1; number <= 17; number++) {
        BackupFile.Builder file = BackupFile.newBuilder().setState(state);
        file.getBackupBuilder()
            .setNumber(number)
            .setStored(true)
            .addSnapshotsBuilder()
            .setSequence(number)
            .setServer("s".repeat(1 << 20));
        new BackupStore(objects, "id").write(file.build());
      }
    }
    return store;
  }

  @Test
  void aJoiningMemberNeedsAControlPlaneCertificate() throws Exception {
    CertificateTree tree = new CertificateTree(directory.resolve("tls"));
    tree.create("test");
    issue(tree, CertificateRole.CONTROL_PLANE, "cp-0");
    issue(tree, CertificateRole.CONTROL_PLANE, "cp-1");
    try (TlsFiles dispatcher =
            TlsFiles.open(issue(tree, CertificateRole.DISPATCHER, "d"), a -> {});
        TlsFiles server = TlsFiles.open(issue(tree, CertificateRole.SERVER, "s"), a -> {})) {
      credentials = dispatcher.credentials();
      start(new TestGroup(directory, 1, "127.0.0.1:1").enforcing(tree), 1);
      Server other = serveDescription(server);
      try {
        assertRefused(
            "certificate of spiffe://test/server/s", () -> add("127.0.0.1:" + other.getPort()));
      } finally {
        other.shutdownNow();
      }
      add(joiner());
      awaitMembers(2);
    }
  }

  private static Server serveDescription(TlsFiles files) throws IOException {
    var tls =
        TlsServerCredentials.newBuilder()
            .keyManager(files.keyManager())
            .trustManager(files.trustManager())
            .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE);
    return NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0), tls.build())
        .addService(
            new GroupServiceGrpc.GroupServiceImplBase() {
              @Override
              public void describeMember(
                  DescribeMemberRequest request, StreamObserver<DescribeMemberResponse> out) {
                DescribeMemberResponse.Builder response = DescribeMemberResponse.newBuilder();
                response.getFileBuilder().getSelfBuilder().setId("s").setIndex(1);
                out.onNext(response.build());
                out.onCompleted();
              }
            })
        .build()
        .start();
  }

  private static Path issue(CertificateTree tree, CertificateRole role, String name)
      throws IOException {
    return tree.issue(role, name, List.of("127.0.0.1"), Duration.ofDays(1)).folder();
  }

  private void start(TestGroup created, int size) throws Exception {
    group = created;
    processes = size;
    group.startAll();
    propose(
        ControlCommand.newBuilder()
            .setInitCluster(
                InitClusterCommand.newBuilder()
                    .setClusterId("id")
                    .setClusterName("test")
                    .setShardCount(1)
                    .setReplicationFactor(1)
                    .setLogFormatVersion(Formats.HIGHEST)));
    group.awaitAgreement();
  }

  private void propose(ControlCommand.Builder command) throws Exception {
    ControlCommand sealed = ControlPlaneStateMachine.sealed(command.build());
    group.node(group.awaitLeader()).group().propose(sealed).get(20, TimeUnit.SECONDS).accepted();
  }

  private int joiner() throws IOException {
    group.start(group.joiner());
    return processes++;
  }

  private String failedStart(int member) {
    return assertThrows(IOException.class, () -> group.start(member)).getMessage();
  }

  private void awaitFoundersKnown(int member) {
    MemberProbe probe = new MemberProbe(credentials);
    String address = group.member(member).address().toString();
    await()
        .atMost(TestGroup.LIMIT)
        .until(() -> probe.describe(address).getFile().getFounderInstancesCount() == 2);
  }

  private void awaitNotAMember(int member) {
    await()
        .atMost(TestGroup.LIMIT)
        .until(
            () -> group.node(member).halted().state().map(HaltSwitch.Halted::reason),
            Optional.of(HaltReason.NOT_A_MEMBER)::equals);
  }

  private <T> T call(Function<MemberServiceBlockingStub, T> call) {
    List<String> addresses =
        IntStream.range(0, processes).mapToObj(i -> group.member(i).address().toString()).toList();
    try (ControlPlaneClient client = new ControlPlaneClient(addresses, credentials)) {
      return client.call(TestGroup.LIMIT, to -> call.apply(MemberServiceGrpc.newBlockingStub(to)));
    }
  }

  private void add(int member) {
    add(group.member(member).address().toString());
  }

  /** The member needs two round trips, or four seconds, to describe itself. */
  private void addSlowly(int member) throws Exception {
    var target = new InetSocketAddress("127.0.0.1", group.member(member).address().port());
    try (ProxyLoop loop = new ProxyLoop();
        FaultProxy slow = loop.open(new InetSocketAddress("127.0.0.1", 0), target)) {
      slow.set(Direction.FROM_TARGET, Passage.late(Duration.ofSeconds(2)));
      add("127.0.0.1:" + slow.port());
    }
  }

  private void add(String address) {
    call(stub -> stub.addMember(AddMemberRequest.newBuilder().setAddress(address).build()));
  }

  /** Returns whether the member was already removed. */
  private boolean remove(String id) {
    return call(stub -> stub.removeMember(RemoveMemberRequest.newBuilder().setId(id).build()))
        .getAlreadyRemoved();
  }

  private List<MemberDescription> list() {
    return call(stub -> stub.listMembers(ListMembersRequest.getDefaultInstance())).getMembersList();
  }

  private List<MemberDescription> upAndVoting() {
    return list().stream()
        .filter(member -> member.getUp() && member.getState() == MemberState.MEMBER_VOTING)
        .toList();
  }

  private void awaitMembers(int count) {
    await()
        .atMost(TestGroup.LIMIT)
        .until(() -> list().size() == count && upAndVoting().size() == count);
  }

  private static void assertRefused(String text, Executable change) {
    String message = assertThrows(ByssusException.class, change).getMessage();
    assertTrue(message.contains(text), message);
  }
}
