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
   * @param digest of its body, followed by a digest of the URL that accepted it
   */
  public record Delivered(long sequence, ByteString digest) {}

  /** The ledger's entry after this delivery to a URL. */
  public Delivered delivered(String url) {
    return new Delivered(sequence, bodyDigest().concat(urlDigest(url)));
  }

  /**
   * Whether a conditional delivery is unnecessary, given the ledger's entry for its key.
   *
   * @param replay whether the receiver keeps a copy, so that only entries for its URL count
   */
  public boolean isCoveredBy(Optional<Delivered> last, String url, boolean replay) {
    if (last.isEmpty()) {
      return condition == Condition.IF_DIFFERENT && change.deleted();
    }
    ByteString digest = last.get().digest();
    return (!replay || digest.endsWith(urlDigest(url)))
        && (last.get().sequence() >= sequence || digest.startsWith(bodyDigest()));
  }

  private ByteString bodyDigest() {
    return digest(change.body(), 16);
  }

  private static ByteString urlDigest(String url) {
    return digest(ByteString.copyFromUtf8(url), 8);
  }

  private static ByteString digest(ByteString bytes, int length) {
    return ByteString.copyFrom(
        Hashing.sha256().hashBytes(bytes.toByteArray()).asBytes(), 0, length);
  }
}
