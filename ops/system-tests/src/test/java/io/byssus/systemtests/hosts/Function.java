package io.byssus.systemtests.hosts;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** What the load calls. The call of a pipeline lasts until a change has arrived at its end. */
enum Function {
  PUT(2),
  INCREMENT(2),
  CAS(2),
  LINEARIZABLE(2),
  SESSION(2),
  EVENT(2),
  VIEW(5),
  REDIS(5),
  MIRROR(5),
  SIGNAL(5),
  /** A change in a source database. */
  SQL(0),
  /** The findings of {@code admin status}. */
  STATUS(0),
  /** The errors that {@code describe} shows. */
  DESCRIBE(0);

  /** The functions that must resume, and whose outages are measured. */
  static final List<Function> MEASURED =
      Stream.of(values()).filter(function -> !function.limit.isZero()).toList();

  private final Duration limit;

  Function(int limitSeconds) {
    this.limit = Duration.ofSeconds(limitSeconds);
  }

  /** A call that takes longer is late. */
  Duration limit() {
    return limit;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
