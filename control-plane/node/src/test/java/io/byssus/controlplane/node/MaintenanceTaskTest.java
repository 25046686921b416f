package io.byssus.controlplane.node;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.health.DefinitionHealth;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.leader.Leadership;
import io.byssus.controlplane.leader.LeaseTable;
import io.byssus.controlplane.raft.HaltReason;
import io.byssus.controlplane.replayers.DefinitionStoreService;
import io.byssus.controlplane.replayers.ReplayerWork;
import io.byssus.controlplane.shards.ShardPlacement;
import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.definitions.v1.Definition;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.internal.v1.ChangeNodeCommand;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.DefinitionStoreServiceGrpc;
import io.byssus.proto.internal.v1.DefinitionText;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.InitClusterCommand;
import io.byssus.proto.internal.v1.ListStoredDefinitionsRequest;
import io.byssus.proto.internal.v1.LogIdentity;
import io.byssus.proto.internal.v1.LogReadyCommand;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.RaiseFormatCommand;
import io.byssus.proto.internal.v1.RegisterNodeCommand;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.internal.v1.StoreDefinitionsCommand;
import io.byssus.runtime.GrpcListener;
import io.byssus.runtime.Readiness;
import io.byssus.runtime.config.HostPort;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The leader's turns, taken by the test on clocks of the test, over the real Raft of one member
 * whose own turns find nothing to do: its times are hours.
 */
@Timeout(60)
@Tag("integration")
final class MaintenanceTaskTest {
  private static final Duration LONG = Duration.ofHours(5);
  private static final Duration LEASE = Duration.ofSeconds(4);
  private static final Duration TURN = Duration.ofSeconds(1);
  private static final Duration REPLACE_AFTER = Duration.ofSeconds(20);

  @TempDir Path directory;
  private TestGroup group;
  private ControlPlaneNode node;
  private Leadership leadership;
  private MaintenanceTask task;
  private LeaseTable leases;
  private boolean clockFails;
  private long nanos;
  // The wall clock is months ahead of what wrote the map.
  private final Clock clock =
      Clock.fixed(Instant.ofEpochMilli(Duration.ofDays(100).toMillis()), ZoneOffset.UTC);

  @BeforeEach
  void start() throws Exception {
    group = new TestGroup(directory, 1, "127.0.0.1:1", LONG, LONG).startAll();
    node = group.node(0);
    newTerm();
    apply(
        command()
            .setInitCluster(
                InitClusterCommand.newBuilder()
                    .setLogFormatVersion(Formats.OLDEST_RUNNING)
                    .setClusterId("mine")
                    .setClusterName("c")
                    .setShardCount(6)
                    .setReplicationFactor(2)
                    .setExpectedServers(4)));
    apply(command().setLogReady(LogReadyCommand.newBuilder().setLog(LogIdentity.newBuilder())));
    for (String server : SERVERS) {
      apply(
          command()
              .setRegisterNode(
                  RegisterNodeCommand.newBuilder()
                      .setNode(
                          Node.newBuilder()
                              .setNodeId(server)
                              .setInstanceId("i-" + server)
                              .setRole(NodeRole.SERVER)
                              .setAddress("127.0.0.1:7401"))));
    }
    task.step();
    assertEquals(6, image().shards().size());
  }

  private static final List<String> SERVERS = List.of("s0", "s1", "s2", "s3");

  @AfterEach
  void stop() throws Exception {
    leadership.close();
    group.close();
  }

  /** Continues as a newly elected leader, in which only the test runs the maintenance. */
  private void newTerm() {
    if (leadership != null) {
      leadership.close();
    }
    leadership =
        new Leadership(
            node.group(), node.replicated(), node.halted(), LEASE, clock, this::time, () -> 0);
    leadership.start(
        term ->
            List.of(
                new ShardPlacement(term.leases(), REPLACE_AFTER, REPLACE_AFTER, this::time),
                new ReplayerWork(term, REPLACE_AFTER, now -> false, new SimpleMeterRegistry())));
    leases = leadership.term().leases();
    task = new MaintenanceTask(leadership.term(), leadership, LEASE);
  }

