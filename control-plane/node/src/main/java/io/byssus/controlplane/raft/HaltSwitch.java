package io.byssus.controlplane.raft;

import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether this member has halted, and why. A halted member takes part in nothing any more, says so
 * in its health and refuses every call; only a new instance of the member ends that. The first
 * reason stands.
 */
public final class HaltSwitch {
  private static final Logger log = LoggerFactory.getLogger(HaltSwitch.class);

  private final AtomicReference<Halted> halted = new AtomicReference<>();
  private final CountDownLatch tripped = new CountDownLatch(1);
  private volatile String explanation = "";

  /** The state of a halted member. */
  public record Halted(HaltReason reason, String message) {
    @Override
    public String toString() {
      return reason + ": " + message;
    }
  }

  /** Halts the member. Never throws. */
  public void halt(HaltReason reason, String message, Throwable cause) {
    Halted state = new Halted(reason, message);
    if (!halted.compareAndSet(null, state)) {
      log.warn(
          "This control-plane member has already halted, and another failure occurred: reason={}"
              + " message={}",
          reason,
          message,
          cause);
      return;
    }
    log.error("This control-plane member has halted: reason={} message={}", reason, message, cause);
    tripped.countDown();
  }

  /** Waits until the member halts. */
  HaltReason await() throws InterruptedException {
    tripped.await();
    return halted.get().reason;
  }

  /** Sets the current state of the disk, which follows the message of the halt. */
  void explain(String disk) {
    explanation = "; " + disk;
  }

  public Optional<Halted> state() {
    return Optional.ofNullable(halted.get())
        .map(first -> new Halted(first.reason, first.message + explanation));
  }

  /**
   * Passes while the member has not halted.
   *
   * @throws ByssusException {@link ErrorCode#CONTROL_PLANE_UNAVAILABLE} with the reason
   */
  public void check() {
    Optional<Halted> state = state();
    if (state.isPresent()) {
      throw new ByssusException(
          ErrorCode.CONTROL_PLANE_UNAVAILABLE,
          "this member has halted: " + state.get(),
          List.of(),
          Map.of(ControlPlaneClient.HALTED, state.get().toString()),
          null);
    }
  }
}
