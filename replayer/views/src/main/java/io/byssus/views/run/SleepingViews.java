package io.byssus.views.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.SleepingGeneration;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.proto.internal.v1.WatchedTopic;
import io.byssus.runtime.Meters;
import io.byssus.tables.CaptureJson;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.Probe;
import io.byssus.views.spec.ViewSource;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;

/**
 * Keeps the freshness of a replayer's sleeping views current. They share one {@link SharedProbes},
 * which runs while there are any. Thread-safe.
 */
public final class SleepingViews {
  private final Set<View> views = ConcurrentHashMap.newKeySet();
  private Optional<SharedProbes> probes = Optional.empty();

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
    views.add(view);
    probes = probes.or(() -> Optional.of(new SharedProbes(views, context).start()));
    return Optional.of(view);
  }

  private synchronized void remove(View view) {
    views.remove(view);
    if (views.isEmpty()) {
      probes.ifPresent(SharedProbes::stop);
      probes = Optional.empty();
    }
  }

  /** One sleeping view. */
  final class View implements GenerationRun {
    final Map<ChangeTopics, List<Probe.Table>> tables = new HashMap<>();
    private final SleepingGeneration sleeping;
    private final Map<ChangeTopics, Long> asOfMs = new HashMap<>();
    private final Meters meters;
    private final ViewLag lag;

    private View(SleepingGeneration sleeping, State state, ReplayerContext context) {
      this.sleeping = sleeping;
      long known =
          sleeping.record().getReport().getPartsList().stream()
              .mapToLong(PartStatus::getCommitsAsOfMs)
              .max()
              .orElse(0);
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
      lag.setAsOf(asOfMs.values().stream().mapToLong(Long::longValue).min().orElseThrow());
    }

    void wake() {
      sleeping.wake().run();
    }

    @Override
    public GenerationReport report() {
      PartStatus.Builder documents = PartStatus.newBuilder().setPart(ViewRun.DOCUMENTS_PART);
      lag.report(documents);
      return GenerationReport.newBuilder().addParts(documents).build();
    }

    @Override
    public void close() {
      meters.close();
      remove(this);
    }
  }
}
