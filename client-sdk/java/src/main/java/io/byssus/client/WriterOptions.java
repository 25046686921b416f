package io.byssus.client;

import io.byssus.client.calls.Durations;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * How a {@link StreamedWriter} works. What is empty is as the client was built.
 *
 * @param deadline how long each write may take in all, waiting for room, its turn and retries
 *     included; empty: the client's write deadline, which starts again for accepted writes that
 *     wait for their turn or for a quota whenever a write of the writer succeeds; slow successes
 *     extend it up to sixfold
 * @param acknowledgement when writes are answered; those under conditions and increments are always
 *     answered when applied
 * @param session where positions are noted; empty: the client's own session
 * @param criticality when the stream is refused by a process that is overloaded
 * @param maxOpenWrites how many writes may be without an outcome: 1 and up. Beyond, a write waits
 * @param maxOpenBytes how many bytes of keys and values they may have: 1 and up; one larger write
 *     is let through alone
 * @param onDiskFull see {@link #withWaitForDiskSpace}; empty: full disks do not extend deadlines
 */
public record WriterOptions(
    Optional<Duration> deadline,
    Optional<Acknowledgement> acknowledgement,
    Optional<Session> session,
    Optional<Criticality> criticality,
    int maxOpenWrites,
    long maxOpenBytes,
    Optional<Consumer<String>> onDiskFull) {
  private static final WriterOptions DEFAULTS =
      new WriterOptions(
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          8_192,
          64L * 1024 * 1024,
          Optional.empty());

  /** Checks that what must be positive is. */
  public WriterOptions {
    Objects.requireNonNull(acknowledgement);
    Objects.requireNonNull(session);
    Objects.requireNonNull(criticality);
    Objects.requireNonNull(onDiskFull);
    deadline.ifPresent(Durations::requirePositive);
    if (maxOpenWrites < 1 || maxOpenBytes < 1) {
      throw new IllegalArgumentException(
          "maxOpenWrites and maxOpenBytes must be at least 1, got "
              + maxOpenWrites
              + " and "
              + maxOpenBytes);
    }
  }

  /** As the client was built; at most 8,192 open writes of 64 MiB. */
  public static WriterOptions defaults() {
    return DEFAULTS;
  }

  /** The same with another deadline of each write, which must be positive. */
  public WriterOptions withDeadline(Duration newDeadline) {
    return new WriterOptions(
        Optional.of(newDeadline),
        acknowledgement,
        session,
        criticality,
        maxOpenWrites,
        maxOpenBytes,
        onDiskFull);
  }

  /** The same, writes answered at another moment. */
  public WriterOptions withAcknowledgement(Acknowledgement newAcknowledgement) {
    return new WriterOptions(
        deadline,
        Optional.of(newAcknowledgement),
        session,
        criticality,
        maxOpenWrites,
        maxOpenBytes,
        onDiskFull);
  }

  /** The same, noted in another session. */
  public WriterOptions withSession(Session newSession) {
    return new WriterOptions(
        deadline,
        acknowledgement,
        Optional.of(newSession),
        criticality,
        maxOpenWrites,
        maxOpenBytes,
        onDiskFull);
  }

  /** The same, more or less critical. */
  public WriterOptions withCriticality(Criticality newCriticality) {
    return new WriterOptions(
        deadline,
        acknowledgement,
        session,
        Optional.of(newCriticality),
        maxOpenWrites,
        maxOpenBytes,
        onDiskFull);
  }

  /** The same with other bounds on what is open. */
  public WriterOptions withMaxOpen(int writes, long bytes) {
    return new WriterOptions(
        deadline, acknowledgement, session, criticality, writes, bytes, onDiskFull);
  }

  /**
   * The same, but the deadlines of all writes start again whenever the cluster refuses one because
   * disks are nearly full. The writer thus waits until an operator frees space. The deadline must
   * be longer than the delay between retries, which is at least a second.
   *
   * @param listener receives the cluster's message on the callback executor, at most once a minute
   */
  public WriterOptions withWaitForDiskSpace(Consumer<String> listener) {
    return new WriterOptions(
        deadline,
        acknowledgement,
        session,
        criticality,
        maxOpenWrites,
        maxOpenBytes,
        Optional.of(listener));
  }

  WriteOptions ofEachWrite() {
    return new WriteOptions(
        deadline, acknowledgement, session, criticality, OperationOptions.defaults());
  }
}
