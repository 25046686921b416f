package io.byssus.controlplane.access;

import io.byssus.controlplane.leader.LeaderTask;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.model.ByssusException;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.Policy;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the OIDC provider's keys in the policy current, so that no call waits for the provider.
 * While the provider is unavailable, the stored keys stay in force.
 */
public final class OidcKeyTask implements LeaderTask {
  private static final Logger log = LoggerFactory.getLogger(OidcKeyTask.class);
  private static final Duration INTERVAL = Duration.ofMinutes(5);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private final LeaderTerm term;
  private long dueNanos;

  /** The first refresh is due at once, so that elections do not postpone a key rotation. */
  public OidcKeyTask(LeaderTerm term) {
    this.term = term;
    this.dueNanos = term.nanos();
  }

  @Override
  public List<Loop> loops() {
    return List.of(new Loop("oidc-keys", Duration.ZERO, POLL_INTERVAL, this::step));
  }

  /** Refreshes the keys if that is due. */
  public void step(ControlPlaneState state) {
    if (term.nanos() - dueNanos >= 0) {
      dueNanos = term.nanos() + INTERVAL.toNanos();
      refresh(state.policy());
    }
  }

  private void refresh(Policy policy) {
    try {
      if (!policy.hasOidc()) {
        return;
      }
      String keys = OidcKeyReader.read(policy.getOidc());
      if (!keys.equals(policy.getOidcKeys())) {
        ControlCommand.Builder command = ControlCommand.newBuilder();
        command
            .getChangePolicyBuilder()
            .getRefreshKeysBuilder()
            .setProvider(policy.getOidc())
            .setKeys(keys);
        term.submit(command);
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
