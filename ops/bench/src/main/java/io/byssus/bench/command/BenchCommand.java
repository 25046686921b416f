package io.byssus.bench.command;

import io.byssus.bench.Bench;
import io.byssus.bench.BenchConfig;
import io.byssus.bench.cases.Production;
import io.byssus.bench.engine.Rounds;
import io.byssus.bench.report.CaseReport;
import io.byssus.bench.report.GrowthReport;
import io.byssus.bench.report.Report;
import io.byssus.bench.stage.Extent;
import io.byssus.cli.ByssusMain;
import io.byssus.cli.core.EndpointText;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.core.Subcommand;
import io.byssus.runtime.config.HostPort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code byssus bench}: ratios to what Byssus stands on, measured in one run. */
@Command(
    name = "bench",
    description = {
      "Benchmarks Byssus against baselines such as Kafka, RocksDB, gRPC and Redis.",
      "",
      "Starts Kafka, 1 control-plane member, 1 server and 1 dispatcher as separate processes, with"
          + " both JIT compilers and large heaps. Then loads a million records with 16-byte keys"
          + " and incompressible 100-byte values.",
      "",
      "Each benchmark case runs several rounds. A round measures Byssus and each baseline in turn,"
          + " and gives the ratio of Byssus's result to the baseline's result. The report shows the"
          + " median, minimum and maximum ratio, and whether the median reaches the case's target."
          + " In the JSON output, 'subject' is Byssus's result and 'ceiling' is the baseline's"
          + " result.",
      "",
      "The benchmark needs about 4 GB of memory and an otherwise idle machine. It skips baselines"
          + " that are not installed, and removes all its files except the report. The exit code is"
          + " 1 if a case failed with an error, and otherwise 0, even if targets were missed.",
      "",
      "The server-memory case and the cases for change capture, signals, chains, webhooks and views"
          + " run only if selected with --case. The server-memory case monitors a server with 10"
          + " million records for 10 minutes. The replay case uses 5 million records, or 1 million"
          + " with --quick.",
      "",
      "The cases signals, sessions, sessions-latest, joins, windows and windows-latest compare"
          + " Byssus with Flink, which 'ops/install-test-programs flink' installs. Together they"
          + " take about 15 minutes. A lower --records limits how many events they use at a time.",
      "",
      "The cases idle-backup, new-replica and write-during-snapshot also run only if selected. The"
          + " last two share a cluster with 10 million records, each overwritten three times, and"
          + " need about 15 GB of disk.",
      "",
      "--case load selects the load-* cases, which run only if selected. They compare loading from"
          + " files with loading through the log, using 3 servers and by default 20 million"
          + " records. They need Linux and about 20 GB of disk.",
      "",
      "The cases get-large, get-beside-writes, get-http, put-idempotent and shards-* run only if"
          + " selected. The shards-* cases compare 1,024 shards with 16; shards-idle needs 12 GB of"
          + " memory.",
      "",
      "--case definitions selects the definitions-* cases, which run only if selected. They measure"
          + " the CPU use, threads and wake-up latency of up to 1,000 idle definitions, and"
          + " threads per replayer with six versus two replayers. They also measure how a hot key,"
          + " costly expression, rebuild or blocking plug-in delays a small signal. They need Linux"
          + " and MariaDB. A lower --records reduces the number of definitions proportionally.",
      "",
      "--case metrics measures the overhead of per-namespace metrics.",
      "--case tls selects tls-get, tls-get-direct and tls-put, which run only if selected. They"
          + " take about four minutes, and compare TLS plus an API token against plaintext."
    })
final class BenchCommand extends Subcommand {
  private static final int MOST_WARM_UPS = 1;
  private static final int ROUNDS = 5;
  private static final int QUICK_ROUNDS = 2;
  private static final int SECONDS = 2;
  private static final int QUICK_SECONDS = 1;
  private static final List<Double> QUICK_LOADS = List.of(0.25, 0.5, 0.9);
  private static final int GROWTH_MOST_WARM_UPS = 12;
  private static final int GROWTH_ROUNDS = 3;
  private static final int PRODUCTION_RECORDS = 500_000;
  private static final int QUICK_BACKLOG = 1_000_000;

  @Mixin private Output output;