  private long time() {
    if (clockFails) {
      throw new StackOverflowError("as the test wants it");
    }
    return nanos;
  }

  private static ControlCommand.Builder command() {
    return ControlCommand.newBuilder().setFormatVersion(1).setNowMs(1);
  }

  private void apply(ControlCommand.Builder command) throws Exception {
    node.group().propose(command.build()).get(10, TimeUnit.SECONDS).accepted();
  }

  private void down(String server) throws Exception {
    apply(
        command()
            .setChangeNode(
                ChangeNodeCommand.newBuilder().setNodeId(server).setInstanceId("i-" + server)));
  }

  private ClusterImage image() {
    return node.replicated().image();
  }

  private List<List<String>> replicas() {
    return image().shards().stream()
        .map(ShardAssignment::getReplicasList)
        .map(List::copyOf)
        .toList();
  }

  private boolean up(String server) {
    return image().node(server).orElseThrow().getUp();
  }

  /** Takes turns for a while, in which some servers are heard. */
  private void turns(Duration span, String... heard) {
    long end = nanos + span.toNanos();
    while (nanos - end < 0) {
      nanos += TURN.toNanos();
      for (String server : heard) {
        leases.grant(
            HeartbeatRequest.newBuilder()
                .setNodeId(server)
                .setInstanceId("i-" + server)
                .setMapRevision(image().revision())
                .addAllReplicas(caughtUp(server))
                .build(),
            nanos);
      }
      task.step();
    }
  }

  private List<ReplicaReport> caughtUp(String server) {
    return image().shards().stream()
        .filter(shard -> shard.getReplicasList().contains(server))
        .map(
            shard ->
                ReplicaReport.newBuilder()
                    .setShard(shard.getShard())
                    .setEpoch(shard.getEpoch())
                    .setState(ReplicaState.CAUGHT_UP)
                    .build())
        .toList();
  }

  @Test
  void aNewLeaderCountsTheGraceFromItsOwnBeginning() throws Exception {
    List<List<String>> before = replicas();
    down("s0");
    newTerm();
    task.step();
    turns(REPLACE_AFTER.minus(TURN), "s1", "s2", "s3");
    assertEquals(before, replicas(), "by the map's time it has been down for months");
    turns(LEASE, "s1", "s2", "s3");
    assertTrue(replicas().stream().noneMatch(holders -> holders.contains("s0")));
  }

  @Test
  void aLeaderThatStoodStillGivesEveryoneAWholeLeaseAndAWholeGrace() throws Exception {
    down("s0");
    newTerm();
    turns(REPLACE_AFTER.minus(TURN), "s1", "s2", "s3");
    List<List<String>> before = replicas();

    nanos += LEASE.multipliedBy(100).toNanos();
    task.step();
    assertTrue(up("s1") && up("s2") && up("s3"), "nobody could be heard meanwhile");
    turns(LEASE.minus(TURN), "s1", "s2");
    assertTrue(up("s3"));
    assertEquals(before, replicas());
    turns(TURN, "s1", "s2");
    assertFalse(up("s3"), "it had a whole lease");
    assertTrue(up("s1") && up("s2"));
  }

  @Test
  void aNodeThatIsHeardBetweenTheLookAndTheCommitStaysUp() {
    turns(LEASE.minus(TURN));
    // Its heartbeat comes in while the first of the others is being declared down.
    node.replicated()
        .onChange(
            () -> {
              if (!up("s0")) {
                leases.grant("s3", "i-s3", nanos);
              }
            });
    turns(TURN);
    assertFalse(up("s0") || up("s1") || up("s2"));
    assertTrue(up("s3"));
  }

  @Test
  void anErrorInATurnHaltsTheMemberByNameAndEndsItsLeadership() {
    clockFails = true;
    task.step();
    assertEquals(HaltReason.LEADER_LOOP_FAILED, node.halted().state().orElseThrow().reason());
    await().atMost(TestGroup.LIMIT).until(() -> !node.leads());
  }

