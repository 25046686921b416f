package io.byssus.bench.cases;

import io.byssus.bench.engine.BenchCase;
import io.byssus.bench.engine.BenchCase.Ceiling;
import io.byssus.bench.engine.Conduct;
import io.byssus.bench.engine.Contender;
import io.byssus.bench.engine.NotInstalledException;
import io.byssus.bench.engine.Running;
import io.byssus.bench.engine.Target;
import io.byssus.bench.stage.FirstSnapshotRun;
import io.byssus.bench.stage.FirstSnapshotRun.Figures;
import io.byssus.bench.stage.LargeSchemaRun;
import io.byssus.bench.stage.Once;
import io.byssus.bench.stage.Stage;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * First snapshots: what that of a large table costs an application, in cases that share one
 * snapshot, and how long a view waits for that of a large schema.
 */
final class CaptureSnapshots {
  private static final Conduct ONCE = new Conduct(0, Integer.MAX_VALUE, 1, true);
  private static final int BASELINE_TURNS = 10;
  private static final String OTHER_RELEASE = "BYSSUS_BENCH_OTHER_RELEASE";
  private static final double MIB = 1 << 20;

  private final Stage stage;
  private final Once<Figures> figures = new Once<>();

  private CaptureSnapshots(Stage stage) {
    this.stage = stage;
  }

  static List<BenchCase> on(Stage stage) {
    var cases = new CaptureSnapshots(stage);
    String during =
        String.format(
            Locale.ROOT, " during the first snapshot of %,d MariaDB rows", stage.extent().held());
    return List.of(
        new BenchCase(
            "capture-snapshot",
            "p99 latency of %s reads and updates per second%s"
                .formatted(FirstSnapshotRun.REQUESTS_PER_SECOND, during),
            "ms",
            cases.contender("an application during a snapshot", Figures::p99During),
            List.of(
                new Ceiling(
                    cases.contender("the same application without capture", Figures::p99Without),
                    Target.atMost(2))),
            ONCE),
        new BenchCase(
            "capture-snapshot-delay",
            "longest time from an update until its change is readable in Kafka," + during,
            "ms",
            cases.contender("changes during a snapshot", Figures::maxDelay),
            List.of(new Ceiling(Captures.second(), Target.atMost(5))),
            ONCE),
        new BenchCase(
            "capture-snapshot-rate",
            "rows per second that become readable in Kafka" + during,
            "rows/s",
            cases.contender("a snapshot", Figures::rowsPerSecond),
            List.of(
                new Ceiling(
                    new Contender("another release", cases::otherRelease), Target.atLeast(0.7))),
            ONCE),
        new BenchCase(
            "large-schema",
            String.format(
                Locale.ROOT,
                "time from applying a source with %,d small MariaDB tables until its first view is"
                    + " readable",
                LargeSchemaRun.TABLES),
            "s",
            new Contender("the first view", () -> length -> LargeSchemaRun.measure(stage)),
            List.of(new Ceiling(new Contender("a minute", () -> length -> 60), Target.atMost(1))),
            ONCE));
  }

  private Running otherRelease() throws NotInstalledException {
    String release = System.getenv(OTHER_RELEASE);
    if (release == null || !Files.isDirectory(Path.of(release, "lib"))) {
      throw new NotInstalledException(
          "set "
              + OTHER_RELEASE
              + " to the directory of an unpacked distribution to measure this baseline");
    }
    String classPath = Path.of(release, "lib").toAbsolutePath() + File.separator + "*";
    return length -> measure(length, classPath).rowsPerSecond();
  }

  private Contender contender(String name, ToDoubleFunction<Figures> figure) {
    String classPath = System.getProperty("java.class.path");
    return new Contender(
        name, () -> length -> figure.applyAsDouble(figures.get(() -> measure(length, classPath))));
  }

  private Figures measure(Duration length, String classPath) throws Exception {
    Figures measured =
        FirstSnapshotRun.measure(
            stage, stage.extent().held(), length.multipliedBy(BASELINE_TURNS), classPath);
    stage.report(
        String.format(
            Locale.ROOT,
            "capture-snapshot: %,.0f rows/s; the replayer's heap peaked at %.0f MiB in the first"
                + " half and at %.0f MiB in the second",
            measured.rowsPerSecond(),
            measured.earlyHeap() / MIB,
            measured.lateHeap() / MIB));
    return measured;
  }
}
