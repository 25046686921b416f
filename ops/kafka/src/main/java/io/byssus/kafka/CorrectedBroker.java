package io.byssus.kafka;

import java.util.Optional;
import java.util.function.Supplier;
import kafka.server.BrokerServer;
import kafka.server.SharedServer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.server.common.KRaftVersion;

/**
 * Kafka's broker with a correction of KAFKA-20734. Without it, the transaction coordinator takes a
 * partition that has no leader for a deleted one, and ends a transaction without writing its marker
 * there. Readers of that partition then wait forever. A single broker leaves all partitions without
 * a leader for a moment whenever it restarts after a crash.
 */
final class CorrectedBroker extends BrokerServer {
  CorrectedBroker(SharedServer shared) {
    super(shared);
  }

  /**
   * The setter of a Scala field, which {@code startup} calls before it creates the cache's users.
   */
  @Override
  public void metadataCache_$eq(KRaftMetadataCache stock) {
    super.metadataCache_$eq(
        new Cache(config().nodeId(), () -> raftManager().client().kraftVersion()));
  }

  /** Distinguishes a partition without a leader from one that does not exist. */
  static final class Cache extends KRaftMetadataCache {
    Cache(int brokerId, Supplier<KRaftVersion> version) {
      super(brokerId, version);
    }

    @Override
    public Optional<Node> getPartitionLeaderEndpoint(
        String topic, int partition, ListenerName listener) {
      Optional<Node> leader = super.getPartitionLeaderEndpoint(topic, partition, listener);
      return leader.isEmpty() && contains(new TopicPartition(topic, partition))
          ? Optional.of(Node.noNode())
          : leader;
    }
  }
}
