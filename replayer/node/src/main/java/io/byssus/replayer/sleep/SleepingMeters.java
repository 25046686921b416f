package io.byssus.replayer.sleep;

import io.byssus.proto.internal.v1.SleepingMeter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Exports the counters and gauges of a sleeping generation, whose run has unregistered them.
 * Otherwise dashboards would have gaps, and alerts would miss a counter's first increase.
 */
final class SleepingMeters implements AutoCloseable {
  /** The registry adds these, and another replayer has other values. */
  private static final Set<String> PROCESS_TAGS = Set.of("role", "node");

  private final MeterRegistry registry;
  private final List<Meter> meters = new ArrayList<>();

  /** Registers the meters, except for those that are registered. */
  SleepingMeters(MeterRegistry registry, List<SleepingMeter> saved) {
    this.registry = registry;
    for (SleepingMeter meter : saved) {
      List<Tag> tags =
          meter.getTagsMap().entrySet().stream()
              .map(tag -> Tag.of(tag.getKey(), tag.getValue()))
              .toList();
      String unit = meter.getUnit().isEmpty() ? null : meter.getUnit();
      meters.add(
          meter.hasValue()
              ? Gauge.builder(meter.getName(), meter::getValue)
                  .description(meter.getDescription())
                  .baseUnit(unit)
                  .tags(tags)
                  .register(registry)
              : FunctionCounter.builder(meter.getName(), this, any -> 0)
                  .description(meter.getDescription())
                  .baseUnit(unit)
                  .tags(tags)
                  .register(registry));
    }
  }

  /**
   * The current meters of a generation, without its staleness, which is measured during a sleep
   * too.
   */
  static List<SleepingMeter> save(MeterRegistry registry, int generation) {
    String number = Integer.toUnsignedString(generation);
    return registry.getMeters().stream()
        .filter(meter -> meter instanceof Gauge || meter instanceof FunctionCounter)
        .filter(meter -> number.equals(meter.getId().getTag("generation")))
        .filter(meter -> !meter.getId().getName().endsWith(".staleness"))
        .map(SleepingMeters::save)
        .toList();
  }

  private static SleepingMeter save(Meter meter) {
    Meter.Id id = meter.getId();
    SleepingMeter.Builder saved =
        SleepingMeter.newBuilder()
            .setName(id.getName())
            .setDescription(Objects.requireNonNullElse(id.getDescription(), ""))
            .setUnit(Objects.requireNonNullElse(id.getBaseUnit(), ""));
    id.getTags().stream()
        .filter(tag -> !PROCESS_TAGS.contains(tag.getKey()))
        .forEach(tag -> saved.putTags(tag.getKey(), tag.getValue()));
    if (meter instanceof Gauge gauge) {
      saved.setValue(gauge.value());
    }
    return saved.build();
  }

  @Override
  public void close() {
    meters.forEach(registry::remove);
  }
}
