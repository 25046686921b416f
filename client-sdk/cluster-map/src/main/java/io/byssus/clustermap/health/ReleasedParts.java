package io.byssus.clustermap.health;

import io.byssus.proto.definitions.v1.GenerationStatus;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.proto.definitions.v1.PartStatus.State;
import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * Derives the typed fields of parts that a node of cluster format 4 or earlier reports. It is the
 * only class that reads meaning from their names and texts, which are those of these releases.
 */
public final class ReleasedParts {
  private static final Pattern BUILD_STEP =
      Pattern.compile("(waiting for generation |built and catching up).*");

  private ReleasedParts() {}

  /** Returns the status of a definition of this kind with a role and a state in every part. */
  public static GenerationStatus typed(String kind, GenerationStatus status) {
    if (status.getPartsList().stream().noneMatch(part -> part.getRoleValue() == 0)) {
      return status;
    }
    GenerationStatus.Builder typed = status.toBuilder();
    for (PartStatus.Builder part : typed.getPartsBuilderList()) {
      if (part.getRoleValue() == 0) {
        part.setRole(status.getNodeId().isEmpty() ? Role.NOTICE : role(kind, part));
        part.setReason(reason(part));
        if (part.getProgress().contains("ready to take over") && part.getRunning()) {
          part.setState(State.STANDBY);
        }
        PartStates.complete(part);
      }
    }
    return typed.build();
  }

  private static Role role(String kind, PartStatus.Builder part) {
    String name = part.getPart();
    return switch (name) {
      case "capture" -> Role.CAPTURE;
      case "documents", "events" -> Role.INPUT;
      case "connector", "queue", "schedule" -> Role.MAIN;
      case "offsets", "dead letters", "previous generation", "abandoned slot" -> Role.NOTICE;
      default -> {
        if (name.startsWith("webhook ") || name.endsWith(" more parts")) {
          yield Role.SHARE;
        } else if (!name.contains(".") || namesNoTable(part)) {
          yield Role.AUXILIARY;
        }
        yield kind.equals("ChangeSource") ? Role.CAPTURED_TABLE : Role.TABLE;
      }
    };
  }

  /** A sink also names parts after an unmatched pattern, and after a table's unusable name. */
  private static boolean namesNoTable(PartStatus.Builder part) {
    return (part.getProgress() + part.getWarningsList())
            .contains("no table that matches " + part.getPart())
        || (!part.getError().isEmpty() && part.getPart().endsWith(" name"));
  }

  private static Reason reason(PartStatus.Builder part) {
    String error = part.getError();
    if (error.endsWith("not started yet")) {
      return Reason.NOT_STARTED;
    } else if (error.startsWith("Kafka Connect ")) {
      return Reason.CONNECT_UNAVAILABLE;
    } else if (part.getRole() == Role.CAPTURED_TABLE) {
      return ofCapturedTable(part);
    }
    return switch (part.getPart()) {
      case "take-over" -> Reason.TAKE_OVER_REQUIRED;
      case "abandoned slot" -> Reason.SLOT_ABANDONED;
      case "definition" ->
          error.contains("replication slot") ? Reason.SLOT_NOT_DROPPED : Reason.GENERATION_FAILED;
      case "stopped" -> Reason.NOT_RUNNING;
      case "alerts" -> Reason.LIMIT_EXCEEDED;
      case "names" ->
          Arrays.stream(error.split("; ", -1)).allMatch(BUILD_STEP.asMatchPredicate())
              ? Reason.AWAITING_INPUT
              : Reason.NAME_CONFLICT;
      default -> error.isEmpty() ? ofProgress(part) : Reason.REASON_UNSPECIFIED;
    };
  }

  private static Reason ofCapturedTable(PartStatus.Builder part) {
    if (part.getError().contains("it is withheld")) {
      return Reason.TABLE_WITHHELD;
    } else if (part.getWarningsCount() > 0) {
      return Reason.TABLE_SUSPECT;
    }
    return part.getError().isEmpty() ? Reason.REASON_UNSPECIFIED : Reason.TABLE_NOT_CAPTURED;
  }

  private static Reason ofProgress(PartStatus.Builder part) {
    String progress = part.getProgress();
    if (progress.equals("starting") && part.getRecords() == 0) {
      return Reason.NOT_STARTED;
    } else if (progress.startsWith("paused; ")) {
      return Reason.QUEUE_PAUSED;
    }
    return progress.startsWith("blocked; ") ? Reason.QUEUE_BLOCKED : Reason.REASON_UNSPECIFIED;
  }
}
