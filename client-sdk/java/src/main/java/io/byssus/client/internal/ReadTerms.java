package io.byssus.client.internal;

import io.byssus.client.Consistency;
import io.byssus.client.calls.CallTag;
import io.byssus.client.calls.Calls;

/**
 * How one read is made, with every default filled in.
 *
 * @param consistency how strong it is
 * @param session what it must have seen, and where it notes what it saw
 * @param tag what every attempt carries
 * @param deadline on the clock of {@link Calls}
 * @param namespaceId the only namespace that may be read; 0: any
 * @param results what it does with the age and the condition of a result
 */
public record ReadTerms(
    Consistency consistency,
    SessionPositions session,
    CallTag tag,
    long deadline,
    int namespaceId,
    ResultTerms results) {
  /** Whether there is anything that the read must have seen. */
  public boolean needsToken() {
    return (consistency.equals(Consistency.SESSION) || consistency.equals(Consistency.OF_NAMESPACE))
        && !session.isEmpty();
  }

  /** Whether the read must send a namespace id. */
  public boolean needsNamespace() {
    return namespaceId != 0 || needsToken();
  }

  public String requestId() {
    return tag.requestId();
  }

  public ReadTerms withDeadline(long newDeadline) {
    return new ReadTerms(consistency, session, tag, newDeadline, namespaceId, results);
  }
}
