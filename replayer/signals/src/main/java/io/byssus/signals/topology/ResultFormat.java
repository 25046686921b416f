package io.byssus.signals.topology;

import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.state.Step;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/** Encodes results as records of a table's topic. */
public final class ResultFormat {
  private final SignalPlan plan;
  private final Optional<Long> ageMs;

  /** The format of a plan's results. */
  public ResultFormat(SignalPlan plan) {
    this.plan = plan;
    this.ageMs = plan.spec().age().map(Duration::toMillis);
  }

  /**
   * The new value of a row.
   *
   * @param anchorMs the time from which {@code keepFor} counts, or {@link Step#NEVER}
   */
  Outgoing row(int table, SignalKey key, String json, long anchorMs) {
    return new Outgoing(plan.tables().get(table), key.user(), value(json, anchorMs));
  }

  /** The bytes of {@link #row}. */
  public byte[] value(String json, long anchorMs) {
    String expires =
        ageMs.isEmpty() || anchorMs == Step.NEVER
            ? ""
            : ",\"expires_ms\":" + Math.max(1, anchorMs + ageMs.get());
    String value = "{\"op\":\"u\"" + expires + ",\"after\":" + json + "}";
    return value.getBytes(StandardCharsets.UTF_8);
  }

  /** The deletion of a row. */
  Outgoing deleted(int table, SignalKey key) {
    return new Outgoing(plan.tables().get(table), key.user(), null);
  }
}
