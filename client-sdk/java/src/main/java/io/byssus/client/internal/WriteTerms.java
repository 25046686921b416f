package io.byssus.client.internal;

import io.byssus.client.calls.CallTag;
import io.byssus.client.calls.Calls;
import io.byssus.proto.kv.v1.Acknowledgement;

/**
 * How one write is made, with every default filled in.
 *
 * @param acknowledgement when it is answered
 * @param session where its position is noted
 * @param tag what every attempt carries
 * @param deadline on the clock of {@link Calls}
 */
public record WriteTerms(
    Acknowledgement acknowledgement, SessionPositions session, CallTag tag, long deadline) {
  public String requestId() {
    return tag.requestId();
  }
}
