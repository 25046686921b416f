package io.byssus.replayer;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.Lineage;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.PartStatus.State;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.replayer.guard.ProcessGuard;
import io.byssus.replayer.sleep.SleepHost;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class GenerationHostTest {
  private final ScriptedFamily family = new ScriptedFamily();
  private final Set<String> connectorsLeft = ConcurrentHashMap.newKeySet();
  private volatile Lineage lineage = new Lineage("id", List.of(), List.of(), false, false);
  private volatile Hosting hosting = Hosting.PRIMARY;
  private final GenerationHost host =
      new GenerationHost(
          new GenerationHost.Shared(
              owner -> !connectorsLeft.contains(owner),
              () -> lineage,
              Duration.ofMillis(50),
              new SleepHost(Duration.ofMinutes(5), () -> {}),
              new ProcessGuard(Path.of("no-such-journal"), () -> null, () -> {})),
          new SimpleMeterRegistry());

  @AfterEach
  void close() {
    host.close();
  }

  private ReadGeneration generation(int number, GenerationState state) {
    return new ReadGeneration(
        new RunnableGeneration(
            number, new DefinitionName("Connector", "jdbc"), "", Map.of(), state, false, 0),
        Optional.of(family),
        "");
  }

  /** As the definitions' thread does it: again and again. */
  private void followUntil(Callable<Boolean> done, ReadGeneration... all) {
    await()
        .atMost(20, TimeUnit.SECONDS)
        .pollInterval(Duration.ofMillis(10))
        .until(
            () -> {
              host.follow(List.of(all), generation -> hosting, generation -> null);
              return done.call();
            });
  }

  private GenerationReport report(int generation) {
    return host.reports().stream()
        .filter(report -> report.getGeneration() == generation)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void oneThatFailsDisturbsNoOther() {
    family.broken.add(1);
    ReadGeneration first = generation(1, GenerationState.SERVING);
    ReadGeneration second = generation(2, GenerationState.BUILDING);
    followUntil(() -> family.running.contains(2) && report(1).getPartsCount() > 0, first, second);
    assertTrue(report(1).getParts(0).getError().contains("it is broken"));
    assertTrue(report(2).getReady());
    family.broken.clear();
    followUntil(() -> family.running.contains(1) && report(1).getReady(), first, second);
  }

  @Test
  void aGenerationRunsAndIsReportedOnlyWhileItIsPlacedHere() {
    ReadGeneration only = generation(1, GenerationState.SERVING);
    for (Hosting placed : List.of(Hosting.PRIMARY, Hosting.SECONDARY)) {
      hosting = placed;
      followUntil(() -> family.running.contains(1) && report(1).getReady(), only);
      hosting = Hosting.NONE;
      followUntil(() -> family.running.isEmpty() && host.reports().isEmpty(), only);
    }
    assertEquals(Map.of(), family.removals);
  }

  @Test
  void newConnectionSettingsRestartAGenerationAndKeepItsData() {
    ReadGeneration first = generation(1, GenerationState.SERVING);
    followUntil(() -> family.running.contains(1), first);
    var revised =
        new ReadGeneration(
            new RunnableGeneration(
                1,
                first.generation().definition(),
                "new login",
                Map.of(),
                GenerationState.SERVING,
                false,
                0,
                new RunnableGeneration.Connection(1, 0, Optional.of("")),
                false,
                false),
            Optional.of(family),
            "");
    family.broken.add(1);
    followUntil(() -> family.running.isEmpty(), revised);
    assertTrue(host.reports().stream().allMatch(report -> report.getConnectionRevision() == 0));
    assertEquals(Set.of("1"), host.connectors().live(), "the connector keeps its offsets");
    family.broken.clear();
    followUntil(
        () -> host.reports().stream().anyMatch(r -> r.getConnectionRevision() == 1), revised);
    assertEquals(Set.of(1), family.running);
    assertEquals(Map.of(), family.removals);
  }

  private ReadGeneration paused(GenerationState state) {
    var name = new DefinitionName("Connector", "jdbc");
    var connection = new RunnableGeneration.Connection(0, 0, Optional.empty());
    return new ReadGeneration(
        new RunnableGeneration(1, name, "", Map.of(), state, false, 0, connection, false, true),
        Optional.of(family),
        "");
  }

  @Test
  void aPausedGenerationStopsAndCanBeResumedOrRemoved() {
    ReadGeneration running = generation(1, GenerationState.SERVING);
    for (int round = 0; round < 2; round++) {
      followUntil(() -> family.running.contains(1) && report(1).getReady(), running);
      assertEquals(Set.of(), host.connectors().paused());
      followUntil(
          () -> report(1).getParts(0).getState() == State.PAUSED, paused(GenerationState.SERVING));
      assertEquals(Set.of(), family.running);
      assertEquals("all", report(1).getParts(0).getPart());
      assertEquals(Set.of("1"), host.connectors().paused());
      assertEquals(Map.of(), family.removals);
    }
    followUntil(() -> report(1).getRemoved(), paused(GenerationState.REMOVING));
  }

  private ReadGeneration frozen(int number, GenerationState state) {
    DefinitionName name = new DefinitionName("Connector", "jdbc");
    return new ReadGeneration(
        new RunnableGeneration(number, name, "", Map.of(), state, true, 0),
        Optional.of(family),
        "");
  }

  @Test
  void aFrozenGenerationStopsAndKeepsItsDataUntilItIsRemoved() {
    family.keepsConnectors = true;
    followUntil(() -> family.running.contains(1), generation(1, GenerationState.SERVING));
    ReadGeneration frozen = frozen(1, GenerationState.SERVING);
    followUntil(() -> family.running.isEmpty(), frozen);
    assertEquals(Map.of(), host.connectors().running());
    assertEquals(Set.of("jdbc"), host.connectors().frozen());
    assertEquals(Set.of(), host.connectors().removing(), "the connector keeps its offsets");

    ReadGeneration rebuilt = generation(2, GenerationState.BUILDING);
    followUntil(() -> report(2).getReady(), frozen, rebuilt);
    assertEquals(Set.of(2), family.running);
    assertEquals(Set.of(), host.connectors().frozen());
    assertEquals("2", host.connectors().running().get("jdbc").get("c").get("generation"));
    assertTrue(family.removals.isEmpty());

    followUntil(() -> report(1).getRemoved(), frozen(1, GenerationState.REMOVING), rebuilt);
  }

  @Test
  void startsAndRemovalsContinueAsSoonAsTheClusterHasTakenOver() {
    family.needsTakeOver = true;
    ReadGeneration[] all = {
      frozen(1, GenerationState.REMOVING), generation(2, GenerationState.BUILDING)
    };
    followUntil(() -> report(1).getPartsCount() + report(2).getPartsCount() == 2, all);
    for (GenerationReport report : host.reports()) {
      assertEquals("take-over", report.getParts(0).getPart());
      assertTrue(report.getParts(0).getError().contains("byssus admin take-over"));
      assertFalse(report.getRemoved() || report.getReady());
    }
    assertEquals(Map.of(), host.connectors().running());

    family.needsTakeOver = false;
    lineage = new Lineage("id", List.of(), List.of(), true, false);
    followUntil(() -> report(1).getRemoved() && report(2).getReady(), all);
    assertEquals(0, report(1).getPartsCount());
  }

  @Test
  void aFencedClusterRunsAndRemovesNothing() {
    ReadGeneration serving = generation(1, GenerationState.SERVING);
    followUntil(() -> family.running.contains(1), serving);
    lineage = new Lineage("id", List.of(), List.of(), false, true);
    ReadGeneration[] all = {
      serving, generation(2, GenerationState.REMOVING), generation(3, GenerationState.BUILDING)
    };
    AtomicInteger rounds = new AtomicInteger();
    followUntil(() -> family.running.isEmpty() && rounds.incrementAndGet() > 20, all);
    assertEquals(Map.of(), family.removals);
    assertTrue(report(3).getParts(0).getError().contains("another cluster owns"));

    lineage = new Lineage("id", List.of(), List.of(), false, false);
    followUntil(() -> family.running.equals(Set.of(1, 3)) && report(2).getRemoved(), all);
  }

  @Test
  void whatNobodyHereCanReadIsReported() {
    ReadGeneration unreadable =
        new ReadGeneration(
            generation(3, GenerationState.SERVING).generation(), Optional.empty(), "too new");
    followUntil(() -> report(3).getPartsCount() == 1, unreadable);
    assertEquals("too new", report(3).getParts(0).getError());
    assertTrue(host.connectors().live().containsAll(Set.of("3", "jdbc")));
  }

  @Test
  void whatIsLeftIsRemovedTwiceAndAfterTheConnectors() {
    followUntil(() -> family.running.contains(4), generation(4, GenerationState.SERVING));
    connectorsLeft.add("4");
    ReadGeneration removing = generation(4, GenerationState.REMOVING);
    followUntil(() -> family.running.isEmpty(), removing);
    host.follow(List.of(removing), generation -> hosting, generation -> null);
    assertTrue(family.removals.isEmpty());
    assertEquals(Set.of("4"), host.connectors().removing());
    connectorsLeft.clear();
    followUntil(() -> report(4).getRemoved(), removing);
    assertEquals(2, family.removals.get(4).get());
    followUntil(() -> host.reports().isEmpty());
  }

  @Test
  void generationsThatShareConnectorsLeaveThemToTheNewestThatIsNotKept() {
    family.keepsConnectors = true;
    ReadGeneration five = generation(5, GenerationState.SERVING);
    ReadGeneration six = generation(6, GenerationState.BUILDING);
    followUntil(() -> family.running.size() == 2, five, six);
    assertEquals("6", host.connectors().running().get("jdbc").get("c").get("generation"));
    // After a rollback.
    ReadGeneration kept = generation(6, GenerationState.KEPT);
    host.follow(List.of(five, kept), generation -> hosting, generation -> null);
    assertEquals("5", host.connectors().running().get("jdbc").get("c").get("generation"));
    // The connector lives on without the later one.
    connectorsLeft.add("jdbc");
    followUntil(() -> report(6).getRemoved(), five, generation(6, GenerationState.REMOVING));
    assertFalse(host.connectors().removing().contains("jdbc"));
  }
}
