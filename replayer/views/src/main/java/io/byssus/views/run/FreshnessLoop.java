package io.byssus.views.run;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.ProbeSender;
import io.byssus.tables.TableName;
import io.byssus.tables.TopicClock;
import io.byssus.views.spec.Freshness;
import io.byssus.views.spec.ViewSource;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.spec.ViewStages;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.Producer;

/**
 * Measures the {@link Freshness} of a served view. The leading replayer repeatedly probes each SQL
 * source, waits for one pass through the view's stages, and stores when that wait began. The others
 * read that time. Owns one thread.
 */
final class FreshnessLoop implements AutoCloseable {
  private static final Duration INTERVAL = Freshness.INTERVAL;
  private static final Duration STEP = Duration.ofMillis(200);

  /** Capture of an earlier format may not respond to probes. */
  private static final int FORMAT = 4;

  private final ViewInputs inputs;
  private final BooleanSupplier leads;
  private final Supplier<Optional<String>> hold;
  private final Producer<byte[], byte[]> producer;
  private final Topics topics;
  private final ReplayerContext context;
  private final Clock clock = Clock.systemUTC();
  private final LongConsumer asOf;
  private final List<ViewSource> sources;
  private final ServiceLoop loop;

  /** {@code asOf} receives the earliest {@link Freshness#asOfMs} of the sources. */
  FreshnessLoop(
      ViewInputs inputs,
      List<ViewSource> sources,
      BooleanSupplier leads,
      Supplier<Optional<String>> hold,
      Producer<byte[], byte[]> producer,
      Topics topics,
      ReplayerContext context,
      LongConsumer asOf) {
    this.inputs = inputs;
    this.leads = leads;
    this.hold = hold;
    this.producer = producer;
    this.topics = topics;
    this.context = context;
    this.asOf = asOf;
    this.sources = sources;
    loop =
        ServiceLoop.named(inputs.names().freshness())
            .backoff(INTERVAL, INTERVAL.multipliedBy(5))
            .build(this::run);
  }

  void start() {
    if (!sources.isEmpty()) {
      loop.start();
    }
  }

  private void run() {
    while (loop.isOpen() && context.client().admin().describeCluster().format() < FORMAT) {
      loop.pause(INTERVAL.multipliedBy(5));
    }
    while (loop.isOpen()) {
      Map<ViewSource, Freshness> stored = Freshness.read(topics, sources);
      report(stored.values().stream().mapToLong(Freshness::asOfMs));
      if (leads.getAsBoolean()) {
        lead(stored);
      } else {
        loop.pause(INTERVAL);
      }
    }
  }

  private void report(LongStream times) {
    times.min().ifPresent(asOf);
  }

  private void lead(Map<ViewSource, Freshness> stored) {
    List<ChangeTopics> probed = sources.stream().map(ViewSource::topics).toList();
    try (var probes = new ProbeSender(probed, context.kafka(), topics, producer)) {
      List<Wait> waits =
          sources.stream()
              .map(source -> new Wait(source, stored.get(source).asOfMs(), probes))
              .toList();
      while (loop.isOpen() && leads.getAsBoolean()) {
        waits.forEach(Wait::startIfDue);
        if (waits.stream().anyMatch(Wait::isProbing)) {
          probes.poll(STEP);
        } else {
          loop.pause(STEP);
        }
        waits.forEach(Wait::step);
        report(waits.stream().mapToLong(wait -> wait.asOfMs));
        loop.succeeded();
      }
    }
  }

  @Override
  public void close() {
    loop.close();
  }

  /** The waits for one source. */
  private final class Wait {
    private final ViewSource source;
    private final ProbeSender probes;
    private final Map<TableName, ColumnUse> tables;
    private final TopicClock stages;
    private long asOfMs;
    private long startedMs;
    private long storedMs;
    private boolean waiting;

    Wait(ViewSource source, long asOfMs, ProbeSender probes) {
      this.source = source;
      this.asOfMs = asOfMs;
      this.probes = probes;
      tables = inputs.columns().of(source);
      stages =
          new TopicClock(
              topics,
              context.kafka(),
              clock,
              ViewStages.singlePass(inputs.spec(), source, topics::partitions));
    }

    boolean isProbing() {
      return probes.heldBy(source.topics()).isPresent();
    }

    void startIfDue() {
      if (!waiting && clock.millis() - startedMs >= INTERVAL.toMillis()) {
        waiting = true;
        startedMs = clock.millis();
        storedMs = startedMs;
        probes.start(source.topics(), tables, true);
      }
    }

    void step() {
      if (waiting && !isProbing() && stages.step() && stages.earliest() > startedMs) {
        waiting = false;
        asOfMs = startedMs;
        store("");
      } else if (waiting && clock.millis() - storedMs >= INTERVAL.toMillis()) {
        var view = new DefinitionName(ViewSpec.NAME, source.view().view());
        store(probes.heldBy(source.topics()).or(hold).orElseGet(() -> stages.obstacle(view)));
      }
    }

    private void store(String heldBy) {
      new Freshness(asOfMs, heldBy).write(topics, source, probes.position(source.topics()));
      storedMs = clock.millis();
    }
  }
}
