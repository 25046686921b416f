package io.byssus.storage;

import io.byssus.wal.HaltReason;
import io.byssus.wal.ReplayHaltedException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/**
 * Which log a shard's data came from. Kept in the shard from its first moment: data follows another
 * log only as its origin; see {@link ShardCopy#prepare}.
 *
 * @param clusterId the cluster
 * @param kafkaClusterId Kafka's id of the Kafka cluster
 * @param topicId Kafka's id of the WAL's topic
 * @param shard the shard
 */
public record ShardIdentity(String clusterId, String kafkaClusterId, String topicId, int shard) {
  /** Opens or creates the database of a shard with this identity; see {@link Shard#open}. */
  ShardStore open(Path directory, NodeStorage node, boolean replacesUnused) {
    ShardStore store = new ShardStore(directory, node);
    try {
      byte[] stored = store.get(ShardKeys.IDENTITY);
      if (stored == null) {
        ShardBatch batch = new ShardBatch(store);
        batch.put(ShardKeys.IDENTITY, encode());
        batch.put(ShardKeys.AT_END, AtEndMoment.encode(AtEndMoment.NEVER));
        batch.write();
        store.flush();
        return store;
      }
      ShardIdentity found = decode(stored);
      if (found.equals(this)) {
        return store;
      }
      if (!replacesUnused || !found.isFormerLogOf(this) || !NamespaceTable.isUnused(store)) {
        throw new ReplayHaltedException(
            HaltReason.LOG_NOT_OURS,
            "the data in "
                + directory
                + " came from "
                + found
                + ", but the log belongs to "
                + this);
      }
    } catch (RuntimeException e) {
      store.close();
      throw StoreDamage.asHalt(e);
    }
    // The cluster was initialised again before anything was written to it.
    store.close();
    StoreFiles.remove(directory);
    return open(directory, node, false);
  }

  /** Whether a cluster had this one's log before another's. */
  public boolean isFormerLogOf(ShardIdentity other) {
    return clusterId.equals(other.clusterId) && shard == other.shard && !equals(other);
  }

  byte[] encode() {
    return String.join("\n", List.of(clusterId, kafkaClusterId, topicId, Integer.toString(shard)))
        .getBytes(StandardCharsets.UTF_8);
  }

  static ShardIdentity decode(byte[] bytes) {
    String[] parts = new String(bytes, StandardCharsets.UTF_8).split("\n", -1);
    if (parts.length != 4) {
      throw new IllegalArgumentException(
          "the replica's stored identity (cluster, topic and shard number) is damaged; stop the"
              + " server and delete the replica's directory to rebuild it from the log");
    }
    return new ShardIdentity(parts[0], parts[1], parts[2], Integer.parseInt(parts[3]));
  }

  @Override
  public String toString() {
    return "cluster "
        + clusterId
        + ", Kafka cluster "
        + kafkaClusterId
        + ", topic "
        + topicId
        + ", shard "
        + shard;
  }
}
