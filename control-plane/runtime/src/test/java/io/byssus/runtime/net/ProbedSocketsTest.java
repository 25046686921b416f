package io.byssus.runtime.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Tag("integration")
@EnabledOnOs(OS.LINUX)
class ProbedSocketsTest {
  /** Uses a peer that never reads, because dropping packets requires privileges. */
  @Test
  void undeliverableDataFailsAConnectionButASlowResponseDoesNot() throws Exception {
    try (var server = new ServerSocket(0, 2, InetAddress.getLoopbackAddress());
        Socket waiting = new ProbedSockets().createSocket();
        Socket blocked = new ProbedSockets().createSocket()) {
      waiting.connect(server.getLocalSocketAddress());
      try (Socket slow = server.accept()) {
        waiting.getOutputStream().write(1);
        long start = System.nanoTime();
        blocked.connect(server.getLocalSocketAddress());
        assertTimeoutPreemptively(
            Duration.ofSeconds(30), () -> assertThrows(SocketException.class, () -> fill(blocked)));
        assertTrue(System.nanoTime() - start >= ProbedSockets.TIMEOUT.toNanos());
        slow.getOutputStream().write(slow.getInputStream().read() + 1);
        assertEquals(2, waiting.getInputStream().read());
      }
    }
  }

  private static void fill(Socket socket) throws Exception {
    var chunk = new byte[1 << 20];
    for (int i = 0; i < 1024; i++) {
      socket.getOutputStream().write(chunk);
    }
  }
}
