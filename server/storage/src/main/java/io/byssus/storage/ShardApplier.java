package io.byssus.storage;

import io.byssus.model.Position;
import io.byssus.model.StampTimes;
import io.byssus.model.WriteBlocks;
import io.byssus.proto.internal.v1.OutcomeKind;
import io.byssus.proto.internal.v1.WriteOutcome;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.proto.log.v1.Write;
import io.byssus.proto.log.v1.WriterStamp;
import io.byssus.runtime.FaultPoint;
import io.byssus.wal.DecodedRecord;
import io.byssus.wal.HaltReason;
import io.byssus.wal.LogEntry;
import io.byssus.wal.LogRecordCodec;
import io.byssus.wal.ReplayHaltedException;
import java.util.Iterator;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * With its {@link ExpiryRemover}, the only code that changes a shard: turns log entries into the
 * changes they stand for.
 *
 * <p>What an entry does depends on the entry and on the entries before it, and on nothing else: no
 * clock, no configuration, no chance. So two replicas that have applied the same entries hold the
 * same state, and a replica that crashed reaches the state it had by applying the entries behind
 * its last flush once more.
 *
 * <p>Entries are applied one by one into a batch; {@link #commit} writes the batch together with
 * the header. If applying throws, the batch so far is good and the entry that threw has left
 * nothing in it.
 */
final class ShardApplier {
  /** Expiry makes a few log records write many changes, so a batch ends at this size. */
  private static final int MAX_BATCH_BYTES = 16 << 20;

  private final ShardStore store;
  private final ShardIdentity identity;
  private final WriterTable writers = new WriterTable();
  private final VersionBounds bounds = new VersionBounds();
  private final NamespaceTable namespaces = new NamespaceTable(bounds);
  private final DeadLetters deadLetters;
  private final ShardBatch batch;
  private final KeyedOutcomes keyed;
  private final ExpiryIndex expiry;
  private final RecordTable records;
  private final ExpiryRemover remover;
  private final ChangeTable changes;
  private final WriteApplier writeApplier;
  private final LoadApplier loads;

  /** The mark of a load. It waits for the commit of the entries before it. */
  private LogEntry held;

  /** Set while the batch is that of a mark. */
  private LoadApplier.Commit ingestion;

  private int incarnation;
  private long nextOffset;
  private int leaderEpoch;
  private long clockMillis;
  private long writes;
  private long duplicates;
  private long belowFloor;
  private long expired;
  private long undecodable;
  private long failed;
  private long dropped;
  private long other;
  private long extraWrites;

  ShardApplier(
      ShardStore store,
      NodeStorage node,
      ShardIdentity identity,
      ShardHeader header,
      DeadLetters deadLetters) {
    this.store = store;
    this.identity = identity;
    this.deadLetters = deadLetters;
    this.incarnation = header.incarnation();
    this.nextOffset = header.nextOffset();
    this.leaderEpoch = header.leaderEpoch();
    this.clockMillis = header.clockMillis();
    this.batch = new ShardBatch(store);
    this.keyed = new KeyedOutcomes(store, batch);
    this.expiry = new ExpiryIndex(store);
    this.records = new RecordTable(batch, expiry);
    this.remover = new ExpiryRemover(store, batch, expiry, records, () -> clockMillis);
    this.changes = new ChangeTable(store, batch, expiry);
    this.writeApplier = new WriteApplier(namespaces, records, bounds, changes, batch);
    writers.load(store);
    namespaces.load(store);
    bounds.load(store, nextOffset, batch);
    expiry.load(namespaces.ids(), clockMillis);
    changes.load(namespaces, clockMillis);
    this.loads = new LoadApplier(store, node, batch, namespaces, bounds, expiry);
  }

  /** The header behind the last entry applied, committed or not. */
  ShardHeader header() {
    return new ShardHeader(incarnation, nextOffset, leaderEpoch, clockMillis);
  }

  /** Writes everything applied since the last commit, in one piece. */
  void commit() {
    bounds.writeTo(batch, nextOffset);
    batch.put(ShardKeys.HEADER, header().encode());
    if (ingestion == null) {
      writers.writeTo(batch, clockMillis);
      keyed.sweep(clockMillis);
      deadLetters.trim(batch);
      changes.finishBatch();
      batch.write();
    } else {
      ingestion.write(header());
      ingestion = null;
    }
    loads.committed();
    expiry.committed(clockMillis);
    changes.committed();
  }

  ExpiryRemover remover() {
    return remover;
  }

  /** When what of the shard ends. */
  ExpiryIndex expiry() {
    return expiry;
  }

  ChangeTable changes() {
    return changes;
  }

  LoadApplier loads() {
    return loads;
  }

  /** Whether the next {@link #applyBatch} continues with an entry that the last one has taken. */
  boolean holdsEntry() {
    return held != null;
  }

  /** See {@link Shard#nextDueMillis}. */
  OptionalLong nextDueMillis() {
    long due = Math.min(expiry.nextDueMillis().orElse(Long.MAX_VALUE), changes.dueMillis());
    return due == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(due);
  }

  NameMarks marks(int namespaceId) {
    return namespaces.marks(namespaceId);
  }

  /** The namespaces that the shard knows and has not dropped. */
  Set<Integer> namespaces() {
    return namespaces.ids();
  }

  /**
   * Applies entries until none is left, the batch is full or the shard must halt.
   *
   * @return why the shard must halt, after the batch is committed
   */
  Optional<ReplayHaltedException> applyBatch(Iterator<LogEntry> entries) {
    try {
      if (held != null) {
        LogEntry mark = held;
        held = null;
        apply(mark, true);
        return Optional.empty();
      }
      while (held == null && entries.hasNext() && batch.encodedBytes() < MAX_BATCH_BYTES) {
        apply(entries.next(), false);
      }
      return Optional.empty();
    } catch (ReplayHaltedException e) {
      if (e.reason() == HaltReason.STORAGE_FAILED || e.reason() == HaltReason.FILE_DAMAGED) {
        // A read failed in the middle of an entry: what is in the batch is of no use.
        throw e;
      }
      return Optional.of(e);
    }
  }

  /**
   * Applies the next entry.
   *
   * @param alone whether the batch will hold no other entry
   * @throws ReplayHaltedException where the shard must not go on
   */
  private void apply(LogEntry entry, boolean alone) {
    EntryChecks.checkFollows(entry, nextOffset, leaderEpoch);
    DecodedRecord decoded = LogRecordCodec.decode(entry.bytes());
    if (decoded instanceof DecodedRecord.Newer newer) {
      throw new ReplayHaltedException(
          HaltReason.NEWER_FORMAT, "offset " + entry.offset() + ": " + newer.why());
    }
    if (nextOffset == 0) {
      EntryChecks.checkStartsOurLog(decoded);
    }
    if (decoded instanceof DecodedRecord.Readable readable) {
      if (!loads.isMark(readable.record())) {
        applyRecord(readable.record(), entry);
      } else if (!alone || !applyMark(readable.record())) {
        held = entry;
        return;
      }
    } else if (decoded instanceof DecodedRecord.Undecodable bad) {
      undecodable++;
      deadLetters.keep(entry, bad.why(), batch);
    }
    nextOffset = entry.offset() + 1;
    leaderEpoch = Math.max(leaderEpoch, entry.leaderEpoch());
  }

  /**
   * Prepares the ingestion at a mark. The batch becomes a file, which must not span any records, so
   * the mark does not move the shard clock: that could write changes.
   *
   * @return false if the record does more than a mark, and must then be applied as usual
   */
  private boolean applyMark(LogRecord record) {
    NamespaceRules rules = record.getNamespaceRules();
    ingestion = loads.mark(rules.getNamespaceId());
    if (!record.hasNamespaceConfig() || rules.getChangeRetentionMs() != 0) {
      return false;
    }
    other++;
    namespaces.install(rules, batch);
    return true;
  }

  private void applyRecord(LogRecord record, LogEntry entry) {
    int count = WriteBlocks.count(record);
    if (count > 0) {
      EntryChecks.checkRulesKnown(record, entry.offset(), namespaces);
    }
    if (record.hasIncarnationStart()) {
      EntryChecks.checkIncarnation(record, identity, incarnation);
      incarnation = Math.max(incarnation, record.getIncarnationStart().getIncarnation());
    }
    clockMillis =
        Math.max(
            clockMillis,
            Math.min(
                entry.appendTimeMillis(),
                record.getWriterTimeMs() + StampTimes.WRITER_LEAD_MILLIS));
    long position = Position.pack(incarnation, entry.offset());
    if (record.hasNamespaceRules()) {
      install(record.getNamespaceRules(), position);
    }
    changes.advance(position, clockMillis, ChangeTable.maxExpiries(record.hasTick(), count));
    switch (record.getBodyCase()) {
      case WRITE, BLOCK -> {
        extraWrites += count - 1;
        for (int i = 0; i < count; i++) {
          applyWrite(
              record.getNamespaceId(),
              WriteBlocks.stamp(record, i),
              WriteBlocks.write(record, i),
              entry.offset());
        }
      }
      case LOAD_FILES -> {
        other++;
        loads.announce(record, position, clockMillis);
      }
      case NAMESPACE_DROP -> drop(record.getNamespaceId());
      case NAMESPACE_CONFIG, INCARNATION_START, BARRIER, TICK, DIGEST -> other++;
      case BODY_NOT_SET -> throw new IllegalStateException("a record without a body");
    }
  }

  private void install(NamespaceRules brought, long position) {
    namespaces.install(brought, batch);
    ShardNamespace namespace = namespaces.get(brought.getNamespaceId());
    if (namespace != null && !namespaces.isDiscarded(namespace.id())) {
      changes.follow(namespace.rules(), position, clockMillis);
    }
  }

  private void drop(int namespaceId) {
    other++;
    loads.end(namespaceId);
    changes.discard(namespaceId);
    records.drop(namespaceId);
    namespaces.drop(namespaceId, batch);
  }

  private void applyWrite(int namespaceId, WriterStamp stamp, Write write, long offset) {
    if (clockMillis > stamp.getAcceptUntilMs()) {
      expired++;
      return;
    }
    if (namespaces.isDropped(namespaceId)) {
      dropped++;
      writers.refuse(stamp, clockMillis);
      return;
    }
    WriterWindow.Verdict verdict =
        stamp.getWriteHash() == 0
            ? writers.admit(stamp, clockMillis)
            : keyed.admit(stamp, clockMillis);
    switch (verdict) {
      case DUPLICATE -> duplicates++;
      case BELOW_FLOOR -> belowFloor++;
      case APPLY -> {
        decide(namespaceId, stamp, write, offset);
        return;
      }
    }
    if (FaultPoint.IGNORE_WRITER_WINDOWS.isPlanted()) {
      decide(namespaceId, stamp, write, offset);
    }
  }

  /**
   * A failed or unknown outcome is kept whether it was asked for or not: the writer's window alone
   * would say that it took effect.
   */
  private void decide(int namespaceId, WriterStamp stamp, Write write, long offset) {
    writes++;
    if (FaultPoint.SKIP_WRITE.isPlantedAt(offset)) {
      return;
    }
    WriteOutcome outcome =
        writeApplier.apply(namespaceId, write, Position.pack(incarnation, offset), clockMillis);
    boolean refused = outcome.getKind() == OutcomeKind.OUTCOME_FAILED;
    if (refused) {
      writes--;
      failed++;
    }
    if (stamp.getWriteHash() != 0) {
      keyed.keep(stamp, outcome, clockMillis);
    } else if (outcome.getKind() != OutcomeKind.OUTCOME_APPLIED || write.getKeepOutcome()) {
      writers.keepOutcome(stamp, outcome, batch);
    }
  }

  ApplyCounts counts() {
    return new ApplyCounts(
        writes,
        failed,
        duplicates,
        belowFloor,
        expired,
        dropped,
        undecodable,
        other,
        remover.removed(),
        extraWrites);
  }
}
