package io.byssus.controlplane.backups;

import static io.byssus.controlplane.backups.TestLeader.CONFIG;
import static io.byssus.controlplane.backups.TestLeader.assertContains;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.controlplane.log.LogProvisioner;
import io.byssus.controlplane.shards.ShardPlacement;
import io.byssus.kafka.StockBrokers;
import io.byssus.model.Position;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(240)
final class LogTrimmerTest {
  private static final String LOG = "places.wal";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int RECORDS = 10;

  @TempDir Path directory;

  @Test
  void anOfflinePartitionHoldsOnlyItsOwnShardAndIsNamed() throws Exception {
    TestLeader cluster = new TestLeader(directory);
    try (StockBrokers brokers = new StockBrokers(directory);
        Topics topics = new KafkaClients(brokers.bootstrapServers()).topics("places")) {
      var kafka = new LogProvisioner(brokers.bootstrapServers(), Map.of(), Clock.systemUTC());
      createLog(cluster, topics, kafka);
      var trimmer = new LogTrimmer(cluster.leader, CONFIG, kafka, cluster.health);
      var placement =
          new ShardPlacement(cluster.leader.leases(), TIMEOUT, TIMEOUT, cluster.leader::nanos);
      cluster.appliedPosition = new Position(1, RECORDS - 1).packed();
      cluster.round("data");
      cluster.advance(CONFIG.logHistory().plusSeconds(1));
      brokers.stopLast();
      await().atMost(TIMEOUT).until(() -> topics.brokers().stream().anyMatch(Node::isFenced));

      trimmer.raiseFloors(cluster.state, cluster.audit, placement);
      trimmer.trimAndMeasure(cluster.state, true);

      var online = new TopicPartition(LOG, 1);
      assertEquals(RECORDS - 1, topics.offsets(List.of(online), OffsetSpec.earliest()).get(online));
      assertEquals(0, cluster.state.catalog().shard(0).getFloor());
      assertContains("Kafka partition is unavailable", trimmer.holds().get(0).reason());
      assertContains("shard 0: the Kafka partition is unavailable", trimmer.error().orElseThrow());
    }
  }

  /** Shard 0 has its only copy on the last broker. */
  private static void createLog(TestLeader cluster, Topics topics, LogProvisioner kafka)
      throws Exception {
    var log = new NewTopic(LOG, Map.of(0, List.of(3), 1, List.of(1)));
    String id = topics.admin().createTopics(List.of(log)).topicId(LOG).get().toString();
    try (var producer = kafka.producer(Map.of("enable.idempotence", false))) {
      for (int i = 0; i < 2 * RECORDS; i++) {
        producer.send(new ProducerRecord<>(LOG, i % 2, null, new byte[0])).get();
      }
    }
    ControlCommand.Builder ready = ControlCommand.newBuilder();
    ready
        .getLogReadyBuilder()
        .getLogBuilder()
        .setTopic(LOG)
        .setTopicId(id)
        .setDeadLetterTopic("places.dead-letters")
        .setKafkaClusterId(topics.admin().describeCluster().clusterId().get());
    cluster.leader.submit(ready);
  }
}
