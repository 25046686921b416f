package io.byssus.server.restore;

import io.byssus.proto.internal.v1.TailRecord;
import io.byssus.snapshots.Progress;
import io.byssus.snapshots.TailUpload;
import io.byssus.storage.NodeStorage;
import io.byssus.storage.Shard;
import io.byssus.storage.ShardCopy;
import io.byssus.wal.HaltReason;
import io.byssus.wal.LogEntry;
import io.byssus.wal.ReplayHaltedException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies the tail of a downloaded snapshot: the records that followed it in the log of the cluster
 * that was restored. They keep their offsets and append times, so conditions, versions and expiry
 * times have the same results as in that cluster.
 */
public final class TailApplier {
  private static final int MAX_BATCH_BYTES = 1 << 20;

  private TailApplier() {}

  /** The size of the tail in a downloaded snapshot. */
  public static long bytes(Path directory) throws IOException {
    long bytes = 0;
    for (Path file : TailUpload.filesIn(directory)) {
      bytes += Files.size(file);
    }
    return bytes;
  }

  /**
   * Applies and deletes the tail, if there is one. Call this before {@link ShardCopy#prepare}.
   * After a failure, the directory must be deleted.
   */
  public static void apply(Path directory, NodeStorage storage, Progress progress)
      throws IOException {
    List<Path> files = TailUpload.filesIn(directory);
    if (files.isEmpty()) {
      return;
    }
    ShardCopy copy = ShardCopy.read(directory, storage);
    try (Shard shard = Shard.open(directory, copy.identity(), storage)) {
      // The restore discards the loads that end in the tail, and has not copied their parts.
      shard.loads().ignore(id -> true);
      for (Path file : files) {
        apply(file, shard, progress);
        Files.delete(file);
      }
    } catch (ReplayHaltedException e) {
      if (e.reason() == HaltReason.STORAGE_FAILED || e.reason() == HaltReason.FILE_DAMAGED) {
        throw e;
      }
      throw new ReplayHaltedException(
          e.reason(),
          ("the old log's records after the backup cannot be applied (%s); empty all data"
                  + " directories, and restore the backup's own URL, which omits the log")
              .formatted(e.getMessage()));
    }
  }

  private static void apply(Path file, Shard shard, Progress progress) throws IOException {
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
      List<LogEntry> batch = new ArrayList<>();
      long bytes = 0;
      TailRecord next = TailRecord.parseDelimitedFrom(in);
      while (next != null) {
        batch.add(
            new LogEntry(
                next.getOffset(),
                next.getLeaderEpoch(),
                next.getAppendTimeMs(),
                next.getValue().toByteArray()));
        bytes += next.getSerializedSize();
        next = TailRecord.parseDelimitedFrom(in);
        if (next == null || bytes >= MAX_BATCH_BYTES) {
          shard.apply(batch);
          progress.advance(bytes);
          batch.clear();
          bytes = 0;
        }
      }
    }
  }
}
