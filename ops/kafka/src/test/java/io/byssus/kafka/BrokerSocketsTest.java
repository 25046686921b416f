package io.byssus.kafka;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.byssus.ports.FreePorts;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("integration")
class BrokerSocketsTest {
  private static final int RESTARTS = 2_000;

  @Test
  void theClientPortCanBeBoundAgainWhileChildProcessesStart() throws Exception {
    var done = new AtomicBoolean();
    var thread = Executors.newSingleThreadExecutor();
    var children =
        thread.submit(
            () -> {
              while (!done.get()) {
                new ProcessBuilder("true").start().waitFor();
              }
              return null;
            });
    try (FreePorts ports = new FreePorts()) {
      int port = ports.next();
      for (int i = 0; i < RESTARTS; i++) {
        assertDoesNotThrow(() -> BrokerSockets.bind(port).close(), "start " + i);
      }
    } finally {
      done.set(true);
      thread.shutdown();
    }
    children.get();
  }
}
