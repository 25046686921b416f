package io.byssus.runtime;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/** Meters that share their tags and are unregistered together, such as those of a generation. */
public final class Meters implements AutoCloseable {
  private final MeterRegistry registry;
  private final Tags tags;
  private final List<Meter> meters = new ArrayList<>();

  /** Micrometer holds the source of a counter only by a weak reference. */
  private final List<LongSupplier> counted = new ArrayList<>();

  /**
   * Registers nothing yet.
   *
   * @param tags alternating keys and values
   */
  public Meters(MeterRegistry registry, String... tags) {
    this.registry = registry;
    this.tags = Tags.of(tags);
  }

  /**
   * Registers a counter whose total is kept elsewhere. It counts while this object is reachable.
   */
  public Meters counter(String name, String description, LongSupplier value, String... moreTags) {
    counted.add(value);
    meters.add(
        FunctionCounter.builder(name, value, LongSupplier::getAsLong)
            .description(description)
            .tags(tags.and(moreTags))
            .register(registry));
    return this;
  }

  /** Registers a gauge without a unit. */
  public Meters gauge(String name, String description, DoubleSupplier value) {
    return register(Gauge.builder(name, value::getAsDouble).description(description));
  }

  /** Registers a gauge whose unit is seconds. */
  public Meters seconds(String name, String description, DoubleSupplier value) {
    return register(
        Gauge.builder(name, value::getAsDouble).description(description).baseUnit("seconds"));
  }

  private Meters register(Gauge.Builder<?> gauge) {
    meters.add(gauge.tags(tags).register(registry));
    return this;
  }

  /** Registers a timer with the {@link LatencyBuckets}. */
  public Timer latency(String name, String description) {
    Timer timer =
        Timer.builder(name)
            .description(description)
            .serviceLevelObjectives(LatencyBuckets.all())
            .tags(tags)
            .register(registry);
    meters.add(timer);
    return timer;
  }

  /** Unregisters all meters, so that their names and tags can be used again. */
  @Override
  public void close() {
    meters.forEach(registry::remove);
  }
}
