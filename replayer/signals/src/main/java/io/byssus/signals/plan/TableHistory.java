package io.byssus.signals.plan;

import io.byssus.engine.feed.ResultTopics;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.apache.kafka.common.config.TopicConfig;

/**
 * The period for which a table's topic has every change. It is derived from ages, because the gaps
 * that transactions leave in the offsets cannot be distinguished from those of compaction.
 *
 * @param table its name
 * @param appliedMs when the table's generation was applied; its snapshot is no older
 * @param rowAge the age at which rows expire; the changes of expired rows are not reported
 */
record TableHistory(String table, long appliedMs, Optional<Duration> rowAge) {
  /** The compaction lag of the topics of captured and derived tables. */
  private static final long UNCOMPACTED_MS =
      Long.parseLong(ResultTopics.SETTINGS.get(TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG));

  /**
   * Which needed changes are gone; empty if none are.
   *
   * @param keptMs changes up to this time have no part in a result any more
   * @param sameGeneration whether the served results were computed from this generation
   */
  Optional<String> loss(long nowMs, long keptMs, boolean sameGeneration) {
    if (!sameGeneration && keptMs < appliedMs) {
      return Optional.of(
          "the table "
              + table
              + " has no changes from before "
              + Instant.ofEpochMilli(appliedMs)
              + ", when its definition was last built");
    }
    long neededMs = Math.max(keptMs, appliedMs);
    if (neededMs < nowMs - UNCOMPACTED_MS) {
      return Optional.of("the table " + table + " keeps its changes for only a week");
    }
    return rowAge
        .filter(age -> neededMs < nowMs - age.toMillis())
        .map(age -> "the table " + table + " has no changes of the rows that have expired");
  }
}
