package io.byssus.controlplane.backups;

import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.leader.Leadership;
import io.byssus.controlplane.state.FloorPlanner;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;

/** The metrics of backups and trimming. Only the leader has values for the gauges. */
public final class BackupMetrics {
  private final Counter failures;

  /** Registers the metrics. */
  public BackupMetrics(MeterRegistry registry, Leadership leadership, boolean hasStore) {
    failures =
        Counter.builder("byssus.backup.snapshot.failures")
            .description("Failed attempts to upload a shard's snapshot")
            .register(registry);
    leadership.gauge(
        registry,
        "byssus.backup.age.seconds",
        "Time since the newest complete backup began; infinite before the first one, and NaN if"
            + " no backup is expected or this member is not the leader",
        (term, state) -> {
          double none =
              hasStore && state.catalog().lastBackup() > 0 ? Double.POSITIVE_INFINITY : Double.NaN;
          return state
              .catalog()
              .lastStored()
              .map(backup -> (term.millis() - backup.getStartedMs()) / 1_000.0)
              .orElse(none);
        });
    leadership.gauge(
        registry,
        "byssus.backup.damaged.shards",
        "Shards with a snapshot that has a missing or damaged object",
        (term, state) -> term.task(BackupTask.class).health().damage().size());
    leadership.gauge(
        registry,
        "byssus.log.records",
        "The number of records in the log",
        (term, state) ->
            trimmer(term).size().map(size -> (double) size.records()).orElse(Double.NaN));
    leadership.gauge(
        registry,
        "byssus.log.size.bytes",
        "The size of one copy of the log in Kafka; 0 if Kafka's ACLs hide it",
        (term, state) ->
            trimmer(term).size().map(size -> (double) size.bytes()).orElse(Double.NaN));
    leadership.gauge(
        registry,
        "byssus.log.floor.held.seconds",
        "How long a replica, an operation or a damaged snapshot has been blocking log trimming; the"
            + " maximum over all shards",
        (term, state) ->
            trimmer(term).holds().values().stream()
                    .mapToLong(FloorPlanner.Hold::millis)
                    .max()
                    .orElse(0)
                / 1_000.0);
    leadership.gauge(
        registry,
        "byssus.log.trim.failing",
        "1 if Kafka failed the last attempt to trim the log, otherwise 0",
        (term, state) -> hasStore && trimmer(term).error().isPresent() ? 1 : 0);
  }

  private static LogTrimmer trimmer(LeaderTerm term) {
    return term.task(BackupTask.class).trimmer();
  }

  void snapshotFailed() {
    failures.increment();
  }
}
