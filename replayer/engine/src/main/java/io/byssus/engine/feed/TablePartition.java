package io.byssus.engine.feed;

import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;

/**
 * One partition of a table's topic.
 *
 * @param table the table
 * @param partition its number
 * @param partitions how many the topic has; never changes
 * @param begun whether a part of it was carried before this process took it over
 * @param complete whether the end of a snapshot was carried before
 * @param lease covers the rows that are read from it
 */
public record TablePartition(
    TableName table, int partition, int partitions, boolean begun, boolean complete, Lease lease) {
  /** A partition without a lease. */
  public TablePartition(
      TableName table, int partition, int partitions, boolean begun, boolean complete) {
    this(table, partition, partitions, begun, complete, Lease.NONE);
  }

  /** Whether the changes of the rows with this partition key stand in it. */
  public boolean holds(byte[] partitionKey) {
    return RowKey.partition(partitionKey, partitions) == partition;
  }

  TablePartition completed() {
    return new TablePartition(table, partition, partitions, begun, true, lease);
  }

  public TablePartition with(Lease other) {
    return new TablePartition(table, partition, partitions, begun, complete, other);
  }
}
