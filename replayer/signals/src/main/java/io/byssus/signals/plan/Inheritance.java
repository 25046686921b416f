package io.byssus.signals.plan;

import java.time.Duration;
import java.util.Optional;

/**
 * Whether a generation starts with the results of the one that it replaces, because their events
 * were lost in a recovery. See decision 0065.
 *
 * @param from the generation whose results are copied; 0 if there is none
 * @param notice what the decision means for the results; empty if no events were lost
 * @param decidedMs when it was made
 */
public record Inheritance(int from, String notice, long decidedMs) {
  public static final Inheritance NONE = new Inheritance(0, "", 0);

  private static final Duration WARNING_LIFETIME = Duration.ofDays(7);

  public boolean inherits() {
    return from != 0;
  }

  /** The notice, during the first week. */
  public Optional<String> warning(long nowMs) {
    return Optional.of(notice)
        .filter(text -> !text.isEmpty() && nowMs - decidedMs < WARNING_LIFETIME.toMillis());
  }
}
