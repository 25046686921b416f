package io.byssus.tables.subscriptions;

import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.flow.SourceCatchUp;
import java.time.Duration;
import java.util.Optional;

/**
 * Holds a subscriber in a generation of a change source until that has read the database's log to
 * its end. A rebuild has earlier changes only as rows of its first snapshot. Not thread-safe.
 */
final class ReplacedSource implements AutoCloseable {
  /** How long the generation may neither respond nor deliver a change. */
  static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final KafkaClients kafka;
  private final ChangeTopics names;
  private final Duration timeout;
  private SourceCatchUp barrier;
  private long activeAt;
  private long lastCommitMs;
  private boolean over;
  private boolean stopped;

  /** Does not connect yet. */
  ReplacedSource(KafkaClients kafka, ChangeTopics names, Duration timeout) {
    this.kafka = kafka;
    this.names = names;
    this.timeout = timeout;
  }

  /** Records a change that the subscription has read. */
  void read(long commitMs) {
    lastCommitMs = Math.max(lastCommitMs, commitMs);
    activeAt = System.nanoTime();
  }

  /** Whether the subscriber may leave at the topics' current ends. Blocks only briefly. */
  boolean mayLeave() {
    if (over) {
      return true;
    }
    if (barrier == null) {
      barrier = new SourceCatchUp(kafka, names);
      activeAt = System.nanoTime();
    }
    boolean complete = barrier.step();
    stopped = !complete && (barrier.isAbsent() || System.nanoTime() - activeAt > timeout.toNanos());
    over = complete || stopped;
    return over;
  }

  /** The warning for a subscriber that leaves a generation which has not caught up. */
  Optional<String> warning(long nowMs) {
    String reason = "the replaced generation of the change source was stopped or deleted";
    return Optional.of(new SkippedChanges(lastCommitMs, nowMs, reason))
        .filter(gap -> stopped)
        .map(gap -> gap.summary() + ": " + gap.reason());
  }

  /** Forgets the probe of a switch that was rolled back. */
  void reset() {
    close();
    over = false;
    stopped = false;
  }

  @Override
  public void close() {
    if (barrier != null) {
      barrier.close();
      barrier = null;
    }
  }
}
