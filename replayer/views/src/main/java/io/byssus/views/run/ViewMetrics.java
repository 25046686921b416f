package io.byssus.views.run;

import io.byssus.runtime.LatencyBuckets;
import io.byssus.sinks.ResultSink;
import io.byssus.tables.ViewNames;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.List;

/** What is measured of a generation of a view in this process. */
final class ViewMetrics implements AutoCloseable {
  private final MeterRegistry registry;
  private final List<Meter> meters;
  private final Timer readable;

  ViewMetrics(MeterRegistry registry, ViewNames names, ViewLoop loop, ResultSink sink) {
    this.registry = registry;
    Tags tags =
        Tags.of(
            "definition", names.view(), "generation", Integer.toUnsignedString(names.generation()));
    this.readable =
        Timer.builder("byssus.views.latency")
            .description("From when a document was found to be affected to when it could be read")
            .serviceLevelObjectives(LatencyBuckets.all())
            .tags(tags)
            .register(registry);
    this.meters =
        List.of(
            readable,
            FunctionCounter.builder("byssus.views.documents", loop, ViewLoop::documents)
                .description("Documents that were written, as they had changed")
                .tags(tags)
                .register(registry),
            FunctionCounter.builder("byssus.views.failures", loop, ViewLoop::failures)
                .description("Fields and documents that could not be computed")
                .tags(tags)
                .register(registry),
            FunctionCounter.builder(
                    "byssus.views.dead.letters", loop, l -> l.deadLetters() + sink.deadLetters())
                .description("Rows and documents that are too large or cannot be read")
                .tags(tags)
                .register(registry),
            Gauge.builder("byssus.views.running", loop, l -> l.problem().isEmpty() ? 1 : 0)
                .description("Whether it runs here")
                .tags(tags)
                .register(registry),
            Gauge.builder("byssus.views.lag", loop, ViewLoop::lag)
                .description("Changes and notifications that lie before it, in all processes")
                .tags(tags)
                .register(registry),
            Gauge.builder("byssus.views.behind", loop, ViewLoop::behindSeconds)
                .description("How long ago it showed every change that there was then")
                .baseUnit("seconds")
                .tags(tags)
                .register(registry));
  }

  /** Takes note that a document could be read so long after it was found to be affected. */
  void readable(Duration latency) {
    readable.record(latency);
  }

  /** Others may take the names again. */
  @Override
  public void close() {
    meters.forEach(registry::remove);
  }
}
