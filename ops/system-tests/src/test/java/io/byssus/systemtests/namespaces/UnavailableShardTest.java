package io.byssus.systemtests.namespaces;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.cluster.NodeRole;
import io.byssus.model.ShardHash;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.backup.ClusterOperator;
import io.byssus.tables.namespace.NamespaceOrigin;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A task that starts while a shard is unavailable follows the other shards. */
@Tag("slow")
@ResourceLock("change source of SteppedTask")
final class UnavailableShardTest {
  private static final int SHARDS = 2;
  private static final NamespaceOrigin ORIGIN = new NamespaceOrigin("records");

  private final TopicRows topic = new TopicRows();

  @Test
  void theOtherShardsAreFollowed() throws Exception {
    TestCluster.with(
        "unavailable-shard",
        SHARDS,
        config ->
            config
                .withNodes(1, 2, 1)
                .withEmbedded(NodeRole.KAFKA, NodeRole.CONTROL_PLANE, NodeRole.DISPATCHER),
        this::check);
  }

  private void check(TestCluster cluster) throws Exception {
    try (var operator = new ClusterOperator(cluster);
        ByssusClient client = cluster.client().readDeadline(Duration.ofSeconds(2)).build();
        var task = new SteppedTask(cluster.kafka(), client, ORIGIN, topic)) {
      operator.awaitSuccess(operator.client().admin().setReplicas(1));
      operator.awaitSettled();
      client
          .admin()
          .createNamespace(
              NamespaceSettings.of(ORIGIN.name()).withChangeRetention(Duration.ofHours(1)));
      Namespace namespace = operator.client().namespace(ORIGIN.name());
      List<Key> lost = keys(namespace, 0);
      List<Key> served = keys(namespace, 1);
      namespace.put(served.get(0), "copied");
      stepUntil(task, served.get(0));
      for (int i = 1; i <= 2; i++) {
        // The second change is read after the end of the snapshot was committed.
        namespace.put(served.get(i), "followed");
        stepUntil(task, served.get(i));
      }
      namespace.put(lost.get(0), "delayed");
      task.stop();

      String holder = cluster.describeShards().get(0).getReplicas(0).getNodeId();
      operator.kill(holder);
      namespace.put(served.get(3), "followed by the next task");
      stepUntil(task, served.get(3));
      assertEquals(List.of(), task.failures());

      operator.startEmbedded(holder);
      stepUntil(task, lost.get(0));
    }
  }

  private static List<Key> keys(Namespace namespace, int shard) {
    var id = namespace.changes().namespaceId();
    return IntStream.range(0, 100)
        .mapToObj(n -> Key.of("k" + n))
        .filter(key -> ShardHash.shard(id, key.partitionKey(), SHARDS) == shard)
        .toList();
  }

  private void stepUntil(SteppedTask task, Key key) {
    Awaitility.await(key + " is captured")
        .atMost(Duration.ofMinutes(1))
        .pollInSameThread()
        .until(
            () -> {
              task.step();
              return topic.records().containsKey(key);
            });
  }
}
