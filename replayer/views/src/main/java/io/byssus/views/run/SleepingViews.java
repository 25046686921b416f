package io.byssus.views.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.byssus.clustermap.health.PartStates;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.SleepingGeneration;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.proto.internal.v1.WatchedTopic;
import io.byssus.runtime.Meters;
import io.byssus.tables.CaptureJson;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.Probe;
import io.byssus.views.spec.Freshness;
import io.byssus.views.spec.ViewSource;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;

/**
 * Keeps the freshness of a replayer's sleeping views current. Those of one source share {@link
 * SharedProbes}. Thread-safe.
 */
public final class SleepingViews {
  private static final Duration MAX_RECORD_AGE = Duration.ofMinutes(1);

  private final Map<ChangeTopics, SharedProbes> probes = new HashMap<>();

  /** By generation, the freshness with which a view has just woken. */
  private final Cache<Integer, Long> woken =
      CacheBuilder.newBuilder().expireAfterWrite(Duration.ofMinutes(1)).build();

  /** What a sleeping view needs: by the prefix of each SQL source's topics, the tables it uses. */
  record State(Map<String, List<Probe.Table>> tables) {}

  /** The {@code family_state} of a view, whose {@code sources} have commits. */
  static String state(ViewInputs inputs, List<ViewSource> sources) {
    Map<String, List<Probe.Table>> tables = new HashMap<>();
    for (ViewSource source : sources) {
      tables.put(
          source.topics().prefix(),
          inputs.columns().of(source).entrySet().stream()
              .map(use -> new Probe.Table(use.getKey(), use.getValue()))
              .toList());
    }
    return new String(CaptureJson.write(new State(tables)), UTF_8);
  }

  /** Starts to measure a view's freshness; empty if it reads no SQL database. */
  public synchronized Optional<GenerationRun> add(
      SleepingGeneration sleeping, ReplayerContext context) {
    State state = CaptureJson.read(sleeping.record().getFamilyState().getBytes(UTF_8), State.class);
    if (state.tables().isEmpty()) {
      return Optional.empty();
    }
    var view = new View(sleeping, state, context);
    for (ChangeTopics source : view.tables.keySet()) {
      SharedProbes shared =
          probes.computeIfAbsent(source, any -> new SharedProbes(source, context));
      shared.views.add(view);
      if (shared.views.size() == 1) {
        shared.start();
      }
    }
    return Optional.of(view);
  }

  /** The time before which a view that has just woken includes all commits; empty for others. */
  public Optional<Long> wokenAsOfMs(int generation) {
    return Optional.ofNullable(woken.getIfPresent(generation));
  }

  private synchronized void remove(View view, int generation, long asOfMs) {
    woken.put(generation, asOfMs);
    for (ChangeTopics source : view.tables.keySet()) {
      probes.get(source).views.remove(view);
      if (probes.get(source).views.isEmpty()) {
        probes.remove(source).stop();
      }
    }
  }

  /** One sleeping view. */
  final class View implements GenerationRun {
    final Map<ChangeTopics, List<Probe.Table>> tables = new HashMap<>();
    private final SleepingGeneration sleeping;
    private final Map<ChangeTopics, Long> asOfMs = new HashMap<>();
    private final Map<ChangeTopics, String> holds = new ConcurrentHashMap<>();
    private final Meters meters;
    private final ViewLag lag;

    private View(SleepingGeneration sleeping, State state, ReplayerContext context) {
      this.sleeping = sleeping;
      // A record of an earlier process can be hours old, so the first probe is awaited instead.
      boolean recent =
          Clock.systemUTC().millis() - sleeping.record().getCreatedMs() < MAX_RECORD_AGE.toMillis();
      long known =
          recent
              ? Freshness.UNKNOWN.orNewer(sleeping.record().getReport().getPartsList()).asOfMs()
              : 0;
      state.tables().forEach((prefix, used) -> tables.put(new ChangeTopics(prefix), used));
      tables.keySet().forEach(source -> asOfMs.put(source, known));
      String number = Integer.toUnsignedString(sleeping.generation().number());
      meters =
          new Meters(
              context.metrics(),
              "definition",
              sleeping.generation().definition().name(),
              "generation",
              number);
      lag = ViewLag.asleep(Clock.systemUTC(), meters);
      lag.setAsOf(known);
    }

    /** The offsets up to which the view has processed a source's topics. */
    Map<TopicPartition, Long> processed(ChangeTopics source) {
      Map<TopicPartition, Long> ends = new HashMap<>();
      for (WatchedTopic topic : sleeping.record().getTopicsList()) {
        for (int i = 0;
            topic.getName().startsWith(source.prefix()) && i < topic.getEndsCount();
            i++) {
          ends.put(new TopicPartition(topic.getName(), i), topic.getEnds(i));
        }
      }
      return ends;
    }

    /** Records that the documents include a source's commits before a time. */
    synchronized void includes(ChangeTopics source, long timeMs) {
      asOfMs.put(source, timeMs);
      holds.remove(source);
      lag.setAsOf(oldestMs());
    }

    private synchronized long oldestMs() {
      return asOfMs.values().stream().mapToLong(Long::longValue).min().orElseThrow();
    }

    /** Records why a source's time is overdue. */
    void heldBy(ChangeTopics source, String reason) {
      holds.put(source, reason);
    }

    void wake() {
      sleeping.wake().run();
    }

    @Override
    public GenerationReport report() {
      PartStatus.Builder documents = PartStatus.newBuilder().setPart(ViewRun.DOCUMENTS_PART);
      lag.report(documents);
      GenerationReport.Builder report = GenerationReport.newBuilder().addParts(documents);
      if (!holds.isEmpty()) {
        report.addParts(
            PartStates.running(Freshness.HOLD_PART, Role.NOTICE).addAllWarnings(holds.values()));
      }
      return report.build();
    }

    @Override
    public void close() {
      meters.close();
      remove(this, sleeping.generation().number(), oldestMs());
    }
  }
}
