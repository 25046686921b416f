package io.byssus.bench.cases;

import io.byssus.bench.engine.BenchCase;
import io.byssus.bench.engine.BenchCase.Ceiling;
import io.byssus.bench.engine.Conduct;
import io.byssus.bench.engine.Contender;
import io.byssus.bench.engine.Target;
import io.byssus.bench.load.ClosedLoop;
import io.byssus.bench.load.Operation;
import io.byssus.bench.stage.LoadedNamespace;
import io.byssus.bench.stage.Stage;
import io.byssus.bench.stage.TlsClusters;
import io.byssus.client.Consistency;
import io.byssus.client.admin.ConflictRule;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/** Point reads and writes with TLS and a token, against the same work in plaintext. */
public final class TlsCosts {
  /** The name that selects all of these cases. Their own names begin with it. */
  public static final String GROUP = "tls";

  private static final Conduct CONDUCT = new Conduct(6, 1, 2, true);

  /** The JIT compilers of a new cluster need about this long on two cores. */
  private static final Duration WARM_UP = Duration.ofSeconds(75);

  private static final int WARM_UP_IN_FLIGHT = 64;

  private final Stage stage;
  private final Duration warmUp;
  private boolean warm;

  private TlsCosts(Stage stage, Duration roundLength) {
    this.stage = stage;
    // Rounds of less than a second only show that the cases run.
    this.warmUp =
        roundLength.toSeconds() > 0 ? WARM_UP : roundLength.multipliedBy(WARM_UP.toSeconds());
  }

  static List<BenchCase> on(Stage stage, Duration roundLength) {
    var cases = new TlsCosts(stage, roundLength);
    return List.of(
        cases.compare("get", "Get through the dispatcher", cases::gets),
        cases.compare("get-direct", "Get directly from the servers", cases::directGets),
        cases.compare("put", "Put through the dispatcher", cases::puts));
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

  private TlsClusters warmClusters() throws Exception {
    TlsClusters clusters = stage.tls();
    if (!warm) {
      for (LoadedNamespace loaded : List.of(clusters.plaintext(), clusters.secure())) {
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
    Contender secure =
        new Contender("with TLS and a token", () -> Loads.of(work.apply(warmClusters().secure())));
    Contender plaintext =
        new Contender(
            "the same in plaintext", () -> Loads.of(work.apply(warmClusters().plaintext())));
    return new BenchCase(
        GROUP + "-" + name,
        call + " with TLS and an API token, 64 calls in flight",
        "ops/s",
        secure.withoutCurve(),
        List.of(new Ceiling(plaintext.withoutCurve(), Target.atLeast(0.80))),
        CONDUCT);
  }
}
