package io.byssus.systemtests.answers;

import static java.util.stream.Collectors.groupingBy;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.cluster.NodeRole;
import io.byssus.databases.RedisProcess;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.answers.SeededRun.Fault;
import io.byssus.systemtests.answers.SeededRun.Finding;
import io.byssus.systemtests.counting.Choices;
import io.byssus.systemtests.counting.Database;
import io.byssus.systemtests.counting.Engine;
import io.byssus.systemtests.counting.Receiver;
import io.byssus.testkit.Program;
import io.byssus.testkit.RandomRuns;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tries to get a wrong answer. While {@link Action}s damage a database, each value of each {@link
 * Reader} must equal SQL at a commit. A read with {@code --after now} must be current, be marked or
 * fail. After the database is corrected, every result must converge without an operator.
 *
 * <p>Each seed runs once on each database. The runs share one cluster and one server of each
 * database. A <i>lane</i> performs runs in turn on one {@link Pipeline}. A run with findings does
 * not stop the others. See {@code ops/docs/internals/testing.md} for the options.
 */
final class WrongAnswerTest {
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(2);

  private final AtomicInteger pipelines = new AtomicInteger();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();

  @Test
  @Tag("slow")
  void noAnswerIsWrongInAFewRuns() throws Exception {
    // That action stops capture, whose restart can take a minute.
    var lengthy = EnumSet.of(Action.UNPUBLISH_UPDATES);
    run(RandomRuns.of("WrongAnswerTest", 1, 1), EnumSet.complementOf(lengthy), 4);
  }

  @Test
  @Tag("faults")
  void noAnswerIsWrong() throws Exception {
    run(RandomRuns.of("WrongAnswerTest", 200, 200), EnumSet.allOf(Action.class), 3);
  }

  private void run(RandomRuns seeds, Set<Action> usual, int usualSteps) throws Exception {
    Program.POSTGRESQL18.require();
    Program.MYSQL.require();
    Program.REDIS.require();
    List<Engine> engines = Choices.selected("databases", Engine.class, EnumSet.allOf(Engine.class));
    List<Action> actions = Choices.selected("actions", Action.class, usual);
    int steps = Integer.getInteger("steps", usualSteps);
    List<Plan> plans = new ArrayList<>();
    seeds.run(
        seed -> engines.forEach(it -> Plan.draw(seed, it, actions, steps).ifPresent(plans::add)));
    assertFalse(plans.isEmpty(), "the selected databases have none of the selected actions");
    TestCluster.with(
        "answers",
        1,
        config -> config.withNodes(1, 1, 1).withEmbedded(NodeRole.values()).withReplayers(1),
        cluster -> {
          runAll(cluster, plans, Integer.getInteger("lanes", 1));
          assertTrue(
              failures.isEmpty(),
              () ->
                  "%d of %d runs failed:\n%s"
                      .formatted(failures.size(), plans.size(), String.join("\n", failures)));
        });
  }

  private void runAll(TestCluster cluster, List<Plan> plans, int lanesOfASetup) throws Exception {
    Path secrets = cluster.directory().resolve("secrets");
    Files.writeString(secrets.resolve("hook"), Receiver.SECRET);
    Files.writeString(secrets.resolve(Pipeline.PASSWORD), Pipeline.PASSWORD);
    String dispatcher = cluster.processes().address("dispatcher-1");
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget("dns:///" + dispatcher).usePlaintext().build();
    Map<Engine, Database> databases = new EnumMap<>(Engine.class);
    try (ByssusClient client = cluster.client().build();
        var redis = RedisProcess.start(Program.REDIS.require(), _ -> List.of());
        ExecutorService threads = Executors.newCachedThreadPool()) {
      for (Engine engine : plans.stream().map(Plan::engine).distinct().toList()) {
        databases.put(
            engine,
            engine.start(
                Files.createDirectory(cluster.directory().resolve(engine.setting())), false));
      }
      var site =
          new Pipeline.Site(
              client.definitions().withDeadline(CALL_TIMEOUT), channel, redis.port(), databases);
      List<Callable<Void>> lanes = new ArrayList<>();
      for (List<Plan> alike : plans.stream().collect(groupingBy(Plan::setup)).values()) {
        Queue<Plan> queue = new ConcurrentLinkedQueue<>(alike);
        for (int lane = 0; lane < lanesOfASetup; lane++) {
          lanes.add(() -> runLane(site, queue));
        }
      }
      for (Future<Void> lane : threads.invokeAll(lanes)) {
        lane.get();
      }
    } finally {
      channel.shutdownNow();
      databases.values().forEach(Database::close);
    }
  }

  /** Replaces the pipeline after a run that has not converged, so that later runs start clean. */
  private Void runLane(Pipeline.Site site, Queue<Plan> queue) throws Exception {
    for (Plan plan = queue.poll(); plan != null; plan = queue.poll()) {
      // Embedded clusters share their sources' status by name, also with EveryChangeTest.
      String name = plan.engine().setting() + "shop" + pipelines.incrementAndGet();
      try (var pipeline = new Pipeline(site, plan.engine(), name)) {
        pipeline.build(plan.setup());
        while (plan != null && runOn(pipeline, plan)) {
          plan = queue.poll();
        }
        pipeline.delete();
      }
    }
    return null;
  }

  /** Returns whether the pipeline has converged. */
  private boolean runOn(Pipeline pipeline, Plan plan) throws Exception {
    long began = System.nanoTime();
    var run = new SeededRun(plan, pipeline);
    List<Finding> findings = run.run();
    if (findings.isEmpty()) {
      System.out.printf(
          "passed %s in %d s%n", plan, Duration.ofNanos(System.nanoTime() - began).toSeconds());
      return true;
    }
    failures.add(indent(plan, findings));
    System.out.println(
        indent("FAILED " + plan, run.timeline())
            + "\n"
            + indent("describe shows:", pipeline.problems()));
    return findings.stream().noneMatch(finding -> finding.fault() == Fault.NOT_CONVERGED);
  }

  private static String indent(Object heading, List<?> lines) {
    var text = new StringBuilder().append(heading);
    lines.forEach(line -> text.append("\n  ").append(line));
    return text.toString();
  }
}
