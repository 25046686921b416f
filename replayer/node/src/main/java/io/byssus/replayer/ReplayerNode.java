package io.byssus.replayer;

import io.byssus.definitions.family.Families;
import io.byssus.runtime.ProcessLifecycle;
import io.byssus.runtime.Readiness;
import io.byssus.runtime.config.HostPort;
import java.io.IOException;

/**
 * A replayer as an ordinary object, of which many may live in one JVM. Needs no other process to be
 * up; it says what it waits for.
 */
public final class ReplayerNode implements AutoCloseable {
  private final ProcessLifecycle lifecycle;
  private final HostPort address;
  private final HostPort metricsAddress;

  ReplayerNode(ProcessLifecycle lifecycle, HostPort address, HostPort metricsAddress) {
    this.lifecycle = lifecycle;
    this.address = address;
    this.metricsAddress = metricsAddress;
  }

  /**
   * Starts a replayer; returns when it listens, which is before it runs definitions.
   *
   * @throws IOException if a port is taken, or the data directory cannot be used
   */
  public static ReplayerNode start(ReplayerConfig config) throws IOException {
    Readiness readiness = new Readiness();
    return new ReplayerAssembly(config, readiness, new ProcessLifecycle(readiness), Families.load())
        .start();
  }

  /** Where gRPC listens. */
  public HostPort address() {
    return address;
  }

  /** Where {@code /metrics} and {@code /healthz} are served. */
  public HostPort metricsAddress() {
    return metricsAddress;
  }

  /** Stops in good order: what runs here goes on in other replayers. */
  @Override
  public void close() {
    lifecycle.stop();
  }
}