  @Option(
      names = "--case",
      paramLabel = "NAME",
      description =
          "Measure only this case; may be repeated. The cases are: ${COMPLETION-CANDIDATES}",
      completionCandidates = CaseNames.class)
  private List<String> cases = new ArrayList<>();

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description =
          "The duration of each measurement in a round, in seconds: 1 to 600. The case"
              + " write-version measures twice as long, write-stream three times as long, and the"
              + " baseline of write-during-snapshot five times as long. For"
              + " server-memory, this option replaces the 10 minutes. Default: 2; with --quick: 1")
  private Integer seconds;

  @Option(
      names = "--records",
      paramLabel = "N",
      description =
          "The number of records that the key-value cases use: at least 1,000. Default: 1000000;"
              + " for server-memory, new-replica, write-during-snapshot and the capture-snapshot"
              + " cases: 10000000")
  private Integer records;

  @Option(
      names = "--endpoint",
      paramLabel = "HOST:PORT",
      converter = EndpointText.class,
      description =
          "The address of a dispatcher. The benchmark measures that dispatcher's cluster instead of"
              + " starting a temporary one. The cases cold-start, replay and server-memory, and"
              + " those for production, shards, large data, TLS, snapshots, change capture,"
              + " signals, chains, webhooks and views, still start their own processes.")
  private HostPort endpoint;

  @Option(
      names = "--quick",
      description =
          "Run the cases in four minutes, with fewer and shorter rounds. This is"
              + " too short for JIT warm-up on two cores, so Byssus and its Java baselines"
              + " appear slower than they are.")
  private boolean quick;

  @Option(
      names = "--growth",
      description =
          "Instead of running the cases, measure how the throughput and p99 latency of point reads"
              + " and streamed writes change as one parameter grows. There is one curve per"
              + " parameter: namespaces, shards, value-size and versions. With --growth, --case"
              + " selects a curve. Each value of the parameter (column X) is measured on a new"
              + " cluster, so a full run takes at least half an hour.")
  private boolean growth;

  @Option(
      names = "--report",
      paramLabel = "FILE",
      description = "The HTML report to write, with the table and plots. Default: ${DEFAULT-VALUE}",
      defaultValue = "byssus-bench.html")
  private Path report;

  @Option(
      names = "--production",
      description =
          "Select all production-* cases, which run only if selected. They compare Byssus (3"
              + " brokers, 3 servers, 3 replicas, default shard count) with 3-node clusters of"
              + " Cassandra, Kvrocks and etcd. They take about 35 minutes and 12 GB of memory, and"
              + " use 500000 records unless --records is given.")
  private boolean production;

  /** For the help. */
  static final class CaseNames extends ArrayList<String> {
    private static final long serialVersionUID = 1L;

    CaseNames() {
      super(Bench.cases());
    }
  }

  @Override
  public Integer call() throws Exception {
    if (production) {
      if (growth || endpoint != null) {
        throw usage("--production cannot be combined with --growth or --endpoint");
      }
      Bench.cases().stream().filter(name -> name.startsWith(Production.PREFIX)).forEach(cases::add);
    }
    if (growth) {
      if (endpoint != null) {
        throw usage("--growth starts its own clusters and cannot be combined with --endpoint");
      }
      Rounds rounds = quick ? quickRounds(1) : rounds(GROWTH_MOST_WARM_UPS, GROWTH_ROUNDS);
      return measure(checked(() -> bench(rounds).growthRun()), new GrowthReport());
    }
    Rounds rounds = quick ? quickRounds(0) : rounds(MOST_WARM_UPS, ROUNDS);
    return measure(checked(() -> bench(rounds).caseRun()), new CaseReport());
  }

  /** Measures, prints the results, writes the page, and returns the exit code. */
  private <R> int measure(Bench.Run<R> run, Report<R> results) throws Exception {
    // If the file is not writable, fail before the long run.
    Files.writeString(report, results.page());
    try {
      run.measure(result -> streams.report(results.add(result)));
    } finally {
      // The results are reported even if the clean-up failed.
      output.print(
          streams,
          results.json(),
          Function.identity(),
          results.table().text(),
          "nothing was measured");
      if (!output.json()) {
        results.notes().forEach(streams.out()::println);
      }
      Files.writeString(report, results.page());
      streams.report("the report is in " + report);
    }
    return results.failed() ? ExitCodes.FAILED : ExitCodes.OK;
  }

  private int checkedSeconds(int length) {
    if (length < 1 || length > 600) {
      throw usage("--seconds must be 1 to 600, got " + length);
    }
    return length;
  }

  private Bench bench(Rounds rounds) {
    BenchConfig config =
        new BenchConfig(
            ByssusMain.class.getName(),
            Path.of(System.getProperty("java.io.tmpdir")),
            cases,
            Optional.ofNullable(endpoint).map(HostPort::toString),
            rounds,
            records(),
            extent());
    return new Bench(config, streams::report);
  }

  private Rounds rounds(int mostWarmUps, int counted) {
    return new Rounds(mostWarmUps, counted, length(SECONDS));
  }

  private Rounds quickRounds(int mostWarmUps) {
    return new Rounds(mostWarmUps, QUICK_ROUNDS, length(QUICK_SECONDS), QUICK_LOADS);
  }

  private Duration length(int usualSeconds) {
    return Duration.ofSeconds(checkedSeconds(seconds != null ? seconds : usualSeconds));
  }

  private <T> T checked(Supplier<T> config) {
    try {
      return config.get();
    } catch (IllegalArgumentException e) {
      throw usage(e.getMessage());
    }
  }

  private int records() {
    return records != null ? records : production ? PRODUCTION_RECORDS : BenchConfig.USUAL_RECORDS;
  }

  private Extent extent() {
    Extent extent = Extent.USUAL;
    if (quick) {
      extent = extent.withBacklog(QUICK_BACKLOG);
    }
    if (records != null) {
      extent = extent.withRecords(records);
    }
    return seconds == null ? extent : extent.withWatched(Duration.ofSeconds(seconds));
  }
}
