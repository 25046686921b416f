package io.byssus.controlplane.traffic;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Replacements;
import io.byssus.controlplane.leader.LeaderTask;
import io.byssus.proto.admin.v1.GetNamespaceTrafficResponse;
import io.byssus.proto.admin.v1.ListHotKeysResponse;
import io.byssus.proto.admin.v1.ListNamespaceTrafficResponse;
import io.byssus.proto.admin.v1.NamespaceTraffic;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.NamespaceCounts;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The traffic of the busiest namespaces, under the names that clients use. Only the leader exports
 * it, so the number of series depends neither on the nodes nor on the other namespaces.
 * Thread-safe.
 */
public final class NamespaceTrafficTask implements LeaderTask {
  static final int MAX_TRACKED = 256;

  private static final String INTERNAL = "(internal)";
  private static final String OTHER = "(other)";
  private static final long MEASURE_EVERY_MS = 60_000;
  private static final int MAX_MEASURED_AT_ONCE = 16;

  /** Halves a namespace's score in about a minute. */
  private static final double DECAY = 0.94;

  private final InstantSource clock;
  private final Supplier<TrafficHistory> cluster;
  private final IntToLongFunction admittedUnits;
  private final MeterRegistry registry;
  private final Map<String, TrackedNamespace> tracked = new TreeMap<>();
  private final Map<String, TrackedNamespace> sums = new TreeMap<>();
  private final Map<String, Double> scores = new HashMap<>();
  private final Map<String, Report> lastReports = new HashMap<>();
  private final CallerGauges callers;
  private boolean closed;

  private record Report(long ms, long id) {}

  /**
   * Registers no metric yet.
   *
   * @param admittedUnits the units per second that a namespace's quota admits, by its id
   */
  public NamespaceTrafficTask(
      InstantSource clock,
      Supplier<TrafficHistory> cluster,
      IntToLongFunction admittedUnits,
      MeterRegistry registry) {
    this.clock = clock;
    this.cluster = cluster;
    this.admittedUnits = admittedUnits;
    this.registry = registry;
    this.callers = new CallerGauges(registry);
  }

  @Override
  public List<Loop> loops() {
    Duration interval = Duration.ofMillis(TrafficSeries.INTERVAL_MS);
    return List.of(
        new Loop("namespace-traffic", interval, interval, state -> refresh(state.image())));
  }

  @Override
  public void heartbeat(Heartbeat beat) {
    record(beat.state().image(), beat.request());
    if (beat.node().getRole() == NodeRole.DISPATCHER) {
      beat.response().addAllMeasureNamespaces(dueMeasurements(beat.state().image()));
    }
  }

  synchronized void record(ClusterImage image, HeartbeatRequest heartbeat) {
    var report = new Report(clock.millis(), heartbeat.getNamespaceCountsId());
    Report before = lastReports.put(heartbeat.getNodeId(), report);
    if (closed || (before != null && before.id() == report.id())) {
      return;
    }
    long from =
        Math.max(
            report.ms() - TrafficSeries.HISTORY_MS,
            Math.min(report.ms() - 1, before == null ? report.ms() : before.ms()));
    for (NamespaceCounts counts : heartbeat.getNamespaceCountsList()) {
      image
          .namespace(counts.getNamespaceId())
          .map(NamespaceTrafficTask::name)
          .ifPresent(
              name -> {
                scores.merge(
                    name,
                    (double) (counts.getReads().getRequests() + counts.getWrites().getRequests()),
                    Double::sum);
                track(name, from).add(counts, from, report.ms());
              });
    }
    heartbeat
        .getNamespaceBytesMap()
        .forEach(
            (id, bytes) ->
                image
                    .namespace(id)
                    .map(NamespaceTrafficTask::name)
                    .map(tracked::get)
                    .ifPresent(each -> each.sizeBytes = bytes.doubleValue()));
  }

  /** The name that stays the same across rebuilds and bulk replaces. */
  private static String name(NamespaceEntry entry) {
    String name =
        entry.hasReplacement() ? Replacements.name(entry) : ClusterImage.publicName(entry);
    return name.startsWith("_") ? INTERNAL : name;
  }

  private TrackedNamespace track(String name, long sinceMs) {
    Function<String, TrackedNamespace> create =
        absent -> new TrackedNamespace(absent, sinceMs, registry);
    if (name.equals(INTERNAL)) {
      return sums.computeIfAbsent(INTERNAL, create);
    }
    return tracked.containsKey(name) || tracked.size() < MAX_TRACKED
        ? tracked.computeIfAbsent(name, create)
        : sums.computeIfAbsent(OTHER, create);
  }

