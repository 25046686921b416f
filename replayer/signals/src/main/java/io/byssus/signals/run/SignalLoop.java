package io.byssus.signals.run;

import io.byssus.client.ByssusClientException;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.replayer.streams.StreamsLoop;
import io.byssus.replayer.streams.StreamsTopics;
import io.byssus.signals.events.HistoryFolder;
import io.byssus.signals.topology.EventCounts;
import io.byssus.signals.topology.SignalPlan;
import io.byssus.signals.topology.SignalTopology;
import io.byssus.sinks.ResultTopics;
import io.byssus.tables.TopicClock;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.streams.KafkaStreams;

/** Runs the application of a generation, and looks after its time. */
final class SignalLoop implements StreamsLoop.Application, AutoCloseable {
  private static final Clock CLOCK = Clock.systemUTC();
  private static final long ASK_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final SignalNames names;
  private final SignalPlan plan;
  private final Map<DefinitionName, Integer> inputs;
  private final ReplayerContext context;
  private final BooleanSupplier served;
  private final EventCounts counts = new EventCounts();
  private final StateCopies copies = new StateCopies();
  private final StreamsLoop loop;
  private volatile long lag;

  /**
   * When everything was processed that there was at the time; at first, since it waits for that.
   */
  private volatile long reachedMs = CLOCK.millis();

  private volatile String progress = "";
  private volatile String refusal = "";

  /** Empty while nobody knows the time, as something that it reads from is being built. */
  private volatile Optional<TopicClock> clock = Optional.empty();

  // Of the loop's thread alone, for the application that it runs now.
  private Admin kafka;
  private final List<TopicPartition> results = new ArrayList<>();
  private boolean said;
  private long askAgain = System.nanoTime();

  /**
   * @param inputs the generations that it reads from
   * @param served whether the results are known to be complete
   */
  SignalLoop(
      SignalNames names,
      SignalPlan plan,
      Map<DefinitionName, Integer> inputs,
      ReplayerContext context,
      BooleanSupplier served) {
    this.names = names;
    this.plan = plan;
    this.inputs = inputs;
    this.context = context;
    this.served = served;
    this.loop = new StreamsLoop(names.application(), this, context);
  }

  void start() {
    loop.start();
  }

  /** What this process has seen of the events. */
  EventCounts counts() {
    return counts;
  }

  /** Why it does not run; empty: it does. */
  String problem() {
    return progress.isEmpty() ? loop.problem() : "";
  }

  /** Why its results are not served, though it runs; empty: nothing is wrong. */
  String refusal() {
    return refusal;
  }

  /** What it does before it runs; empty: nothing. */
  String progress() {
    return progress;
  }

  /** How many events lie before it, in all processes. */
  long lag() {
    return lag;
  }

  /** How many records of its state were read again, as this process had no copy. */
  long restored() {
    return loop.restored();
  }

  /** What is here of its state. */
  StateCopies copies() {
    return copies;
  }

  /** For how long it has not been at the end of its events. */
  double behindSeconds() {
    return Math.max(0, CLOCK.millis() - reachedMs) / 1e3;
  }

  @Override
  public void close() {
    loop.close();
  }

  @Override
  public StreamsLoop.Start prepare(Admin admin) throws ExecutionException, InterruptedException {
    StreamsTopics topics = new StreamsTopics(admin);
    for (String source : plan.events()) {
      if (topics.find(source).isEmpty()) {
        return StreamsLoop.Start.later(
            "there is no topic " + source + "; it goes on once there is one");
      }
    }
    topics.create(names.deadLetters(), 1, StreamsTopics.KEPT);
    results.clear();
    for (String table : plan.tables()) {
      results.addAll(
          topics.create(table, plan.spec().partitions(), ResultTopics.settings(plan.spec().age())));
    }
    try {
      copyHistory(admin, topics);
    } finally {
      progress = "";
    }
    kafka = admin;
    said = false;
    clock = Optional.empty();
    return StreamsLoop.Start.now(SignalTopology.of(plan, this::time, counts));
  }

  private void copyHistory(Admin admin, StreamsTopics topics)
      throws ExecutionException, InterruptedException {
    for (Map.Entry<String, String> history : plan.histories().entrySet()) {
      List<TopicPartition> copies =
          topics.create(history.getValue(), HistoryCopy.PARTITIONS, StreamsTopics.KEPT);
      if (HistoryCopy.isDone(admin, copies) || isBuilt()) {
        continue;
      }
      HistoryFolder folder = new HistoryFolder(context.history());
      List<String> patterns =
          plan.spec().sources().stream()
              .filter(source -> source.topic().equals(history.getKey()))
              .flatMap(source -> source.history().stream())
              .toList();
      try (HistoryCopy copy =
          new HistoryCopy(
              admin, context.kafka(), copies, folder, folder.find(patterns), this::copied)) {
        copy.run();
      }
    }
  }

  /** Kafka forgets how far files are copied a week after the copying, which was before this. */
  private boolean isBuilt() {
    return TopicFlow.built(context.client().definitions(), names.definition(), names.generation())
        .isPresent();
  }

  private void copied(long events) {
    progress = "copies events from files: " + events + " so far";
  }

  private long time(int partition) {
    return clock.map(known -> known.time(partition)).orElse(Long.MIN_VALUE);
  }

  @Override
  public void look(KafkaStreams streams) throws ExecutionException, InterruptedException {
    copies.look(streams);
    try {
      if (clock.isEmpty()) {
        clock =
            new TopicFlow(kafka, context.client().definitions())
                .stages(names, plan.spec(), inputs)
                .map(stages -> new TopicClock(kafka, context.kafka(), CLOCK, stages));
      }
      if (clock.isPresent() && step(clock.get()) && !said && !served.getAsBoolean()) {
        endBeginning();
      }
    } catch (ExecutionException e) {
      // Such as while Kafka Streams is creating its topics.
      if (!(e.getCause() instanceof RetriableException)) {
        throw e;
      }
    }
  }

  /** From now on the results can be served, unless they lack some that are served now. */
  private void endBeginning() throws ExecutionException, InterruptedException {
    if (System.nanoTime() - askAgain < 0) {
      return;
    }
    askAgain = System.nanoTime() + ASK_NANOS;
    try {
      refusal = new LostEvents(kafka, context, CLOCK).find(names, plan.spec(), inputs).orElse("");
    } catch (ByssusClientException e) {
      refusal = "nobody says yet whether it can serve: " + e.getMessage();
    }
    if (refusal.isEmpty()) {
      ResultTopics.endBeginning(context.kafka(), results);
      said = true;
    }
  }

  /** Returns whether all is processed that there was at the start. */
  private boolean step(TopicClock time) throws ExecutionException, InterruptedException {
    time.step();
    lag = time.lag();
    reachedMs = Math.max(reachedMs, time.earliest());
    return time.begun();
  }
}
