package io.byssus.systemtests.counting;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.client.ByssusClient;
import io.byssus.cluster.NodeRole;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.counting.CountingRun.Result;
import io.byssus.testkit.Program;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.proxy.ProxyLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * A webhook, a gRPC subscriber, an event stream and an Iceberg table receive every change of an
 * application, in the order of each row's changes, whatever {@link Action} happens meanwhile.
 *
 * <p>Each seed runs once on each database. Runs mostly wait, so several run side by side on one
 * cluster. A run that finds a problem does not stop the others. See {@code
 * ops/docs/internals/testing.md} for the options.
 */
@Isolated("its six pipelines and Spark keep two processors busy")
final class EveryChangeTest {
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(2);

  @Test
  @Tag("slow")
  void noChangeIsLostInAFewRuns() throws Exception {
    // That action can make a webhook wait for three minutes.
    var lengthy = EnumSet.of(Action.SUBSCRIBE, Action.EDIT_COLUMNS_AND_LOGIN_WHILE_DOWN);
    run(RandomRuns.of("EveryChangeTest", 2, 2), EnumSet.complementOf(lengthy));
  }

  @Test
  @Tag("faults")
  void noChangeIsLost() throws Exception {
    run(
        RandomRuns.of("EveryChangeTest", 100, 100),
        EnumSet.complementOf(EnumSet.of(Action.SUBSCRIBE)));
  }

  private static void run(RandomRuns seeds, Set<Action> usual) throws Exception {
    Program.POSTGRESQL18.require();
    Program.MYSQL.require();
    List<Engine> engines = Choices.selected("databases", Engine.class, EnumSet.allOf(Engine.class));
    List<Action> actions = Choices.selected("actions", Action.class, usual);
    int steps = Integer.getInteger("steps", 3);
    List<Plan> plans = new ArrayList<>();
    seeds.run(seed -> engines.forEach(each -> plans.add(Plan.draw(seed, each, actions, steps))));
    TestCluster.with(
        "counting",
        1,
        config ->
            config.withNodes(1, 1, 1).withEmbedded(NodeRole.values()).withReplayers(1).withHttp(),
        cluster -> {
          List<Result> results = runAll(cluster, plans);
          for (Engine engine : engines) {
            List<Result> own = results.stream().filter(it -> it.plan().engine() == engine).toList();
            System.out.println(Report.of(engine.setting(), own));
          }
          assertEquals(
              List.of(),
              results.stream()
                  .filter(result -> !result.problems().isEmpty())
                  .map(result -> "\n" + result.plan() + ": " + result.problems().get(0))
                  .toList(),
              "the first problem of each failed run");
        });
  }

  private static List<Result> runAll(TestCluster cluster, List<Plan> plans) throws Exception {
    ExecutorService lanes = Executors.newFixedThreadPool(Integer.getInteger("lanes", 6));
    try (ByssusClient client =
            cluster.client().readDeadline(CALL_TIMEOUT).writeDeadline(CALL_TIMEOUT).build();
        var lake = new Lake(cluster);
        var databases = new Databases(cluster.directory());
        var proxies = new ProxyLoop()) {
      var site = new Site(cluster, client, databases, lake, proxies);
      site.writeSecret(Definitions.HOOK_SECRET, Receiver.SECRET);
      List<Future<Result>> runs = new ArrayList<>();
      for (Plan plan : plans) {
        var run = new CountingRun(site, plan, runs.size());
        runs.add(lanes.submit(() -> print(run.run())));
      }
      List<Result> results = new ArrayList<>();
      for (Future<Result> run : runs) {
        results.add(run.get());
      }
      return results;
    } finally {
      lanes.shutdownNow();
    }
  }

  private static Result print(Result result) {
    boolean passed = result.problems().isEmpty();
    List<String> lines = new ArrayList<>(List.of((passed ? "passed " : "FAILED ") + result.plan()));
    lines.addAll(result.problems());
    if (!passed) {
      lines.addAll(result.evidence());
    }
    if (Boolean.getBoolean("timeline")) {
      lines.add(Report.of(result.plan().engine().setting(), List.of(result)));
    }
    System.out.println(String.join("\n  ", lines));
    return result;
  }
}
