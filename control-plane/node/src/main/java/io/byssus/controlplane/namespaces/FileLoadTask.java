package io.byssus.controlplane.namespaces;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Replacements;
import io.byssus.controlplane.leader.LeaderTask;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.FileLoadPlanner;
import io.byssus.controlplane.state.FileLoadRules;
import io.byssus.controlplane.state.ReplacePlanner;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.ReplaceCommand;
import io.byssus.proto.internal.v1.Replacement;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationProgress;
import io.byssus.snapshots.LoadStore;
import io.byssus.snapshots.ObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the open loads from files: measures their parts, reports their progress, and fails those
 * that cannot succeed. Only a loader's commit advances a load; see {@link FileLoadService}.
 */
public final class FileLoadTask implements LeaderTask {
  private static final Logger log = LoggerFactory.getLogger(FileLoadTask.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final long MIN_LISTING_INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();

  /** A large folder is listed less often: the pause is this many times the listing's duration. */
  private static final int LISTING_PAUSE_FACTOR = 20;

  private final LeaderTerm term;
  private final Optional<ObjectStore> store;
  private final Map<Integer, Load> loads = new ConcurrentHashMap<>();

  private static final class Load {
    final LoadProgress progress = new LoadProgress();

    /** The size of each shard's committed parts. */
    volatile Optional<Map<Integer, Long>> shardBytes = Optional.empty();

    long nextListingNanos;

    Load(long nanos) {
      nextListingNanos = nanos;
    }
  }

  /** Creates the task. The store stays open after the term. */
  public FileLoadTask(LeaderTerm term, Optional<ObjectStore> store) {
    this.term = term;
    this.store = store;
  }

  @Override
  public List<Loop> loops() {
    return store.isEmpty()
        ? List.of()
        : List.of(new Loop("file-loads", Duration.ZERO, INTERVAL, this::turn));
  }

  private void turn(ControlPlaneState state) {
    ClusterImage image = state.image();
    loads.keySet().removeIf(id -> image.namespace(id).filter(e -> !isOpen(e)).isPresent());
    for (NamespaceEntry staging : image.namespaces()) {
      if (isOpen(staging) && !failIfDue(staging, planner(image, staging))) {
        measure(image, staging);
      }
    }
  }

  private static boolean isOpen(NamespaceEntry entry) {
    return Replacements.isFromFiles(entry) && Replacements.isOpenLoad(entry);
  }

  FileLoadPlanner planner(ClusterImage image, NamespaceEntry staging) {
    return new FileLoadPlanner(image, staging, term.reports());
  }

  /** Fails a load that cannot succeed, and returns whether it did. */
  boolean failIfDue(NamespaceEntry staging, FileLoadPlanner planner) {
    Optional<String> failure = planner.failure(progressOf(staging).storedBytes());
    if (failure.isPresent()) {
      term.submit(
          ControlCommand.newBuilder()
              .setReplace(
                  ReplaceCommand.newBuilder()
                      .setStep(ReplaceCommand.Step.FAIL_FILES)
                      .setName(Replacements.name(staging))
                      .setNamespaceId(staging.getRules().getNamespaceId())
                      .setError(failure.get())));
      log.warn("A load has failed: staging={} {}", staging.getRules().getName(), failure.get());
    }
    return failure.isPresent();
  }

  /** A failure only delays the figures: uploads and builds report the store's faults themselves. */
  private void measure(ClusterImage image, NamespaceEntry staging) {
    Load load = load(staging);
    LoadStore objects = objects(image, staging);
    long start = term.nanos();
    try {
      if (Replacements.acceptsParts(staging) && start - load.nextListingNanos >= 0) {
        load.progress.stored(objects.list().values().stream().mapToLong(Long::longValue).sum());
        long pause = LISTING_PAUSE_FACTOR * (term.nanos() - start);
        load.nextListingNanos = term.nanos() + Math.max(MIN_LISTING_INTERVAL_NANOS, pause);
      } else if (!Replacements.acceptsParts(staging) && load.shardBytes.isEmpty()) {
        Map<Integer, Long> sizes = new HashMap<>();
        objects
            .manifest(staging.getReplacement().getFiles().getManifestSha256())
            .getPartsList()
            .forEach(part -> sizes.merge(part.getShard(), part.getSize(), Long::sum));
        load.shardBytes = Optional.of(sizes);
      }
    } catch (IOException e) {
      log.debug("Failed to measure a load: staging={}", staging.getRules().getName(), e);
    }
  }

  private Load load(NamespaceEntry staging) {
    return loads.computeIfAbsent(staging.getRules().getNamespaceId(), id -> new Load(term.nanos()));
  }

  LoadProgress progressOf(NamespaceEntry staging) {
    return load(staging).progress;
  }

  LoadStore objects(ClusterImage image, NamespaceEntry staging) {
    return new LoadStore(requireStore(), image.clusterId(), staging.getRules().getNamespaceId());
  }

  ObjectStore requireStore() {
    return store.orElseThrow(
        () ->
            new ByssusException(
                ErrorCode.NO_STORE,
                "a load from files needs an object store; load through the log, or set store.url on"
                    + " the control plane and on every server"));
  }

  @Override
  public Optional<OperationProgress> progress(ControlPlaneState state, Operation operation) {
    return FileLoadRules.staging(state.image(), operation)
        .flatMap(staging -> progress(state.image(), staging));
  }

  /** The progress of a load; empty if it has ended. */
  Optional<OperationProgress> progress(ClusterImage image, NamespaceEntry staging) {
    if (!isOpen(staging)) {
      return Optional.empty();
    }
    Load load = load(staging);
    if (Replacements.acceptsParts(staging)) {
      return Optional.of(load.progress.uploading());
    }
    if (staging.getReplacement().getRole() == Replacement.Role.SEALED) {
      return Optional.of(
          LoadProgress.switching(
              ReplacePlanner.obstacle(image, staging, term.reports(), term.millis())));
    }
    FileLoadPlanner planner = planner(image, staging);
    Optional<String> obstacle = planner.obstacle();
    return load.shardBytes
        .map(sizes -> planner.builtFraction(shard -> sizes.getOrDefault(shard, 0L)))
        .map(fraction -> load.progress.building(fraction, obstacle, term.nanos()))
        .or(() -> Optional.of(OperationProgress.newBuilder().setStep("build").build()));
  }
}
