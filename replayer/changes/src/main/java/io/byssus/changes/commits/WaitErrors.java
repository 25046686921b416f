package io.byssus.changes.commits;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Permission;
import io.byssus.runtime.access.Caller;
import io.byssus.tables.flow.HeldException;
import java.util.Set;

/**
 * Words the failure of a wait for one caller. A wait needs only the permission to read its
 * namespace, so an error names other definitions only if the caller may describe them.
 */
final class WaitErrors {

  /** The messages of these errors can name the topics or generations of any definition. */
  private static final Set<ErrorCode> REVEALING =
      Set.of(ErrorCode.LOG_UNAVAILABLE, ErrorCode.DEFINITION_NOT_FOUND);

  private WaitErrors() {}

  /** The error of a wait that has timed out. */
  static ByssusException timedOut(Caller caller, String namespace, Obstacle obstacle) {
    return new ByssusException(
        ErrorCode.DEADLINE_PASSED,
        "%s does not include the commits yet: %s"
            .formatted(namespace, obstacle.describe(HeldException.visible(caller, namespace))));
  }

  /** The error of a wait whose round has failed. */
  static Throwable failed(Caller caller, String namespace, Throwable failure) {
    if (failure instanceof UnknownSourceException unknown) {
      return unknown.toError(namespace, HeldException.visible(caller, namespace));
    }
    if (failure instanceof HeldException held) {
      return held.toError(caller, namespace);
    }
    if (failure instanceof ByssusException known
        && REVEALING.contains(known.code())
        && !caller.may(Permission.MANAGE_CLUSTER)) {
      return new ByssusException(
          known.code(),
          "failed to wait for the commits; retry, or check 'byssus status'. The cause is"
              + " shown only with the permission 'manage cluster'");
    }
    return failure;
  }
}
