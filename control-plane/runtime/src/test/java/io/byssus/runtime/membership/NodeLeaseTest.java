package io.byssus.runtime.membership;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.read.ListAppender;
import ch.qos.logback.core.spi.FilterReply;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.clustermap.PeerCredentials;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.internal.v1.ControlPlaneServiceGrpc;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.RegisterNodeRequest;
import io.byssus.proto.internal.v1.RegisterNodeResponse;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.runtime.Await;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

@Timeout(30)
@Tag("integration")
final class NodeLeaseTest {
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private FakeLeader member;
  private ControlPlaneClient client;
  private final AtomicInteger beat = new AtomicInteger();
  private NodeLease lease;
  private final List<Appender<ILoggingEvent>> appenders = new ArrayList<>();

  /**
   * A JVM's first call can outlast a registration's time limit, and would then be counted twice.
   */
  @BeforeAll
  static void loadGrpc() throws Exception {
    FakeLeader other = new FakeLeader();
    other.start();
    try (var caller = new ControlPlaneClient(List.of(other.address()), PeerCredentials.PLAINTEXT)) {
      var request = RegisterNodeRequest.newBuilder().setNode(node("s0")).build();
      caller.call(
          Duration.ofMinutes(1),
          channel -> ControlPlaneServiceGrpc.newBlockingStub(channel).registerNode(request));
    } finally {
      other.stop();
    }
  }

  @BeforeEach
  void start() throws Exception {
    member = new FakeLeader();
    member.start();
    client = new ControlPlaneClient(List.of(member.address()), PeerCredentials.PLAINTEXT);
  }

  @AfterEach
  void stop() throws Exception {
    lease.close();
    client.close();
    member.stop();
    appenders.forEach(((Logger) LoggerFactory.getLogger(NodeLease.class))::detachAppender);
  }

  private void begin() {
    beat.set(0);
    lease =
        NodeLease.start(
            client,
            node("s1"),
            () -> "c",
            () -> 40 + beat.get(),
            heartbeat ->
                heartbeat.addReplicas(ReplicaReport.newBuilder().setShard(beat.incrementAndGet())),
            answer -> {});
  }

  private static Node node(String id) {
    return Node.newBuilder().setNodeId(id).setInstanceId("i-" + id).setUp(true).build();
  }

  private static RuntimeException refusal(ErrorCode code) {
    return GrpcErrors.toGrpc(new ByssusException(code, "as the test wants it"));
  }

  @Test
  void theNodeIsRegisteredAndTheLeaseRenewedWithFreshReports() throws Exception {
    begin();
    assertTrue(Await.until(LIMIT, Duration.ofMillis(10), lease::held));
    await().atMost(LIMIT).until(() -> member.heartbeats.size() >= 3);
    assertEquals(1, member.registrations.size());
    assertEquals("c", member.registrations.get(0).getClusterId());
    assertEquals(1, member.heartbeats.get(0).getReplicas(0).getShard());
    assertEquals(2, member.heartbeats.get(1).getReplicas(0).getShard());
    assertEquals("i-s1", member.heartbeats.get(1).getInstanceId());
    assertEquals(41, member.heartbeats.get(1).getMapRevision(), "read before the report is made");
    assertTrue(Await.until(LIMIT, Duration.ofMillis(10), lease::held));
  }

  @Test
  void aReportThatCannotBeMadeDoesNotEndTheHeartbeats() throws Exception {
    AtomicInteger beat = new AtomicInteger();
    lease =
        NodeLease.start(
            client,
            node("s1"),
            () -> "c",
            () -> 0,
            heartbeat -> {
              if (beat.incrementAndGet() == 1) {
                throw new StackOverflowError("as the test wants it");
              }
            },
            answer -> {});
    await().atMost(LIMIT).until(() -> member.heartbeats.size() >= 2);
  }

