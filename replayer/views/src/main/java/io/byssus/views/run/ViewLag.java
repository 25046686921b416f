package io.byssus.views.run;

import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.runtime.Meters;
import io.byssus.tables.TopicClock;
import java.time.Clock;

/**
 * How far a generation is behind its topics and its databases. It outlasts restarts of the tasks.
 * Thread-safe.
 */
final class ViewLag {
  private final Clock clock;
  private volatile long records;
  private volatile long reachedMs;

  /** The documents include all commits before this time; 0 if unknown. */
  private volatile long asOfMs;

  /** When measurements began; 0 before that. It replaces an unknown {@link #asOfMs} in the age. */
  private volatile long measuredFromMs;

  private ViewLag(Clock clock, Meters meters) {
    this.clock = clock;
    reachedMs = clock.millis();
    meters.seconds(
        "byssus.views.staleness",
        "The readable documents include every commit of their databases that is older than this",
        () -> measuredFromMs == 0 ? Double.NaN : stalenessMs() / 1e3);
  }

  /** Exports only the staleness, because a sleeping view has nothing to process. */
  static ViewLag asleep(Clock clock, Meters meters) {
    return new ViewLag(clock, meters);
  }

  static ViewLag awake(Clock clock, Meters meters) {
    var lag = new ViewLag(clock, meters);
    meters
        .gauge(
            "byssus.views.lag",
            "Row changes and document updates waiting to be processed, across all replayers",
            () -> (double) lag.records)
        .seconds(
            "byssus.views.behind",
            "Time since the view was last fully up to date",
            () -> lag.since(lag.reachedMs) / 1e3);
    return lag;
  }

  private long since(long millis) {
    return Math.max(0, clock.millis() - millis);
  }

  /** Takes the progress in the view's topics. */
  synchronized void update(TopicClock topics) {
    records = topics.lag();
    reachedMs = Math.max(reachedMs, topics.earliest());
  }

  /** Takes a result of {@link FreshnessLoop}. */
  synchronized void setAsOf(long millis) {
    asOfMs = Math.max(asOfMs, millis);
    if (measuredFromMs == 0) {
      measuredFromMs = clock.millis();
    }
  }

  private long stalenessMs() {
    return since(asOfMs > 0 ? asOfMs : measuredFromMs);
  }

  void report(PartStatus.Builder part) {
    part.setLagRecords(records);
    if (measuredFromMs > 0) {
      part.setCommitsAsOfMs(asOfMs).setStalenessMs(stalenessMs());
    }
  }
}
