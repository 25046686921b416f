package io.byssus.controlplane.pools;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Pools;
import io.byssus.controlplane.leader.Leadership;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.OperationKind;
import io.byssus.controlplane.state.StoreOperations;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationState;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides when all shards are compared, from the operations that are kept, and has the metrics. */
public final class ComparisonSchedule {
  /** A new leader waits this long, because replicas are busy catching up after a restart. */
  private static final Duration MAX_INITIAL_DELAY = Duration.ofHours(1);

  private final Duration every;

  /** A schedule with a period; zero turns it off. */
  public ComparisonSchedule(Duration every) {
    this.every = every;
  }

  /**
   * Whether a comparison is to begin, for a member that has been the leader for {@code leading}.
   */
  boolean isDue(ControlPlaneState state, Duration leading, long nowMs) {
    return applies(state)
        && (leading.compareTo(every) >= 0 || leading.compareTo(MAX_INITIAL_DELAY) >= 0)
        && StoreOperations.recovery(state).isEmpty()
        && comparisons(state)
            .findFirst()
            .map(last -> last.getEndedMs() != 0 && nowMs - last.getStartedMs() >= every.toMillis())
            .orElse(true);
  }

  private boolean applies(ControlPlaneState state) {
    ClusterImage image = state.image();
    return !every.isZero()
        && !image.shards().isEmpty()
        && (image.replicasWanted() > 1 || Pools.standby(image).isPresent());
  }

  /** The comparisons of all shards, newest first. */
  private static Stream<Operation> comparisons(ControlPlaneState state) {
    return state.operations().newestFirst().stream()
        .filter(
            each ->
                OperationKind.of(each) == OperationKind.COMPARE && each.getArgumentsCount() == 0);
  }

  private static Optional<Operation> lastFinished(ControlPlaneState state) {
    return comparisons(state)
        .filter(each -> each.getEndedMs() != 0 && each.getState() != OperationState.CANCELLED)
        .findFirst();
  }

  /** Registers the metrics. */
  public void register(Leadership leadership, MeterRegistry registry) {
    leadership.gauge(
        registry,
        "byssus.compare.mismatched.shards",
        "Shards whose replicas differed in a comparison; NaN unless this member is the leader",
        (term, state) ->
            state.image().shards().stream().filter(ShardAssignment::hasMismatch).count());
    leadership.gauge(
        registry,
        "byssus.compare.incomplete.shards",
        "Shards with a replica that the last cluster-wide comparison missed; NaN if scheduled"
            + " comparisons are off",
        (term, state) ->
            !applies(state)
                ? Double.NaN
                : lastFinished(state)
                    .map(last -> last.getProgress().getTotal() - last.getProgress().getDone())
                    .orElse(0L)
                    .doubleValue());
    leadership.gauge(
        registry,
        "byssus.compare.age.seconds",
        "Time since the replicas of all shards were last compared; until the first comparison"
            + " finishes, time since it began; NaN if none has begun or scheduled comparisons are"
            + " off",
        (term, state) ->
            lastFinished(state)
                .map(Operation::getEndedMs)
                .or(() -> comparisons(state).map(Operation::getStartedMs).min(Long::compare))
                .filter(since -> applies(state))
                .map(since -> (term.millis() - since) / 1_000.0)
                .orElse(Double.NaN));
  }
}
