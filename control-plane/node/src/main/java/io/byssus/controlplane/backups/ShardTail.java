package io.byssus.controlplane.backups;

import com.google.protobuf.UnsafeByteOperations;
import io.byssus.clustermap.Replacements;
import io.byssus.controlplane.state.TailNamespaces;
import io.byssus.model.Formats;
import io.byssus.model.WriteBlocks;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.TailRecord;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.snapshots.Progress;
import io.byssus.snapshots.TailUpload;
import java.io.IOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;

/**
 * The result of copying one shard's log after its snapshot in a backup.
 *
 * @param origin the snapshot, with a tail if any record can be replayed
 * @param namespaces the namespaces in that tail; empty if the log does not continue the snapshot
 * @param problem why the origin lacks records of the log
 */
record ShardTail(
    ShardSnapshot origin,
    long writes,
    Optional<TailNamespaces> namespaces,
    Optional<String> problem) {
  private static final String TRIMMED = "the log was trimmed past the backup; use a later backup";
  private static final String DIVERGED =
      "the log has lost records, and does not continue the backup";

  /** A shard that is restored from its snapshot alone. */
  static ShardTail none(ShardSnapshot snapshot, String problem) {
    return new ShardTail(snapshot, 0, Optional.empty(), Optional.of(problem));
  }

  /** Why a range of offsets cannot continue a snapshot. Its last record is needed to compare it. */
  static Optional<String> gap(ShardSnapshot snapshot, ClusterLog.Range range) {
    if (range.start() > Math.max(0, snapshot.getNextOffset() - 1)) {
      return Optional.of(TRIMMED);
    }
    return range.end() < snapshot.getNextOffset() ? Optional.of(DIVERGED) : Optional.empty();
  }

  /** Copies one tail. For one thread. */
  static final class Copy {
    private final ShardSnapshot snapshot;
    private final LogReader reader;
    private final TailUpload upload;
    private final TailNamespaces namespaces;
    private Iterator<ConsumerRecord<byte[], byte[]>> fetched = Collections.emptyIterator();
    private long nextOffset;
    private int epoch;
    private long clockMs;
    private long writes;

    Copy(ShardSnapshot snapshot, LogReader reader, TailUpload upload, TailNamespaces namespaces) {
      this.snapshot = snapshot;
      this.reader = reader;
      this.upload = upload;
      this.namespaces = namespaces;
      nextOffset = snapshot.getNextOffset();
      epoch = snapshot.getLeaderEpoch();
      clockMs = snapshot.getClockMs();
    }

    /**
     * Copies the records before an offset, or those before one at which replicas halt.
     *
     * @param progress counts records
     */
    ShardTail run(long end, Progress progress) throws IOException {
      // One pass, so that the consumer detects a truncation after the comparison.
      reader.seek(snapshot.getShard(), Math.max(0, nextOffset - 1));
      try {
        if (nextOffset > 0 && !isSnapshotsLast(next())) {
          return none(snapshot, DIVERGED);
        }
        while (nextOffset < end) {
          ConsumerRecord<byte[], byte[]> entry = next();
          LogRecord record = LogReader.parse(entry);
          Optional<String> halt = halt(entry, record);
          if (halt.isPresent()) {
            return finish(halt.map(why -> "the replay ends at " + why));
          }
          add(entry, record);
          progress.advance(1);
        }
      } catch (OffsetOutOfRangeException e) {
        return none(snapshot, "the log was trimmed or lost records while it was read");
      }
      return finish(Optional.empty());
    }

    private ConsumerRecord<byte[], byte[]> next() {
      if (!fetched.hasNext()) {
        fetched = reader.poll().iterator();
      }
      return fetched.next();
    }

    /** The time is needed if Kafka has lost its metadata too, and reuses epochs. */
    private boolean isSnapshotsLast(ConsumerRecord<byte[], byte[]> entry) {
      LogRecord record = LogReader.parse(entry);
      // The mark of a load from files does not move the shard clock.
      boolean mark =
          record.hasNamespaceConfig() && record.getRulesVersion() == Replacements.SEALED_VERSION;
      return entry.offset() == nextOffset - 1
          && (epoch < 0 || entry.leaderEpoch().orElse(epoch) == epoch)
          && (mark || LogReader.clockMs(entry, record) <= clockMs);
    }

    private Optional<String> halt(ConsumerRecord<byte[], byte[]> entry, LogRecord record) {
      if (Integer.compareUnsigned(record.getFormatVersion(), Formats.HIGHEST) > 0) {
        return Optional.of("a record of a newer release; restore with that release");
      }
      boolean follows =
          entry.offset() == nextOffset
              && entry.leaderEpoch().orElse(epoch) >= epoch
              && (record.getFormatVersion() == 0 || !namespaces.lacksRules(record));
      return follows ? Optional.empty() : Optional.of("a record whose predecessors are lost");
    }

    private void add(ConsumerRecord<byte[], byte[]> entry, LogRecord record) throws IOException {
      TailRecord.Builder copy =
          TailRecord.newBuilder()
              .setOffset(entry.offset())
              .setLeaderEpoch(entry.leaderEpoch().orElse(-1))
              .setAppendTimeMs(entry.timestamp());
      if (entry.value() != null) {
        copy.setValue(UnsafeByteOperations.unsafeWrap(entry.value()));
      }
      // Replicas apply a record without a format as nothing.
      if (record.getFormatVersion() != 0) {
        LogRecord replayed = namespaces.replay(record);
        if (!replayed.equals(record)) {
          copy.setValue(replayed.toByteString());
        }
        clockMs = Math.max(clockMs, LogReader.clockMs(entry, record));
        writes += WriteBlocks.count(record);
      }
      upload.add(copy.build());
      nextOffset = entry.offset() + 1;
      epoch = Math.max(epoch, copy.getLeaderEpoch());
    }

    private ShardTail finish(Optional<String> problem) throws IOException {
      ShardSnapshot origin =
          nextOffset == snapshot.getNextOffset()
              ? snapshot
              : upload
                  .finish()
                  .setNextOffset(nextOffset)
                  .setLeaderEpoch(epoch)
                  .setClockMs(clockMs)
                  .build();
      return new ShardTail(origin, writes, Optional.of(namespaces), problem);
    }
  }
}
