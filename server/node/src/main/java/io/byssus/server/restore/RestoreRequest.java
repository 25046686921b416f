package io.byssus.server.restore;

import io.byssus.proto.operations.v1.Operation;
import java.time.Instant;
import java.util.Optional;

/**
 * The arguments of a {@code restore-namespace} operation, which the control plane has validated.
 *
 * @param operation the operation's id
 * @param namespace the name of the source namespace
 * @param into the name of the new namespace
 * @param at the time to restore, by the log's timestamps; empty for a backup
 * @param backup the number of this cluster's backup to restore; otherwise 0
 * @param url the backup to restore, if it belongs to a cluster from which this one was restored
 */
record RestoreRequest(
    long operation,
    String namespace,
    int namespaceId,
    String into,
    int intoId,
    Optional<Instant> at,
    long backup,
    Optional<String> url) {
  static final String KIND = "restore-namespace";

  static RestoreRequest of(Operation operation) {
    Optional<Instant> at =
        Optional.ofNullable(operation.getArgumentsMap().get("at_ms"))
            .map(millis -> Instant.ofEpochMilli(Long.parseLong(millis)));
    Optional<String> url = Optional.ofNullable(operation.getArgumentsMap().get("url"));
    return new RestoreRequest(
        operation.getId(),
        argument(operation, "namespace"),
        Integer.parseInt(argument(operation, "namespace_id")),
        argument(operation, "into"),
        Integer.parseInt(argument(operation, "into_id")),
        at,
        at.isPresent() || url.isPresent() ? 0 : Long.parseLong(argument(operation, "backup")),
        url);
  }

  private static String argument(Operation operation, String name) {
    if (!operation.containsArguments(name)) {
      throw new IllegalArgumentException("the operation has no argument '" + name + "'");
    }
    return operation.getArgumentsOrThrow(name);
  }

  /** Describes the restored state, for messages. */
  String source() {
    return at.map(time -> "as of " + time)
        .orElse("from backup " + url.orElse(Long.toString(backup)));
  }
}
