package io.byssus.controlplane.traffic;

import io.byssus.model.CallerNames;
import io.byssus.proto.admin.v1.CallerTraffic;
import io.byssus.proto.admin.v1.NamespaceTraffic;
import io.byssus.runtime.Meters;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The metrics of the cluster's busiest callers. Only the metrics may be read by other threads. */
final class CallerGauges implements AutoCloseable {
  static final int MAX_CALLERS = 32;

  /** Names that occur only a few times would create new series without end. */
  private static final double MIN_REQUESTS_PER_SECOND = 1;

  private final MeterRegistry registry;
  private final Map<Key, Meters> meters = new HashMap<>();
  private volatile Map<Key, CallerTraffic> busiest = Map.of();

  private record Key(String namespace, String caller) {}

  CallerGauges(MeterRegistry registry) {
    this.registry = registry;
  }

  void update(List<NamespaceTraffic> namespaces) {
    busiest =
        namespaces.stream()
            .flatMap(
                namespace ->
                    namespace.getCallersList().stream()
                        .filter(CallerGauges::isExported)
                        .map(
                            each ->
                                Map.entry(
                                    new Key(namespace.getNamespace(), each.getCaller()), each)))
            .sorted(Comparator.comparingDouble(each -> -each.getValue().getUnitsPerSecond()))
            .limit(MAX_CALLERS)
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    List.copyOf(meters.keySet()).stream()
        .filter(key -> !busiest.containsKey(key))
        .forEach(key -> meters.remove(key).close());
    busiest.keySet().forEach(key -> meters.computeIfAbsent(key, this::register));
  }

  private static boolean isExported(CallerTraffic each) {
    return !each.getCaller().equals(CallerNames.OTHER)
        && each.getReadsPerSecond() + each.getWritesPerSecond() >= MIN_REQUESTS_PER_SECOND;
  }

  private Meters register(Key key) {
    return new Meters(registry, "name", key.namespace, "caller", key.caller)
        .gauge(
            "byssus.caller.units.rate",
            "A caller's request units per second in a namespace over the last minute, including"
                + " refused requests; only for the 32 busiest callers",
            () -> traffic(key).getUnitsPerSecond())
        .gauge(
            "byssus.caller.throttled.rate",
            "A caller's requests per second that were delayed or refused by a quota or by the"
                + " caller's own limit; only for the 32 busiest callers",
            () -> traffic(key).getThrottledPerSecond());
  }

  private CallerTraffic traffic(Key key) {
    return busiest.getOrDefault(key, CallerTraffic.getDefaultInstance());
  }

  @Override
  public void close() {
    update(List.of());
  }
}
