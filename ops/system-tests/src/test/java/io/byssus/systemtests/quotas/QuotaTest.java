package io.byssus.systemtests.quotas;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Key;
import io.byssus.client.NotWrittenException;
import io.byssus.client.OverloadedException;
import io.byssus.client.ReadOptions;
import io.byssus.client.WriteOptions;
import io.byssus.client.admin.Quota;
import io.byssus.client.admin.QuotaUsage;
import io.byssus.cluster.NodeRole;
import io.byssus.systemtests.TestCluster;
import io.byssus.testkit.proxy.FaultProxy;
import io.byssus.testkit.proxy.ProxyLoop;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Fifty greedy callers, nine tenths of them at one of three dispatchers; beside them a modest one,
 * and another namespace. In the end a dispatcher hears nothing of the control plane any more.
 */
@Tag("slow")
@Isolated
final class QuotaTest {
  private static final int LIMIT = 300;
  private static final int GREEDY = 50;
  private static final Duration SETTLES = Duration.ofSeconds(8);
  private static final Duration MEASURED = Duration.ofSeconds(15);
  private static final byte[] VALUE = {1};
  private static final String LOOPBACK = "127.0.0.1";
  private static final String CUT_OFF = "dispatcher-3";

  private final AtomicLong admitted = new AtomicLong();
  private volatile boolean enough;

  @Test
  void theLimitHoldsAndModestCallersGetTheirAnswers() throws Exception {
    TestCluster.with(
        "quota",
        4,
        config ->
            config
                .withNodes(1, 2, 3)
                .withEmbedded(NodeRole.KAFKA, NodeRole.CONTROL_PLANE, NodeRole.SERVER),
        cluster -> {
          cluster.createNamespace("limited");
          cluster.createNamespace("free");
          List<ByssusClient> clients = new ArrayList<>();
          ExecutorService threads = Executors.newCachedThreadPool();
          try (var loop = new ProxyLoop()) {
            FaultProxy toControlPlane = throughProxy(loop, cluster);
            for (int i = 1; i <= 3; i++) {
              clients.add(cluster.clientOf("dispatcher-" + i));
            }
            clients.get(0).admin().setQuota("limited", new Quota(LIMIT, false, 0));
            List<Future<?>> greedy = new ArrayList<>();
            for (int i = 0; i < GREEDY; i++) {
              ByssusClient client = clients.get(i % 10 == 0 ? 1 + i / 10 % 2 : 0);
              String key = "greedy-" + i;
              greedy.add(threads.submit(() -> writeOnAndOn(client, key)));
            }
            TimeUnit.NANOSECONDS.sleep(SETTLES.toNanos());
            AtomicLong longest = new AtomicLong();
            double rate = rate(() -> modest(clients.get(0), longest));
            QuotaUsage usage = clients.get(1).admin().quotaUsage("limited");
            toControlPlane.cut();
            double cutOff = rate(() -> TimeUnit.NANOSECONDS.sleep(MEASURED.toNanos()));
            enough = true;
            for (Future<?> caller : greedy) {
              caller.get(1, TimeUnit.MINUTES);
            }
            System.out.printf(
                "quota: limit=%d admitted=%.0f cut-off=%.0f asked=%d modest-longest=%d ms%n",
                LIMIT, rate, cutOff, usage.askedPerSecond(), longest.get() / 1_000_000);
            assertTrue(rate <= LIMIT * 1.1 && rate >= LIMIT * 0.8, "admitted " + rate);
            assertTrue(cutOff <= LIMIT * 1.4, "admitted " + cutOff);
            assertEquals(LIMIT, usage.quota().unitsPerSecond());
          } finally {
            enough = true;
            threads.shutdownNow();
            clients.forEach(ByssusClient::close);
          }
        });
  }

