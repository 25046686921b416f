package io.byssus.sinks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.runtime.config.HostPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class MemcachedServersTest {
  @Test
  void anEntryIsDeletedWhicheverServerHasIt() throws Exception {
    try (MemcachedProcess one = new MemcachedProcess("a", "b");
        MemcachedProcess other = new MemcachedProcess("c", "d");
        var servers = new MemcachedServers(List.of(one.address(), other.address()))) {
      servers.delete(List.of("a", "c", "absent", "no name", ""));
      assertEquals(Set.of("b"), one.held(Set.of("a", "b")));
      assertEquals(Set.of("d"), other.held(Set.of("c", "d")));
    }
  }

  @Test
  void aServerThatIsAwayIsNamed() throws Exception {
    try (Socket silent = new Socket()) {
      // Nobody listens there, and nobody else can.
      silent.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      HostPort away = new HostPort("127.0.0.1", silent.getLocalPort());
      var servers = new MemcachedServers(List.of(away));
      String message =
          assertThrows(IllegalStateException.class, () -> servers.delete(List.of("a")))
              .getMessage();
      assertTrue(message.startsWith("Memcached at " + away), message);
    }
  }
}
