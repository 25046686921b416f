package io.byssus.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.clustermap.PeerCredentials;
import io.byssus.proto.admin.v1.AdminServiceGrpc;
import io.byssus.proto.admin.v1.ListNamespacesRequest;
import io.byssus.testkit.Background;
import io.byssus.testkit.proxy.FaultProxy;
import io.byssus.testkit.proxy.Passage;
import io.byssus.testkit.proxy.ProxyLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A host is lost without closing its connections, so clients can detect the loss only by timeouts.
 */
@Tag("slow")
final class VanishedHostTest {
  /** 12 s until a silent connection is given up, and what a busy machine needs. */
  private static final Duration NOTICED = Duration.ofSeconds(22);

  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Key KEY = Key.of("NL", "Delft");

  private FakeCluster cluster;
  private ProxyLoop proxies;

  @BeforeEach
  void start() throws IOException {
    cluster = new FakeCluster(1, 2);
    proxies = new ProxyLoop();
  }

  @AfterEach
  void stop() {
    proxies.close();
    cluster.close();
  }

  @Test
  void callsGoOnOverNewConnections() throws Exception {
    FaultProxy known = proxy();
    FaultProxy fresh = proxy();
    fresh.set(Passage.DROP);
    try (ByssusClient client = client(known);
        ByssusClient newClient = client(fresh);
        ControlPlaneClient members =
            new ControlPlaneClient(List.of(address(known)), PeerCredentials.PLAINTEXT)) {
      client.namespace("places").put(KEY, "blue");
      assertEquals(1, namespaces(members));
      CompletableFuture<?> firstRead = newClient.namespace("places").getAsync(KEY);
      Awaitility.await().until(() -> fresh.connections() == 1);
      known.abandonConnections();
      fresh.abandonConnections();

      CompletableFuture<?> administration =
          Background.run(() -> assertEquals(1, namespaces(members)));
      CompletableFuture<?> read =
          client
              .namespace("places")
              .getAsync(KEY)
              .thenAccept(found -> assertTrue(found.isPresent()));
      CompletableFuture.allOf(firstRead, read, administration)
          .get(NOTICED.toSeconds(), TimeUnit.SECONDS);
    }
  }

  @Test
  void aClientThatOnlyWritesReplacesTheConnectionToASilentDispatcher() throws Exception {
    FaultProxy silent = proxy();
    FaultProxy live = proxy();
    try (ByssusClient client =
        ByssusClient.builder()
            .endpoints(address(silent), address(live))
            .retryPolicy(RetryPolicy.defaults().withAttemptTimeout(Duration.ofSeconds(1)))
            .connectionOptions(ConnectionOptions.defaults().withKeepAlive(PATIENCE))
            .build()) {
      Namespace places = client.namespace("places");
      Awaitility.await()
          .until(() -> places.put(KEY, "blue").tookEffect() && silent.connections() > 0);
      silent.set(Passage.DROP);
      Awaitility.await()
          .atMost(NOTICED)
          .until(() -> places.put(KEY, "red").tookEffect() && silent.connections() > 1);
    }
  }

  private FaultProxy proxy() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    return proxies.open(
        new InetSocketAddress(loopback, 0),
        new InetSocketAddress(loopback, cluster.dispatchers.get(0).port()));
  }

  private static String address(FaultProxy proxy) {
    return "127.0.0.1:" + proxy.port();
  }

  /** Whose attempts do not end before the connection does. */
  private static ByssusClient client(FaultProxy proxy) {
    return ByssusClient.builder()
        .endpoints(address(proxy))
        .readDeadline(PATIENCE)
        .retryPolicy(RetryPolicy.defaults().withAttemptTimeout(PATIENCE))
        .build();
  }

  private static int namespaces(ControlPlaneClient members) {
    return members.call(
        PATIENCE,
        channel ->
            AdminServiceGrpc.newBlockingStub(channel)
                .listNamespaces(ListNamespacesRequest.getDefaultInstance())
                .getNamespacesCount());
  }
}
