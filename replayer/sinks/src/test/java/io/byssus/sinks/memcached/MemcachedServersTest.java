package io.byssus.sinks.memcached;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.runtime.config.HostPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HashSet;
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
  void namesWithSpacesAndLineBreaksAreDeletedAndStayText() throws Exception {
    List<String> names = List.of("city:New York", "a\r\nflush_all", "Köln", " ".repeat(186));
    Set<String> all = new HashSet<>(names);
    all.add("other");
    try (MemcachedProcess server = new MemcachedProcess(all.toArray(String[]::new));
        var servers = new MemcachedServers(List.of(server.address()))) {
      assertEquals(all, server.held(all));
      servers.delete(names);
      assertEquals(Set.of("other"), server.held(all));
      assertTrue(servers.problem(" ".repeat(186)).isEmpty());
      assertTrue(servers.problem(" ".repeat(187)).orElseThrow().contains("at most 186 bytes"));
    }
  }

  @Test
  void aServerThatIsDownIsNamedAndTheOthersAreStillInvalidated() throws Exception {
    try (Socket silent = new Socket();
        MemcachedProcess live = new MemcachedProcess("a")) {
      // The port is bound, so that no other process can listen on it.
      silent.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      HostPort down = new HostPort("127.0.0.1", silent.getLocalPort());
      var servers = new MemcachedServers(List.of(down, live.address()));
      String message =
          assertThrows(IllegalStateException.class, () -> servers.delete(List.of("a")))
              .getMessage();
      assertTrue(message.startsWith("Memcached at " + down), message);
      assertEquals(Set.of(), live.held(Set.of("a")));
    }
  }
}
