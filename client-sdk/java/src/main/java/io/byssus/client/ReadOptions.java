package io.byssus.client;

import io.byssus.client.calls.Durations;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * How one read differs from the client's defaults. What is empty is as the client was built.
 *
 * @param deadline how long the read may take in all, retries included; for a cursor: how long each
 *     wait for more records may take
 * @param consistency how strong it is
 * @param session what a {@link Consistency#SESSION} read must have seen, and where the read notes
 *     what it saw; empty: the client's own session
 * @param criticality when it is refused by a process that is overloaded
 * @param atVersion for the read of one record: the newest version that is not above this, an
 *     unsigned number of 1 and up; empty: the newest. Only versions that the namespace keeps are
 *     found. Other reads refuse it
 * @param namespaceId the id of the only namespace that may be read; 0: whichever has the name
 * @param maxResultAge see {@link #withMaxResultAge}
 * @param resultReport see {@link #withResultReport}
 */
public record ReadOptions(
    Optional<Duration> deadline,
    Optional<Consistency> consistency,
    Optional<Session> session,
    Optional<Criticality> criticality,
    OptionalLong atVersion,
    int namespaceId,
    Optional<Duration> maxResultAge,
    Optional<ResultReport> resultReport) {
  private static final ReadOptions DEFAULTS =
      new ReadOptions(
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          OptionalLong.empty(),
          0,
          Optional.empty(),
          Optional.empty());

  /** Checks that a deadline and a maximum age are positive. */
  public ReadOptions {
    Objects.requireNonNull(consistency);
    Objects.requireNonNull(session);
    Objects.requireNonNull(criticality);
    Objects.requireNonNull(atVersion);
    Objects.requireNonNull(resultReport);
    deadline.ifPresent(Durations::requirePositive);
    if (maxResultAge.filter(age -> age.isNegative() || age.isZero()).isPresent()) {
      throw new IllegalArgumentException(
          "maxResultAge must be positive, got " + maxResultAge.get());
    }
  }

  /** Everything as the client was built. */
  public static ReadOptions defaults() {
    return DEFAULTS;
  }

  /** The same with another deadline, which must be positive. */
  public ReadOptions withDeadline(Duration newDeadline) {
    return new ReadOptions(
        Optional.of(newDeadline),
        consistency,
        session,
        criticality,
        atVersion,
        namespaceId,
        maxResultAge,
        resultReport);
  }

  /** The same at another level. */
  public ReadOptions withConsistency(Consistency newConsistency) {
    return new ReadOptions(
        deadline,
        Optional.of(newConsistency),
        session,
        criticality,
        atVersion,
        namespaceId,
        maxResultAge,
        resultReport);
  }

  /** The same in another session. */
  public ReadOptions withSession(Session newSession) {
    return new ReadOptions(
        deadline,
        consistency,
        Optional.of(newSession),
        criticality,
        atVersion,
        namespaceId,
        maxResultAge,
        resultReport);
  }

  /** The same, more or less critical. */
  public ReadOptions withCriticality(Criticality newCriticality) {
    return new ReadOptions(
        deadline,
        consistency,
        session,
        Optional.of(newCriticality),
        atVersion,
        namespaceId,
        maxResultAge,
        resultReport);
  }

  /** The same, reading the newest version that is not above this. */
  public ReadOptions withAtVersion(long version) {
    return new ReadOptions(
        deadline,
        consistency,
        session,
        criticality,
        OptionalLong.of(version),
        namespaceId,
        maxResultAge,
        resultReport);
  }

  /**
   * Restricts the read to the namespace with this id, so that several reads cannot mix the records
   * from before and after a bulk replace. If the name refers to another namespace, {@code scanAll}
   * reads this one while it is kept, and other reads fail with the code {@code NAMESPACE_CHANGED}.
   * A page token always selects its own namespace.
   */
  public ReadOptions withNamespaceId(int id) {
    return new ReadOptions(
        deadline, consistency, session, criticality, atVersion, id, maxResultAge, resultReport);
  }

  /**
   * Fails the read with a {@link RefusedException} of the code {@code RESULT_TOO_OLD} if the result
   * is older than this, or if its age is unknown. Only the results of a definition have an age.
   */
  public ReadOptions withMaxResultAge(Duration age) {
    return new ReadOptions(
        deadline,
        consistency,
        session,
        criticality,
        atVersion,
        namespaceId,
        Optional.of(age),
        resultReport);
  }

  /** Adds the age and the condition of the result to a report, also if no record is found. */
  public ReadOptions withResultReport(ResultReport report) {
    return new ReadOptions(
        deadline,
        consistency,
        session,
        criticality,
        atVersion,
        namespaceId,
        maxResultAge,
        Optional.of(report));
  }
}
