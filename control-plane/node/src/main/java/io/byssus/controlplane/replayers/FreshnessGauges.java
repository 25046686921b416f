package io.byssus.controlplane.replayers;

import io.byssus.proto.internal.v1.StoredDefinition;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import io.byssus.runtime.Meters;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.function.IntToLongFunction;

/**
 * Exports the staleness and the holds of serving generations. The registry calls the gauges under
 * its own locks, so the caller must not hold a lock that the gauges need. Thread-safe.
 */
final class FreshnessGauges implements AutoCloseable {
  private final MeterRegistry registry;
  private final IntToLongFunction stalenessMs;
  private final Map<Exported, Meters> meters = new HashMap<>();
  private boolean closed;

  /** A gauge of a generation: that of a hold, or without a code that of its staleness. */
  record Exported(int generation, Code hold) {}

  FreshnessGauges(MeterRegistry registry, IntToLongFunction stalenessMs) {
    this.registry = registry;
    this.stalenessMs = stalenessMs;
  }

  /** Registers the wanted gauges, and removes all others. */
  synchronized void export(Map<Exported, StoredDefinition> wanted) {
    for (Exported gauge : List.copyOf(meters.keySet())) {
      if (!wanted.containsKey(gauge)) {
        meters.remove(gauge).close();
      }
    }
    if (!closed) {
      wanted.forEach((gauge, of) -> meters.computeIfAbsent(gauge, any -> register(gauge, of)));
    }
  }

  private Meters register(Exported gauge, StoredDefinition of) {
    DoubleSupplier seconds = () -> stalenessMs.applyAsLong(gauge.generation) / 1e3;
    return gauge.hold == Code.CODE_UNSPECIFIED
        ? new Meters(registry, "kind", of.getKind(), "definition", of.getName())
            .seconds(
                "byssus.definition.staleness",
                "Staleness of a definition: its results include all commits and events older than"
                    + " this",
                seconds)
        : new Meters(
                registry,
                "kind",
                of.getKind(),
                "definition",
                of.getName(),
                "condition",
                gauge.hold.name())
            .seconds(
                "byssus.definition.held",
                "Staleness of a definition whose results are held, by the code of their condition",
                seconds);
  }

  @Override
  public synchronized void close() {
    closed = true;
    export(Map.of());
  }
}
