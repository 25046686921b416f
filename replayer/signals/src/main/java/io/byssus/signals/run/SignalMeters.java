package io.byssus.signals.run;

import io.byssus.definitions.family.ReplayerContext;
import io.byssus.engine.OffsetBackup;
import io.byssus.engine.feed.ResultSink;
import io.byssus.engine.streams.StreamsLoop;
import io.byssus.runtime.Meters;
import io.byssus.signals.plan.SignalNames;
import io.byssus.signals.topology.EventCounts;
import io.byssus.tables.TopicClock;
import java.time.Clock;
import java.util.function.BooleanSupplier;

/** The metrics of a generation in this process, and its lag. Thread-safe. */
final class SignalMeters implements AutoCloseable {
  private static final Clock CLOCK = Clock.systemUTC();

  private final Meters meters;
  private volatile long lag;

  /** The last time up to which all events were processed; initially the start of this run. */
  private volatile long reachedMs = CLOCK.millis();

  SignalMeters(SignalNames names, ReplayerContext context) {
    meters =
        new Meters(
            context.metrics(),
            "kind",
            names.definition().kind(),
            "definition",
            names.definition().name(),
            "generation",
            Integer.toUnsignedString(names.generation()));
  }

  void register(
      EventCounts counts,
      StreamsLoop loop,
      StateCopies copies,
      OffsetBackup backup,
      ResultSink sink,
      BooleanSupplier running) {
    meters
        .counter("byssus.signals.events", "Events read", counts::all)
        .counter("byssus.signals.dead.letters", "Events kept as dead letters", counts::deadLetters)
        .counter(
            "byssus.signals.restored",
            "Records read from Kafka changelog topics to restore local state",
            loop::restored)
        .gauge(
            "byssus.signals.state.parts",
            "Partitions of the definition's state store on this replayer, both active and standby",
            copies::parts)
        .gauge(
            "byssus.signals.state.lag",
            "How far the standby copies of the state store are behind their Kafka changelog, in"
                + " offsets",
            copies::lag)
        .gauge(
            "byssus.signals.threads",
            "Threads that process the definition's events on this replayer",
            loop::threads)
        .gauge(
            "byssus.signals.running",
            "1 if the definition runs on this replayer",
            () -> running.getAsBoolean() ? 1 : 0)
        .gauge(
            "byssus.signals.deleted.unread",
            "Events (counted as offsets) that Kafka deleted before the definition read them; only"
                + " losses detected in the last week are counted",
            backup::deletedUnread)
        .gauge(
            "byssus.signals.lag",
            "The definition's unprocessed events, across all replayers",
            () -> lag)
        .seconds(
            "byssus.signals.behind",
            "Time since the definition was last fully caught up",
            () -> Math.max(0, CLOCK.millis() - reachedMs) / 1e3);
    sink.measure(
        meters.latency(
                "byssus.signals.latency", "Time from writing an event until its result is readable")
            ::record);
  }

  /** Takes the progress in the generation's topics. For one thread. */
  void update(TopicClock time) {
    lag = time.lag();
    reachedMs = Math.max(reachedMs, time.earliest());
  }

  long lag() {
    return lag;
  }

  @Override
  public void close() {
    meters.close();
  }
}
