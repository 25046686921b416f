package io.byssus.replayer.connect;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.replayer.connect.ConnectorPlanner.Delete;
import io.byssus.replayer.connect.ConnectorPlanner.Put;
import io.byssus.replayer.connect.ConnectorPlanner.Restart;
import io.byssus.replayer.connect.ConnectorPlanner.SetStopped;
import io.byssus.replayer.connect.ConnectorPlanner.Step;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ConnectorPlannerTest {
  private static final Map<String, String> OLD = Map.of("a", "1");
  private static final Map<String, String> NEW = Map.of("a", "2");

  private static WantedConnectors wanted(
      Map<String, Map<String, Map<String, String>>> running, Set<String> live, Set<String> gone) {
    return new WantedConnectors(running, live, gone, Set.of(), Set.of(), 9);
  }

  private static Map<String, String> named(String name, Map<String, String> configuration) {
    return ConnectorPlanner.named(name, configuration);
  }

  private static List<Step> plan(
      WantedConnectors wanted, Map<String, Map<String, String>> present, String... failed) {
    return ConnectorPlanner.plan(wanted, present, Set.of(failed), Set.of());
  }

  @Test
  void aConnectorIsPutWhereItIsMissingOrAnother() {
    WantedConnectors wanted = wanted(Map.of("7", Map.of("x", NEW)), Set.of("7"), Set.of());
    Put put = new Put("7.x", named("7.x", NEW));
    assertEquals(List.of(put), plan(wanted, Map.of()));
    assertEquals(List.of(put), plan(wanted, Map.of("7.x", named("7.x", OLD)), "7.x"));
    assertEquals(List.of(), plan(wanted, Map.of("7.x", named("7.x", NEW))));
  }

  @Test
  void aPausedConnectorIsStoppedAndLaterResumed() {
    var paused = new WantedConnectors(Map.of(), Set.of("7"), Set.of(), Set.of(), Set.of("7"), 9);
    Map<String, Map<String, String>> present = Map.of("7.x", named("7.x", NEW));
    Set<String> stopped = Set.of("7.x");
    assertEquals(List.of(new SetStopped("7.x", true)), plan(paused, present, "7.x"));
    assertEquals(List.of(), ConnectorPlanner.plan(paused, present, Set.of(), stopped));
    assertEquals(
        List.of(new SetStopped("7.x", false)),
        ConnectorPlanner.plan(
            wanted(Map.of("7", Map.of("x", NEW)), Set.of("7"), Set.of()),
            present,
            Set.of(),
            stopped));
  }

  @Test
  void aSharedConnectorKeepsTheNameThatItWasCreatedBy() {
    WantedConnectors wanted = wanted(Map.of("jdbc", Map.of("x", NEW)), Set.of("jdbc"), Set.of());
    assertEquals(
        List.of(new Put("jdbc.9.x", named("jdbc.9.x", NEW))),
        plan(wanted, Map.of("7.x", OLD, "9.x", OLD)).subList(0, 1));
    assertEquals(
        List.of(new Put("jdbc.4.x", named("jdbc.4.x", NEW))),
        plan(wanted, Map.of("jdbc.4.x", named("jdbc.4.x", OLD))));
  }

  @Test
  void ofTwoThatWereCreatedForTheSameOneStays() {
    WantedConnectors wanted = wanted(Map.of("jdbc", Map.of("x", NEW)), Set.of("jdbc"), Set.of());
    Map<String, Map<String, String>> present =
        Map.of("jdbc.4.x", named("jdbc.4.x", NEW), "jdbc.5.x", named("jdbc.5.x", NEW));
    assertEquals(List.of(new Delete("jdbc.5.x")), plan(wanted, present));
  }

  @Test
  void aConnectorThatFailedIsRestarted() {
    WantedConnectors wanted = wanted(Map.of("7", Map.of("x", NEW)), Set.of("7"), Set.of());
    assertEquals(
        List.of(new Restart("7.x")), plan(wanted, Map.of("7.x", named("7.x", NEW)), "7.x"));
  }

  @Test
  void aConnectorGoesWithItsOwner() {
    WantedConnectors wanted = wanted(Map.of("7", Map.of()), Set.of("7", "8"), Set.of("6", "jdbc"));
    assertEquals(List.of(new Delete("6.x")), plan(wanted, Map.of("6.x", OLD)));
    assertEquals(List.of(new Delete("5.x")), plan(wanted, Map.of("5.x", OLD)));
    assertEquals(List.of(new Delete("7.x")), plan(wanted, Map.of("7.x", OLD)));
    assertEquals(List.of(new Delete("jdbc.3.x")), plan(wanted, Map.of("jdbc.3.x", OLD)));
  }

  @Test
  void whatIsNotKnownHereStays() {
    WantedConnectors wanted = wanted(Map.of(), Set.of("8"), Set.of());
    Map<String, Map<String, String>> present =
        Map.of("8.lives-elsewhere", OLD, "10.newer", OLD, "s3.4.newer", OLD, "stranger", OLD);
    assertEquals(List.of(), plan(wanted, present, "10.newer"));
  }
}
