package io.byssus.tables;

import com.google.protobuf.ByteString;
import io.byssus.keys.RowKey;
import io.byssus.model.ErrorValue;
import io.byssus.model.Limits;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A record of a table's topic, as those read it who keep a copy of the table.
 * ops/docs/details/capture.md describes keys and values; {@link TableRecordReader} reads them.
 */
public sealed interface TableRecord {
  /**
   * A row as it is from now on.
   *
   * @param key what it is found by
   * @param row its columns, a JSON object in UTF-8
   * @param expires when it is to be forgotten; empty: never
   */
  record Written(RowKey key, ByteString row, Optional<Instant> expires) implements TableRecord {}

  /**
   * A row that exists, but whose columns are not in the record. Before format 6, this is every
   * oversized row; since then, only one that {@link LargeValues} cannot make fit.
   *
   * @param key what it is found by
   * @param bytes how large it is as JSON
   */
  record TooLarge(RowKey key, long bytes) implements TableRecord {
    /** A field that {@link #marker} has, and no row. */
    public static final String FIELD = ErrorValue.FIELD;

    /**
     * What a mirror holds in the place of a row that is so large: whoever reads it learns why its
     * columns are not there, in any language and by every kind of read.
     */
    public static ByteString marker(long bytes) {
      return ByteString.copyFromUtf8(
          "{\""
              + FIELD
              + "\":\"ROW_TOO_LARGE\",\"bytes\":"
              + bytes
              + ",\"limit\":"
              + Limits.MAX_VALUE_BYTES
              + "}");
    }
  }

  /** A row that is no more; also the tombstone that follows, which may be all that is left. */
  record Deleted(RowKey key) implements TableRecord {}

  /**
   * All rows that a snapshot found stand before this record, in this partition of the topic. Copies
   * whose row was last written before offset {@code begin} of this partition are of rows that are
   * no more.
   *
   * @param begin the partition's end when the snapshot began
   * @param partitionKeys the snapshot is of the rows with these partition keys alone; empty: of the
   *     whole table
   * @param afterMigration whether its only cause was DDL on some columns, which deletes no row
   */
  record EndOfSnapshot(long begin, List<String> partitionKeys, boolean afterMigration)
      implements TableRecord {
    public EndOfSnapshot {
      partitionKeys = List.copyOf(partitionKeys);
    }

    /** The end of a snapshot that may remove rows. */
    public EndOfSnapshot(long begin, List<String> partitionKeys) {
      this(begin, partitionKeys, false);
    }
  }

  /** The table was emptied: all rows that stand before this record are no more. */
  record Truncated() implements TableRecord {}

  /**
   * Somebody asked for it, by a {@link SnapshotRequest}: all changes that the database had
   * committed then stand before it, in this partition of the topic. Says nothing of any row.
   * Capture also writes one at a gap in the changes.
   *
   * @param text as it was asked for, or the summary of a gap's {@code SkippedChanges}
   */
  record Watermark(String text) implements TableRecord {}
}
