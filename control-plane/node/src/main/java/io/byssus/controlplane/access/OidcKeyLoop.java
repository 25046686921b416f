package io.byssus.controlplane.access;

import io.byssus.controlplane.leader.Leadership;
import io.byssus.controlplane.raft.ReplicatedState;
import io.byssus.model.ByssusException;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.Policy;
import io.byssus.runtime.ServiceLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the OIDC provider's keys in the policy current, so that no call waits for the provider.
 * While the provider is unavailable, the stored keys stay in force.
 */
public final class OidcKeyLoop {
  private static final Logger log = LoggerFactory.getLogger(OidcKeyLoop.class);
  private static final Duration INTERVAL = Duration.ofMinutes(5);
  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private final Leadership leadership;
  private final ReplicatedState state;
  private final LongSupplier nanos;
  private long refreshedTerm;
  private long refreshedNanos;

  public OidcKeyLoop(Leadership leadership, ReplicatedState state, LongSupplier nanos) {
    this.leadership = leadership;
    this.state = state;
    this.nanos = nanos;
  }

  public ServiceLoop start() {
    return ServiceLoop.named("oidc-keys").interval(POLL_INTERVAL).build(this::step).start();
  }

  /** A new leader refreshes at once, so that elections do not postpone a key rotation. */
  public void step() {
    long term = state.leaderTerm();
    long now = nanos.getAsLong();
    if (term != 0 && (term != refreshedTerm || now - refreshedNanos >= INTERVAL.toNanos())) {
      refreshedTerm = term;
      refreshedNanos = now;
      refresh();
    }
  }

  private void refresh() {
    try {
      Policy policy = leadership.require().policy();
      if (!policy.hasOidc()) {
        return;
      }
      String keys = OidcKeyReader.read(policy.getOidc());
      if (!keys.equals(policy.getOidcKeys())) {
        ControlCommand.Builder command = leadership.command();
        command
            .getChangePolicyBuilder()
            .getRefreshKeysBuilder()
            .setProvider(policy.getOidc())
            .setKeys(keys);
        leadership.submit(command.build(), COMMIT_TIMEOUT);
        log.info("Stored the OIDC provider's new keys: issuer={}", policy.getOidc().getIssuer());
      }
    } catch (IOException | ByssusException e) {
      log.warn(
          "Failed to refresh the OIDC provider's keys; keeping the stored keys and retrying in {}"
              + " minutes: {}",
          INTERVAL.toMinutes(),
          e.getMessage());
    }
  }
}
