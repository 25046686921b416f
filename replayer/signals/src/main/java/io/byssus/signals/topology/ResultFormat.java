package io.byssus.signals.topology;

import io.byssus.signals.spec.SignalKey;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/** Results as records of a table's topic. */
final class ResultFormat {
  private final SignalPlan plan;
  private final Optional<Long> ageMs;

  ResultFormat(SignalPlan plan) {
    this.plan = plan;
    this.ageMs = plan.spec().age().map(Duration::toMillis);
  }

  /** A row as it is from now on. */
  Outgoing row(int table, SignalKey key, byte[] json) {
    var value = new ByteArrayOutputStream(json.length + 64);
    value.writeBytes("{\"op\":\"u\"".getBytes(StandardCharsets.UTF_8));
    ageMs.ifPresent(
        age ->
            value.writeBytes(
                (",\"expires_ms\":" + Math.max(1, SignalKey.timeMs(key.at()) + age))
                    .getBytes(StandardCharsets.UTF_8)));
    value.writeBytes(",\"after\":".getBytes(StandardCharsets.UTF_8));
    value.writeBytes(json);
    value.write('}');
    return new Outgoing(plan.tables().get(table), key.user(), value.toByteArray());
  }

  /** A row that is no more. */
  Outgoing deleted(int table, SignalKey key) {
    return new Outgoing(plan.tables().get(table), key.user(), null);
  }
}
