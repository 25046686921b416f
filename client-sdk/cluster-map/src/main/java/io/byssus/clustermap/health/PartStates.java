package io.byssus.clustermap.health;

import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.proto.definitions.v1.PartStatus.State;

/** Creates the status of parts, and fills in the typed fields that follow from the others. */
public final class PartStates {
  private PartStates() {}

  /** A part that runs. */
  public static PartStatus.Builder running(String name, Role role) {
    return PartStatus.newBuilder().setPart(name).setRole(role).setRunning(true);
  }

  /** A part that an error keeps from running. */
  public static PartStatus.Builder failing(String name, Role role, Reason reason, String error) {
    return PartStatus.newBuilder().setPart(name).setRole(role).setReason(reason).setError(error);
  }

  /** Sets the state, the reason of an error and the skipped changes, unless the part has them. */
  public static void complete(PartStatus.Builder part) {
    boolean hasError = !part.getError().isEmpty();
    if (hasError && part.getReason() == Reason.REASON_UNSPECIFIED) {
      part.setReason(part.getRefused() ? Reason.INVALID_DEFINITION : Reason.TASK_FAILED);
    }
    if (part.getState() == State.STATE_UNSPECIFIED) {
      part.setState(state(part, hasError));
    }
    if (part.getSkippedChangesCount() == 0) {
      part.addAllSkippedChanges(
          part.getWarningsList().stream().filter(SkippedChanges::isWarning).toList());
    }
  }

  private static State state(PartStatus.Builder part, boolean hasError) {
    return switch (part.getReason()) {
      case NOT_STARTED -> State.STARTING;
      case AWAITING_INPUT -> State.WAITING;
      case QUEUE_PAUSED, DEFINITION_PAUSED -> State.PAUSED;
      case TABLE_NOT_CAPTURED, SLOT_ABANDONED, QUEUE_BLOCKED -> State.DEGRADED;
      default -> {
        if (part.getRunning()) {
          yield hasError ? State.DEGRADED : State.RUNNING;
        }
        yield hasError ? State.FAILING : State.STARTING;
      }
    };
  }
}
