package io.byssus.client;

import io.byssus.model.ShardHash;
import java.io.Serializable;

/**
 * Identifies a load from files, for other processes that upload its records; see {@link
 * LoadsClient#uploader}. It contains no credentials.
 *
 * @param namespace the namespace that the load replaces
 * @param stagingId the id of its staging namespace
 * @param shardCount the cluster's number of shards
 * @param versioned whether the namespace has the conflict rule {@code VERSION}
 */
public record UploadTarget(String namespace, int stagingId, int shardCount, boolean versioned)
    implements Serializable {
  /**
   * The shard of a record. Each uploader makes at least one part for every shard of its records, so
   * divide the records among many uploaders by this number.
   */
  public int shard(Key key) {
    return ShardHash.shard(stagingId, key.partition(), shardCount);
  }
}
