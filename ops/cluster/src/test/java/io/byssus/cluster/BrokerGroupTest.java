package io.byssus.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.byssus.proto.admin.v1.InitClusterRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class BrokerGroupTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final InitClusterRequest THREE_COPIES =
      InitClusterRequest.newBuilder()
          .setClusterName("test")
          .setShardCount(1)
          .setReplicationFactor(1)
          .setExpectedServers(1)
          .setLogReplicationFactor(3)
          .build();

  @Test
  void initWaitsForABrokerThatStartsLate(@TempDir Path folder) throws Exception {
    ProcessesConfig config =
        ProcessesConfig.usual(folder, EchoUntilStdinEnds.class.getName())
            .withNodes(1, 1, 1)
            .withEmbedded(NodeRole.CONTROL_PLANE)
            .withThreeBrokers();
    try (ClusterProcesses cluster = new ClusterProcesses(config)) {
      cluster.startAll();
      cluster.process("kafka-3").kill();
      cluster.awaitServing(List.of("kafka-1", "kafka-2"), TIMEOUT);
      ClusterFailure failure =
          assertThrows(
              ClusterFailure.class, () -> cluster.init(THREE_COPIES, Duration.ofSeconds(1)));
      assertEquals(
          "kafka-1 lists N of 3 brokers after 1 s; see the logs of the brokers",
          failure.getMessage().replaceFirst("lists [012]", "lists N"));

      cluster.start("kafka-3");
      cluster.init(THREE_COPIES, TIMEOUT);
    }
  }
}