  /** Has the last dispatcher reach the control plane by a way that can be cut. */
  private static FaultProxy throughProxy(ProxyLoop loop, TestCluster cluster) throws Exception {
    String address = cluster.processes().address("control-plane-1");
    int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    FaultProxy proxy =
        loop.open(new InetSocketAddress(LOOPBACK, 0), new InetSocketAddress(LOOPBACK, port));
    cluster.processes().process(CUT_OFF).kill();
    Path settings = cluster.directory().resolve(CUT_OFF).resolve("dispatcher.yaml");
    Files.writeString(
        settings, Files.readString(settings).replace(address, LOOPBACK + ":" + proxy.port()));
    cluster.processes().start(CUT_OFF);
    cluster.processes().awaitServing(CUT_OFF, Duration.ofMinutes(1));
    return proxy;
  }

  private interface Meanwhile {
    void run() throws InterruptedException;
  }

  /** How many writes a second are admitted. */
  private double rate(Meanwhile meanwhile) throws InterruptedException {
    long before = admitted.get();
    long begin = System.nanoTime();
    meanwhile.run();
    return (admitted.get() - before) * 1e9 / (System.nanoTime() - begin);
  }

  /** More callers than there is budget for, each of which soon stops listening. */
  @Test
  void whatThereIsGoesToCallersWhoStillListen() throws Exception {
    TestCluster.with(
        "short-deadlines",
        4,
        config ->
            config
                .withNodes(1, 2, 1)
                .withEmbedded(
                    NodeRole.KAFKA, NodeRole.CONTROL_PLANE, NodeRole.SERVER, NodeRole.DISPATCHER),
        cluster -> {
          cluster.createNamespace("limited");
          ExecutorService threads = Executors.newCachedThreadPool();
          try (ByssusClient client = cluster.client().build()) {
            client.admin().setQuota("limited", new Quota(LIMIT, false, 0));
            List<Future<?>> callers = new ArrayList<>();
            for (int i = 0; i < LIMIT; i++) {
              callers.add(threads.submit(() -> readOnAndOn(client)));
            }
            TimeUnit.NANOSECONDS.sleep(SETTLES.toNanos());
            long before = admitted.get();
            long begin = System.nanoTime();
            TimeUnit.NANOSECONDS.sleep(MEASURED.toNanos());
            double rate = (admitted.get() - before) * 1e9 / (System.nanoTime() - begin);
            enough = true;
            for (Future<?> caller : callers) {
              caller.get(1, TimeUnit.MINUTES);
            }
            System.out.printf("short deadlines: limit=%d answered=%.0f%n", LIMIT, rate);
            assertTrue(rate <= LIMIT * 1.1 && rate >= LIMIT * 0.8, "answered " + rate);
          } finally {
            enough = true;
            threads.shutdownNow();
          }
        });
  }

  private void readOnAndOn(ByssusClient client) {
    ReadOptions impatient = ReadOptions.defaults().withDeadline(Duration.ofMillis(500));
    while (!enough) {
      try {
        client.namespace("limited").get(Key.of("a"), impatient);
        admitted.incrementAndGet();
      } catch (ByssusClientException e) {
        // Refused, or too late: what such a caller does is to come again a little later.
        LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
      }
    }
  }

  private void writeOnAndOn(ByssusClient client, String key) {
    while (!enough) {
      try {
        client.namespace("limited").put(Key.of(key), VALUE);
        admitted.incrementAndGet();
      } catch (NotWrittenException | OverloadedException e) {
        // What it asks for: far more than there is.
        assertTrue(e.getMessage().contains("quota"), e.toString());
      }
    }
  }

  /** Every call of a modest caller is answered, and the other namespace is as quick as ever. */
  private static void modest(ByssusClient client, AtomicLong longest) throws InterruptedException {
    long begin = System.nanoTime();
    while (System.nanoTime() - begin < MEASURED.toNanos()) {
      long started = System.nanoTime();
      client.namespace("limited").get(Key.of("modest"));
      longest.accumulateAndGet(System.nanoTime() - started, Math::max);
      try {
        client
            .namespace("free")
            .put(
                Key.of("modest"),
                VALUE,
                WriteOptions.defaults().withDeadline(Duration.ofSeconds(2)));
      } catch (ByssusClientException e) {
        throw new AssertionError("a namespace without a quota is slowed by one that has one", e);
      }
      TimeUnit.MILLISECONDS.sleep(50);
    }
  }
}
