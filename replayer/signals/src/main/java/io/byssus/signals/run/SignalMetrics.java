package io.byssus.signals.run;

import io.byssus.runtime.LatencyBuckets;
import io.byssus.signals.topology.EventCounts;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.List;

/** What is measured of a generation in this process. */
final class SignalMetrics implements AutoCloseable {
  private final MeterRegistry registry;
  private final List<Meter> meters;
  private final Timer readable;

  SignalMetrics(MeterRegistry registry, SignalNames names, SignalLoop loop) {
    this.registry = registry;
    Tags tags =
        Tags.of(
            "kind", names.definition().kind(),
            "definition", names.definition().name(),
            "generation", Integer.toUnsignedString(names.generation()));
    this.readable =
        Timer.builder("byssus.signals.latency")
            .description("From when an event was written to when its result could be read")
            .serviceLevelObjectives(LatencyBuckets.all())
            .tags(tags)
            .register(registry);
    this.meters =
        List.of(
            readable,
            FunctionCounter.builder("byssus.signals.restored", loop, SignalLoop::restored)
                .description("Records of state that were read again, as no copy was here")
                .tags(tags)
                .register(registry),
            FunctionCounter.builder("byssus.signals.events", loop.counts(), EventCounts::all)
                .description("Events that were read")
                .tags(tags)
                .register(registry),
            FunctionCounter.builder(
                    "byssus.signals.dead.letters", loop.counts(), EventCounts::deadLetters)
                .description("Events that could not be read, and are kept as dead letters")
                .tags(tags)
                .register(registry),
            Gauge.builder("byssus.signals.state.parts", loop.copies(), StateCopies::parts)
                .description("Parts of its state that are here, copies of others' among them")
                .tags(tags)
                .register(registry),
            Gauge.builder("byssus.signals.state.lag", loop.copies(), StateCopies::lag)
                .description("Records that copies lack, with the marks of transactions")
                .tags(tags)
                .register(registry),
            Gauge.builder("byssus.signals.running", loop, l -> l.problem().isEmpty() ? 1 : 0)
                .description("Whether it runs here")
                .tags(tags)
                .register(registry),
            Gauge.builder("byssus.signals.lag", loop, SignalLoop::lag)
                .description("Events that lie before it, in all processes")
                .tags(tags)
                .register(registry),
            Gauge.builder("byssus.signals.behind", loop, SignalLoop::behindSeconds)
                .description("How long ago everything was processed that there was then")
                .baseUnit("seconds")
                .tags(tags)
                .register(registry));
  }

  /** Takes note that a result could be read so long after its event was written. */
  void readable(Duration latency) {
    readable.record(latency);
  }

  /** Others may take the names again. */
  @Override
  public void close() {
    meters.forEach(registry::remove);
  }
}
