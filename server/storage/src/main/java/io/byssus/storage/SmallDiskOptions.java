package io.byssus.storage;

import org.rocksdb.Options;

/**
 * Scales RocksDB's files and levels down to a small disk. With the defaults, one compaction can
 * need more than all free space, and a deleted namespace shares its files with live ones, so that
 * it cannot be removed from a full disk. See {@code ops/decisions/0108-disk-space.md}.
 */
final class SmallDiskOptions {
  /** A compaction of two dozen files then fits into the tenth of the disk that stays free. */
  private static final int FILES_PER_DISK = 256;

  private static final long MIN_FILE_BYTES = 256L << 10;
  private static final int BASE_LEVEL_FILES = 4;

  // Writes wait for compactions, because the space that those need grows with their backlog.
  private static final int MAX_LEVEL_ZERO_FILES = 6;
  private static final int MAX_BACKLOG_FILES = 32;

  private SmallDiskOptions() {}

  /** Changes nothing if the disk has at least 16 GiB, or if its size is unknown (0). */
  static void apply(Options options, long diskBytes) {
    long fileBytes = Math.max(MIN_FILE_BYTES, diskBytes / FILES_PER_DISK);
    if (diskBytes == 0 || fileBytes >= options.targetFileSizeBase()) {
      return;
    }
    long bufferBytes = Math.min(options.writeBufferSize(), fileBytes);
    int flushes = (int) (MAX_LEVEL_ZERO_FILES * fileBytes / bufferBytes);
    options
        .setWriteBufferSize(bufferBytes)
        .setTargetFileSizeBase(fileBytes)
        .setMaxBytesForLevelBase(BASE_LEVEL_FILES * fileBytes)
        .setLevel0SlowdownWritesTrigger(Math.min(flushes, options.level0SlowdownWritesTrigger()))
        .setLevel0StopWritesTrigger(Math.min(flushes, options.level0StopWritesTrigger()))
        .setHardPendingCompactionBytesLimit(MAX_BACKLOG_FILES * fileBytes)
        .setSoftPendingCompactionBytesLimit(MAX_BACKLOG_FILES * fileBytes);
  }
}
