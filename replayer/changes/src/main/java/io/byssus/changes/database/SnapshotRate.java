package io.byssus.changes.database;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Limits how fast the snapshots of a change source read rows. Not thread-safe. */
public final class SnapshotRate {
  /** The most rows that one query of a snapshot reads. */
  public static final int MAX_CHUNK_ROWS = 16_384;

  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final int CHUNKS_PER_SECOND = 4;

  private final int rowsPerSecond;
  private final int chunkRows;
  private final LongSupplier nanos;
  private long nextRead;

  /**
   * Creates a limit.
   *
   * @param rowsPerSecond 0 for no limit
   * @param chunkRows the most rows that one read may return
   */
  public SnapshotRate(int rowsPerSecond, int chunkRows, LongSupplier nanos) {
    this.rowsPerSecond = rowsPerSecond;
    this.chunkRows =
        rowsPerSecond == 0
            ? chunkRows
            : Math.min(chunkRows, Math.max(1, rowsPerSecond / CHUNKS_PER_SECOND));
    this.nanos = nanos;
    nextRead = nanos.getAsLong();
  }

  /** Returns how many rows may be read now, which is 0 during a pause. */
  public int available() {
    return nanos.getAsLong() - nextRead >= 0 ? chunkRows : 0;
  }

  /** Records that rows were read. The time that their read took counts as part of the pause. */
  public void consume(int rows) {
    if (rowsPerSecond > 0) {
      long earliest = nanos.getAsLong() - SECOND / CHUNKS_PER_SECOND;
      nextRead = (nextRead - earliest > 0 ? nextRead : earliest) + rows * SECOND / rowsPerSecond;
    }
  }
}
