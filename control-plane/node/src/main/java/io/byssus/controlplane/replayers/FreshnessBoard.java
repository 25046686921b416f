package io.byssus.controlplane.replayers;

import com.google.common.collect.Maps;
import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.replayers.FreshnessGauges.Exported;
import io.byssus.controlplane.state.Definitions;
import io.byssus.controlplane.state.GenerationReports;
import io.byssus.model.ResultConditions;
import io.byssus.proto.definitions.v1.Freshness;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationInput;
import io.byssus.proto.definitions.v1.GenerationProblem;
import io.byssus.proto.definitions.v1.GenerationProblemKind;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.InputFreshness;
import io.byssus.proto.internal.v1.FreshnessReport;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.StoredDefinition;
import io.byssus.proto.kv.v1.ResultCondition;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import io.byssus.runtime.FreshnessReports;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;

/**
 * Keeps the last freshness of each generation, so that it ages if no replayer reports it. Passes it
 * on to replayers and servers, and exports it. One instance lasts for one leader term. Thread-safe.
 */
final class FreshnessBoard implements AutoCloseable {
  /** A replayer reports with every heartbeat. */
  private static final long MAX_SILENCE_MILLIS = 5_000;

  /** A schema migration or a short pause holds a result for less than this. */
  private static final long MAX_BRIEF_HOLD_MILLIS = 60_000;

  private final LongSupplier millis;

  /** By generation. */
  private final Map<Integer, Entry> entries = new HashMap<>();

  private final FreshnessGauges gauges;

  private Map<Integer, Subject> subjects = Map.of();

  /** By namespace id. */
  private Map<Integer, Owner> owners = Map.of();

  /** By generation, the pause or freeze of its definition or of an input. */
  private Map<Integer, ResultCondition> stops = Map.of();

  /** By generation, the input that it has lost itself. */
  private final Map<Integer, ResultCondition> ownLosses = new HashMap<>();

  /** By generation, the input that it or one of its inputs has lost. */
  private Map<Integer, ResultCondition> losses = Map.of();

  private record Subject(StoredDefinition definition, Generation generation, long firstMs) {
    ResultCondition stop() {
      if (generation.getFrozen()) {
        return FreshnessReports.frozen(definition.getKind(), definition.getName());
      }
      return definition.hasPause()
          ? FreshnessReports.paused(definition.getKind(), definition.getName())
          : ResultConditions.NONE;
    }

    ResultCondition obstacle(Code code, String cause) {
      return FreshnessReports.obstacle(code, definition.getKind(), definition.getName(), cause);
    }
  }

  /** The generation whose results a namespace holds, and the namespace's own name. */
  private record Owner(int generation, String namespace) {}

  private record Entry(FreshnessReport report, long firstMs, long lastMs) {}

  FreshnessBoard(MeterRegistry registry, LongSupplier millis) {
    this.gauges = new FreshnessGauges(registry, this::stalenessMs);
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
    if (report.hasFreshness()) {
      FreshnessReport next = report.getFreshness();
      long nowMs = millis.getAsLong();
      entries.put(
          report.getGeneration(),
          last == null
              ? new Entry(next, nowMs, nowMs)
              : new Entry(FreshnessReports.merge(last.report, next), last.firstMs, nowMs));
    }
  }

  private void respond(int generation, HeartbeatResponse.Builder response) {
    report(generation).ifPresent(report -> response.putFreshness(generation, report));
  }

  private Optional<FreshnessReport> report(int generation) {
    Entry entry = entries.get(generation);
    Subject subject = subjects.get(generation);
    if (subject == null || (entry == null && subject.generation.getNamespacesCount() == 0)) {
      return Optional.empty();
    }
    FreshnessReport last = entry == null ? FreshnessReport.getDefaultInstance() : entry.report;
    ResultCondition obstacle = obstacle(subject, last);
    return Optional.of(
        isSilent(subject) || ResultConditions.isSet(subject.stop())
            ? FreshnessReports.heldBy(last, obstacle)
            : FreshnessReports.hold(last.toBuilder().clearHeldBy(), obstacle).build());
  }

  private boolean isSilent(Subject subject) {
    Entry entry = entries.get(subject.generation.getNumber());
    return entry == null || millis.getAsLong() - entry.lastMs > MAX_SILENCE_MILLIS;
  }

