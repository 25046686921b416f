package io.byssus.changes.source;

import io.byssus.client.definitions.GenerationDescription;
import io.byssus.clustermap.health.PartStates;
import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.engine.OffsetBackup;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.runtime.ServiceLoop;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.flow.SourceCatchUp;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Keeps a rebuilt source from serving until its predecessor has captured all changes before its
 * first snapshot, or a warning about them is stored. It also takes over the predecessor's warnings
 * about skipped changes. Owns one thread, which ends when the generation serves.
 */
final class PredecessorCheck implements AutoCloseable {
  private static final Clock CLOCK = Clock.systemUTC();
  private static final Duration STEP = Duration.ofMillis(200);
  private static final Duration STOPPED_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(3);

  @SuppressWarnings("InlineFormatString")
  private static final String REASON =
      "generation %d was stopped or behind when it was replaced, so subscribers and Iceberg tables"
          + " of changes may get only the resulting rows, as part of a snapshot";

  private final RunnableGeneration generation;
  private final ReplayerContext context;
  private final BooleanSupplier loaded;
  private final OffsetBackup store;
  private final ServiceLoop loop;
  private volatile boolean building;
  private volatile boolean passed;
  private volatile String progress = "";

  /**
   * Starts the check.
   *
   * @param loaded whether capture runs in this process and has completed its first snapshot
   */
  PredecessorCheck(
      RunnableGeneration generation,
      ChangeTopics names,
      BooleanSupplier loaded,
      ReplayerContext context) {
    this.generation = generation;
    this.context = context;
    this.loaded = loaded;
    String application = names.prefix().substring(0, names.prefix().length() - 1);
    store = new OffsetBackup(context.kafka(), context.clusterName(), application);
    building = generation.state() == GenerationState.BUILDING;
    loop = ServiceLoop.named(application + "-predecessor").build(this::run);
    loop.start();
  }

  void follow(GenerationState state) {
    building = state == GenerationState.BUILDING;
  }

  boolean isBuilding() {
    return building;
  }

  /** Whether the generation may serve. */
  boolean hasPassed() {
    return passed || !building;
  }

  /** Empty unless the check waits, fails or has warnings. */
  Optional<PartStatus> part() {
    List<String> warnings = store.warnings();
    String error = hasPassed() ? "" : loop.lastError();
    return Optional.of(
            PartStates.running("previous generation", Role.NOTICE)
                .setRunning(error.isEmpty())
                .setError(error)
                .setProgress(progress)
                .addAllWarnings(warnings)
                .build())
        .filter(any -> !warnings.isEmpty() || !error.isEmpty() || !progress.isEmpty());
  }

  private void run() {
    passed |= building && predecessor().isEmpty();
    while (!hasPassed() && loop.pause(STEP)) {
      if (loaded.getAsBoolean()) {
        passed = predecessor().map(this::await).orElse(true);
      }
    }
    if (loop.isOpen()) {
      store.loadWarnings();
      loop.stop();
    }
  }

  /** A frozen one has lost its topics, and no consumer continues from it. */
  private Optional<GenerationDescription> predecessor() {
    return context
        .client()
        .definitions()
        .get(generation.definition().kind(), generation.definition().name())
        .serving()
        .filter(serving -> !serving.frozen() && serving.number() != generation.number());
  }

  /** Returns false if the check was closed meanwhile. */
  private boolean await(GenerationDescription old) {
    old.parts().stream()
        .flatMap(part -> part.warnings().stream())
        .distinct()
        .flatMap(warning -> SkippedChanges.parse(warning).stream())
        .forEach(store::addWarning);
    long startMs = CLOCK.millis();
    var source =
        TableGeneration.fetch(context.controlPlane(), generation.definition(), old.number());
    progress = "waiting for generation %d to read the database's log".formatted(old.number());
    try (var wait = new SourceCatchUp(source, Set.of(), context)) {
      long activeMs = startMs;
      while (!wait.step()) {
        long nowMs = CLOCK.millis();
        activeMs = wait.isStopped() ? activeMs : nowMs;
        if (nowMs - activeMs >= STOPPED_TIMEOUT.toMillis()
            || nowMs - startMs >= CATCH_UP_TIMEOUT.toMillis()) {
          long fromMs = Math.min(wait.completeUntilMs(), startMs);
          store.addWarning(new SkippedChanges(fromMs, startMs, REASON.formatted(old.number())));
          break;
        }
        if (!loop.pause(STEP)) {
          return false;
        }
      }
      return true;
    } finally {
      progress = "";
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
