package io.byssus.engine.feed;

import com.google.protobuf.ByteString;
import io.byssus.keys.RowKey;
import io.byssus.tables.TableRecord;
import java.util.List;

/**
 * Removes the rows that a snapshot did not find any more, or that were there before a table was
 * emptied.
 *
 * @param until the highest version that is removed, which is also the version of the removal: a row
 *     that was written since has a higher one
 * @param partitionKeys only rows with these; empty: all
 * @param afterMigration whether it can only find rows whose deletion capture could not detect
 */
public record Sweep(long until, List<String> partitionKeys, boolean afterMigration) {
  public Sweep {
    partitionKeys = List.copyOf(partitionKeys);
  }

  /** A sweep that is expected to remove rows. */
  public Sweep(long until, List<String> partitionKeys) {
    this(until, partitionKeys, false);
  }

  /** Whether it removes a row of its partition that has this version. */
  public boolean covers(RowKey key, long version) {
    return version <= until
        && (partitionKeys.isEmpty() || partitionKeys.contains(key.partitionKey()));
  }

  /** The change by which it removes a row. */
  public RowChange deletion(RowKey key) {
    return new RowChange(key, new TableRecord.Deleted(key), until - 1, ByteString.EMPTY, 0);
  }
}
