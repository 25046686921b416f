package io.byssus.controlplane.namespaces;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.controlplane.namespaces.QuotaModel.Rule;
import io.byssus.proto.admin.v1.CallerLimit;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.testkit.RandomRuns;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("random")
class CallerQuotaModelTest {
  private static final int MAX_PROCESSES = 12;
  private static final int MANY_CALLS = 10_000;

  @Test
  void aCallerThatNeedsATenthIsNeverRefusedBesideOneThatSendsTenTimesTheQuota() {
    RandomRuns.of("modest caller", 10, 2_000).run(seed -> modest(seed.value(), Set.of()));
  }

  @Test
  void ratesAreMaxMinFairAcrossProcesses() {
    RandomRuns.of("fair rates", 6, 1_000).run(seed -> fair(seed.value(), Set.of()));
  }

  @Test
  void aNewNameInEachRequestNeitherExceedsTheQuotaNorDisplacesAKnownCaller() {
    RandomRuns.of("new names", 3, 500).run(seed -> newNames(seed.value()));
  }

  @ParameterizedTest
  @EnumSource
  void theModelFailsWithout(Rule rule) {
    var failure =
        assertThrows(
            AssertionError.class,
            () ->
                LongStream.range(0, 300)
                    .forEach(
                        seed -> {
                          if (rule == Rule.WEIGHTS) {
                            fair(seed, Set.of(rule));
                          } else {
                            modest(seed, Set.of(rule));
                          }
                        }));
    System.out.println("without " + rule + ": " + failure.getMessage());
  }

  private static NamespaceEntry.Builder namespace(int limit) {
    var namespace = NamespaceEntry.newBuilder();
    namespace.getRulesBuilder().setNamespaceId(7).setName("places");
    namespace.getQuotaBuilder().setUnitsPerSecond(limit);
    return namespace;
  }

  private static void modest(long seed, Set<Rule> off) {
    var random = new SplittableRandom(seed);
    int limit = random.nextInt(20, 200);
    int processes = 1 + random.nextInt(MAX_PROCESSES);
    int maxCalls = random.nextBoolean() ? MANY_CALLS : limit;
    var model = new QuotaModel(namespace(limit).build(), processes, maxCalls, off, random);
    var greedy = new ModelCaller(model, "greedy");
    greedy.unitsPerRequest = random.nextBoolean() ? 1 : 1 + random.nextInt(5 * limit);
    greedy.reads = random.nextBoolean();
    var modest = new ModelCaller(model, "modest");
    modest.burst = random.nextBoolean() ? 1 : limit / 10;
    model.after(random.nextDouble(10), () -> greedy.sendPerSecond(10 * limit));
    model.after(random.nextDouble(10), () -> modest.sendPerSecond(limit / 10.0));
    model.after(random.nextDouble(40), greedy::wander);
    model.after(random.nextDouble(40), modest::wander);
    model.after(random.nextDouble(60), model::changeLeader);

    model.runUntil(40);

    String run = "seed %d, limit %d, %d processes".formatted(seed, limit, processes);
    assertEquals(0, modest.refused, "refusals of the modest caller; " + run);
    assertTrue(modest.admittedUnits > 2 * limit && greedy.refused > 0, run);
  }

  private static void newNames(long seed) {
    var random = new SplittableRandom(seed);
    int limit = random.nextInt(100, 300);
    int processes = 1 + random.nextInt(3);
    var model = new QuotaModel(namespace(limit).build(), processes, MANY_CALLS, Set.of(), random);
    var greedy = new ModelCaller(model, "name-");
    greedy.newNameEachTime = true;
    var modest = new ModelCaller(model, "modest");
    modest.sendPerSecond(limit / 10.0);
    model.after(random.nextDouble(1, 3), () -> greedy.sendPerSecond(10 * limit));

    model.runUntil(15);
    long before = greedy.admittedUnits + modest.admittedUnits;
    model.runUntil(35);

    assertEquals(0, modest.refused);
    assertEquals(limit, (greedy.admittedUnits + modest.admittedUnits - before) / 20.0, limit * 0.1);
    assertTrue(model.maxReported <= 257, "callers in a heartbeat: " + model.maxReported);
  }

  private static void fair(long seed, Set<Rule> off) {
    var random = new SplittableRandom(seed);
    int limit = random.nextInt(100, 200);
    int processes = 1 + random.nextInt(MAX_PROCESSES);
    var namespace = namespace(limit);
    double[] demands = new double[random.nextInt(2, 7)];
    Arrays.setAll(demands, i -> limit * Math.pow(10, random.nextDouble(-1.3, 0.4)));
    boolean[] inTurn = new boolean[demands.length];
    double[] capped = demands.clone();
    for (int i = 0; i < demands.length; i++) {
      inTurn[i] = random.nextInt(4) == 0;
      capped[i] = inTurn[i] ? 1_000 : demands[i];
      if (random.nextInt(4) == 0) {
        int own = random.nextInt(limit / 10, limit);
        namespace.addCallerLimits(
            CallerLimit.newBuilder().setCaller("c" + i).setUnitsPerSecond(own));
        capped[i] = Math.min(capped[i], own);
      }
    }
    boolean hasQuota = namespace.getCallerLimitsCount() == 0 || random.nextInt(5) > 0;
    if (!hasQuota) {
      namespace.clearQuota();
    }
    var model = new QuotaModel(namespace.build(), processes, MANY_CALLS, off, random);
    List<ModelCaller> callers = new ArrayList<>();
    for (int i = 0; i < demands.length; i++) {
      var caller = new ModelCaller(model, "c" + i);
      double demand = demands[i];
      callers.add(caller);
      if (inTurn[i] && (hasQuota || capped[i] < 1_000)) {
        caller.processes = Arrays.copyOf(caller.processes, 1);
        model.after(random.nextDouble(10), caller::sendInTurn);
      } else {
        capped[i] = Math.min(capped[i], demand);
        model.after(random.nextDouble(10), () -> caller.sendPerSecond(demand));
      }
    }

    model.runUntil(30);
    callers.forEach(caller -> caller.admittedUnits = 0);
    model.runUntil(60);

    // The ledger reserves a tenth more than the satisfied callers request, which may stay unused.
    double[] highest = maxMin(hasQuota ? limit : Double.MAX_VALUE, capped, 1);
    double[] lowest = maxMin(hasQuota ? limit : Double.MAX_VALUE, capped, 1.1);
    double total = 0;
    for (int i = 0; i < demands.length; i++) {
      double rate = callers.get(i).admittedUnits / 30.0;
      total += rate;
      assertTrue(
          rate >= 0.9 * lowest[i] - 0.5 && rate <= 1.1 * highest[i] + 0.03 * limit,
          "seed %d: caller %d got %.1f; fair rates are %s for the demands %s and the limit %d"
              .formatted(seed, i, rate, Arrays.toString(highest), Arrays.toString(capped), limit));
    }
    assertTrue(!hasQuota || total <= 1.05 * limit, "seed " + seed + ": total " + total / limit);
  }

  /** Progressive filling: all rates rise together, each until its demand or the limit is met. */
  private static double[] maxMin(double limit, double[] demands, double reserve) {
    double[] rates = new double[demands.length];
    for (double level = 0; level < 1_000; level += 0.125) {
      double cap = level;
      if (Arrays.stream(demands).map(demand -> Math.min(cap, reserve * demand)).sum() > limit) {
        break;
      }
      Arrays.setAll(rates, i -> Math.min(cap, demands[i]));
    }
    return rates;
  }
}
