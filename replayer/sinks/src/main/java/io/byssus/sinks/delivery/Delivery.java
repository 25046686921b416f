package io.byssus.sinks.delivery;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import java.util.Optional;

/**
 * A change that is to be sent.
 *
 * @param generation whose output has the change
 * @param sequence increases with each change of a key, also across generations
 */
public record Delivery(int generation, long sequence, Change change, Condition condition) {
  /** When a delivery is sent. */
  public enum Condition {
    ALWAYS,
    /** The row changed during a handover, so the previous generation may have sent it. */
    UNLESS_DELIVERED,
    /** As {@link #UNLESS_DELIVERED}, but a row that was never sent needs no deletion. */
    IF_DIFFERENT
  }

  /**
   * The ledger's entry for the last change of a key that the receiver accepted.
   *
   * @param digest of its body
   */
  public record Delivered(long sequence, ByteString digest) {}

  /** The ledger's entry after this delivery. */
  public Delivered delivered() {
    byte[] digest = Hashing.sha256().hashBytes(change.body().toByteArray()).asBytes();
    return new Delivered(sequence, ByteString.copyFrom(digest, 0, 16));
  }

  /** Whether a conditional delivery is unnecessary, given the ledger's entry for its key. */
  public boolean isCoveredBy(Optional<Delivered> last) {
    return last.map(it -> it.sequence() >= sequence || it.digest().equals(delivered().digest()))
        .orElseGet(() -> condition == Condition.IF_DIFFERENT && change.deleted());
  }
}