  @Test
  void aDefinitionThatNoReplayerRunsIsListedAsStoppedAlsoByTheNextLeader() throws Exception {
    leases.grant(applyAndBuild(), nanos);
    String[] servers = SERVERS.toArray(String[]::new);
    turns(Duration.ofSeconds(60), servers);
    assertStopped(false);
    turns(Duration.ofSeconds(60), servers);
    assertStopped(true);
    newTerm();
    turns(Duration.ofSeconds(31), servers);
    assertStopped(true);
  }

  @Test
  void aGenerationServesAfterTheHeartbeatThatReportsItAsBuilt() {
    leadership.close();
    leadership =
        new Leadership(
            node.group(), node.replicated(), node.halted(), LONG, clock, this::time, () -> 0);
    leadership.start(
        term ->
            List.of(
                new MaintenanceTask(LONG, term, leadership),
                new ShardPlacement(term.leases(), LONG, LONG, this::time),
                new ReplayerWork(term, LONG, now -> false, new SimpleMeterRegistry())));
    LeaderTerm term = leadership.term();
    HeartbeatRequest heartbeat = applyAndBuild();

    term.leases().grant(heartbeat, nanos);
    term.heartbeat(image().node("r").orElseThrow(), heartbeat, HeartbeatResponse.newBuilder());

    await()
        .atMost(TestGroup.LIMIT)
        .until(
            () ->
                term.state().definitions().all().iterator().next().getGenerations(0).getState()
                    == GenerationState.SERVING);
  }

  /** Registers a replayer, stores a definition, and returns the heartbeat that reports it built. */
  private HeartbeatRequest applyAndBuild() {
    leadership.submit(
        command().setRaiseFormat(RaiseFormatCommand.newBuilder().setFormat(Formats.HIGHEST)));
    Node.Builder replayer =
        Node.newBuilder()
            .setNodeId("r")
            .setInstanceId("i-r")
            .setRole(NodeRole.REPLAYER)
            .setAddress("127.0.0.1:7402");
    leadership.submit(
        command().setRegisterNode(RegisterNodeCommand.newBuilder().setNode(replayer)));
    var text = DefinitionText.newBuilder().setKind("ChangeSource").setName("shop").setYaml("a");
    leadership.submit(
        command().setStoreDefinitions(StoreDefinitionsCommand.newBuilder().addDefinitions(text)));
    HeartbeatRequest.Builder heartbeat =
        HeartbeatRequest.newBuilder().setNodeId("r").setInstanceId("i-r");
    heartbeat
        .addGenerationsBuilder()
        .setGeneration(1)
        .setReady(true)
        .addPartsBuilder()
        .setPart("capture")
        .setRole(PartStatus.Role.CAPTURE)
        .setState(PartStatus.State.RUNNING)
        .setRunning(true);
    return heartbeat.build();
  }

  private void assertStopped(boolean expected) throws Exception {
    var metrics = new SimpleMeterRegistry();
    ReplayerWork.register(leadership, metrics);
    assertEquals(
        expected ? 1 : 0,
        metrics.get("byssus.control.definitions.stopped").tag("cause", "replayer").gauge().value());
    try (GrpcListener listener =
        GrpcListener.on(new HostPort("127.0.0.1", 0), new Readiness(), metrics)
            .service(new DefinitionStoreService(leadership, LONG))
            .start()) {
      ManagedChannel channel =
          Grpc.newChannelBuilder(listener.address().toString(), InsecureChannelCredentials.create())
              .build();
      try {
        Generation listed =
            DefinitionStoreServiceGrpc.newBlockingStub(channel)
                .listStoredDefinitions(ListStoredDefinitionsRequest.getDefaultInstance())
                .getDefinitions(0)
                .getGenerations(0);
        assertEquals(GenerationState.SERVING, listed.getState());
        assertEquals(
            expected,
            DefinitionHealth.stopReason(Definition.newBuilder().addGenerations(listed).build())
                .filter(reason -> reason.contains("it waits for a replayer"))
                .isPresent());
      } finally {
        channel.shutdownNow();
      }
    }
  }
}
