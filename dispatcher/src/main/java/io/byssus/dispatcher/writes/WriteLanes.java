package io.byssus.dispatcher.writes;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.log.v1.NamespaceRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the writes of one hand-over task by shard, and caches the lanes of consecutive writes of
 * one entry. Not thread-safe.
 */
final class WriteLanes {
  private final WriteRouter router;
  private final Map<Integer, WriteLane> lanes = new HashMap<>();
  private final Map<Integer, List<LogAppender.Ready>> collected = new LinkedHashMap<>();
  private OpenEntry cached;
  private ClusterImage image;
  private NamespaceRules rules;
  private int shardCount;

  WriteLanes(WriteRouter router) {
    this.router = router;
  }

  /**
   * Returns the lane of a write.
   *
   * @throws io.byssus.model.ByssusException NAMESPACE_NOT_FOUND, NAMESPACE_READ_ONLY,
   *     NAMESPACE_CHANGED, CLUSTER_NOT_READY, SHARD_LAGGING
   */
  WriteLane lane(OpenEntry entry, ByteString partitionKey) {
    if (entry != cached) {
      cached = null;
      lanes.clear();
      rules = router.rules(entry.namespace, entry.namespaceId);
      image = router.image();
      shardCount = WriteRouter.shardCount(image);
      cached = entry;
    }
    int shard = WriteRouter.shard(rules, partitionKey, shardCount);
    WriteLane lane = lanes.get(shard);
    if (lane == null) {
      lane = router.lane(image, rules, shard);
      lanes.put(shard, lane);
    }
    return lane;
  }

  void add(LogAppender.Ready write) {
    collected.computeIfAbsent(write.lane().shard(), shard -> new ArrayList<>()).add(write);
  }

  /** Hands the collected writes to the log. */
  void flush(LogAppender appender) {
    collected.values().forEach(appender::append);
    collected.clear();
  }

  /**
   * Whether stamps may be numbered for the shards before a split; call it after {@link #lane}. See
   * decision 0064.
   */
  boolean mayCollide(int stampedShards) {
    return stampedShards != shardCount && image.cluster().orElseThrow().getSplitIncarnation() > 0;
  }
}
