package io.byssus.bench.cases;

import io.byssus.bench.engine.BenchCase;
import io.byssus.bench.engine.BenchCase.Ceiling;
import io.byssus.bench.engine.Conduct;
import io.byssus.bench.engine.Contender;
import io.byssus.bench.engine.Running;
import io.byssus.bench.engine.Target;
import io.byssus.bench.stage.Stage;
import io.byssus.bench.stage.WalletChain;
import io.byssus.runtime.Await;
import java.time.Duration;
import java.util.List;
import org.HdrHistogram.Histogram;

/** Latencies from a commit to the results of a {@link WalletChain}. */
final class Chains {
  private static final Duration IDLE_INTERVAL = Duration.ofMillis(250);
  private static final Duration PROBE_INTERVAL = Duration.ofMillis(10);
  private static final int ROWS_PER_SECOND = 1_000;
  private static final Conduct CONDUCT = new Conduct(4, 1, 2, true);

  private final Stage stage;

  private Chains(Stage stage) {
    this.stage = stage;
  }

  static List<BenchCase> on(Stage stage) {
    var chains = new Chains(stage);
    String chain = "an aggregate, a segment and a view";
    return List.of(
        new BenchCase(
            "after-now-chain",
            "median time of a read with --after now at the end of a chain of three definitions,"
                + " without a new commit",
            "ms",
            new Contender(chain, () -> chains.afterNow(false)),
            List.of(limit(300, Target.atMost(1))),
            CONDUCT),
        new BenchCase(
            "after-commit-chain",
            "the time of the case after-now-chain if each read follows a commit that changes all"
                + " three definitions",
            "ms",
            new Contender(chain, () -> chains.afterNow(true)),
            List.of(limit(1_000, Target.none())),
            CONDUCT),
        new BenchCase(
            "commit-to-aggregate",
            "p99 latency from a row's commit until its total is readable, at %d row changes a second"
                .formatted(ROWS_PER_SECOND),
            "ms",
            new Contender("an aggregate over a table", chains::toAggregate),
            List.of(limit(1_000, Target.atMost(1))),
            CONDUCT));
  }

  private static Ceiling limit(int millis, Target target) {
    return new Ceiling(new Contender(millis + " ms", () -> length -> millis), target);
  }

  private Running afterNow(boolean commits) throws Exception {
    WalletChain wallets = stage.views().wallets();
    return length -> {
      // The chain must not fall asleep between rounds.
      wallets.commit();
      wallets.readAfterNow();
      var nanos = new Histogram(2);
      long end = System.nanoTime() + length.toNanos();
      do {
        Await.pause(IDLE_INTERVAL);
        if (commits) {
          wallets.commit();
        }
        nanos.recordValue(wallets.readAfterNow().toNanos());
      } while (System.nanoTime() - end < 0);
      return nanos.getValueAtPercentile(50) / 1e6;
    };
  }

  private Running toAggregate() throws Exception {
    WalletChain wallets = stage.views().wallets();
    var probes = new CaptureProbes(stage.views().database(), WalletChain.TABLE);
    return length ->
        probes.percentile(
            CaptureProbes.P99,
            ids -> {
              Await.pause(PROBE_INTERVAL);
              wallets.readable(probes.open()).forEach(ids::accept);
            },
            CaptureProbes.steady(wallets::change, ROWS_PER_SECOND, length));
  }
}
