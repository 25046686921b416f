package io.byssus.client.calls;

import com.google.protobuf.ByteString;
import io.byssus.model.ShardHash;

/**
 * What a client must know of a namespace to find its shards.
 *
 * @param id the namespace's number
 * @param shardCount the cluster's number of shards
 * @param splitIncarnation the first incarnation with that number of shards; 0 if it never changed
 */
public record ResolvedNamespace(int id, int shardCount, int splitIncarnation) {
  /** Another namespace of the same cluster. */
  public ResolvedNamespace withId(int other) {
    return new ResolvedNamespace(other, shardCount, splitIncarnation);
  }

  public int shard(ByteString partitionKey) {
    return ShardHash.shard(id, partitionKey, shardCount);
  }
}
