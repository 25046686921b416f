package io.byssus.sinks;

import io.byssus.tables.RowKey;
import io.byssus.tables.TableName;

/**
 * One partition of a table's topic.
 *
 * @param table the table
 * @param partition its number
 * @param partitions how many the topic has; never changes
 * @param begun whether a part of it was carried before this process took it over
 * @param complete whether the end of a snapshot was carried before
 */
public record TablePartition(
    TableName table, int partition, int partitions, boolean begun, boolean complete) {
  /** Whether the changes of the rows with this partition key stand in it. */
  public boolean holds(byte[] partitionKey) {
    return RowKey.partition(partitionKey, partitions) == partition;
  }

  TablePartition completed() {
    return new TablePartition(table, partition, partitions, begun, true);
  }
}
