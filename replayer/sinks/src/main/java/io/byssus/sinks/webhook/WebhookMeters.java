package io.byssus.sinks.webhook;

import io.byssus.engine.letters.DeadLetterTopic;
import io.byssus.runtime.Meters;
import io.byssus.sinks.delivery.DeliveryQueue;
import io.byssus.sinks.delivery.Outcome;
import io.byssus.sinks.delivery.ReceiverState.Condition;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The metrics of a webhook's generation in this process. */
final class WebhookMeters implements AutoCloseable {
  private final LongAdder accepted = new LongAdder();
  private final LongAdder failed = new LongAdder();
  private final LongAdder letters = new LongAdder();
  private final Counter lettersOfSink;
  private final Meters meters;
  private final Timer latency;

  WebhookMeters(
      MeterRegistry registry,
      String sink,
      int generation,
      Supplier<DeliveryQueue.Status> status,
      LongSupplier lag) {
    lettersOfSink = DeadLetterTopic.counter(registry, sink);
    meters = new Meters(registry, "sink", sink, "generation", Integer.toUnsignedString(generation));
    latency = meters.latency("byssus.webhook.request", "Duration of a webhook's requests");
    meters
        .counter("byssus.webhook.accepted", "Requests that the receiver accepted", accepted::sum)
        .counter("byssus.webhook.failures", "Requests that failed or were rejected", failed::sum)
        .gauge(
            "byssus.webhook.failing.keys",
            "Row keys whose webhook request is being retried",
            () -> (double) status.get().failingKeys())
        .gauge(
            "byssus.webhook.outage",
            "1 if no request has succeeded since requests began to fail, otherwise 0",
            () -> status.get().receiver().condition() == Condition.AVAILABLE ? 0.0 : 1.0)
        .gauge(
            "byssus.webhook.throttled",
            "1 if the receiver has asked for fewer requests, otherwise 0",
            () -> status.get().receiver().condition() == Condition.THROTTLED ? 1.0 : 0.0)
        .gauge(
            "byssus.webhook.gone",
            "1 if the receiver returned status 410 and the sink sends only probe requests,"
                + " otherwise 0",
            () -> status.get().receiver().condition() == Condition.GONE ? 1.0 : 0.0)
        .gauge(
            "byssus.webhook.lag",
            "Changes that this replayer has yet to send",
            () -> (double) lag.getAsLong());
  }

  void request(Outcome outcome, Duration duration) {
    (outcome instanceof Outcome.Accepted ? accepted : failed).increment();
    latency.record(duration);
  }

  void deadLetter() {
    letters.increment();
    lettersOfSink.increment();
  }

  long accepted() {
    return accepted.sum();
  }

  long deadLetters() {
    return letters.sum();
  }

  @Override
  public void close() {
    meters.close();
  }
}
