package io.byssus.views.run;

import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.runtime.Meters;
import io.byssus.tables.TopicClock;
import java.time.Clock;

/** How far a generation is behind its topics. It outlasts restarts of the tasks. Thread-safe. */
final class ViewLag {
  private final Clock clock;
  private volatile long records;
  private volatile long reachedMs;

  ViewLag(Clock clock, Meters meters) {
    this.clock = clock;
    reachedMs = clock.millis();
    meters
        .gauge(
            "byssus.views.lag",
            "Row changes and document updates waiting to be processed, across all replayers",
            () -> (double) records)
        .seconds(
            "byssus.views.behind",
            "Time since the view was last fully up to date",
            () -> since(reachedMs) / 1e3);
  }

  private long since(long millis) {
    return Math.max(0, clock.millis() - millis);
  }

  /** Takes the progress in the view's topics. */
  synchronized void update(TopicClock topics) {
    records = topics.lag();
    reachedMs = Math.max(reachedMs, topics.earliest());
  }

  void report(PartStatus.Builder part) {
    part.setLagRecords(records);
  }
}
