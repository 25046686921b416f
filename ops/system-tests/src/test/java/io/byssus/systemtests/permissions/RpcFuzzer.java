package io.byssus.systemtests.permissions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.model.ErrorCode;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import io.grpc.Channel;
import io.grpc.Status;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/** Sends random requests to every method on every port, as a caller that the method admits. */
final class RpcFuzzer {
  private static final int CALLS_PER_METHOD = 4;
  private static final int MAX_IN_FLIGHT = 16;
  private static final Duration CALL_TIMEOUT = Duration.ofMillis(500);

  /** All nodes and Kafka share this heap, and their caches fill during the first runs. */
  private static final long MAX_HEAP_GROWTH = 64L << 20;

  private final SecuredCluster cluster;
  private long firstHeap;
  private int calls;

  RpcFuzzer(SecuredCluster cluster) {
    this.cluster = cluster;
  }

  void run() {
    cluster.admin.admin().createNamespace("canary");
    RandomRuns.of("RpcFuzzer", 2, 100).run(this::run);
    long heap = heapAfterGc();
    System.out.printf(
        Locale.ROOT,
        "RpcFuzzer: %d calls; heap after GC %d MiB after the first run, %d MiB at the end%n",
        calls,
        firstHeap >> 20,
        heap >> 20);
    assertTrue(heap - firstHeap < MAX_HEAP_GROWTH, "the heap has grown");
  }

  private void run(Seed seed) {
    restoreTarget();
    RandomRequests requests = new RandomRequests(seed.random());
    Set<String> faults = new TreeSet<>();
    List<CompletableFuture<Void>> open = new ArrayList<>();
    Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT);
    for (Rpc rpc : RpcTable.ALL) {
      for (String port : rpc.ports()) {
        for (int i = 0; i < CALLS_PER_METHOD; i++) {
          List<ByteString> sent =
              Stream.generate(() -> requests.next(rpc))
                  .limit(rpc.method().getType().clientSendsOneMessage() ? 1 : i + 1)
                  .toList();
          inFlight.acquireUninterruptibly();
          open.add(
              rpc.call(cluster.channel(port, certificate(rpc, port)), sent, CALL_TIMEOUT)
                  .whenComplete((reply, failure) -> inFlight.release())
                  .thenAccept(
                      reply -> {
                        if (isFault(reply)) {
                          synchronized (faults) {
                            faults.add(describe(rpc, port, sent, reply));
                          }
                        }
                      }));
        }
      }
    }
    open.forEach(CompletableFuture::join);
    calls += open.size();
    assertEquals("", String.join("\n", faults));
    assertHealthy(seed);
    firstHeap = firstHeap == 0 ? heapAfterGc() : firstHeap;
  }

  /** Undoes the random calls that would make most others fail early. */
  private void restoreTarget() {
    Channel admin = cluster.channel("dispatcher", SecuredCluster.ADMIN);
    SecuredCluster.call(admin, "AdminService/UndeleteNamespaceById", "namespace_id: 1");
    SecuredCluster.call(admin, "AdminService/SetQuota", "namespace: 'target'");
  }

  private static String certificate(Rpc rpc, String port) {
    boolean userPort = port.equals("dispatcher") || port.equals("server");
    return rpc.admitted().stream()
        .filter(SecuredCluster.PORTS::contains)
        .findFirst()
        .map(role -> role + "/probe")
        .orElse(userPort ? SecuredCluster.ADMIN : "dispatcher/probe");
  }

  private static boolean isFault(Reply reply) {
    return reply.text().contains("reason: \"" + ErrorCode.INTERNAL_FAULT)
        // A write that outlasts the short deadline is indeterminate, which has this status too.
        || (reply.status() == Status.Code.UNKNOWN && !reply.has(ErrorCode.INDETERMINATE))
        || reply.status() == Status.Code.INTERNAL;
  }

  private static String describe(Rpc rpc, String port, List<ByteString> sent, Reply reply) {
    return "%s on %s: %.200s, for %.300s"
        .formatted(
            rpc.name(), port, reply.text(), sent.stream().map(TextFormat::escapeBytes).toList());
  }

  private void assertHealthy(Seed seed) {
    assertEquals(List.of(), cluster.faults);
    for (String port : SecuredCluster.PORTS) {
      Channel channel = cluster.channel(port, SecuredCluster.NO_CERTIFICATE);
      Reply health = SecuredCluster.call(channel, "Health/Check", "");
      assertEquals("status: SERVING", health.text().strip(), port);
    }
    Namespace canary = cluster.admin.namespace("canary");
    canary.put(Key.of("seed"), seed.toString());
    assertEquals(seed.toString(), canary.get(Key.of("seed")).orElseThrow().valueUtf8());
  }

  private static long heapAfterGc() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
