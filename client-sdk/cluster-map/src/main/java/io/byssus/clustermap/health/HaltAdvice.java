package io.byssus.clustermap.health;

/** The next step for an operator whose replica has halted. */
public final class HaltAdvice {
  private static final String MANUAL = "see 'Halted replicas' in docs/operations/recover.md";

  /** In the halt reason of a damaged replica, precedes why the control plane leaves it alone. */
  public static final String NOT_REBUILT = "; it is not rebuilt because ";

  /** Follows {@link #NOT_REBUILT} if the rebuild does not fit on the disk. */
  public static final String NO_ROOM = "it is waiting for disk space: ";

  private HaltAdvice() {}

  /** Whether a halt reason, or the error of a read, names a damaged file. */
  public static boolean isDamage(String text) {
    return text.contains("FILE_DAMAGED: ");
  }

  /**
   * Returns the advice for a halt.
   *
   * @param haltReason as the server reports it: the reason's name, a colon and the details
   */
  public static String of(String haltReason) {
    return switch (haltReason.split(":", 2)[0]) {
      case "NEXT_OFFSET_GONE", "EPOCH_CONTRADICTED", "LOG_GAP", "RULES_MISSING" ->
          "the log has lost records: stop all writers, keep all data directories, and run 'byssus"
              + " admin recover-log'; "
              + MANUAL;
      case "LOG_NOT_OURS" ->
          "if the servers use the wrong Kafka cluster, correct kafka.bootstrap; if the log is lost,"
              + " keep all data directories and run 'byssus admin recover-log --log-is-gone'; "
              + MANUAL;
      case "NEEDS_SNAPSHOT" ->
          "the log no longer has the records that the replica needs: check that the server has the"
              + " control plane's 'store' settings and can read the store, then run 'byssus backup"
              + " verify'; the replica retries by itself";
      case "FILE_DAMAGED" ->
          ofDamage(haltReason) + "; see 'Damaged files' in docs/operations/recover.md";
      default -> MANUAL;
    };
  }

  private static String ofDamage(String haltReason) {
    if (haltReason.contains(NOT_REBUILT + NO_ROOM)) {
      return "free space on the server's disk; a purge frees nothing in a damaged replica, so if"
          + " necessary stop the server, move the replica's directory shards/N and any"
          + " shards/N.damaged to another disk, and start it again";
    }
    return haltReason.contains(NOT_REBUILT)
        ? "keep the replica's directory, and check the server's disk"
        : "the replica is rebuilt automatically; check the server's disk";
  }
}
