package io.byssus.replayer;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.runtime.ProcessConfig;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.node.NodeRuntime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ReplayerNodeTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final HostPort ANY = new HostPort("127.0.0.1", 0);
  private static final String YAML =
      """
      apiVersion: byssus/v1
      kind: Connector
      metadata: {name: any}
      spec: {class: org.example.Any}
      """;

  private final ScriptedFamily family = new ScriptedFamily();

  private NodeRuntime start(HostPort controlPlane) throws Exception {
    ReplayerConfig config =
        new ReplayerConfig(
            "replayer-1",
            Map.of(),
            new ProcessConfig(ANY, ANY, ANY, Optional.empty()),
            List.of(controlPlane),
            // Nothing is there: what needs no Kafka runs all the same.
            new KafkaClients("127.0.0.1:1"),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Duration.ofMinutes(5),
            0);
    return new NodeRuntime().start(new ReplayerAssembly(config, List.of(family)));
  }

  @Test
  void itRunsWhatIsStoredAndReportsIt() throws Exception {
    try (FakeControlPlane controlPlane = new FakeControlPlane();
        NodeRuntime node = start(controlPlane.address())) {
      assertTrue(node.address().port() > 0);
      await().atMost(LIMIT).until(() -> node.readiness().state().serving());
      controlPlane.store("Connector", 1, GenerationState.SERVING, YAML);
      controlPlane.store("Connector", 2, GenerationState.BUILDING, YAML);
      controlPlane.store("Connector", 3, GenerationState.SERVING, YAML + "  typo: x\n");
      controlPlane.store("Telescope", 4, GenerationState.SERVING, YAML);
      await().atMost(LIMIT).until(() -> family.running.equals(Set.of(1, 2)));
      await().atMost(LIMIT).until(() -> controlPlane.reported.size() == 4);
      await().atMost(LIMIT).until(() -> controlPlane.reported.get(1).getReady());
      assertFalse(controlPlane.reported.get(3).getReady());
      assertFalse(controlPlane.reported.get(3).getParts(0).getError().isEmpty());
      assertTrue(controlPlane.reported.get(4).getParts(0).getError().contains("Telescope"));

      // What is known runs on without the control plane.
      controlPlane.close();
      await().during(Duration.ofSeconds(1)).until(() -> family.running.equals(Set.of(1, 2)));
    }
    assertEquals(Set.of(), family.running);
  }

  @Test
  void itSaysWhatItWaitsFor() throws Exception {
    try (NodeRuntime node = start(new HostPort("127.0.0.1", 1))) {
      assertTrue(node.metricsAddress().port() > 0);
      await()
          .atMost(LIMIT)
          .until(
              () ->
                  node.readiness().state().reason().contains("the control plane at [127.0.0.1:1]"));
    }
  }
}
