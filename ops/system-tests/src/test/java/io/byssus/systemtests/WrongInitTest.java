package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.byssus.client.AlreadyExistsException;
import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.ReadOptions;
import io.byssus.client.admin.ClusterSettings;
import io.byssus.cluster.NodeRole;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster that was initialised with wrong settings, corrected while all its processes run. */
@Tag("slow")
final class WrongInitTest {
  private static final ReadOptions NEWEST =
      ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);

  @Test
  void everyProcessFollowsWithoutBeingRestarted() throws Exception {
    TestCluster.with(
        "wrong-init",
        4,
        config -> config.withNodes(1, 2, 1).withEmbedded(NodeRole.values()),
        this::correct);
  }

  private void correct(TestCluster cluster) throws InterruptedException {

    try (ByssusClient client = cluster.client().build()) {
      String id = client.admin().describeCluster().id();
      ClusterSettings sameName = new ClusterSettings("test", 7, 2, 2, 1, false);
      assertEquals(id, client.admin().replaceCluster(sameName));
      ClusterSettings right = new ClusterSettings("right", 9, 1, 2, 1, false);
      assertEquals(id, client.admin().replaceCluster(right));

      client.admin().createNamespace("places");
      Namespace places = client.namespace("places");
      for (int i = 0; i < 100; i++) {
        places.put(Key.of("p" + i), Integer.toString(i));
        assertEquals(
            Integer.toString(i), places.get(Key.of("p" + i), NEWEST).orElseThrow().valueUtf8());
      }
      assertEquals(9, client.admin().listShards().size());
      assertThrows(AlreadyExistsException.class, () -> client.admin().replaceCluster(sameName));
    }
    // Nothing restarts a node that has ended.
    cluster.processes().awaitReady(Duration.ofMinutes(1));
  }
}
