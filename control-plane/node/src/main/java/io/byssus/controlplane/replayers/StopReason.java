package io.byssus.controlplane.replayers;

import io.byssus.controlplane.state.ReleasedKinds;
import io.byssus.proto.definitions.v1.GenerationStatus;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.proto.definitions.v1.PartStatus.State;
import io.byssus.proto.internal.v1.StoredDefinition;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Why no replayer runs a generation.
 *
 * @param detail the cause in words, with the next step
 */
record StopReason(Cause cause, String detail) {
  /** What a generation waits for. The name in lower case is the value of a metric's label. */
  enum Cause {
    REPLAYER,
    KAFKA_CONNECT,
    PARTITIONS,
    ERROR
  }

  static final StopReason FENCED =
      new StopReason(Cause.ERROR, "the cluster is fenced; see 'byssus status'");

  /**
   * If a generation has a part with one of these roles, that part decides whether the generation
   * runs.
   */
  private static final Set<Role> MAIN_ROLES = Set.of(Role.MAIN, Role.INPUT, Role.CAPTURE);

  /** Returns empty if a replayer runs the generation. */
  static Optional<StopReason> of(StoredDefinition definition, List<GenerationStatus> reports) {
    List<PartStatus> all =
        reports.stream()
            .flatMap(each -> each.getPartsList().stream())
            .filter(part -> part.getReason() != Reason.SLOT_ABANDONED)
            .toList();
    List<PartStatus> main = all.stream().filter(p -> MAIN_ROLES.contains(p.getRole())).toList();
    List<PartStatus> deciding = main.isEmpty() ? all : main;
    if (deciding.stream().anyMatch(StopReason::isWorking)) {
      return Optional.empty();
    }
    for (GenerationStatus report : reports) {
      for (PartStatus part : report.getPartsList()) {
        if (!part.getError().isEmpty() && deciding.contains(part)) {
          return Optional.of(failed(report.getNodeId(), part));
        }
      }
    }
    return Optional.of(waiting(definition, reports));
  }

  private static boolean isWorking(PartStatus part) {
    return part.getRunning()
        && part.getRole() != Role.NOTICE
        && part.getState() != State.STARTING
        && part.getState() != State.STANDBY;
  }

  private static StopReason failed(String nodeId, PartStatus part) {
    return new StopReason(
        part.getReason() == Reason.CONNECT_UNAVAILABLE ? Cause.KAFKA_CONNECT : Cause.ERROR,
        "%s on %s reports: %s".formatted(part.getPart(), nodeId, part.getError()));
  }

  private static StopReason waiting(StoredDefinition definition, List<GenerationStatus> reports) {
    if (reports.isEmpty()) {
      return new StopReason(
          Cause.REPLAYER,
          "it waits for a replayer that may run it; start one, or compare its placement with"
              + " 'byssus admin nodes'");
    }
    String next = "; check Kafka and the log of " + reports.get(0).getNodeId();
    return ReleasedKinds.properties(definition).getRunsInConnect()
        ? new StopReason(Cause.KAFKA_CONNECT, "it waits for Kafka Connect to start its task" + next)
        : new StopReason(
            Cause.PARTITIONS, "it waits for Kafka to assign its partitions to a replayer" + next);
  }
}