  @Test
  void aReplayerReportsWhatItRunsAndHearsWhatHasChanged() throws Exception {
    AtomicLong revision = new AtomicLong();
    member.onHeartbeat =
        request ->
            HeartbeatResponse.newBuilder()
                .setLeaseMs(300)
                .setDefinitionsRevision(request.getGenerations(0).getGeneration())
                .build();
    lease =
        NodeLease.start(
            client,
            node("r1"),
            () -> "c",
            () -> 0,
            heartbeat -> heartbeat.addGenerations(GenerationReport.newBuilder().setGeneration(7)),
            answer -> revision.set(answer.getDefinitionsRevision()));
    await().atMost(LIMIT).until(() -> revision.get() == 7);
  }

  @Test
  void aWakeUpSendsAHeartbeatLongBeforeItIsDue() {
    long hour = Duration.ofHours(1).toMillis();
    member.onHeartbeat = request -> HeartbeatResponse.newBuilder().setLeaseMs(hour).build();
    begin();
    await().atMost(LIMIT).until(() -> member.heartbeats.size() == 1);

    lease.wakeUp();

    await().atMost(LIMIT).until(() -> member.heartbeats.size() == 2);
  }

  @Test
  void aForgottenNodeRegistersAnew() throws Exception {
    begin();
    await().atMost(LIMIT).until(() -> member.heartbeats.size() >= 1);
    var usual = member.onHeartbeat;
    int before = member.registrations.size();
    // A single refusal would be lost if its call timed out.
    member.onHeartbeat =
        request -> {
          if (member.registrations.size() == before) {
            throw refusal(ErrorCode.NOT_FOUND_IN_CLUSTER);
          }
          return usual.apply(request);
        };
    await().atMost(LIMIT).until(() -> member.registrations.size() > before);
    assertTrue(Await.until(LIMIT, Duration.ofMillis(10), lease::held));

    // A registration that times out is repeated, but a successful one is not.
    int registrations = member.registrations.size();
    int heartbeats = member.heartbeats.size();
    await().atMost(LIMIT).until(() -> member.heartbeats.size() >= heartbeats + 2);
    assertEquals(registrations, member.registrations.size());
  }

  @Test
  void aRefusedNodeSaysWhyAndTriesOn() throws Exception {
    member.onRegister =
        request -> {
          throw refusal(ErrorCode.NODE_ID_IN_USE);
        };
    begin();
    await().atMost(LIMIT).until(() -> lease.refusal().isPresent());
    assertEquals(ErrorCode.NODE_ID_IN_USE, lease.refusal().orElseThrow().code());
    assertFalse(lease.held());
    member.onRegister = request -> RegisterNodeResponse.newBuilder().setLeaseMs(300).build();
    assertTrue(Await.until(LIMIT, Duration.ofMillis(10), lease::held));
    assertTrue(lease.refusal().isEmpty());
  }

  @Test
  void theLeaseOfAFormerLifeIsWaitedForWithoutAnAlarm() throws Exception {
    List<ILoggingEvent> told = logged();
    long began = System.nanoTime();
    member.onRegister =
        request -> {
          // The one that was killed had been heard of 200 ms before.
          long ago = 200 + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
          throw inUse(Map.of(NodeLease.LEFT_MS, "4800", NodeLease.HEARD_MS_AGO, "" + ago));
        };
    begin();
    await().atMost(LIMIT).until(() -> member.registrations.size() >= 3);
    assertEquals(ErrorCode.NODE_ID_IN_USE, lease.refusal().orElseThrow().code());
    member.onRegister = request -> RegisterNodeResponse.newBuilder().setLeaseMs(300).build();
    assertTrue(Await.until(LIMIT, Duration.ofMillis(10), lease::held));
    assertEquals(List.of(Level.WARN), alarms(told));
    assertTrue(told.get(0).getFormattedMessage().contains("left-ms=4800"), told.toString());
  }

  @Test
  void aLeaseThatNobodyHasAskedTheNewLeaderForIsWaitedForToo() {
    List<ILoggingEvent> told = logged();
    member.onRegister =
        request -> {
          throw inUse(Map.of(NodeLease.LEFT_MS, "5000"));
        };
    begin();
    await().atMost(LIMIT).until(() -> member.registrations.size() >= 3);
    assertEquals(List.of(Level.WARN), alarms(told));
  }

