package io.byssus.clustermap.reads;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.replicas.ReadLevel;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Position;
import io.byssus.model.ShardHash;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.kv.v1.Consistency;
import io.byssus.proto.kv.v1.ReadOptions;
import java.util.function.Supplier;

/** Finds a read's shard, and the position of it that must be seen. */
public final class ShardLocator {
  private final Supplier<ClusterImage> map;

  ShardLocator(Supplier<ClusterImage> map) {
    this.map = map;
  }

  /** The cluster's number of shards. */
  public int count() {
    return map.get().cluster().orElseThrow(ShardLocator::notReady).getShardCount();
  }

  /** The first incarnation with the current number of shards; 0 if that has never changed. */
  public int splitIncarnation() {
    return map.get().cluster().orElseThrow(ShardLocator::notReady).getSplitIncarnation();
  }

  /** The shard of a partition key. */
  int of(int namespaceId, ByteString partitionKey) {
    return ShardHash.shard(namespaceId, partitionKey, count());
  }

  /** The incarnation of a shard's log, as far as this process knows. */
  public int incarnation(int shard) {
    return map.get()
        .shard(shard)
        .map(ShardAssignment::getIncarnation)
        .orElseThrow(ShardLocator::notReady);
  }

  /**
   * The position that a read of a shard must see; 0: none.
   *
   * @throws ByssusException SESSION_LOST where the token is of an older incarnation
   */
  long atLeast(int shard, ReadLevel level, ReadOptions options) {
    // Fails if the shard is not placed yet.
    incarnation(shard);
    int split = level.consistency() == Consistency.SESSION ? splitIncarnation() : 0;
    if (split > 0) {
      // The token can have this shard's position under the number that it had before the split.
      for (long position : options.getSessionTokenMap().values()) {
        if (Position.incarnation(position) < split) {
          notLost(shard, position);
        }
      }
    }
    return notLost(shard, level.seen(shard, options));
  }

  /**
   * A position that a token names. One of an older incarnation than the shard's means nothing any
   * more. One of a newer is no fault of the caller: this dispatcher's map is behind, and a replica
   * will know.
   */
  long notLost(int shard, long position) {
    if (position == Position.NONE) {
      return position;
    }
    int incarnation = incarnation(shard);
    if (Position.incarnation(position) < incarnation) {
      throw new ByssusException(
          ErrorCode.SESSION_LOST,
          "the session token or page token is no longer valid, because the log was replaced;"
              + " discard the token. It was issued for incarnation "
              + Position.incarnation(position)
              + " of the log of shard "
              + shard
              + ", and the current incarnation is "
              + incarnation);
    }
    return position;
  }

  private static ByssusException notReady() {
    return new ByssusException(
        ErrorCode.CLUSTER_NOT_READY,
        "the cluster is not initialised, or its shards have not been assigned to servers yet");
  }
}
