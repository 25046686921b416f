package io.byssus.systemtests.replace;

import static io.byssus.cluster.NodeRole.CONTROL_PLANE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientBuilder;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.NamespaceLoad;
import io.byssus.client.ReadOptions;
import io.byssus.client.Scan;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.systemtests.TestCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** A dispatcher misses a switch, and starts from its cached map without a control plane. */
@Tag("slow")
final class DisconnectedDispatcherTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @Test
  void linearizableReadsAndWritesOfTheReplacedTableFail() throws Exception {
    TestCluster.with(
        "disconnected",
        4,
        config ->
            config
                .withNodes(1, 2, 2)
                .withEmbedded(NodeRole.values())
                .withSetting(CONTROL_PLANE, "lease", "6s"),
        DisconnectedDispatcherTest::run);
  }

  private static ByssusClientBuilder patient(TestCluster cluster) {
    Duration deadline = Duration.ofSeconds(20);
    return cluster.client().readDeadline(deadline).writeDeadline(TIMEOUT).adminDeadline(TIMEOUT);
  }

  private static void run(TestCluster cluster) throws Exception {
    ClusterProcesses processes = cluster.processes();
    String node = "dispatcher-2";
    Key key = Key.of("bridge");
    ByssusClientBuilder only = patient(cluster).endpoints(processes.address(node));
    try (ByssusClient writer = only.build()) {
      writer.admin().createNamespace("tolls");
      writer.namespace("tolls").put(key, "old");
    }
    processes.stop(node, TIMEOUT);
    try (ByssusClient loader =
        patient(cluster).endpoints(processes.address("dispatcher-1")).build()) {
      try (NamespaceLoad load = loader.loads().start("tolls")) {
        load.put(key, "new");
        load.commit();
      }
      processes.stop(processes.nodes(CONTROL_PLANE).get(0), TIMEOUT);
      processes.start(node);
      processes.awaitServing(node, TIMEOUT);
      ReadOptions linearizable = ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);
      assertEquals(
          "new", loader.namespace("tolls").get(key, linearizable).orElseThrow().valueUtf8());
      for (boolean direct : List.of(false, true)) {
        try (ByssusClient cutOff = only.directReads(direct).build()) {
          assertRefused(
              cutOff.namespace("tolls"), key, linearizable.withDeadline(Duration.ofSeconds(6)));
        }
      }
      try (ByssusClient cutOff = only.writeDeadline(Duration.ofSeconds(6)).build()) {
        Executable write = () -> cutOff.namespace("tolls").put(key, "lost");
        String message = assertThrows(ByssusClientException.class, write).getMessage();
        assertTrue(message.contains("the namespace was replaced"), message);
      }
    }
  }

  private static void assertRefused(Namespace outdated, Key key, ReadOptions options) {
    ReadOptions eventual = ReadOptions.defaults().withConsistency(Consistency.EVENTUAL);
    assertEquals("old", outdated.get(key, eventual).orElseThrow().valueUtf8());
    for (Executable read :
        List.<Executable>of(
            () -> outdated.get(key, options),
            () -> outdated.multiGet(List.of(key), options).records(),
            () -> outdated.scanPage(Scan.of(key.partitionKeyUtf8()), options))) {
      String message = assertThrows(ByssusClientException.class, read).getMessage();
      assertTrue(message.contains("the namespace was replaced"), message);
    }
  }
}
