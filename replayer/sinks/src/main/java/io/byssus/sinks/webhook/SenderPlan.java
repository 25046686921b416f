package io.byssus.sinks.webhook;

import io.byssus.sinks.SinkNames;
import io.byssus.sinks.delivery.Cursor;
import io.byssus.sinks.delivery.SenderSettings;
import java.util.function.IntFunction;

/**
 * Describes the sender of a generation.
 *
 * @param input the topic of the table that the generation reads
 * @param first the cursor of each partition that has no committed one
 */
record SenderPlan(
    WebhookNames names,
    int generation,
    int series,
    WebhookSpec spec,
    String input,
    IntFunction<Cursor> first) {
  String group() {
    return spec.store() ? names.caller(generation) : names.sender(series);
  }

  String replays() {
    return WebhookNames.replays(group());
  }

  String deadLetters() {
    return spec.store()
        ? new SinkNames(names.cluster(), names.sink(), generation).deadLetters()
        : names.deadLetters(series);
  }

  SenderSettings settings() {
    return new SenderSettings(generation, spec.concurrency(), spec.replay(), spec.store());
  }
}
