package io.byssus.replayer.freshness;

import com.google.common.collect.Maps;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.MeasuredFlow;
import io.byssus.model.ResultConditions;
import io.byssus.proto.definitions.v1.InputFreshness;
import io.byssus.proto.internal.v1.FreshnessReport;
import io.byssus.proto.kv.v1.ResultCondition;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import io.byssus.runtime.FreshnessReports;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the freshness of one generation, in rounds.
 *
 * <p>A round takes the times of the inputs first ({@link #begin}). The input topics then contain
 * everything before those times, so the times hold for the results once everything in those topics
 * is processed. If the topics end where they did before the last pass ({@link #compare}), that is
 * so already. Otherwise the round passes the generation's stages ({@link #takeWork}).
 *
 * <p>Only the tasks of {@link #takeWork} block, and one runs at a time. Thread-safe.
 */
final class Measurement {
  private static final Logger log = LoggerFactory.getLogger(Measurement.class);
  private static final long INTERVAL_MILLIS = FreshnessReports.INTERVAL.toMillis();
  private static final long MIN_ROUND_MILLIS = INTERVAL_MILLIS / 2;
  private static final long MAX_RETRY_MILLIS = 10_000;
  private static final Comparator<InputFreshness> BY_TIME =
      Comparator.comparingLong(InputFreshness::getAsOfMs);

  private final DefinitionName definition;
  private final Map<DefinitionName, Integer> inputs;
  private final IntFunction<FreshnessReport> reports;
  private final Function<String, Optional<InputFreshness>> copies;
  private final Supplier<MeasuredFlow> resolver;
  private final boolean rootsFirst;

  /** Null until it is resolved, and when it is outdated. */
  private MeasuredFlow flow;

  /** The flow that was resolved last, so that a hold lasts while the next one is resolved. */
  private Optional<MeasuredFlow> lastFlow = Optional.empty();

  /** The digests of the inputs' tables before the flow was resolved. */
  private List<Integer> flowDigests = List.of();

  /** Null between rounds. */
  private Times round;

  /** Null unless the round awaits the stages. */
  private MeasuredFlow.Pass pass;

  private Map<TopicPartition, Long> roundEnds;
  private Map<TopicPartition, Long> passedEnds;
  private List<FreshnessReport> roundReports = List.of();
  private Times measured = new Times(Map.of(), 0, MirrorTimes.UNKNOWN, false);
  private long startedMs;
  private long workAtMs;
  private long failingSinceMs;
  private boolean working;

  /** Why the round or the resolution has not ended; empty if nothing delays it. */
  private String obstacle = "";

  /** The time of each input, and the earliest of them and of the event topics. */
  private record Times(
      Map<DefinitionName, Long> inputs, long asOfMs, MirrorTimes mirrors, boolean newColumn) {
    /** A source that has restarted can report an earlier time for a table. */
    Times latest(Times other) {
      Map<DefinitionName, Long> both = new HashMap<>(inputs);
      other.inputs.forEach((input, timeMs) -> both.merge(input, timeMs, Math::max));
      return new Times(
          both, Math.max(asOfMs, other.asOfMs), mirrors.latest(other.mirrors), other.newColumn);
    }
  }

  /**
   * Creates the measurement of a generation with some inputs.
   *
   * @param reports the latest report of a generation; the default instance if it has none
   * @param copies the latest time of a topic that is the copy of another cluster's; does not block
   * @param resolver resolves the generation's flow, and may block
   * @param rootsFirst false only in the model test, which shows that the order matters
   */
  Measurement(
      DefinitionName definition,
      Map<DefinitionName, Integer> inputs,
      IntFunction<FreshnessReport> reports,
      Function<String, Optional<InputFreshness>> copies,
      Supplier<MeasuredFlow> resolver,
      boolean rootsFirst) {
    this.definition = definition;
    this.inputs = inputs;
    this.reports = reports;
    this.copies = copies;
    this.resolver = resolver;
    this.rootsFirst = rootsFirst;
  }

  /**
   * Starts a round if one is due.
   *
   * @return the topics whose ends must be read next, and passed to {@link #compare}
   */
  synchronized Optional<Set<String>> begin(long nowMs) {
    if (flow == null || round != null || Math.abs(nowMs - startedMs) < MIN_ROUND_MILLIS) {
      return Optional.empty();
    }
    List<FreshnessReport> current = inputReports();
    // All readers of events start in the same step, and so share their requests.
    boolean eventsDue =
        flow.readsEvents() && nowMs / INTERVAL_MILLIS != startedMs / INTERVAL_MILLIS;
    if (!eventsDue && current.equals(roundReports)) {
      return Optional.empty();
    }
    Times times = takeTimes(nowMs);
    // The digests are read after the times, so that they are not older.
    if (!digests().equals(flowDigests)) {
      flow = null;
      return Optional.empty();
    }
    round = times;
    roundReports = current;
    startedMs = nowMs;
    return Optional.of(inputTopics());
  }

  private List<FreshnessReport> inputReports() {
    return inputs.values().stream().map(reports::apply).toList();
  }

  private List<Integer> digests() {
    return inputReports().stream().map(FreshnessReport::getTablesDigest).toList();
  }

  private Set<String> inputTopics() {
    return flow.inputs().stream().map(TopicPartition::topic).collect(Collectors.toSet());
  }

  private Times takeTimes(long nowMs) {
    Map<DefinitionName, FreshnessReport> whole = reportsByInput();
    var mirrors =
        MirrorTimes.of(
            heldMirrors(whole),
            whole.values().stream().map(FreshnessReport::getAsOfMs).reduce(nowMs, Math::min));
    Map<DefinitionName, Long> times = new HashMap<>();
    inputTimes().forEach((input, time) -> times.put(input, time.getAsOfMs()));
    boolean newColumn =
        whole.entrySet().stream()
            .anyMatch(one -> narrow(one.getKey(), one.getValue()).getNewColumn());
    return new Times(times, times.values().stream().reduce(nowMs, Math::min), mirrors, newColumn);
  }

  /** The current reports of the mirrors whose tables are held. */
  private Map<String, FreshnessReport> heldMirrors(Map<DefinitionName, FreshnessReport> of) {
    Map<String, FreshnessReport> held = new HashMap<>();
    lastFlow.ifPresent(
        known ->
            of.forEach((input, report) -> held.putAll(known.heldMirrors().apply(input, report))));
    return held;
  }

  private Map<DefinitionName, FreshnessReport> reportsByInput() {
    return Map.copyOf(Maps.transformValues(inputs, reports::apply));
  }

  /** The times of the inputs, and of each source of copies that of its earliest topic. */
  private Map<DefinitionName, InputFreshness> inputTimes() {
    Map<DefinitionName, InputFreshness> times = new HashMap<>();
    inputs.keySet().forEach(input -> times.put(input, inputTime(input)));
    for (InputFreshness copy : copyTimes()) {
      times.merge(
          new DefinitionName(copy.getKind(), copy.getName()), copy, BinaryOperator.minBy(BY_TIME));
    }
    return times;
  }

  /** The times of the input topics that are copies; empty while the flow is unknown. */
  synchronized List<InputFreshness> copyTimes() {
    return flow == null
        ? List.of()
        : inputTopics().stream().map(copies).flatMap(Optional::stream).toList();
  }

  private FreshnessReport narrow(DefinitionName input, FreshnessReport whole) {
    return lastFlow.map(known -> known.narrow().apply(input, whole)).orElse(whole);
  }

  private InputFreshness inputTime(DefinitionName input) {
    FreshnessReport whole = reports.apply(inputs.get(input));
    FreshnessReport used = narrow(input, whole);
    var time =
        InputFreshness.newBuilder()
            .setKind(input.kind())
            .setName(input.name())
            .setAsOfMs(used.getAsOfMs());
    FreshnessReports.hold(time, FreshnessReports.condition(used));
    if (whole.getAsOfMs() == 0) {
      FreshnessReports.hold(time, behind(input, "it has not reported its freshness"));
    }
    return time.build();
  }

  private static ResultCondition behind(DefinitionName name, String cause) {
    return FreshnessReports.obstacle(Code.BEHIND, name.kind(), name.name(), cause);
  }

  /**
   * Continues the round that {@link #begin} has started.
   *
   * @param ends by topic, the ends of the partitions that could be read since then
   */
  synchronized void compare(Map<String, Map<TopicPartition, Long>> ends, long nowMs) {
    roundEnds = new HashMap<>();
    inputTopics().forEach(topic -> roundEnds.putAll(ends.getOrDefault(topic, Map.of())));
    if (!roundEnds.keySet().containsAll(flow.inputs())) {
      // An event topic may have been created again, with fewer partitions.
      retry("the end of one of its input topics cannot be read", nowMs);
    } else if (roundEnds.size() > flow.inputs().size()) {
      // An event topic has new partitions.
      abandon("");
      flow = null;
    } else if (roundEnds.equals(passedEnds)) {
      finish(nowMs);
    } else {
      pass = flow.passes().get();
      workAtMs = nowMs;
    }
  }

  private void abandon(String cause) {
    round = null;
    pass = null;
    roundReports = List.of();
    obstacle = cause;
  }

  private void finish(long nowMs) {
    measured = measured.latest(rootsFirst ? round : takeTimes(nowMs));
    passedEnds = roundEnds;
    round = null;
    pass = null;
    obstacle = "";
    failingSinceMs = 0;
  }

  /** Returns a task that resolves the flow or continues the pass, if one is due. */
  synchronized Optional<Runnable> takeWork(long nowMs) {
    boolean early = nowMs < workAtMs && workAtMs - nowMs <= MAX_RETRY_MILLIS;
    if (working || early || (flow != null && pass == null)) {
      return Optional.empty();
    }
    working = true;
    MeasuredFlow.Pass current = pass;
    return Optional.of(() -> work(current, nowMs));
  }

  private void work(MeasuredFlow.Pass current, long nowMs) {
    try {
      if (current == null) {
        List<Integer> digests = digests();
        resolved(resolver.get(), digests);
      } else {
        stepped(current.step(), nowMs);
      }
    } catch (RuntimeException e) {
      log.debug("Failed to measure the freshness of {}", definition, e);
      failed(e, nowMs);
    } finally {
      synchronized (this) {
        working = false;
      }
    }
  }

  private synchronized void resolved(MeasuredFlow found, List<Integer> digests) {
    flow = found;
    lastFlow = Optional.of(found);
    flowDigests = digests;
    roundReports = List.of();
  }

  private synchronized void stepped(Optional<String> waitingFor, long nowMs) {
    if (waitingFor.isEmpty()) {
      finish(nowMs);
      return;
    }
    long waitedMs = nowMs - startedMs;
    obstacle = waitedMs < INTERVAL_MILLIS ? "" : waitingFor.get();
    workAtMs = nowMs + Math.min(INTERVAL_MILLIS, waitedMs / 8);
  }

  private synchronized void failed(RuntimeException failure, long nowMs) {
    retry("its progress cannot be determined: " + failure.getMessage(), nowMs);
  }

  /** Resolves the flow again, after a back-off. */
  private void retry(String cause, long nowMs) {
    abandon(cause);
    flow = null;
    failingSinceMs = failingSinceMs == 0 ? nowMs : failingSinceMs;
    workAtMs = nowMs + Math.min(MAX_RETRY_MILLIS, MIN_ROUND_MILLIS + nowMs - failingSinceMs);
  }

  /** The results include everything before this time; 0 until a round has ended. */
  synchronized long asOfMs() {
    return measured.asOfMs;
  }

  /** The result of the last round, with the current obstacles. */
  synchronized FreshnessReport report() {
    ResultCondition own = behind(definition, obstacle);
    FreshnessReport.Builder report =
        FreshnessReport.newBuilder().setAsOfMs(measured.asOfMs).setNewColumn(measured.newColumn);
    // An input that is held can also hold the stages, so its obstacle comes first.
    for (InputFreshness input : inputTimes().values().stream().sorted(BY_TIME).toList()) {
      var name = new DefinitionName(input.getKind(), input.getName());
      FreshnessReports.hold(report, FreshnessReports.condition(input));
      report.addInputs(
          FreshnessReports.hold(
              input.toBuilder().setAsOfMs(measured.inputs.getOrDefault(name, 0L)), own));
    }
    Map<DefinitionName, FreshnessReport> whole = reportsByInput();
    ResultCondition ofInputs =
        whole.values().stream()
            .map(FreshnessReports::condition)
            .reduce(ResultConditions.NONE, ResultConditions::worse);
    measured.mirrors.addTo(report, heldMirrors(whole), ResultConditions.worse(ofInputs, own));
    return FreshnessReports.hold(report, own).build();
  }
}
