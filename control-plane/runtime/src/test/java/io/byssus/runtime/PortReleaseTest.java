package io.byssus.runtime;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.byssus.ports.FreePorts;
import io.byssus.runtime.config.HostPort;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.ThrowingConsumer;

/** Listeners reopen their port while another thread starts child processes. */
@Timeout(120)
@Tag("integration")
class PortReleaseTest {
  private static final int RESTARTS = 100;

  @Test
  void anHttpListenerCanBindThePortOfAClosedOne() throws Exception {
    repeat(address -> HttpListener.start("test", address, connection -> {}).close());
  }

  @Test
  void aGrpcListenerCanBindThePortOfAClosedOne() throws Exception {
    repeat(
        address ->
            GrpcListener.on(address, new Readiness(), new SimpleMeterRegistry()).start().close());
  }

  private static void repeat(ThrowingConsumer<HostPort> openAndClose) throws Exception {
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
      HostPort address = new HostPort("127.0.0.1", ports.next());
      for (int i = 0; i < RESTARTS; i++) {
        assertDoesNotThrow(() -> openAndClose.accept(address), "start " + i);
      }
    } finally {
      done.set(true);
      thread.shutdown();
    }
    children.get();
  }
}
