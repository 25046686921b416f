package io.byssus.bench.cases;

import io.byssus.bench.engine.BenchCase;
import io.byssus.bench.engine.BenchCase.Ceiling;
import io.byssus.bench.engine.Conduct;
import io.byssus.bench.engine.Contender;
import io.byssus.bench.engine.Running;
import io.byssus.bench.engine.Target;
import io.byssus.bench.load.Operation;
import io.byssus.bench.stage.LoadedCluster;
import io.byssus.bench.stage.Once;
import io.byssus.bench.stage.Stage;
import io.byssus.client.Consistency;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The same work on clusters of 1,024 and of 16 shards. */
final class ShardCounts {
  private static final int MANY = 1_024;
  private static final Conduct CONDUCT = new Conduct(1, 1, 2, true);

  /** In lengths of a round. */
  private static final int WARM_UP = 15;

  private final Stage stage;
  private final Duration round;
  private final Map<Integer, Once<LoadedCluster>> clusters = new HashMap<>();

  private interface Work {
    Running on(int shards) throws Exception;
  }

  private ShardCounts(Stage stage, Duration round) {
    this.stage = stage;
    this.round = round;
  }

  static List<BenchCase> on(Stage stage, Duration round) {
    var counts = new ShardCounts(stage, round);
    return List.of(
        counts.of("get", "Get from one server", "ops/s", Target.atLeast(0.75), counts::gets),
        counts.of("put", "Put with one replica", "ops/s", Target.atLeast(0.3), counts::puts),
        counts.of(
            "stream",
            "streamed writes with one replica",
            "ops/s",
            Target.atLeast(0.5),
            counts::streams),
        counts.of(
            "idle",
            "CPU time in a second without calls and JIT compilation, with three brokers and three"
                + " replicas",
            "ms",
            Target.atMost(1.5),
            counts::idle));
  }

  private BenchCase of(String name, String what, String unit, Target target, Work work) {
    return new BenchCase(
        "shards-" + name,
        what,
        unit,
        contender(MANY, work),
        List.of(new Ceiling(contender(Stage.SHARDS, work), target)),
        CONDUCT);
  }

  private Contender contender(int shards, Work work) {
    return new Contender(
            shards + " shards",
            () -> {
              Running running = work.on(shards);
              running.measure(round.multipliedBy(WARM_UP));
              return running;
            })
        .withoutCurve();
  }

  private LoadedCluster single(int shards) throws Exception {
    return clusters
        .computeIfAbsent(shards, absent -> new Once<>())
        .get(() -> LoadedCluster.start(stage, 1, shards));
  }

  private Running gets(int shards) throws Exception {
    return calls(
        Reads.gets(single(shards).records().direct(), stage.records(), Consistency.EVENTUAL));
  }

  private Running puts(int shards) throws Exception {
    return calls(PointWrites.puts(single(shards).records().throughDispatcher(), stage.records()));
  }

  private static Running calls(Operation operation) {
    return new Loads(operation, 1, CostedLoad.IN_FLIGHT, () -> {});
  }

  private Running streams(int shards) throws Exception {
    var streamed = new Streamed(single(shards).records().throughDispatcher(), stage.records());
    return Running.of(streamed::run, streamed);
  }

  private Running idle(int shards) throws Exception {
    LoadedCluster cluster = LoadedCluster.start(stage, 3, shards);
    return length -> 1e3 * ProcessUsage.cores(cluster.processes(), length);
  }
}
