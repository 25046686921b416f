package io.byssus.signals.state;

import io.byssus.signals.forget.ForgottenUsers.Request;
import java.util.List;

/** What a topology needs from the process that runs it. Thread-safe. */
public interface Environment {
  /**
   * The time of a partition of the repartition topic: T, once all input that existed at T is
   * processed. {@link Long#MIN_VALUE} while it is unknown.
   */
  long time(int partition);

  /**
   * Whether a row that cannot be evaluated may be stored as a failure. Release 5 misreads that
   * state, and its replayers can take over until the upgrade is finished.
   */
  default boolean marksFailures() {
    return true;
  }

  /** Whether the definition sets {@code publish: latest} now. */
  default boolean publishesLatest() {
    return false;
  }

  /** Whether the generation's first load may still be incomplete. */
  default boolean isLoading() {
    return false;
  }

  /**
   * Creates the topic for dead letters if it is missing. Call it before each; only the first
   * blocks.
   */
  default void prepareDeadLetters(String topic) {}

  /**
   * Throws if the run is closed. Kafka Streams would first process all records that it has fetched.
   */
  default void checkOpen() {}

  /** Makes {@link #forgottenMs} current. Call it before each record; it rarely blocks. */
  void refreshForgotten();

  /** Up to which time a user's events must not count; {@link Long#MIN_VALUE} if all count. */
  long forgottenMs(String user);

  /** The requests to forget a user from an offset on, in the order of their offsets. */
  List<Request> forgottenFrom(long offset);
}
