package io.byssus.server;

import io.byssus.clustermap.health.HaltAdvice;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.wal.HaltReason;
import java.util.Optional;

/** Whether and why a {@link Replica} has stopped following its log. Thread-safe. */
final class ReplicaHalt {
  private volatile String halted;
  private volatile String refused;
  private volatile String withheld = "";
  private volatile HaltReason reason;
  private volatile Runnable onDamage = () -> {};

  /**
   * Records a halt, and returns whether it counts. Damage is final. It does not replace a reason
   * that concerns the log, because the replica may then hold the only copy of some writes.
   */
  synchronized boolean set(HaltReason next, String message) {
    boolean damage = next == HaltReason.FILE_DAMAGED;
    if (isDamage() || (damage && reason != null && reason != HaltReason.STORAGE_FAILED)) {
      return false;
    }
    halted = next + ": " + message;
    reason = next;
    if (damage) {
      onDamage.run();
    }
    return true;
  }

  void onDamage(Runnable action) {
    onDamage = action;
  }

  /** The replica waits while Kafka is another cluster than its log's. */
  void logRefused(String why) {
    refused = why;
  }

  void logAccepted() {
    refused = null;
  }

  /** Adds to the reason of a damaged replica why the control plane does not rebuild it. */
  void noteWithheld(Optional<String> why) {
    withheld = why.map(HaltAdvice.NOT_REBUILT::concat).orElse("");
  }

  /** Whether the replica cannot continue without being opened again. */
  boolean isFinal() {
    return halted != null;
  }

  boolean isDamage() {
    return reason == HaltReason.FILE_DAMAGED;
  }

  /** The reason's name, a colon and the details; empty if the replica follows its log. */
  Optional<String> reason() {
    String now = halted;
    if (now != null) {
      return Optional.of(isDamage() ? now + withheld : now);
    }
    now = refused;
    return now == null ? Optional.empty() : Optional.of(HaltReason.LOG_NOT_OURS + ": " + now);
  }

  /** The error for readers, once the halt {@link #isFinal}. */
  ByssusException error(int shard) {
    return new ByssusException(
        ErrorCode.REPLICA_HALTED,
        "the replica of shard " + shard + " has halted: " + reason().orElseThrow());
  }
}
