package io.byssus.client.calls;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.byssus.clustermap.replicas.EventLoops;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("integration")
final class DispatchersTest {
  private static final CallFailure BROKEN =
      CallFailure.of(Status.UNAVAILABLE.asRuntimeException(), false);

  private final AtomicLong nanos = new AtomicLong(-5);
  private final EventLoops loops = new EventLoops("test-io", 1);
  private final Dispatchers dispatchers = to("127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3");
  private final List<Dispatcher> all = dispatchers.all();

  private Dispatchers to(String... endpoints) {
    return Dispatchers.to(
        List.of(endpoints),
        ClientSecurity.plaintext(List.of()),
        loops,
        Duration.ofMinutes(30),
        Optional.empty(),
        "test",
        nanos::get);
  }

  @AfterEach
  void close() {
    dispatchers.close();
    loops.close();
  }

  @Test
  void allAreUsedInTurn() {
    Set<Dispatcher> picked = new HashSet<>();
    for (int i = 0; i < 3; i++) {
      picked.add(dispatchers.pick(null));
    }
    assertEquals(Set.copyOf(all), picked);
  }

  @Test
  void aRetryGoesToAnother() {
    for (int i = 0; i < 9; i++) {
      assertNotSame(all.get(1), dispatchers.pick(all.get(1)));
    }
  }

  @Test
  void oneThatFailedIsAvoidedForASecond() {
    all.get(0).failed(BROKEN);
    all.get(2).failed(BROKEN);
    for (int i = 0; i < 9; i++) {
      assertSame(all.get(1), dispatchers.pick(null));
      assertSame(all.get(1), dispatchers.pick(all.get(1)));
    }
    nanos.addAndGet(1_000_000_000L);
    await().until(() -> all.stream().noneMatch(Dispatcher::isAvoided));
    allAreUsedInTurn();
  }

  @ParameterizedTest
  @EnumSource(names = {"DEADLINE_EXCEEDED", "UNAVAILABLE"})
  void oneThatFailedIsAvoidedUntilItsNewConnectionIsReady(Status.Code code) throws Exception {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    Server live = NettyServerBuilder.forAddress(new InetSocketAddress(loopback, 0)).build().start();
    try (ServerSocket mute = new ServerSocket(0, 1, loopback)) {
      Dispatchers two = to("127.0.0.1:" + mute.getLocalPort(), "127.0.0.1:" + live.getPort());
      CallFailure failure = CallFailure.of(code.toStatus().asRuntimeException(), true);
      two.all().forEach(dispatcher -> dispatcher.failed(failure));
      nanos.addAndGet(60_000_000_000L);
      await().until(() -> !two.all().get(1).isAvoided());
      for (int i = 0; i < 4; i++) {
        assertSame(two.all().get(1), two.pick(null));
      }
      two.close();
    } finally {
      live.shutdownNow();
    }
  }

  @Test
  void whereAllFailedTheyAreTriedInTurn() {
    all.forEach(dispatcher -> dispatcher.failed(BROKEN));
    Set<Dispatcher> picked = new HashSet<>();
    for (int i = 0; i < 3; i++) {
      picked.add(dispatchers.pick(null));
    }
    assertEquals(3, picked.size());
    assertNotSame(all.get(1), dispatchers.pick(all.get(1)));
  }
}
