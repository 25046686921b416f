package io.byssus.controlplane.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.controlplane.placement.ReplayerPlanner.Activity;
import io.byssus.controlplane.placement.ReplayerPlanner.Replayer;
import io.byssus.proto.internal.v1.GenerationPlacement;
import io.byssus.testkit.RandomRuns;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("random")
final class ReplayerPlannerTest {
  private static final Duration STEP = Duration.ofMillis(500);

  private final Map<Integer, Activity> generations = new TreeMap<>();
  private final Map<String, IntPredicate> replayers = new TreeMap<>();
  private final Map<String, GenerationPlacement> followed = new HashMap<>();
  private ReplayerPlanner planner = new ReplayerPlanner();
  private long now;

  private void step() {
    now += STEP.toNanos();
    followed.keySet().retainAll(replayers.keySet());
    List<Replayer> up =
        replayers.entrySet().stream()
            .map(
                one ->
                    new Replayer(
                        one.getKey(),
                        "instance",
                        generations.keySet().stream()
                            .filter(one.getValue()::test)
                            .collect(Collectors.toSet()),
                        followed.getOrDefault(
                            one.getKey(), GenerationPlacement.getDefaultInstance())))
            .toList();
    planner.update(generations, up, up.size(), true, now);
    replayers
        .keySet()
        .forEach(id -> followed.put(id, planner.placement(id, "instance").orElseThrow()));
  }

  private void run(Duration time) {
    for (long steps = time.dividedBy(STEP); steps > 0; steps--) {
      step();
    }
  }

  private Set<String> hosts(int generation) {
    return followed.entrySet().stream()
        .filter(
            one ->
                one.getValue().getPrimaryList().contains(generation)
                    || one.getValue().getSecondaryList().contains(generation))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  private Map<Integer, Set<String>> allHosts() {
    return generations.keySet().stream().collect(Collectors.toMap(number -> number, this::hosts));
  }

  private void addReplayers(int count) {
    IntStream.range(0, count).forEach(i -> replayers.putIfAbsent("r" + i, any -> true));
  }

  @Test
  void addedReplayersDivideTheLoadAndEachGenerationKeepsACopyOfItsState() {
    addReplayers(2);
    IntStream.range(0, 60).forEach(number -> generations.put(number, Activity.STARTING_OR_FAILING));
    step();
    generations.replaceAll((number, any) -> Activity.KEEPING_UP);
    now += Duration.ofHours(1).toNanos();
    addReplayers(6);
    run(Duration.ofMinutes(1));
    generations
        .keySet()
        .forEach(number -> assertFalse(Collections.disjoint(Set.of("r0", "r1"), hosts(number))));
    assertTrue(load("r0") <= 31 && load("r5") >= 14, followed.toString());
    run(ReplayerPlanner.MOVE_INTERVAL);
    replayers.keySet().forEach(id -> assertTrue(load(id) <= 22, id + " has " + load(id)));
  }

  private int load(String id) {
    return followed.get(id).getPrimaryCount() + followed.get(id).getSecondaryCount();
  }

  @Test
  void aGenerationSpreadsWhileAllItsReplayersAreBusyAndThenShrinks() {
    addReplayers(4);
    generations.put(1, Activity.LAGGING);
    run(Duration.ofMinutes(1));
    Set<String> first = hosts(1);
    assertEquals(2, first.size());
    generations.put(1, Activity.SATURATED);
    run(ReplayerPlanner.SPREAD_AFTER.multipliedBy(3));
    assertEquals(4, hosts(1).size());
    generations.put(1, Activity.KEEPING_UP);
    run(ReplayerPlanner.SHRINK_AFTER.plus(STEP));
    assertEquals(3, hosts(1).size());
    run(ReplayerPlanner.SHRINK_AFTER.multipliedBy(5));
    assertEquals(first, hosts(1));
  }

  @Test
  void newGenerationsDoNotStayOnTheReplayersThatWereQuickest() {
    addReplayers(1);
    IntStream.range(0, 60).forEach(number -> generations.put(number, Activity.KEEPING_UP));
    step();
    addReplayers(2);
    step();
    addReplayers(6);
    run(Duration.ofSeconds(30));
    replayers.keySet().forEach(id -> assertTrue(load(id) <= 23, id + " has " + load(id)));
  }

  @Test
  void aGenerationReturnsToARestartedReplayerThatHasItsState() {
    addReplayers(3);
    generations.put(1, Activity.KEEPING_UP);
    step();
    Set<String> first = hosts(1);
    replayers.remove("r0");
    step();
    assertEquals(Set.of("r1", "r2"), hosts(1));
    addReplayers(3);
    followed.put("r0", GenerationPlacement.newBuilder().addSecondary(1).build());
    run(ReplayerPlanner.SHRINK_AFTER.multipliedBy(2));
    assertEquals(first, hosts(1));
  }

  @Test
  void everyReplayerRemovesAGenerationForWhichNoneIsEligible() {
    replayers.putAll(Map.of("a", any -> false, "b", any -> false));
    generations.put(1, Activity.STARTING_OR_FAILING);
    step();
    assertEquals(Set.of(), hosts(1));
    generations.put(1, Activity.REMOVING);
    step();
    assertEquals(Set.of("a", "b"), hosts(1));
  }

  @Test
  void everyGenerationHasItsReplayersThroughLossesAndElections() {
    RandomRuns.of("ReplayerPlannerTest", 20, 2_000)
        .run(seed -> new ReplayerPlannerTest().runRandomly(seed.random()));
  }

  private void runRandomly(RandomGenerator random) {
    for (int round = 0; round < 300; round++) {
      Map<Integer, Set<String>> before = allHosts();
      String id = "r" + random.nextInt(6);
      int modulus = 1 + random.nextInt(3);
      int action = random.nextInt(10);
      switch (action) {
        case 0 -> replayers.remove(id);
        case 1, 2 -> replayers.put(id, number -> number % modulus == 0);
        case 3 -> generations.remove(random.nextInt(12));
        case 4 -> planner = new ReplayerPlanner();
        case 5 -> now += Duration.ofMinutes(random.nextInt(12)).toNanos();
        default -> generations.put(random.nextInt(12), Activity.values()[random.nextInt(5)]);
      }
      step();
      for (int number : generations.keySet()) {
        Set<String> eligible =
            replayers.keySet().stream()
                .filter(one -> replayers.get(one).test(number))
                .collect(Collectors.toSet());
        Set<String> hosts = hosts(number);
        assertTrue(eligible.containsAll(hosts));
        assertTrue(hosts.size() >= Math.min(ReplayerPlanner.HOSTS, eligible.size()));
        assertEquals(
            Math.min(1, hosts.size()),
            followed.values().stream()
                .filter(one -> one.getPrimaryList().contains(number))
                .count());
        Set<String> stayed =
            before.getOrDefault(number, Set.of()).stream()
                .filter(eligible::contains)
                .collect(Collectors.toSet());
        assertTrue(
            stayed.isEmpty() || !Collections.disjoint(stayed, hosts),
            "no copy of the state is left");
      }
    }
  }
}
