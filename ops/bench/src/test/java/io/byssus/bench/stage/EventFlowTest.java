package io.byssus.bench.stage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.bench.load.Records;
import io.byssus.bench.stage.StatefulDefinition.Computation;
import io.byssus.cli.ByssusMain;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class EventFlowTest {
  private static final int EVENTS = 10_000;

  @Test
  void theResultsOfEveryComputationArriveAndADifferenceIsFound(@TempDir Path folder)
      throws Exception {
    var plan =
        new StagePlan(
            ByssusMain.class.getName(), folder, Optional.empty(), new Records(1, 1), Extent.USUAL);
    try (var stage = new Stage(plan, line -> {});
        var cluster = ReplayerCluster.start(stage, SignalCluster.replayerJvm(), same -> same)) {
      for (Computation computation : Computation.values()) {
        String name = "flow-" + computation.ordinal();
        new StatefulDefinition(cluster, name, computation, EVENTS, false).flow().process(EVENTS);
      }
      EventFlow sessions =
          new StatefulDefinition(cluster, "sessions", Computation.SESSION, 1, true).flow();
      sessions.process(EVENTS);
      EventFlow other = sessions.copy("other", List.of(), () -> {});
      cluster.client().admin().createNamespace("other");
      Namespace rows = cluster.client().namespace("other");
      Key key = sessions.tables().get(0).key().apply(0);
      String right = cluster.client().namespace("sessions").get(key).orElseThrow().valueUtf8();

      rows.put(key, right.replace("\"pages\":997", "\"pages\":996").getBytes(UTF_8));
      var found =
          assertThrows(
              IllegalStateException.class,
              () -> sessions.requireSameResults(other, Duration.ofSeconds(2)));
      assertTrue(found.getMessage().matches(".*\"pages\":997.*\"pages\":996.*"), found::getMessage);
      rows.put(key, right.getBytes(UTF_8));
      assertEquals(1, sessions.requireSameResults(other, Duration.ofMinutes(1)));
    }
  }
}