  @Test
  void anotherLiveProcessOfTheSameIdIsAFaultAsSoonAsItHasBeenHeardOf() {
    List<ILoggingEvent> told = logged();
    long began = System.nanoTime();
    AtomicLong heard = new AtomicLong(began - TimeUnit.SECONDS.toNanos(1));
    member.onRegister =
        request -> {
          if (member.registrations.size() > 2) {
            heard.set(System.nanoTime());
          }
          long ago = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - heard.get());
          throw inUse(Map.of(NodeLease.LEFT_MS, "4000", NodeLease.HEARD_MS_AGO, "" + ago));
        };
    begin();
    await().atMost(LIMIT).until(() -> member.registrations.size() >= 5);
    assertEquals(List.of(Level.WARN, Level.ERROR), alarms(told));
    assertTrue(told.get(1).getFormattedMessage().contains("NODE_ID_IN_USE"), told.toString());
  }

  private static StatusRuntimeException inUse(Map<String, String> metadata) {
    return GrpcErrors.toGrpc(
        new ByssusException(
            ErrorCode.NODE_ID_IN_USE, "as the test wants it", List.of(), metadata, null));
  }

  /** What is logged from now on by leases, warnings and errors. */
  private List<ILoggingEvent> logged() {
    Logger logger = (Logger) LoggerFactory.getLogger(NodeLease.class);
    ListAppender<ILoggingEvent> appender = new ListAppender<>();
    appender.list = new CopyOnWriteArrayList<>();
    appender.addFilter(
        new Filter<>() {
          @Override
          public FilterReply decide(ILoggingEvent event) {
            return event.getLevel().isGreaterOrEqual(Level.WARN)
                ? FilterReply.NEUTRAL
                : FilterReply.DENY;
          }
        });
    appender.start();
    logger.addAppender(appender);
    appenders.add(appender);
    return appender.list;
  }

  private static List<Level> alarms(List<ILoggingEvent> events) {
    return events.stream().map(ILoggingEvent::getLevel).toList();
  }

  @Test
  void theLeaseRunsOutWhileTheControlPlaneIsAwayAndIsHeldAgainAfterwards() throws Exception {
    begin();
    assertTrue(Await.until(LIMIT, Duration.ofMillis(10), lease::held));
    member.stop();
    await().atMost(LIMIT).until(() -> !lease.held());
    member.start();
    assertTrue(Await.until(LIMIT, Duration.ofMillis(10), lease::held));
    assertEquals(1, member.registrations.size(), "the lease is renewed, not asked for anew");
  }

  @Test
  void closingGivesTheLeaseBack() throws Exception {
    begin();
    assertTrue(Await.until(LIMIT, Duration.ofMillis(10), lease::held));
    lease.close();
    assertEquals("i-s1", member.deregistrations.get(0).getInstanceId());
    int beats = beat.get();
    await().during(Duration.ofMillis(300)).until(() -> beat.get() == beats);
  }

  @Test
  void closingGivesBackALeaseWhoseGrantHasNotArrived() throws Exception {
    CompletableFuture<RegisterNodeResponse> grant = new CompletableFuture<>();
    member.onRegister = request -> grant.join();
    begin();
    await().atMost(LIMIT).until(() -> member.registrations.size() == 1);
    lease.close();
    grant.complete(RegisterNodeResponse.newBuilder().setLeaseMs(300).build());
    assertEquals("i-s1", member.deregistrations.get(0).getInstanceId());
  }

  @Test
  void closingEndsSoonThoughTheControlPlaneIsAway() throws Exception {
    begin();
    assertTrue(Await.until(LIMIT, Duration.ofMillis(10), lease::held));
    member.stop();
    long start = System.nanoTime();
    lease.close();
    Duration took = Duration.ofNanos(System.nanoTime() - start);
    assertTrue(took.compareTo(Duration.ofSeconds(5)) < 0, "took " + took);
  }
}
