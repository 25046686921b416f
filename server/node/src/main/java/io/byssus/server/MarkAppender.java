package io.byssus.server;

import io.byssus.model.Formats;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.log.v1.Barrier;
import io.byssus.proto.log.v1.Digest;
import io.byssus.proto.log.v1.LoadFiles;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.NamespaceConfig;
import io.byssus.proto.log.v1.NamespaceDrop;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.proto.log.v1.Tick;
import io.byssus.wal.Wal;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Appends the records that servers write by themselves: barriers, ticks, namespace rules, namespace
 * drops and the files of loads. The answers and failures are those of {@link Wal#append}, which may
 * block for about a second.
 */
final class MarkAppender {
  private final Supplier<Wal> log;
  private final Counter barriers;
  private final Counter ticks;
  private final Counter configs;
  private final Counter drops;
  private final Counter digests;
  private final Counter loads;

  MarkAppender(Supplier<Wal> log, MeterRegistry registry) {
    this.log = log;
    this.barriers = counter(registry, "barrier");
    this.ticks = counter(registry, "tick");
    this.configs = counter(registry, "namespace-config");
    this.drops = counter(registry, "namespace-drop");
    this.digests = counter(registry, "digest");
    this.loads = counter(registry, "load-files");
  }

  private static Counter counter(MeterRegistry registry, String kind) {
    return Counter.builder("byssus.log.marks")
        .description("Internal records (not client writes) that this server appended to the log")
        .tag("kind", kind)
        .register(registry);
  }

  /** Marks this moment. */
  CompletableFuture<Long> barrier(int shard) {
    return append(shard, barriers, LogRecord.newBuilder().setBarrier(Barrier.getDefaultInstance()));
  }

  /** Marks the position at which replicas are compared. */
  CompletableFuture<Long> digest(int shard, long id) {
    return append(
        shard,
        digests,
        LogRecord.newBuilder()
            .setFormatVersion(Formats.OLDEST_RUNNING)
            .setDigest(Digest.newBuilder().setId(id)));
  }

  /** Moves the shard clock on. */
  CompletableFuture<Long> tick(int shard) {
    return append(shard, ticks, LogRecord.newBuilder().setTick(Tick.getDefaultInstance()));
  }

  /** Installs the rules of a namespace. */
  CompletableFuture<Long> config(int shard, NamespaceRules rules) {
    return append(
        shard,
        configs,
        LogRecord.newBuilder()
            .setFormatVersion(Formats.neededBy(rules))
            .setNamespaceId(rules.getNamespaceId())
            .setRulesVersion(rules.getVersion())
            .setNamespaceRules(rules)
            .setNamespaceConfig(NamespaceConfig.getDefaultInstance()));
  }

  /** Announces the committed parts of a staging namespace. */
  CompletableFuture<Long> loadFiles(int shard, NamespaceEntry staging) {
    NamespaceRules rules = staging.getRules();
    LogRecord.Builder record =
        LogRecord.newBuilder()
            .setNamespaceId(rules.getNamespaceId())
            .setRulesVersion(rules.getVersion())
            .setNamespaceRules(rules)
            .setLoadFiles(
                LoadFiles.newBuilder()
                    .setManifestSha256(staging.getReplacement().getFiles().getManifestSha256()));
    return append(shard, loads, record.setFormatVersion(Formats.neededBy(record.build())));
  }

  /** Removes everything of a namespace. */
  CompletableFuture<Long> drop(int shard, int namespaceId) {
    return append(
        shard,
        drops,
        LogRecord.newBuilder()
            .setNamespaceId(namespaceId)
            .setNamespaceDrop(NamespaceDrop.getDefaultInstance()));
  }

  private CompletableFuture<Long> append(int shard, Counter count, LogRecord.Builder record) {
    count.increment();
    Wal wal = log.get();
    // Marks need not wait for it: until then they move a shard clock by the time that held before.
    wal.clock().settled();
    int format = Math.max(Formats.FIRST, record.getFormatVersion());
    return wal.append(
        shard, record.setFormatVersion(format).setWriterTimeMs(wal.clock().millis()).build());
  }
}
