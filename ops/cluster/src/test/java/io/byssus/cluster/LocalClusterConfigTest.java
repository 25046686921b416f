package io.byssus.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.byssus.ports.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class LocalClusterConfigTest {
  private static LocalClusterConfig onPort(int port) {
    return new LocalClusterConfig(Path.of("data"), OptionalInt.empty(), OptionalInt.empty(), port);
  }

  @Test
  void theUsualHttpPortFollowsTheDispatchersPortUnlessItIsTaken() throws IOException {
    try (FreePorts ports = new FreePorts()) {
      int http = ports.next();
      LocalClusterConfig config = onPort(http - 5);

      assertEquals(OptionalInt.of(http), config.withUsualHttpPort().httpPort());
      try (ServerSocket taken = new ServerSocket(http, 1, InetAddress.getLoopbackAddress())) {
        assertEquals(OptionalInt.of(0), config.withUsualHttpPort().httpPort());
      }
    }
    assertEquals(OptionalInt.of(0), onPort(0).withUsualHttpPort().httpPort());
    assertEquals(OptionalInt.of(0), onPort(65_535).withUsualHttpPort().httpPort());
  }

  @Test
  void theHttpPortMustBeValidAndItsOwn() {
    assertThrows(ClusterFailure.class, () -> onPort(7400).withHttpPort(7400));
    assertThrows(ClusterFailure.class, () -> onPort(7400).withHttpPort(65_536));
  }
}