  /** The obstacle of a reported time now. Only the stored definitions decide about a pause. */
  private ResultCondition obstacle(Subject subject, FreshnessReport report) {
    ResultCondition obstacle = FreshnessReports.condition(report);
    if (isSilent(subject)) {
      obstacle =
          FreshnessReports.retain(obstacle, subject.obstacle(Code.BEHIND, "it has not responded"));
    } else if (FreshnessReports.isStop(obstacle.getCode())) {
      obstacle = subject.obstacle(Code.BEHIND, "one of its inputs was stopped");
    }
    return ResultConditions.worse(
        stops.getOrDefault(subject.generation.getNumber(), ResultConditions.NONE), obstacle);
  }

  /** Adds the times and the conditions of the namespaces to the response for a server. */
  synchronized void addNamespaces(HeartbeatResponse.Builder response) {
    owners.forEach((id, owner) -> addNamespace(id, owner, response));
  }

  /** By id, the last report of each namespace that holds results. */
  synchronized Map<Integer, FreshnessReport> namespaces() {
    return Map.copyOf(Maps.transformValues(owners, this::lastReport));
  }

  private FreshnessReport lastReport(Owner owner) {
    Entry entry = entries.get(owner.generation);
    return entry == null
        ? FreshnessReport.getDefaultInstance()
        : FreshnessReports.ofNamespace(entry.report, owner.namespace);
  }

  private void addNamespace(int id, Owner owner, HeartbeatResponse.Builder response) {
    Subject subject = subjects.get(owner.generation);
    FreshnessReport report = lastReport(owner);
    ResultCondition condition =
        ResultConditions.worse(
            obstacle(subject, report),
            losses.getOrDefault(owner.generation, ResultConditions.NONE));
    long ageMs = millis.getAsLong() - report.getAsOfMs();
    if (report.getNewColumn()
        && !ResultConditions.isSet(ResultConditions.atAge(condition, ageMs))) {
      condition = ResultConditions.NEW_COLUMN;
    }
    if (report.getAsOfMs() > 0) {
      response.putResultsAsOfMs(id, report.getAsOfMs());
    } else if (millis.getAsLong() - subject.generation.getServedMs()
        > ResultConditions.MAX_USUAL_AGE_MILLIS) {
      // The result may have been held before a restart.
      condition = ResultConditions.worse(condition, ResultConditions.UNEXPLAINED);
    } else {
      // It was current when it began to serve.
      condition = ResultConditions.atAge(condition, 0);
    }
    if (ResultConditions.isSet(condition)) {
      response.putResultConditions(id, condition);
    }
  }

  /** The freshness of a generation now; empty if it has no namespace and was never reported. */
  synchronized Optional<Freshness> of(int generation) {
    return report(generation)
        .map(
            report -> {
              Entry entry = entries.get(generation);
              long firstMs = entry == null ? subjects.get(generation).firstMs : entry.firstMs;
              long sinceMs = report.getAsOfMs() > 0 ? report.getAsOfMs() : firstMs;
              return Freshness.newBuilder()
                  .setAsOfMs(report.getAsOfMs())
                  .setStalenessMs(Math.max(0, millis.getAsLong() - sinceMs))
                  .setHeldBy(report.getHeldBy())
                  .setHold(report.getHold())
                  .addAllInputs(report.getInputsList())
                  .build();
            });
  }

  /** The freshness of a serving generation whose results are held; otherwise empty. */
  private Optional<Freshness> held(int generation) {
    return Optional.ofNullable(subjects.get(generation))
        .map(Subject::generation)
        .filter(
            one ->
                one.getState() == GenerationState.SERVING
                    && one.getInputsCount() + one.getNamespacesCount() > 0)
        .flatMap(one -> of(generation))
        .filter(
            one ->
                ResultConditions.needsOperator(one.getHold()) || one.getHold() == Code.REREADING);
  }

  /** The problem of a serving generation whose results have been held for more than a minute. */
  synchronized Optional<GenerationProblem> problem(int generation) {
    return held(generation)
        .filter(held -> held.getStalenessMs() > MAX_BRIEF_HOLD_MILLIS)
        .map(
            held ->
                GenerationProblem.newBuilder()
                    .setKind(GenerationProblemKind.HELD)
                    .setDetail(held.getHold() + ": " + held.getHeldBy())
                    .build());
  }

