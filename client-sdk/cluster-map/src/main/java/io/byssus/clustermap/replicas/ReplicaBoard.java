package io.byssus.clustermap.replicas;

import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.WatchReplicasResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * What is known of each server's replicas: what the server last said of them, and how calls to it
 * went lately. Written by {@link ReplicaWatcher}s and by the calls, read by {@link ShardRouter}.
 *
 * <p>A server says something every second. While it does, its last word on each replica holds; when
 * it falls silent, because it is gone, hangs or is cut off, its replicas age from its last word on.
 */
public final class ReplicaBoard {
  private static final long SILENT_AFTER_NANOS = Duration.ofSeconds(3).toNanos();
  private static final long FRESH_MILLIS = Duration.ofSeconds(30).toMillis();
  private static final long FIRST_SUSPICION_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long MAX_SUSPICION_NANOS = Duration.ofSeconds(16).toNanos();

  private final LongSupplier nanoTime;
  private final Map<String, Server> servers = new ConcurrentHashMap<>();
  private volatile Consumer<WatchReplicasResponse> onReport = report -> {};

  public ReplicaBoard(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /**
   * How a replica stands.
   *
   * @param reporting whether its server reports, and reported it
   * @param suspect whether a call to its server has just failed
   * @param state what it last did
   * @param building whether it was never at the log's end
   * @param ageMs for how long it has not been known to be at the log's end
   * @param behindMs the same without the time in which it was not running
   * @param lagRecords how many records it was behind the log's end, as far as it knew
   * @param appliedPosition the position that it had applied
   * @param haltReason the name of the reason, a colon and a sentence; empty unless it has halted
   * @param standby whether it belongs to the standby pool, according to its server
   */
  public record Standing(
      boolean reporting,
      boolean suspect,
      ReplicaState state,
      boolean building,
      long ageMs,
      long behindMs,
      long lagRecords,
      long appliedPosition,
      String haltReason,
      boolean standby) {

    private static Standing unknown(boolean suspect) {
      return new Standing(
          false,
          suspect,
          ReplicaState.REPLICA_STATE_UNSPECIFIED,
          false,
          Long.MAX_VALUE,
          Long.MAX_VALUE,
          0,
          0,
          "",
          false);
    }

    /** Whether its last report says that it has halted. */
    public boolean halted() {
      return state == ReplicaState.HALTED;
    }

    /** Whether it halted because the log no longer has records that it has applied. */
    public boolean outlivedLog() {
      return haltReason.startsWith("EPOCH_CONTRADICTED")
          || haltReason.startsWith("NEXT_OFFSET_GONE");
    }

    /** Whether it follows the log. */
    public boolean replays() {
      return state == ReplicaState.CAUGHT_UP || state == ReplicaState.CATCHING_UP;
    }

    /** Whether it serves reads, be they old. */
    public boolean serves() {
      return replays() && !building;
    }

    /** Whether it serves reads that are young enough for those who do not say. */
    public boolean fresh() {
      return serves() && ageMs <= FRESH_MILLIS;
    }
  }

  private record Sighting(ReplicaReport report, long atNanos) {}

  private static final class Server {
    final Map<Integer, Sighting> replicas = new ConcurrentHashMap<>();
    volatile Optional<Long> heardAtNanos = Optional.empty();
    volatile boolean connected;
    volatile Optional<Suspicion> suspicion = Optional.empty();

    boolean reports(long now) {
      return connected && heardAtNanos.map(at -> now - at <= SILENT_AFTER_NANOS).orElse(false);
    }
  }

  private record Suspicion(long untilNanos, long lengthNanos) {
    boolean holds(long now) {
      return untilNanos - now > 0;
    }

    /** Longer where the server fails again soon: it hangs, and each try costs a call its time. */
    Suspicion renewed(long now) {
      boolean soon = now - untilNanos < MAX_SUSPICION_NANOS;
      long length = soon ? Math.min(MAX_SUSPICION_NANOS, 2 * lengthNanos) : FIRST_SUSPICION_NANOS;
      return new Suspicion(now + length, length);
    }
  }

  /** Has somebody see each report before the board knows of it. Must not block. */
  public void onReport(Consumer<WatchReplicasResponse> listener) {
    onReport = listener;
  }

  /**
   * A server reported.
   *
   * @param first whether this is the stream's first message, which names every replica
   */
  public void heard(String nodeId, WatchReplicasResponse step, boolean first) {
    onReport.accept(step);
    Server server = server(nodeId);
    long now = nanoTime.getAsLong();
    Set<Integer> named = new HashSet<>();
    for (ReplicaReport report : step.getReplicasList()) {
      named.add(report.getShard());
      server.replicas.put(report.getShard(), new Sighting(report, now));
    }
    step.getRemovedList().forEach(server.replicas::remove);
    if (first) {
      server.replicas.keySet().retainAll(named);
      server.suspicion = Optional.empty();
    }
    server.heardAtNanos = Optional.of(now);
    server.connected = true;
  }

  /** A server's stream of reports has ended. */
  public void disconnected(String nodeId) {
    server(nodeId).connected = false;
  }

  /** A call to a server has just failed for a reason that concerns the server as a whole. */
  public void suspect(String nodeId) {
    Server server = server(nodeId);
    long now = nanoTime.getAsLong();
    synchronized (server) {
      Optional<Suspicion> last = server.suspicion;
      // Many calls may fail at once; they are one sign.
      if (last.isEmpty() || !last.get().holds(now)) {
        server.suspicion =
            Optional.of(
                last.map(suspicion -> suspicion.renewed(now))
                    .orElse(new Suspicion(now + FIRST_SUSPICION_NANOS, FIRST_SUSPICION_NANOS)));
      }
    }
  }

  long nanos() {
    return nanoTime.getAsLong();
  }

  /** A server has left the cluster. */
  public void forget(String nodeId) {
    servers.remove(nodeId);
  }

  /** How many servers report. */
  public int serversReporting() {
    long now = nanoTime.getAsLong();
    return (int) servers.values().stream().filter(server -> server.reports(now)).count();
  }

  /** How a server's replica of a shard stands. */
  public Standing standing(String nodeId, int shard) {
    return standing(nodeId, shard, nanos());
  }

  Standing standing(String nodeId, int shard, long now) {
    Server server = servers.get(nodeId);
    if (server == null) {
      return Standing.unknown(false);
    }
    boolean suspect = server.suspicion.map(suspicion -> suspicion.holds(now)).orElse(false);
    Optional<Long> heardAt = server.heardAtNanos;
    Sighting sighting = server.replicas.get(shard);
    if (sighting == null || heardAt.isEmpty()) {
      return Standing.unknown(suspect);
    }
    ReplicaReport report = sighting.report;
    long sinceMs = TimeUnit.NANOSECONDS.toMillis(Math.max(0, now - sighting.atNanos));
    return new Standing(
        server.reports(now),
        suspect,
        report.getState(),
        report.getBuilding(),
        report.getAgeMs() + sinceMs,
        (report.hasBehindMs() ? report.getBehindMs() : report.getAgeMs()) + sinceMs,
        report.getLagRecords(),
        report.getAppliedPosition(),
        report.getHaltReason(),
        report.getStandby());
  }

  private Server server(String nodeId) {
    return servers.computeIfAbsent(nodeId, id -> new Server());
  }
}
