package io.byssus.cli.core;

import io.byssus.model.ErrorCode;
import java.util.LinkedHashMap;
import java.util.Map;

/** What the exit codes of the command mean; scripts rely on them. */
public final class ExitCodes {
  /** Done. */
  public static final int OK = 0;

  /** A fault, or a check of the demo that failed. */
  public static final int FAILED = 1;

  /**
   * The command line or the configuration is wrong, or the cluster refuses the request as wrong.
   */
  public static final int USAGE = 2;

  /** The record, namespace, definition or node does not exist. */
  public static final int NOT_FOUND = 3;

  /** Nobody answers, or the cluster cannot do it now; no record was written. Try again. */
  public static final int UNAVAILABLE = 4;

  /** Whether the write happened is not known. */
  static final int INDETERMINATE = 5;

  /** It stands against what is there: the thing exists already, or is not in the state for it. */
  public static final int CONFLICT = 6;

  /** A write took no effect: its condition did not hold, or its increment could not be done. */
  public static final int CONDITION_FAILED = 7;

  /** A verification found what differs, and it still does. */
  public static final int DIFFERENT = 8;

  /** The cluster does not accept the credentials, or they lack a permission. */
  public static final int DENIED = 9;

  private ExitCodes() {}

  /** As {@code byssus --help} shows them. */
  public static Map<String, String> help() {
    Map<String, String> help = new LinkedHashMap<>();
    help.put("0", "Done");
    help.put("1", "Failed: an error occurred, or a demo check failed");
    help.put("2", "Invalid usage, configuration or request");
    help.put("3", "Not found: the record, namespace, definition or node");
    help.put("4", "Unavailable: no response, or temporarily refused; no record was written");
    help.put("5", "Indeterminate: the write may or may not have been applied");
    help.put("6", "Conflict: already exists, or is in the wrong state");
    help.put("7", "Condition failed: nothing was written");
    help.put("8", "Different: a verification or audit found differences");
    help.put("9", "Denied: the credentials were rejected, or a permission is missing");
    return help;
  }

  /** The exit code for an error of the cluster. */
  public static int of(ErrorCode code) {
    return switch (code) {
      case INVALID_REQUEST -> USAGE;
      case NAMESPACE_NOT_FOUND, NOT_FOUND_IN_CLUSTER, DEFINITION_NOT_FOUND -> NOT_FOUND;
      case LOG_UNAVAILABLE,
          WRITE_EXPIRED,
          NO_REPLICA,
          REPLICA_BEHIND,
          REPLICA_HALTED,
          SHARD_NOT_HERE,
          SHARD_LAGGING,
          NOT_LEADER,
          CONTROL_PLANE_UNAVAILABLE,
          CLUSTER_NOT_READY,
          OVERLOADED,
          SHUTTING_DOWN,
          RESULT_TOO_OLD,
          DEADLINE_PASSED ->
          UNAVAILABLE;
      case INDETERMINATE -> INDETERMINATE;
      case NAMESPACE_EXISTS,
          NAMESPACE_CHANGED,
          CLUSTER_EXISTS,
          NODE_ID_IN_USE,
          WRONG_CLUSTER,
          LOG_REFUSED,
          SESSION_LOST,
          FORMAT_NOT_RAISED,
          DEFINITION_IN_USE,
          GENERATION_NOT_KEPT,
          DEFINITION_FROZEN,
          CHANGES_NOT_RETAINED,
          CHANGES_LOST,
          RESULT_HELD,
          NAMESPACE_READ_ONLY ->
          CONFLICT;
      case UNAUTHENTICATED, PERMISSION_DENIED -> DENIED;
      case INTERNAL_FAULT, NOT_SUPPORTED, NO_STORE, STORE_UNAVAILABLE, BACKUP_DAMAGED -> FAILED;
    };
  }
}
