package io.byssus.storage;

import io.byssus.proto.log.v1.IncarnationStart;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.wal.DecodedRecord;
import io.byssus.wal.HaltReason;
import io.byssus.wal.LogEntry;
import io.byssus.wal.ReplayHaltedException;

/** The checks that halt a shard before an entry that cannot follow its state. */
final class EntryChecks {
  /** From this format, a later incarnation of the log continues from a snapshot. */
  private static final int FORMAT_OF_ORIGINS = 3;

  private EntryChecks() {}

  static void checkFollows(LogEntry entry, long nextOffset, int leaderEpoch) {
    if (entry.offset() != nextOffset) {
      throw new ReplayHaltedException(
          HaltReason.LOG_GAP,
          "the log jumped from offset " + (nextOffset - 1) + " to " + entry.offset());
    }
    if (entry.leaderEpoch() >= 0 && entry.leaderEpoch() < leaderEpoch) {
      throw new ReplayHaltedException(
          HaltReason.EPOCH_CONTRADICTED,
          "offset "
              + entry.offset()
              + " has leader epoch "
              + entry.leaderEpoch()
              + ", although an earlier record has the higher epoch "
              + leaderEpoch);
    }
  }

  static void checkStartsOurLog(DecodedRecord first) {
    if (first instanceof DecodedRecord.Readable readable
        && readable.record().hasIncarnationStart()) {
      return;
    }
    throw new ReplayHaltedException(
        HaltReason.LOG_NOT_OURS,
        "the log does not begin with the record that identifies its cluster");
  }

  static void checkIncarnation(LogRecord record, ShardIdentity identity, int incarnation) {
    IncarnationStart start = record.getIncarnationStart();
    if (!start.getClusterId().equals(identity.clusterId())) {
      throw new ReplayHaltedException(
          HaltReason.LOG_NOT_OURS,
          "the log belongs to cluster " + start.getClusterId() + ", not " + identity.clusterId());
    }
    boolean fromOrigin =
        record.getFormatVersion() >= FORMAT_OF_ORIGINS && start.getIncarnation() > 1;
    if (fromOrigin && incarnation != start.getIncarnation()) {
      throw new ReplayHaltedException(
          HaltReason.NEEDS_SNAPSHOT, "the log continues from a snapshot that this replica lacks");
    }
  }

  static void checkRulesKnown(LogRecord record, long offset, NamespaceTable namespaces) {
    boolean brought =
        record.hasNamespaceRules()
            && record.getNamespaceRules().getNamespaceId() == record.getNamespaceId();
    if (!brought
        && !namespaces.isDropped(record.getNamespaceId())
        && !namespaces.knows(record.getNamespaceId(), record.getRulesVersion())) {
      throw new ReplayHaltedException(
          HaltReason.RULES_MISSING,
          "the write at offset "
              + offset
              + " needs version "
              + record.getRulesVersion()
              + " of the settings of namespace "
              + record.getNamespaceId()
              + ", but no earlier record in the log contains those settings");
    }
  }
}
