package io.byssus.bench.cases;

import io.byssus.bench.engine.BenchCase;
import io.byssus.bench.engine.BenchCase.Ceiling;
import io.byssus.bench.engine.Conduct;
import io.byssus.bench.engine.Contender;
import io.byssus.bench.engine.Target;
import io.byssus.bench.load.ClosedLoop;
import io.byssus.bench.load.Operation;
import io.byssus.bench.stage.ClusterPair;
import io.byssus.bench.stage.LoadedNamespace;
import io.byssus.bench.stage.Stage;
import io.byssus.client.Consistency;
import io.byssus.client.admin.ConflictRule;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.stream.Stream;

/** Point reads and writes with an option, such as TLS, against the same work without it. */
final class OptionCosts {
  private static final Conduct CONDUCT = new Conduct(6, 1, 2, true);

  /** The JIT compilers of a new cluster need about this long on two cores. */
  private static final Duration WARM_UP = Duration.ofSeconds(75);

  private static final int WARM_UP_IN_FLIGHT = 64;

  private final Stage stage;
  private final Duration warmUp;
  private final Option option;
  private boolean warm;

  private record Option(
      String group, String with, String without, double target, Callable<ClusterPair> clusters) {}

  private OptionCosts(Stage stage, Duration roundLength, Option option) {
    this.option = option;
    this.stage = stage;
    // Rounds of less than a second only show that the cases run.
    this.warmUp =
        roundLength.toSeconds() > 0 ? WARM_UP : roundLength.multipliedBy(WARM_UP.toSeconds());
  }

  static List<BenchCase> on(Stage stage, Duration roundLength) {
    return Stream.of(
            new Option("tls", "with TLS and a token", "the same in plaintext", 0.80, stage::tls),
            new Option(
                "metrics",
                "with metrics by namespace",
                "the same without them",
                0.97,
                stage::counts))
        .map(option -> new OptionCosts(stage, roundLength, option))
        .flatMap(
            cases ->
                Stream.of(
                    cases.compare("get", "Get through the dispatcher", cases::gets),
                    cases.compare("get-direct", "Get directly from the servers", cases::directGets),
                    cases.compare("put", "Put through the dispatcher", cases::puts)))
        .toList();
  }

  private Operation gets(LoadedNamespace loaded) {
    return Reads.gets(loaded.throughDispatcher(), stage.records(), Consistency.EVENTUAL);
  }

  private Operation directGets(LoadedNamespace loaded) {
    return Reads.gets(loaded.direct(), stage.records(), Consistency.EVENTUAL);
  }

  private Operation puts(LoadedNamespace loaded) {
    return PointWrites.puts(loaded.another(ConflictRule.LOG_ORDER), stage.records());
  }

  private ClusterPair warmClusters() throws Exception {
    ClusterPair clusters = option.clusters.call();
    if (!warm) {
      for (LoadedNamespace loaded : List.of(clusters.without(), clusters.with())) {
        stage.report("warming up a cluster for " + warmUp.toSeconds() + " s");
        Operation gets = gets(loaded);
        List<Operation> mix = List.of(gets, gets, directGets(loaded), puts(loaded));
        Operation any =
            done -> mix.get(ThreadLocalRandom.current().nextInt(mix.size())).begin(done);
        new ClosedLoop(any, WARM_UP_IN_FLIGHT).run(warmUp);
      }
      warm = true;
    }
    return clusters;
  }

  private BenchCase compare(String name, String call, Function<LoadedNamespace, Operation> work) {
    Contender with = new Contender(option.with, () -> Loads.of(work.apply(warmClusters().with())));
    Contender without =
        new Contender(option.without, () -> Loads.of(work.apply(warmClusters().without())));
    return new BenchCase(
        option.group + "-" + name,
        call + " " + option.with + ", 64 calls in flight",
        "ops/s",
        with.withoutCurve(),
        List.of(new Ceiling(without.withoutCurve(), Target.atLeast(option.target))),
        CONDUCT);
  }
}