  /** The {@link Freshness#getStalenessMs} of a generation; 0 if it was never reported. */
  long stalenessMs(int generation) {
    return of(generation).map(Freshness::getStalenessMs).orElse(0L);
  }

  /** Takes the current definitions, namespaces and reports. For one thread. */
  void update(
      Collection<StoredDefinition> definitions, ClusterImage image, GenerationReports reports) {
    Map<Integer, Subject> all = new HashMap<>();
    for (StoredDefinition definition : definitions) {
      for (Generation generation : definition.getGenerationsList()) {
        Subject last = subjects.get(generation.getNumber());
        if (generation.getState() != GenerationState.REMOVING) {
          boolean isNew = last == null || last.generation.getState() == GenerationState.BUILDING;
          all.put(
              generation.getNumber(),
              new Subject(definition, generation, isNew ? millis.getAsLong() : last.firstMs));
        }
      }
    }
    Map<Integer, Owner> found = owners(all.values(), image);
    Map<Exported, StoredDefinition> exported = new HashMap<>();
    synchronized (this) {
      subjects = all;
      owners = found;
      entries.keySet().retainAll(all.keySet());
      inherit(reports);
      all.forEach(
          (number, one) -> {
            if (entries.containsKey(number)
                && Definitions.isServingLive(one.definition, one.generation)) {
              exported.put(new Exported(number, Code.CODE_UNSPECIFIED), one.definition);
            }
            held(number)
                .ifPresent(
                    held -> exported.put(new Exported(number, held.getHold()), one.definition));
          });
    }
    gauges.export(exported);
  }

  /** Updates the conditions that the leader passes along the graph. */
  private void inherit(GenerationReports reports) {
    ownLosses.keySet().retainAll(subjects.keySet());
    Map<String, Integer> serving = new HashMap<>();
    subjects.forEach(
        (number, one) -> {
          if (one.generation.getState() == GenerationState.SERVING) {
            serving.put(one.definition.getKind() + " " + one.definition.getName(), number);
          }
          // A generation that does not run cannot report a loss.
          if (!isSilent(one) && !ResultConditions.isSet(one.stop())) {
            ownLosses.remove(number);
          }
          reports.all(number).stream()
              .flatMap(FreshnessReports::lostInput)
              .findFirst()
              .ifPresent(cause -> ownLosses.put(number, one.obstacle(Code.INPUT_LOST, cause)));
        });
    IntFunction<List<Integer>> inputs = number -> inputs(number, serving);
    stops =
        InheritedConditions.of(subjects.keySet(), number -> subjects.get(number).stop(), inputs);
    losses =
        InheritedConditions.of(
            subjects.keySet(),
            number -> ownLosses.getOrDefault(number, ResultConditions.NONE),
            inputs);
  }

  /** Only a generation's report names the Kafka sources that it reads. */
  private List<Integer> inputs(int generation, Map<String, Integer> serving) {
    Map<String, Integer> inputs = new TreeMap<>();
    if (entries.containsKey(generation)) {
      for (InputFreshness input : entries.get(generation).report.getInputsList()) {
        inputs.computeIfAbsent(input.getKind() + " " + input.getName(), serving::get);
      }
    }
    for (GenerationInput input : subjects.get(generation).generation.getInputsList()) {
      inputs.put(input.getKind() + " " + input.getName(), input.getGeneration());
    }
    return inputs.values().stream().filter(subjects::containsKey).toList();
  }

  private static Map<Integer, Owner> owners(Collection<Subject> subjects, ClusterImage image) {
    Map<String, Integer> byName = new HashMap<>();
    for (Subject subject : subjects) {
      int number = subject.generation.getNumber();
      subject.generation.getNamespacesMap().values().forEach(name -> byName.put(name, number));
      // Indexes are read under this name, because they are not served as a namespace.
      byName.put(
          "_idx-" + subject.definition.getName() + "-" + Integer.toUnsignedString(number), number);
    }
    Map<Integer, Owner> byId = new HashMap<>();
    for (NamespaceEntry namespace : image.namespaces()) {
      Integer generation = byName.get(namespace.getRules().getName());
      if (generation != null) {
        byId.put(
            namespace.getRules().getNamespaceId(),
            new Owner(generation, namespace.getRules().getName()));
      }
    }
    return byId;
  }

  @Override
  public void close() {
    gauges.close();
  }
}