  private synchronized List<Integer> dueMeasurements(ClusterImage image) {
    long now = clock.millis();
    List<Integer> ids = new ArrayList<>();
    tracked.forEach(
        (name, each) -> {
          if (ids.size() < MAX_MEASURED_AT_ONCE && now >= each.nextMeasurementMs) {
            each.nextMeasurementMs = now + MEASURE_EVERY_MS;
            image.namespace(name).ifPresent(entry -> ids.add(entry.getRules().getNamespaceId()));
          }
        });
    return ids;
  }

  /** Selects the namespaces to track, and updates their gauges. */
  synchronized void refresh(ClusterImage image) {
    long now = clock.millis();
    lastReports.values().removeIf(report -> report.ms() < now - TrafficSeries.HISTORY_MS);
    scores.replaceAll((name, score) -> score * DECAY);
    scores.values().removeIf(score -> score < 0.01);
    select(image, now);
    if (!closed) {
      callers.update(averages());
    }
  }

  private void select(ClusterImage image, long now) {
    if (closed) {
      return;
    }
    Set<String> busiest =
        image.namespaces().stream()
            .filter(ClusterImage::isActive)
            .map(NamespaceTrafficTask::name)
            .filter(name -> !name.equals(INTERNAL))
            .distinct()
            .map(name -> Map.entry(name, -rank(name)))
            .sorted(Map.Entry.comparingByValue())
            .limit(MAX_TRACKED)
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet());
    List.copyOf(tracked.keySet()).stream()
        .filter(name -> !busiest.contains(name))
        .forEach(name -> tracked.remove(name).close());
    for (String name : busiest) {
      TrackedNamespace each = track(name, now);
      each.keys.expire(now);
      image
          .namespace(name)
          .ifPresent(
              entry ->
                  each.quota(
                      entry.getQuota(),
                      admittedUnits.applyAsLong(entry.getRules().getNamespaceId())));
    }
  }

  /**
   * Favours tracked names, so that similar namespaces do not keep replacing each other's series.
   */
  private double rank(String name) {
    double score = scores.getOrDefault(name, 0.0);
    return tracked.containsKey(name) ? 2 * score + 10 : score;
  }

  private List<NamespaceTraffic> averages() {
    List<Long> starts = cluster.get().completeIntervals();
    return Stream.concat(tracked.values().stream(), sums.values().stream())
        .map(each -> each.average(starts))
        .toList();
  }

  /** The response to {@code ListNamespaceTraffic}, which a dispatcher filters. */
  public synchronized ListNamespaceTrafficResponse list(ClusterImage image) {
    select(image, clock.millis());
    ToDoubleFunction<NamespaceTraffic> rate =
        each -> each.getReads().getPerSecond() + each.getWrites().getPerSecond();
    return ListNamespaceTrafficResponse.newBuilder()
        .addAllNamespaces(
            averages().stream().sorted(Comparator.comparingDouble(rate).reversed()).toList())
        .build();
  }

  /** The response to {@code GetNamespaceTraffic}. */
  public synchronized GetNamespaceTrafficResponse samples(ClusterImage image, String name) {
    var response =
        GetNamespaceTrafficResponse.newBuilder().setIntervalMs(TrafficSeries.INTERVAL_MS);
    find(image, name)
        .ifPresent(
            each ->
                response.addAllSamples(
                    each.series.samples(each.tracked(cluster.get().completeIntervals()))));
    return response.build();
  }

  /** The response to {@code ListHotKeys}. */
  public synchronized ListHotKeysResponse hotKeys(ClusterImage image, String name) {
    return ListHotKeysResponse.newBuilder()
        .addAllKeys(find(image, name).map(each -> each.keys.hottest()).orElse(List.of()))
        .build();
  }

  private Optional<TrackedNamespace> find(ClusterImage image, String name) {
    if (image.namespace(name).isEmpty()) {
      throw image.namespaceNotFound(name);
    }
    return Optional.ofNullable(tracked.get(name));
  }

  @Override
  public synchronized void close() {
    closed = true;
    callers.close();
    tracked.values().forEach(TrackedNamespace::close);
    sums.values().forEach(TrackedNamespace::close);
  }
}
