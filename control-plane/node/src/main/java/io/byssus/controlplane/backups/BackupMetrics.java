package io.byssus.controlplane.backups;

import io.byssus.controlplane.state.FloorPlanner;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Optional;
import java.util.function.Supplier;

/** The metrics of backups and trimming. Only the leader has values for the gauges. */
final class BackupMetrics {
  private final MeterRegistry registry;
  private final Counter failures;

  BackupMetrics(MeterRegistry registry) {
    this.registry = registry;
    this.failures =
        Counter.builder("byssus.backup.snapshot.failures")
            .description("Attempts to upload a shard's snapshot that failed")
            .register(registry);
  }

  void snapshotFailed() {
    failures.increment();
  }

  void register(
      Leader leader,
      boolean hasStore,
      Supplier<LogTrimmer> trimmer,
      Supplier<Optional<StoreHealth>> health) {
    leader.gauge(
        registry,
        "byssus.backup.age.seconds",
        "Time since the newest complete backup began; infinite before the first one, and NaN if"
            + " no backup is expected or this member is not the leader",
        state -> {
          double none =
              hasStore && state.catalog().lastBackup() > 0 ? Double.POSITIVE_INFINITY : Double.NaN;
          return state
              .catalog()
              .lastStored()
              .map(backup -> (leader.clock().millis() - backup.getStartedMs()) / 1_000.0)
              .orElse(none);
        });
    leader.gauge(
        registry,
        "byssus.backup.damaged.shards",
        "Shards with a snapshot that has a missing or damaged object",
        state -> health.get().map(known -> known.damage().size()).orElse(0));
    leader.gauge(
        registry,
        "byssus.log.records",
        "The number of records in the log",
        state -> trimmer.get().size().map(size -> (double) size.records()).orElse(Double.NaN));
    leader.gauge(
        registry,
        "byssus.log.size.bytes",
        "The size of one copy of the log in Kafka; 0 if Kafka's ACLs hide it",
        state -> trimmer.get().size().map(size -> (double) size.bytes()).orElse(Double.NaN));
    leader.gauge(
        registry,
        "byssus.log.floor.held.seconds",
        "The longest time for which a replica, an operation or a damaged snapshot has prevented"
            + " the trimming of a shard",
        state ->
            trimmer.get().holds().values().stream()
                    .mapToLong(FloorPlanner.Hold::millis)
                    .max()
                    .orElse(0)
                / 1_000.0);
    leader.gauge(
        registry,
        "byssus.log.trim.failing",
        "1 if Kafka failed the last attempt to trim the log, otherwise 0",
        state -> hasStore && trimmer.get().error().isPresent() ? 1 : 0);
  }
}
