package io.byssus.replayer.freshness;

import io.byssus.clustermap.Threads;
import io.byssus.definitions.CopiedTopic;
import io.byssus.definitions.family.CopyProgress;
import io.byssus.definitions.family.Family;
import io.byssus.definitions.family.MeasuredFlow;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.proto.definitions.v1.InputFreshness;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.internal.v1.FreshnessReport;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.runtime.FreshnessReports;
import io.byssus.runtime.Meters;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.kafka.Topics;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Measurement}s of a replayer's generations, whether they are awake or asleep. The
 * rounds that begin together share their requests to Kafka, and an idle generation needs no others.
 * The times of generations on other replayers come with the responses to heartbeats. Owns one
 * thread, and a pool for passes. Thread-safe.
 */
public final class FreshnessLoop implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(FreshnessLoop.class);
  private static final Duration STEP = Duration.ofMillis(250);
  private static final Duration KAFKA_TIMEOUT = Duration.ofSeconds(10);
  private static final int PASS_THREADS = 4;

  /** A generation has at most one task, so this exceeds what any replayer hosts. */
  private static final int MAX_QUEUED_TASKS = 1_000_000;

  private final MeterRegistry metrics;
  private final Clock clock = Clock.systemUTC();
  private final ExecutorService pool =
      Threads.pool("freshness-pass", PASS_THREADS, MAX_QUEUED_TASKS);
  private final ServiceLoop loop =
      ServiceLoop.named("freshness").interval(STEP).coalesceWakeUps().build(this::step);

  /** By generation, the latest report of this replayer or of the leader. */
  private final Map<Integer, FreshnessReport> known = new ConcurrentHashMap<>();

  private final Map<Integer, Hosted> hosted = new ConcurrentHashMap<>();

  /** Null until a flow is resolved. */
  private volatile Topics topics;

  private volatile String clusterName;

  /** By topic, the progress of the copies of other clusters' topics. */
  private volatile Map<String, CopyProgress> copies = Map.of();

  private long copiesInterval;

  /**
   * A generation that is placed on this replayer, and has finished its first build.
   *
   * @param measures whether this replayer measures it, and does not only repeat the leader's time
   */
  public record Subject(
      RunnableGeneration generation,
      Family family,
      boolean measures,
      Supplier<ReplayerContext> context) {}

  private final class Hosted {
    final int number;
    final long sinceMs = clock.millis();
    volatile Subject subject;
    volatile Optional<Measurement> measurement = Optional.empty();
    Optional<Meters> gauge = Optional.empty();

    Hosted(int number) {
      this.number = number;
    }

    long stalenessMs() {
      long asOfMs = known(number).getAsOfMs();
      return Math.max(0, clock.millis() - (asOfMs > 0 ? asOfMs : sinceMs));
    }
  }

  /** Starts the loop. */
  public FreshnessLoop(MeterRegistry metrics) {
    this.metrics = metrics;
    loop.start();
  }

  /**
   * Takes the generations of this replayer. For one thread.
   *
   * @param existing the numbers of all generations in the cluster
   */
  public void follow(List<Subject> subjects, Set<Integer> existing) {
    Set<Integer> gone = new HashSet<>(hosted.keySet());
    for (Subject subject : subjects) {
      if (subject.family.measuredFlow(subject.generation.definition()).isPresent()) {
        gone.remove(subject.generation.number());
        follow(hosted.computeIfAbsent(subject.generation.number(), Hosted::new), subject);
      }
    }
    gone.forEach(number -> hosted.remove(number).gauge.ifPresent(Meters::close));
    known.keySet().retainAll(existing);
  }

  private void follow(Hosted one, Subject subject) {
    RunnableGeneration generation = subject.generation;
    one.subject = subject;
    boolean measures = subject.measures && !generation.paused();
    if (measures != one.measurement.isPresent()) {
      one.measurement = measures ? Optional.of(newMeasurement(one)) : Optional.empty();
    }
    boolean exports = !generation.paused();
    if (exports != one.gauge.isPresent()) {
      one.gauge.ifPresent(Meters::close);
      one.gauge = exports ? Optional.of(newGauge(one)) : Optional.empty();
    }
  }

  private Measurement newMeasurement(Hosted one) {
    RunnableGeneration generation = one.subject.generation;
    return new Measurement(
        generation.definition(),
        generation.inputs(),
        this::known,
        this::copyTime,
        () -> resolve(one.subject),
        true);
  }

  private MeasuredFlow resolve(Subject subject) {
    ReplayerContext context = subject.context.get();
    return subject
        .family
        .measuredFlow(subject.generation.definition())
        .orElseThrow()
        .resolve(subject.generation, topics(context), context);
  }

  private synchronized Topics topics(ReplayerContext context) {
    if (topics == null) {
      clusterName = context.clusterName();
      topics = context.kafka().topics(context.clusterName(), KAFKA_TIMEOUT);
    }
    return topics;
  }

  private Optional<InputFreshness> copyTime(String topic) {
    CopyProgress progress = copies.getOrDefault(topic, CopyProgress.UNKNOWN);
    return CopiedTopic.ofCopy(clusterName, topic).map(of -> progress.freshness(of, clock.millis()));
  }

  /** Once for all rounds of an interval, and only if a generation reads a copy. */
  private void readCopies(Collection<Measurement> all, long nowMs) {
    long interval = nowMs / FreshnessReports.INTERVAL.toMillis();
    if (interval != copiesInterval) {
      copiesInterval = interval;
      if (all.stream().anyMatch(one -> !one.copyTimes().isEmpty())) {
        try {
          copies = CopyProgress.read(topics, clusterName);
        } catch (KafkaException e) {
          // Their readers keep the earlier times, and the other generations are still measured.
          log.warn("Failed to read the progress of Kafka sources: {}", e.getMessage());
        }
      }
    }
  }

  private Meters newGauge(Hosted one) {
    String name = one.subject.generation.definition().name();
    var meters =
        new Meters(metrics, "definition", name, "generation", Integer.toUnsignedString(one.number));
    one.subject.family.exportStaleness(meters, () -> one.stalenessMs() / 1e3);
    return meters;
  }

  private FreshnessReport known(int generation) {
    return known.getOrDefault(generation, FreshnessReport.getDefaultInstance());
  }

  private void accept(int generation, FreshnessReport report) {
    long beforeMs = known(generation).getAsOfMs();
    if (known.merge(generation, report, FreshnessReports::merge).getAsOfMs() > beforeMs) {
      loop.wakeUp();
    }
  }

  /** Takes the reports in the leader's response to a heartbeat, by generation. */
  public void accept(Map<Integer, FreshnessReport> reports) {
    reports.forEach(this::accept);
  }

  /** Adds a generation's freshness to its report. That of a change source has it already. */
  public GenerationReport addTo(GenerationReport report) {
    int number = report.getGeneration();
    if (report.hasFreshness()) {
      accept(number, report.getFreshness());
    }
    Hosted one = hosted.get(number);
    if (one == null) {
      return report;
    }
    GenerationReport.Builder whole = report.toBuilder();
    one.measurement.map(Measurement::report).ifPresent(whole::setFreshness);
    for (PartStatus.Builder part : whole.getPartsBuilderList()) {
      if (part.getRole() == PartStatus.Role.INPUT) {
        part.setCommitsAsOfMs(known(number).getAsOfMs()).setStalenessMs(one.stalenessMs());
      }
    }
    return whole.build();
  }

  private void step() {
    long nowMs = clock.millis();
    Map<Integer, Measurement> all = new HashMap<>();
    hosted.forEach((number, one) -> one.measurement.ifPresent(found -> all.put(number, found)));
    readCopies(all.values(), nowMs);
    List<Measurement> begun = new ArrayList<>();
    Set<String> inputs = new HashSet<>();
    for (Measurement measurement : all.values()) {
      measurement
          .begin(nowMs)
          .ifPresent(
              wanted -> {
                begun.add(measurement);
                inputs.addAll(wanted);
              });
    }
    Map<String, Map<TopicPartition, Long>> ends = new HashMap<>();
    try {
      readEnds(inputs, ends);
    } finally {
      begun.forEach(measurement -> measurement.compare(ends, clock.millis()));
    }
    all.forEach(this::advance);
  }

  /**
   * Omits the partitions that are missing, forbidden or offline, which would fail the whole
   * request. Their readers report that.
   */
  private void readEnds(Set<String> names, Map<String, Map<TopicPartition, Long>> ends) {
    if (names.isEmpty()) {
      return;
    }
    List<TopicPartition> online = new ArrayList<>();
    for (var topic : topics.admin().describeTopics(names).topicNameValues().entrySet()) {
      Topics.getUnless(ApiException.class, topic.getValue(), "describe topic " + topic.getKey())
          .stream()
          .flatMap(found -> found.partitions().stream())
          .filter(Topics::isOnline)
          .forEach(one -> online.add(new TopicPartition(topic.getKey(), one.partition())));
    }
    topics
        .ends(online)
        .forEach(
            (partition, end) ->
                ends.computeIfAbsent(partition.topic(), any -> new HashMap<>())
                    .put(partition, end));
  }

  private void advance(int generation, Measurement measurement) {
    publish(generation, measurement);
    measurement
        .takeWork(clock.millis())
        .ifPresent(
            task ->
                pool.execute(
                    () -> {
                      task.run();
                      publish(generation, measurement);
                    }));
  }

  /** Lets the readers on this replayer continue without waiting for a heartbeat. */
  private void publish(int generation, Measurement measurement) {
    if (measurement.asOfMs() > known(generation).getAsOfMs()) {
      accept(generation, measurement.report());
    }
  }

  @Override
  public void close() {
    loop.close();
    Threads.stop("freshness-pass", pool, KAFKA_TIMEOUT);
    if (topics != null) {
      topics.close();
    }
  }
}
