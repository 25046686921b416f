package io.byssus.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.server.common.KRaftVersion;
import org.junit.jupiter.api.Test;

/** The coordinator skips a transaction's marker if the lookup of a partition's leader is empty. */
final class CorrectedBrokerTest {
  @Test
  void aPartitionWithoutALeaderIsNotTakenForADeletedOne() {
    var cache =
        withLeaderlessPartition(new CorrectedBroker.Cache(1, () -> KRaftVersion.KRAFT_VERSION_0));

    assertEquals(Optional.of(Node.noNode()), leader(cache, "results", 0));
    assertEquals(Optional.empty(), leader(cache, "results", 1));
    assertEquals(Optional.empty(), leader(cache, "deleted", 0));
  }

  @Test
  void kafkaStillNeedsTheCorrection() {
    var cache =
        withLeaderlessPartition(new KRaftMetadataCache(1, () -> KRaftVersion.KRAFT_VERSION_0));

    assertEquals(Optional.empty(), leader(cache, "results", 0), "remove CorrectedBroker");
  }

  private static KRaftMetadataCache withLeaderlessPartition(KRaftMetadataCache cache) {
    Uuid id = Uuid.randomUuid();
    var delta = new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();
    delta.replay(new TopicRecord().setName("results").setTopicId(id));
    delta.replay(
        new PartitionRecord()
            .setTopicId(id)
            .setPartitionId(0)
            .setReplicas(List.of(1))
            .setIsr(List.of(1))
            .setLeader(-1));
    cache.setImage(delta.apply(MetadataProvenance.EMPTY));
    return cache;
  }

  private static Optional<Node> leader(KRaftMetadataCache cache, String topic, int partition) {
    return cache.getPartitionLeaderEndpoint(topic, partition, new ListenerName("PLAINTEXT"));
  }
}
