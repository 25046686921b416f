package io.byssus.sinks.delivery;

/**
 * How a handover matches the outputs of two generations. Cursors store the ordinals.
 *
 * @param oldSince the old output has no change from {@code newSince} on before this offset
 * @param newSince from this offset on, each change that only the new output has is sent
 */
public record Alignment(long oldSince, long newSince, Order order, Comparison comparison) {
  /** What orders a row's changes in both outputs. */
  public enum Order {
    NONE,
    /** Both generations read one topic. */
    INPUT,
    /** Both read a table that two generations of a source capture from one server. */
    LOG,
    /** As {@link #LOG}, but from two servers, whose logs have only the commit times in common. */
    TIME;

    /** Positive, or 0 if it is unknown. */
    long of(Change change) {
      return switch (this) {
        case NONE -> 0;
        case INPUT -> change.position().input();
        case LOG -> change.position().log();
        case TIME -> change.timeMs();
      };
    }
  }

  /** Which differences between the whole outputs prove that a row changed in its database. */
  public enum Comparison {
    NONE,
    /** A row is in only one output. */
    KEYS,
    /** That, or its bodies differ. */
    ROWS
  }

  /** Only each recent row's last state is sent. */
  static Alignment none(long oldEnd, long newStart) {
    return new Alignment(oldEnd, newStart, Order.NONE, Comparison.NONE);
  }
}
