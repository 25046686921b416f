package io.byssus.bench.cases;

import io.byssus.bench.engine.BenchCase;
import io.byssus.bench.engine.BenchCase.Ceiling;
import io.byssus.bench.engine.Conduct;
import io.byssus.bench.engine.Contender;
import io.byssus.bench.engine.Target;
import io.byssus.bench.stage.Extent;
import io.byssus.bench.stage.Once;
import io.byssus.bench.stage.Stage;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * The cases of loads from files. They share three runs of {@link BulkLoadRun}: from files, through
 * the log, and from files with a tenth of the records. They run only if they are named.
 */
final class BulkLoads {
  private static final int DEFAULT_RECORDS = 20_000_000;
  private static final double MAX_PAUSE_SECONDS = 3;
  private static final Conduct ONCE = new Conduct(0, Integer.MAX_VALUE, 1, true);

  private BulkLoads() {}

  private record Run(Stage stage, int records, String via, Once<BulkLoadRun> result) {
    Contender figure(String name, ToDoubleFunction<BulkLoadRun> figure) {
      return new Contender(
          name,
          () -> {
            BulkLoadRun run = result.get(() -> BulkLoadRun.measure(stage, records, via));
            return length -> figure.applyAsDouble(run);
          });
    }
  }

  static List<BenchCase> on(Stage stage) {
    int held = stage.extent().held();
    int records = held == Extent.USUAL.held() ? DEFAULT_RECORDS : Math.max(10_000, held);
    Run files = new Run(stage, records, "files", new Once<>());
    Run log = new Run(stage, records, "log", new Once<>());
    Run tenth = new Run(stage, records / 10, "files", new Once<>());
    String load =
        String.format(Locale.ROOT, "an import --replace of %,d records on 3 replicas", records);
    return List.of(
        of(
            "cpu",
            "CPU time of all processes for " + load + ", until compaction has ended",
            "s",
            files.figure("from files", BulkLoadRun::cpuSeconds),
            log.figure("through the log", BulkLoadRun::cpuSeconds),
            0.33),
        of(
            "kafka",
            "growth of Kafka's log during " + load,
            "bytes",
            files.figure("from files", BulkLoadRun::kafkaBytes),
            log.figure("through the log", BulkLoadRun::kafkaBytes),
            0.01),
        of(
            "reads",
            "99th percentile of another namespace's reads beside " + load,
            "ms",
            files.figure("during a load from files", run -> run.during().readP99Millis()),
            files.figure("before the load", run -> run.before().readP99Millis()),
            2),
        of(
            "pause",
            "longest increment of another namespace beside " + load,
            "s",
            files.figure("during a load from files", run -> run.during().longestWriteSeconds()),
            new Contender("the limit", () -> length -> MAX_PAUSE_SECONDS),
            1),
        of(
            "loader-heap",
            "the loader's largest heap after a collection in " + load,
            "MiB",
            files.figure("from files", BulkLoadRun::loaderHeapMebibytes),
            tenth.figure("a tenth of the records", BulkLoadRun::loaderHeapMebibytes),
            1.3),
        of(
            "server-heap",
            "the servers' largest heap after a collection in " + load,
            "MiB",
            files.figure("from files", BulkLoadRun::serverHeapMebibytes),
            tenth.figure("a tenth of the records", BulkLoadRun::serverHeapMebibytes),
            1.3));
  }

  private static BenchCase of(
      String name, String measured, String unit, Contender subject, Contender base, double atMost) {
    return new BenchCase(
        "load-" + name,
        measured,
        unit,
        subject,
        List.of(new Ceiling(base, Target.atMost(atMost))),
        ONCE);
  }
}
