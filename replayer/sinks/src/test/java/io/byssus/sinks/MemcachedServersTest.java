package io.byssus.sinks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.runtime.config.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs against a stand-in, and against the real {@code memcached} where the machine has it. */
@Tag("integration")
class MemcachedServersTest {
  /** Starts a server that holds entries. */
  private interface Kind {
    MemcachedServer start(String... names) throws IOException;
  }

  static Stream<Kind> kinds() {
    Stream<Kind> standIn = Stream.of(MemcachedStandIn::new);
    return MemcachedProcess.isInstalled()
        ? Stream.concat(standIn, Stream.of(MemcachedProcess::new))
        : standIn;
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void anEntryIsDeletedWhicheverServerHasIt(Kind kind) throws Exception {
    try (MemcachedServer one = kind.start("a", "b");
        MemcachedServer other = kind.start("c", "d");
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
