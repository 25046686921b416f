package io.byssus.bench;

import io.byssus.bench.cases.Catalog;
import io.byssus.bench.cases.WarmUp;
import io.byssus.bench.engine.BenchCase;
import io.byssus.bench.engine.CaseResult;
import io.byssus.bench.engine.CaseRun;
import io.byssus.bench.engine.Rounds;
import io.byssus.bench.growth.GrowthCurve;
import io.byssus.bench.growth.GrowthLine;
import io.byssus.bench.growth.GrowthRun;
import io.byssus.bench.load.Records;
import io.byssus.bench.stage.Extent;
import io.byssus.bench.stage.OwnClusters;
import io.byssus.bench.stage.Stage;
import io.byssus.bench.stage.StagePlan;
import io.byssus.cluster.ExitCleanUp;
import io.byssus.cluster.ThrowAwayFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs the benchmark cases or the growth curves, with their files in a temporary directory. */
public final class Bench {
  private static final int VALUE_BYTES = 100;

  /** How long the warm-up of all is, in turns for each round that is counted. */
  private static final long WARM_UP_TURNS = 12;

  private static final Duration LONGEST_WARM_UP = Duration.ofMinutes(2);

  private final BenchConfig config;
  private final Consumer<String> progress;

  /**
   * A run that has not started yet.
   *
   * @param <R> one result
   */
  @FunctionalInterface
  public interface Run<R> {
    /**
     * Measures, and passes on each result as soon as it is complete, even a failed one. All
     * processes have ended and all files are removed when this returns or the JVM shuts down.
     */
    void measure(Consumer<R> results) throws Exception;
  }

  /** Creates a runner that reports each step to {@code progress}, in one line. */
  public Bench(BenchConfig config, Consumer<String> progress) {
    this.config = config;
    this.progress = progress;
  }

  /** The names of all cases, in the order in which they run. */
  public static List<String> cases() {
    StagePlan nothing =
        new StagePlan("", Path.of(""), Optional.empty(), new Records(1, VALUE_BYTES), Extent.USUAL);
    return Catalog.on(new Stage(nothing, line -> {}), Duration.ZERO).stream()
        .map(BenchCase::name)
        .toList();
  }

  /**
   * A run of the selected cases.
   *
   * @throws IllegalArgumentException if a selected name is not a case or a group of cases
   */
  public Run<CaseResult> caseRun() {
    checkNames("case", Stream.concat(cases().stream(), Catalog.GROUPS.stream()).toList());
    return this::measureCases;
  }

  /**
   * A run of the selected curves. A result consists of the lines of one curve.
   *
   * @throws IllegalArgumentException if a selected name is not a curve
   */
  public Run<List<GrowthLine>> growthRun() {
    checkNames("curve", GrowthCurve.labels());
    return this::measureCurves;
  }

  private void checkNames(String kind, List<String> known) {
    for (String name : config.names()) {
      if (!known.contains(name)) {
        throw new IllegalArgumentException(
            "there is no %s '%s'; choose from: %s".formatted(kind, name, String.join(", ", known)));
      }
    }
  }

  private void measureCases(Consumer<CaseResult> rows) throws Exception {
    try (ThrowAwayFolder folder = newFolder()) {
      StagePlan plan =
          new StagePlan(
              config.main(),
              folder.path(),
              config.endpoint(),
              new Records(config.records(), VALUE_BYTES),
              config.extent());
      try (Stage stage = new Stage(plan, progress, loaded -> WarmUp.run(loaded, warmUp()));
          ExitCleanUp untilDone = new ExitCleanUp(stage, folder)) {
        for (BenchCase benchCase : Catalog.on(stage, config.rounds().length())) {
          if (isAskedFor(benchCase)) {
            Rounds rounds = benchCase.conduct().of(config.rounds());
            new CaseRun(rounds, progress).run(benchCase).forEach(rows);
          }
        }
      }
    }
  }

  private void measureCurves(Consumer<List<GrowthLine>> lines) throws Exception {
    List<GrowthCurve> curves =
        Stream.of(GrowthCurve.values())
            .filter(curve -> config.names().isEmpty() || config.names().contains(curve.label()))
            .toList();
    try (ThrowAwayFolder folder = newFolder();
        OwnClusters clusters = new OwnClusters(config.main(), folder.path());
        ExitCleanUp untilDone = new ExitCleanUp(clusters, folder)) {
      new GrowthRun(clusters, config.rounds(), config.records(), progress).run(curves, lines);
    }
  }

  private ThrowAwayFolder newFolder() throws IOException {
    return ThrowAwayFolder.create(config.temporary(), "byssus-bench-");
  }

  /** Two minutes with the usual rounds: about what a JVM's compilers need. */
  private Duration warmUp() {
    Duration length =
        config.rounds().length().multipliedBy(WARM_UP_TURNS * config.rounds().counted());
    return length.compareTo(LONGEST_WARM_UP) < 0 ? length : LONGEST_WARM_UP;
  }

  private boolean isAskedFor(BenchCase benchCase) {
    return config.names().isEmpty()
        ? !benchCase.conduct().onlyWhereNamed()
        : config.names().contains(benchCase.name())
            || Catalog.GROUPS.stream()
                .filter(config.names()::contains)
                .anyMatch(group -> benchCase.name().startsWith(group + "-"));
  }
}
