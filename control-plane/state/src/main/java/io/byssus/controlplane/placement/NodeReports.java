package io.byssus.controlplane.placement;

import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.ReplicaReport;
import java.util.Optional;
import java.util.OptionalLong;

/** What nodes last reported to the leader, as far as their leases hold. */
public interface NodeReports {
  /** The revision of the map that a node works by; empty where it has not reported. */
  Optional<Long> mapRevision(Node node);

  /** What a node last said of its replica of a shard; empty where it said nothing. */
  Optional<ReplicaReport> replica(Node node, int shard);

  /** Whether a server has a whole copy of a shard that it does not hold any more. */
  boolean keepsWholeCopy(Node node, int shard);

  /**
   * The bytes that fit on a server's disk; empty if it has not reported. There is no limit if it
   * does not measure its disk, as in earlier releases.
   */
  default OptionalLong writableBytes(Node node) {
    return OptionalLong.of(Long.MAX_VALUE);
  }

  /** The size of a shard's largest replica, even on a server that is down now; 0 if unknown. */
  default long shardBytes(int shard) {
    return 0;
  }
}
