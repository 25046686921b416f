package io.byssus.controlplane.replayers;

import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.state.Definitions;
import io.byssus.proto.definitions.v1.Freshness;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationInput;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.FreshnessReport;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.StoredDefinition;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import io.byssus.runtime.FreshnessReports;
import io.byssus.runtime.Meters;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Keeps the last freshness of each generation, so that it ages if no replayer reports it. Passes it
 * on to replayers and servers, and exports it. One instance lasts for one leader term. Thread-safe.
 */
final class FreshnessBoard implements AutoCloseable {
  /** A replayer reports with every heartbeat. */
  private static final long MAX_SILENCE_MILLIS = 5_000;

  private final MeterRegistry registry;
  private final LongSupplier millis;

  /** By generation. */
  private final Map<Integer, Entry> entries = new HashMap<>();

  /** The gauge of each definition, by its serving generation. */
  private final Map<Integer, Meters> meters = new HashMap<>();

  private Map<Integer, Subject> subjects = Map.of();

  /** By namespace id, the generation whose results it holds. */
  private Map<Integer, Integer> owners = Map.of();

  private boolean closed;

  private record Subject(StoredDefinition definition, Generation generation) {}

  private record Entry(FreshnessReport report, long firstMs, long lastMs) {}

  FreshnessBoard(MeterRegistry registry, LongSupplier millis) {
    this.registry = registry;
    this.millis = millis;
  }

  /** Takes a replayer's reports, and responds with those of its generations and their inputs. */
  synchronized void exchange(List<GenerationReport> reports, HeartbeatResponse.Builder response) {
    reports.forEach(this::accept);
    for (GenerationReport report : reports) {
      Subject subject = subjects.get(report.getGeneration());
      if (subject != null) {
        respond(report.getGeneration(), response);
        for (GenerationInput input : subject.generation.getInputsList()) {
          respond(input.getGeneration(), response);
        }
      }
    }
  }

  private void accept(GenerationReport report) {
    Entry last = entries.get(report.getGeneration());
    Optional<FreshnessReport> next =
        report.hasFreshness()
            ? Optional.of(report.getFreshness())
            : FreshnessReports.ofParts(report.getPartsList().stream())
                .filter(found -> last == null || found.getAsOfMs() > last.report.getAsOfMs())
                .map(found -> FreshnessReport.newBuilder().setAsOfMs(found.getAsOfMs()).build());
    if (next.isPresent()) {
      long nowMs = millis.getAsLong();
      entries.put(
          report.getGeneration(),
          last == null
              ? new Entry(next.get(), nowMs, nowMs)
              : new Entry(FreshnessReports.merge(last.report, next.get()), last.firstMs, nowMs));
    }
  }

  private void respond(int generation, HeartbeatResponse.Builder response) {
    report(generation).ifPresent(report -> response.putFreshness(generation, report));
  }

  private Optional<FreshnessReport> report(int generation) {
    Entry entry = entries.get(generation);
    Subject subject = subjects.get(generation);
    if (entry == null || subject == null) {
      return Optional.empty();
    }
    StoredDefinition definition = subject.definition;
    if (!definition.hasPause() && millis.getAsLong() - entry.lastMs <= MAX_SILENCE_MILLIS) {
      return Optional.of(entry.report);
    }
    String cause = definition.hasPause() ? "it is paused" : "it has not responded";
    return Optional.of(
        FreshnessReports.heldBy(
            entry.report,
            FreshnessReports.obstacle(
                Code.BEHIND, definition.getKind(), definition.getName(), cause)));
  }

  /** Adds the times of the namespaces to the response for a server. */
  synchronized void addNamespaces(HeartbeatResponse.Builder response) {
    owners.forEach(
        (namespace, generation) -> {
          Entry entry = entries.get(generation);
          if (entry != null && entry.report.getAsOfMs() > 0) {
            response.putResultsAsOfMs(namespace, entry.report.getAsOfMs());
          }
        });
  }

  /** The freshness of a generation now; empty if it was never reported. */
  synchronized Optional<Freshness> of(int generation) {
    return report(generation)
        .map(
            report -> {
              long sinceMs =
                  report.getAsOfMs() > 0 ? report.getAsOfMs() : entries.get(generation).firstMs;
              return Freshness.newBuilder()
                  .setAsOfMs(report.getAsOfMs())
                  .setStalenessMs(Math.max(0, millis.getAsLong() - sinceMs))
                  .setHeldBy(report.getHeldBy())
                  .addAllInputs(report.getInputsList())
                  .build();
            });
  }

  /** The {@link Freshness#getStalenessMs} of a generation; 0 if it was never reported. */
  long stalenessMs(int generation) {
    return of(generation).map(Freshness::getStalenessMs).orElse(0L);
  }

  /** Takes the current definitions and namespaces. For one thread. */
  void update(Collection<StoredDefinition> definitions, ClusterImage image) {
    Map<Integer, Subject> all = new HashMap<>();
    for (StoredDefinition definition : definitions) {
      definition.getGenerationsList().stream()
          .filter(generation -> generation.getState() != GenerationState.REMOVING)
          .forEach(one -> all.put(one.getNumber(), new Subject(definition, one)));
    }
    Map<Integer, Integer> found = owners(all.values(), image);
    Map<Integer, Subject> exported = new HashMap<>();
    synchronized (this) {
      subjects = all;
      owners = found;
      entries.keySet().retainAll(all.keySet());
      entries.keySet().forEach(number -> exported.put(number, all.get(number)));
    }
    exported.values().removeIf(one -> !Definitions.isServingLive(one.definition, one.generation));
    export(exported);
  }

  private static Map<Integer, Integer> owners(Collection<Subject> subjects, ClusterImage image) {
    Map<String, Integer> byName = new HashMap<>();
    for (Subject subject : subjects) {
      int number = subject.generation.getNumber();
      subject.generation.getNamespacesMap().values().forEach(name -> byName.put(name, number));
      // Indexes are read under this name, because they are not served as a namespace.
      byName.put(
          "_idx-" + subject.definition.getName() + "-" + Integer.toUnsignedString(number), number);
    }
    Map<Integer, Integer> byId = new HashMap<>();
    for (NamespaceEntry namespace : image.namespaces()) {
      Integer generation = byName.get(namespace.getRules().getName());
      if (generation != null) {
        byId.put(namespace.getRules().getNamespaceId(), generation);
      }
    }
    return byId;
  }

  /** The registry calls the gauges under its own locks, so this does not hold the board's. */
  private void export(Map<Integer, Subject> serving) {
    synchronized (meters) {
      for (int generation : List.copyOf(meters.keySet())) {
        if (!serving.containsKey(generation)) {
          meters.remove(generation).close();
        }
      }
      if (!closed) {
        serving.forEach((number, one) -> meters.computeIfAbsent(number, any -> gauge(one)));
      }
    }
  }

  private Meters gauge(Subject subject) {
    StoredDefinition definition = subject.definition;
    int generation = subject.generation.getNumber();
    return new Meters(registry, "kind", definition.getKind(), "definition", definition.getName())
        .seconds(
            "byssus.definition.staleness",
            "Staleness of a definition: its results include all commits and events older than this",
            () -> stalenessMs(generation) / 1e3);
  }

  @Override
  public void close() {
    synchronized (meters) {
      closed = true;
      export(Map.of());
    }
  }
}
