package io.byssus.controlplane.namespaces;

import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.QuotaDemand;
import io.byssus.proto.internal.v1.QuotaShare;
import io.byssus.runtime.quotas.QuotaGate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Real gates and a real ledger, with a simulated clock, timers and heartbeats. */
final class QuotaModel {
  private static final Duration LEASE = Duration.ofSeconds(6);
  private static final long DEADLINE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** A rule that the model switches off by changing what a gate or the ledger receives. */
  enum Rule {
    /** Each caller has its own queue and debt. */
    ACCOUNTS,
    /** The ledger divides the limit by caller before it divides it by process. */
    DEMAND_BY_CALLER,
    /** A caller that uses several processes has a lower weight in each. */
    WEIGHTS,
    /** A caller within its share has credit, even without a busier caller in its process. */
    STANDING,
    /** Waiting requests take only a part of a process's open calls. */
    PLACES
  }

  private record Event(long nanos, long number, Runnable action) {}

  final RandomGenerator random;

  /** The most callers that any heartbeat has listed. */
  int maxReported;

  private final Set<Rule> off;
  private final NamespaceEntry namespace;
  private final ClusterImage image;
  private final int maxCalls;
  private final List<QuotaGate> gates = new ArrayList<>();
  private final int[] openCalls;
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::nanos).thenComparingLong(Event::number));
  private QuotaLedger ledger = new QuotaLedger(LEASE, 0);
  private long now;
  private long scheduled;

  /** Never starts a thread. Its tasks run up to 5 ms late, as on a busy machine. */
  private final class Timer extends ScheduledThreadPoolExecutor {
    Timer() {
      super(0);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
      after(unit.toNanos(delay) / 1e9 + random.nextDouble(0.005), task);
      return null;
    }
  }

  QuotaModel(
      NamespaceEntry namespace,
      int processes,
      int maxCalls,
      Set<Rule> off,
      RandomGenerator random) {
    this.namespace = namespace;
    this.maxCalls = maxCalls;
    this.off = off;
    this.random = random;
    this.openCalls = new int[processes];
    var map = ClusterMap.newBuilder().addNamespaces(namespace);
    for (int i = 0; i < processes; i++) {
      map.addNodes(Node.newBuilder().setNodeId("d" + i).setRole(NodeRole.DISPATCHER).setUp(true));
    }
    this.image = ClusterImage.of(map.build());
    int places = off.contains(Rule.PLACES) ? Integer.MAX_VALUE : maxCalls;
    for (int i = 0; i < processes; i++) {
      int process = i;
      gates.add(
          new QuotaGate(() -> image, NodeRole.DISPATCHER, new Timer(), () -> now, random, places));
      after(random.nextDouble(2), () -> heartbeat(process));
    }
  }

  double seconds() {
    return now / 1e9;
  }

  void after(double seconds, Runnable action) {
    events.add(new Event(now + (long) (seconds * 1e9), scheduled++, action));
  }

  void runUntil(double seconds) {
    while (events.element().nanos <= seconds * 1e9) {
      Event next = events.remove();
      now = next.nanos;
      next.action.run();
    }
  }

  void changeLeader() {
    ledger = new QuotaLedger(LEASE, now);
  }

  /** Between one and all processes. */
  int[] someProcesses() {
    int count = random.nextBoolean() ? 1 : 1 + random.nextInt(gates.size());
    return random.ints(0, gates.size()).distinct().limit(count).toArray();
  }

  /**
   * Sends a request, and reports whether it was admitted.
   *
   * @param read whether all but one of its units are charged after its admission
   */
  void request(int process, String caller, int units, boolean read, Consumer<Boolean> admitted) {
    if (openCalls[process] >= maxCalls) {
      admitted.accept(false);
      return;
    }
    String name = off.contains(Rule.ACCOUNTS) ? "anonymous" : caller;
    QuotaGate gate = gates.get(process);
    openCalls[process]++;
    CompletableFuture<Void> turn = gate.enter(namespace, name, read ? 1 : units, DEADLINE_NANOS);
    var unused =
        turn.handle(
            (passed, refusal) -> {
              openCalls[process]--;
              if (refusal == null && read) {
                after(0.001, () -> gate.payMore(namespace, name, units - 1));
              }
              admitted.accept(refusal == null);
              return null;
            });
  }

  private void heartbeat(int process) {
    var heartbeat = HeartbeatRequest.newBuilder();
    gates.get(process).report(heartbeat);
    heartbeat.getQuotaDemandsBuilderList().forEach(this::change);
    var response = HeartbeatResponse.newBuilder().setLeaseMs((int) LEASE.toMillis());
    response.addAllQuotaShares(
        ledger.exchange(image, "d" + process, heartbeat.getQuotaDemandsList(), now));
    response.getQuotaSharesBuilderList().forEach(this::change);
    after(random.nextDouble(0.05), () -> gates.get(process).answered(response.build()));
    after(2 + random.nextDouble(0.05), () -> heartbeat(process));
  }

  private void change(QuotaDemand.Builder demand) {
    maxReported = Math.max(maxReported, demand.getCallersCount());
    if (off.contains(Rule.DEMAND_BY_CALLER)) {
      demand.clearCallers();
    }
  }

  private void change(QuotaShare.Builder share) {
    if (off.contains(Rule.WEIGHTS)) {
      share.getCallersBuilderList().forEach(caller -> caller.setWeight(1));
    }
    if (off.contains(Rule.STANDING)) {
      share.getCallersBuilderList().forEach(caller -> caller.clearStanding());
    }
  }
}
