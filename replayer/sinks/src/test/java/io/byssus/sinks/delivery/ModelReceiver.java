package io.byssus.sinks.delivery;

import com.google.protobuf.ByteString;
import io.byssus.sinks.delivery.Outcome.Kind;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** A receiver with several instances, which refuses some changes and can have a fault. */
final class ModelReceiver {
  static final long TIMEOUT_MS = 30_000;
  static final Outcome.Failed REJECTION = new Outcome.Failed("422", 0, Kind.REJECTED);
  static final Outcome.Failed ERROR = new Outcome.Failed("500", 0, Kind.ERROR);
  static final Outcome.Failed TIMEOUT = new Outcome.Failed("timeout", 0, Kind.ERROR);
  static final Outcome.Failed OVERLOAD = new Outcome.Failed("502", 0, Kind.OVERLOADED);
  static final Outcome.Failed GONE = new Outcome.Failed("410", 0, Kind.GONE);
  static final List<Outcome.Failed> FAILURES =
      List.of(
          REJECTION,
          REJECTION,
          REJECTION,
          REJECTION,
          ERROR,
          TIMEOUT,
          OVERLOAD,
          GONE,
          new Outcome.Failed("429", 0, Kind.THROTTLED),
          new Outcome.Failed("503", 90_000, Kind.THROTTLED));

  /** The bodies that every instance refuses. */
  final Set<ByteString> invalid = new HashSet<>();

  final Set<ByteString> accepted = new HashSet<>();
  Outcome.Failed refusal = REJECTION;
  Fault fault = Fault.NONE;
  Outcome.Failed failure = ERROR;

  /** In a mix, only one of these instances works. */
  int instances = 2;

  private final Random random;
  private int requests;

  enum Fault {
    NONE,
    TOTAL,
    /** Acknowledges repeated requests, and fails for all others. */
    READ_ONLY,
    RANDOM_MIX,
    ROUND_ROBIN_MIX
  }

  ModelReceiver(Random random) {
    this.random = random;
  }

  Outcome respond(Change change) {
    boolean fails =
        switch (fault) {
          case NONE -> false;
          case TOTAL -> true;
          case READ_ONLY -> !accepted.contains(change.body());
          case RANDOM_MIX -> random.nextInt(instances) > 0;
          case ROUND_ROBIN_MIX -> requests++ % instances > 0;
        };
    if (fails || invalid.contains(change.body())) {
      return fails ? failure : refusal;
    }
    accepted.add(change.body());
    return new Outcome.Accepted(change.body());
  }
}
