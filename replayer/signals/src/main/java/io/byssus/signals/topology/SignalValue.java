package io.byssus.signals.topology;

import io.byssus.expressions.CelExpression;
import io.byssus.expressions.JsonValues;
import io.byssus.model.Limits;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.SignalSpec;
import io.byssus.signals.spec.SourceExpression;
import io.byssus.signals.values.Failures;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** What is kept of a signal, as a JSON object. */
final class SignalValue {
  private final CelExpression value;

  SignalValue(SignalSpec spec, EventSource source) {
    this.value = SourceExpression.value(spec.value(), source).compiled();
  }

  /**
   * Rows are JSON objects: what is none stands in the field {@code value}.
   *
   * @throws IllegalArgumentException where there is no value
   */
  String json(ReadEvent event) {
    return event.failure().isPresent()
        ? Failures.ROW.toJson()
        : toJson(value.evaluate(event.variables()));
  }

  /** As {@link #json}, for what the expression came to. */
  static String toJson(Object result) {
    byte[] json = JsonValues.write(result instanceof Map<?, ?> ? result : Map.of("value", result));
    if (json.length > Limits.MAX_VALUE_BYTES) {
      throw new IllegalArgumentException(
          "its value has "
              + json.length
              + " bytes as JSON; the limit is "
              + Limits.MAX_VALUE_BYTES);
    }
    return new String(json, StandardCharsets.UTF_8);
  }
}
