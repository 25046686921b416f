package io.byssus.ports;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class FreePortsTest {
  /** Selects a part of the range that other processes do not search while a test runs. */
  private final Instant time = Instant.now().plusSeconds(90);

  @Test
  void noPortIsGivenTwiceAndAllLieBelowWhatSystemsPickFrom() {
    Set<Integer> given = new HashSet<>();
    try (FreePorts ports = new FreePorts();
        FreePorts others = new FreePorts()) {
      for (int i = 0; i < 100; i++) {
        for (int port : new int[] {ports.next(), others.next()}) {
          assertTrue(given.add(port));
          assertTrue(port >= 20_000 && port < 32_000, () -> "port " + port);
        }
      }
    }
  }

  @Test
  void aPortWithAListenerIsPassedOver() throws IOException {
    int first = firstAt(time);
    try (ServerSocket taken = new ServerSocket(first, 1, InetAddress.getLoopbackAddress())) {
      assertFalse(FreePorts.isFree(taken.getLocalPort()));
      assertNotEquals(first, firstAt(time));
    }
    assertEquals(first, firstAt(time));
  }

  @Test
  void aProbeLeavesThePortFreeWhileChildProcessesStart() throws Exception {
    var children =
        new FutureTask<Void>(
            () -> {
              for (int i = 0; i < 50; i++) {
                new ProcessBuilder("true").start().waitFor();
              }
              return null;
            });
    try (FreePorts ports = new FreePorts()) {
      int port = ports.next();
      new Thread(children).start();
      do {
        assertTrue(FreePorts.isFree(port));
      } while (!children.isDone());
    }
    children.get();
  }

  @Test
  void whatAnotherProcessHasReservedIsPassedOverUntilThatEnds() throws Exception {
    Process other =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx32m",
                "-cp",
                System.getProperty("java.class.path"),
                PortHolder.class.getName(),
                time.toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    int held;
    try (var told = other.inputReader()) {
      held = Integer.parseInt(told.readLine());
      assertNotEquals(held, firstAt(time));
    } finally {
      other.destroyForcibly();
      assertTrue(other.waitFor(20, TimeUnit.SECONDS));
    }
    assertEquals(held, firstAt(time));
  }

  @Test
  void aStoredPortIsPassedOverWhileItIsReserved() {
    int stored = firstAt(time);
    try (FreePorts restarted = new FreePorts();
        FreePorts others = new FreePorts()) {
      assertTrue(restarted.reserve(stored));
      assertFalse(others.reserve(stored));
      assertNotEquals(stored, firstAt(time));
      assertTrue(FreePorts.isFree(stored));
    }
    assertEquals(stored, firstAt(time));
  }

  @Test
  void aReleasedPortIsNotAssignedAgainSoon() {
    int released = firstAt(time);
    for (int seconds = 10; seconds <= 120; seconds += 10) {
      assertNotEquals(released, firstAt(time.plusSeconds(seconds)));
    }
  }

  private static int firstAt(Instant time) {
    try (FreePorts ports = new FreePorts(InstantSource.fixed(time))) {
      return ports.next();
    }
  }
}
