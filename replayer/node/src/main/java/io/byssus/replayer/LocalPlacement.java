package io.byssus.replayer;

import io.byssus.proto.internal.v1.GenerationPlacement;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides which generations this replayer hosts. It offers those that it is eligible for, and the
 * control plane's leader chooses among the replayers that do. Thread-safe.
 */
final class LocalPlacement {
  private final Map<String, String> labels;
  private final Optional<String> reservedFor;
  private List<Integer> eligible = List.of();
  private Map<Integer, Hosting> placed = Map.of();

  /** The applications with local state, until the first generations are known. */
  private List<String> withState;

  /** {@code reservedFor} is the key of the label that a definition must select. */
  LocalPlacement(Map<String, String> labels, Optional<String> reservedFor, List<String> withState) {
    this.withState = withState;
    this.labels = labels;
    this.reservedFor = reservedFor;
  }

  /** Whether only definitions that select this replayer run here. */
  boolean isReserved() {
    return reservedFor.isPresent();
  }

  private boolean isEligible(ReadGeneration generation) {
    Map<String, String> selected = generation.settings().placement().labels();
    return labels.entrySet().containsAll(selected.entrySet())
        && reservedFor.map(selected::containsKey).orElse(true);
  }

  /** The others run on every eligible replayer, and so does a removal. */
  private static boolean isPlacedByLeader(ReadGeneration generation) {
    return generation.family().isPresent() && !generation.settings().runsInConnect();
  }

  /** Takes all generations. */
  synchronized void follow(List<ReadGeneration> generations) {
    eligible =
        generations.stream()
            .filter(one -> isPlacedByLeader(one) && isEligible(one))
            .map(ReadGeneration::number)
            .toList();
    if (!withState.isEmpty()) {
      // The leader returns these generations to this replayer, which spares copying their state.
      placed = new HashMap<>();
      generations.stream()
          .filter(one -> withState.stream().anyMatch(one.generation()::isNamedIn))
          .forEach(one -> placed.put(one.number(), Hosting.SECONDARY));
    }
    withState = List.of();
  }

  synchronized Hosting hosting(ReadGeneration generation) {
    Hosting chosen = placed.getOrDefault(generation.number(), Hosting.NONE);
    if (!isEligible(generation)) {
      // If no replayer is eligible, the leader has all of them remove it.
      return generation.removing() && isPlacedByLeader(generation) ? chosen : Hosting.NONE;
    }
    boolean everywhere =
        !isPlacedByLeader(generation)
            || generation.removing()
            || generation.family().orElseThrow().needsEveryReplayer(generation.generation());
    return everywhere ? Hosting.PRIMARY : chosen;
  }

  synchronized void addTo(HeartbeatRequest.Builder heartbeat) {
    GenerationPlacement.Builder placement =
        heartbeat.addAllEligibleGenerations(eligible).getPlacementBuilder();
    placed.forEach(
        (number, hosting) -> {
          if (hosting == Hosting.PRIMARY) {
            placement.addPrimary(number);
          } else {
            placement.addSecondary(number);
          }
        });
  }

  /** Takes the leader's response, and returns whether the placement has changed. */
  synchronized boolean follow(HeartbeatResponse response) {
    if (!response.hasPlacement()) {
      return false;
    }
    Map<Integer, Hosting> before = placed;
    placed = new HashMap<>();
    response.getPlacement().getPrimaryList().forEach(one -> placed.put(one, Hosting.PRIMARY));
    response.getPlacement().getSecondaryList().forEach(one -> placed.put(one, Hosting.SECONDARY));
    return !placed.equals(before);
  }
}
