package io.byssus.runtime;

import io.byssus.runtime.config.HostPort;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for the operating system to release the port of a closed listener.
 *
 * <p>A child process that is being started holds copies of this JVM's sockets for a moment. A port
 * can therefore outlast its listener, and a node that restarts in this JVM would fail to bind it.
 */
final class PortRelease {
  private static final Logger log = LoggerFactory.getLogger(PortRelease.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration INTERVAL = Duration.ofMillis(10);

  private PortRelease() {}

  /** Returns when the address can be bound again, at a timeout, or after an interrupt. */
  static void await(HostPort address) {
    try {
      if (!Await.until(TIMEOUT, INTERVAL, () -> canBind(address))) {
        log.warn("The port of a closed listener is still unavailable: address={}", address);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static boolean canBind(HostPort address) {
    // The probe does not listen, so on Linux a child's copy of it blocks no other bind.
    try (SocketChannel probe = SocketChannel.open()) {
      probe.setOption(StandardSocketOptions.SO_REUSEADDR, true).bind(address.toSocketAddress());
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
