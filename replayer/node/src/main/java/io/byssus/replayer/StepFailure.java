package io.byssus.replayer;

import io.byssus.clustermap.health.DefinitionHealth;
import io.byssus.clustermap.health.PartStates;
import io.byssus.definitions.family.PartFailureException;
import io.byssus.definitions.family.TakeOverRequiredException;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.proto.definitions.v1.PartStatus.Role;

/** Why a generation does not run on this replayer, or its status is unknown. */
record StepFailure(Reason reason, String error) {
  static final StepFailure FENCED =
      new StepFailure(
          Reason.FENCED,
          "nothing runs, because another cluster owns this cluster's outside objects; see 'byssus"
              + " status'");

  static StepFailure of(Throwable failure) {
    if (failure instanceof TakeOverRequiredException) {
      return new StepFailure(Reason.TAKE_OVER_REQUIRED, failure.getMessage());
    }
    return failure instanceof PartFailureException known
        ? new StepFailure(known.reason(), known.getMessage())
        : new StepFailure(Reason.GENERATION_FAILED, failure.toString());
  }

  boolean awaitsTakeOver() {
    return reason == Reason.TAKE_OVER_REQUIRED;
  }

  PartStatus.Builder part() {
    String name = awaitsTakeOver() ? DefinitionHealth.TAKE_OVER_PART : "definition";
    return PartStates.failing(name, Role.AUXILIARY, reason, error);
  }
}
