package io.byssus.runtime.membership;

import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.ControlPlaneServiceGrpc;
import io.byssus.proto.internal.v1.DeregisterNodeRequest;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.RegisterNodeRequest;
import io.byssus.proto.internal.v1.RegisterNodeResponse;
import io.byssus.runtime.Await;
import io.byssus.runtime.ServiceLoop;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a node known to the control plane and keeps it so: registers, renews the lease every third
 * of its length, registers anew when the control plane has forgotten the node. While the control
 * plane is away or refuses the node it goes on trying; {@link #refusal} tells why it was refused,
 * so that a process may decide to end.
 */
public final class NodeLease implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(NodeLease.class);

  /**
   * In the metadata of {@link ErrorCode#NODE_ID_IN_USE}: for how long the holder's lease lasts if
   * it is not renewed, milliseconds.
   */
  public static final String LEFT_MS = "lease_left_ms";

  /**
   * In the metadata of {@link ErrorCode#NODE_ID_IN_USE}: how long ago the holder last asked for its
   * lease, milliseconds; absent where it has not asked this leader.
   */
  public static final String HEARD_MS_AGO = "heard_ms_ago";

  private static final Duration REGISTER_LIMIT = Duration.ofSeconds(3);
  private static final Duration DEREGISTER_LIMIT = Duration.ofSeconds(2);
  private static final Duration PAUSE = Duration.ofMillis(500);

  /**
   * Users wait for the status and the operations of replayers. A replayer also sends a heartbeat
   * after each sign of life from {@link WatchHub}. This is just over half of their interval, so an
   * idle replayer sends one heartbeat a second.
   */
  private static final Duration REPLAYERS_PAUSE = Duration.ofMillis(1_100);

  /** The leader places a new generation once the other replayers have reported it too. */
  private static final Duration PLACEMENT_PAUSE = Duration.ofMillis(100);

  private static final Duration SHORTEST_CALL = Duration.ofMillis(500);

  private final ControlPlaneClient client;
  private final Node node;
  private final Supplier<String> clusterId;
  private final LongSupplier mapRevision;
  private final Consumer<HeartbeatRequest.Builder> reports;
  private final Consumer<HeartbeatResponse> answers;
  private final ServiceLoop loop;
  private final long startedNanos = System.nanoTime();

  private final Object lock = new Object();
  private Optional<ByssusException> refusal = Optional.empty();
  private boolean refusalToldAsFault;
  private String failureTold = "";
  private long askedNanos;
  private long leaseNanos;
  private long renewedNanos;
  private boolean registered;

  /** Whether a registration was asked for whose answer has not come, so that it may hold. */
  private boolean unanswered;

  /**
   * Starts to register.
   *
   * @param client stays the caller's, to be closed after the lease
   * @param node what the node is; {@code up} and {@code since_ms} are ignored
   * @param clusterId the cluster that the node's data belongs to, asked at each registration; empty
   *     where it has none yet
   * @param mapRevision the revision of the map that the node works by, asked at each heartbeat
   *     before the reports are, so that what they tell is never older
   * @param reports adds to each heartbeat what the node reports
   * @param answers is given the answer to each heartbeat, on the lease's thread: must not block
   */
  public static NodeLease start(
      ControlPlaneClient client,
      Node node,
      Supplier<String> clusterId,
      LongSupplier mapRevision,
      Consumer<HeartbeatRequest.Builder> reports,
      Consumer<HeartbeatResponse> answers) {
    NodeLease lease = new NodeLease(client, node, clusterId, mapRevision, reports, answers);
    lease.loop.start();
    return lease;
  }

  private NodeLease(
      ControlPlaneClient client,
      Node node,
      Supplier<String> clusterId,
      LongSupplier mapRevision,
      Consumer<HeartbeatRequest.Builder> reports,
      Consumer<HeartbeatResponse> answers) {
    this.client = client;
    this.node = node;
    this.clusterId = clusterId;
    this.mapRevision = mapRevision;
    this.reports = reports;
    this.answers = answers;
    // No heartbeat may follow the deregistration, so close() waits without a timeout.
    this.loop =
        ServiceLoop.named("node-lease")
            .coalesceWakeUps()
            .closeTimeout(Await.FOREVER)
            .build(this::step);
  }

  /** Sends the next heartbeat early. Does not block; calls in quick succession share one. */
  public void wakeUp() {
    loop.wakeUp();
  }

  /** Whether the lease holds, by this process' clock. */
  public boolean held() {
    synchronized (lock) {
      return registered && System.nanoTime() - renewedNanos < leaseNanos;
    }
  }

  /**
   * Why the control plane last refused the node: {@link ErrorCode#NODE_ID_IN_USE}, {@link
   * ErrorCode#WRONG_CLUSTER} or {@link ErrorCode#INVALID_REQUEST}. Empty where it did not. A node
   * that was killed and restarts is refused until the lease of its former life has ended: nothing
   * that a person must see to, as long as that one does not renew it.
   */
  public Optional<ByssusException> refusal() {
    synchronized (lock) {
      return refusal;
    }
  }

  private void step() {
    Duration pause;
    try {
      pause = registered() ? heartbeat() : register();
    } catch (ByssusException e) {
      pause = failed(e);
    } catch (RuntimeException | Error e) {
      // Without this thread the node would be declared down while it serves.
      log.error("Failed to send a heartbeat", e);
      pause = PAUSE;
    }
    loop.pause(pause);
  }

  private Duration register() {
    RegisterNodeRequest request =
        RegisterNodeRequest.newBuilder()
            .setNode(node)
            .setClusterId(clusterId.get())
            .setHighestFormat(Formats.HIGHEST)
            .build();
    long asked = System.nanoTime();
    synchronized (lock) {
      askedNanos = asked;
      unanswered = true;
    }
    RegisterNodeResponse answer =
        client.call(
            REGISTER_LIMIT,
            channel -> ControlPlaneServiceGrpc.newBlockingStub(channel).registerNode(request));
    log.info("Registered: node={} lease-ms={}", node.getNodeId(), answer.getLeaseMs());
    // The first heartbeat follows at once: it brings the replicas' states.
    renewed(asked, answer.getLeaseMs());
    return Duration.ZERO;
  }

  private Duration heartbeat() {
    HeartbeatRequest.Builder heartbeat =
        HeartbeatRequest.newBuilder()
            .setNodeId(node.getNodeId())
            .setInstanceId(node.getInstanceId())
            .setMapRevision(mapRevision.getAsLong())
            .setHighestFormat(Formats.HIGHEST);
    reports.accept(heartbeat);
    HeartbeatRequest request = heartbeat.build();
    long asked = System.nanoTime();
    HeartbeatResponse answer =
        client.call(
            callLimit(),
            channel -> ControlPlaneServiceGrpc.newBlockingStub(channel).heartbeat(request));
    renewed(asked, answer.getLeaseMs());
    answers.accept(answer);
    if (answer.getPlacementPending()) {
      return PLACEMENT_PAUSE;
    }
    Duration third = Duration.ofMillis(answer.getLeaseMs()).dividedBy(3);
    return node.getRole() == NodeRole.REPLAYER && third.compareTo(REPLAYERS_PAUSE) > 0
        ? REPLAYERS_PAUSE
        : third;
  }

  private Duration failed(ByssusException error) {
    synchronized (lock) {
      switch (error.code()) {
        case NOT_FOUND_IN_CLUSTER -> {
          log.info(
              "The control plane requires this node to register again: node={}", node.getNodeId());
          registered = false;
          return Duration.ZERO;
        }
        case NODE_ID_IN_USE, WRONG_CLUSTER, INVALID_REQUEST -> {
          tell(error);
          refusal = Optional.of(error);
          registered = false;
          unanswered = false;
        }
        default -> {
          // It may last: a replayer waits for the end of an upgrade, and everybody for an outage's.
          if (!error.getMessage().equals(failureTold)) {
            failureTold = error.getMessage();
            log.info(
                "Failed to register or renew this node's lease with the control plane; retrying:"
                    + " node={} reason={} {}",
                node.getNodeId(),
                error.code(),
                error.getMessage());
          }
        }
      }
      return PAUSE;
    }
  }

  /** Once for each kind of refusal; what began as a wait may turn out to be a fault. */
  private void tell(ByssusException error) {
    boolean fault = !waitsForFormerLife(error);
    if (refusal.isPresent()
        && refusal.get().code() == error.code()
        && (refusalToldAsFault || !fault)) {
      return;
    }
    refusalToldAsFault = fault;
    if (fault) {
      log.error(
          "The control plane rejected this node: node={} reason={} {}",
          node.getNodeId(),
          error.code(),
          error.getMessage());
    } else {
      log.warn(
          "This node id is still registered to an earlier process; waiting for that registration"
              + " (lease) to expire: node={} left-ms={}",
          node.getNodeId(),
          error.metadata().get(LEFT_MS));
    }
  }

  /**
   * Whether a refusal may be about a process that is gone, because nobody has heard of it since
   * this one began: its id then is free when its lease ends. Counted from when the question was
   * asked, which is before the leader looked: so what it heard earlier never seems later.
   */
  private boolean waitsForFormerLife(ByssusException error) {
    if (!error.metadata().containsKey(LEFT_MS)) {
      return false;
    }
    String heard = error.metadata().get(HEARD_MS_AGO);
    if (heard == null) {
      return true;
    }
    long heardMs = Long.parseLong(heard);
    return heardMs >= TimeUnit.NANOSECONDS.toMillis(askedNanos - startedNanos);
  }

  private void renewed(long askedNanos, long leaseMillis) {
    synchronized (lock) {
      registered = true;
      unanswered = false;
      refusal = Optional.empty();
      failureTold = "";
      leaseNanos = TimeUnit.MILLISECONDS.toNanos(leaseMillis);
      // Counted from before the call: the leader's lease ends later than this one, never earlier.
      renewedNanos = askedNanos;
    }
  }

  private boolean registered() {
    synchronized (lock) {
      return registered;
    }
  }

  private boolean mayBeRegistered() {
    synchronized (lock) {
      return registered || unanswered;
    }
  }

  private Duration callLimit() {
    synchronized (lock) {
      Duration half = Duration.ofNanos(leaseNanos / 2);
      return half.compareTo(SHORTEST_CALL) < 0 ? SHORTEST_CALL : half;
    }
  }

  /** Gives the lease back, as far as the control plane can be reached within 2 s. */
  @Override
  public void close() {
    loop.close();
    if (!Thread.currentThread().isInterrupted() && mayBeRegistered()) {
      deregister();
    }
  }

  private void deregister() {
    DeregisterNodeRequest request =
        DeregisterNodeRequest.newBuilder()
            .setNodeId(node.getNodeId())
            .setInstanceId(node.getInstanceId())
            .build();
    try {
      client.call(
          DEREGISTER_LIMIT,
          channel -> ControlPlaneServiceGrpc.newBlockingStub(channel).deregisterNode(request));
      log.info("Deregistered: node={}", node.getNodeId());
    } catch (ByssusException e) {
      log.info(
          "Failed to deregister; the control plane will mark this node as down when its lease"
              + " expires: node={}",
          node.getNodeId());
    }
  }
}
