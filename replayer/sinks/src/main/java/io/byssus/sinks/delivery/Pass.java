package io.byssus.sinks.delivery;

import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One read through a range of offsets in a partition of a generation's output.
 *
 * @param to exclusive
 * @param advances whether the cursor moves with it
 * @param next called at the end; returns the following pass
 */
record Pass(
    int generation,
    long from,
    long to,
    boolean advances,
    Consumer<Change> visitor,
    Supplier<Pass> next) {
  /** Reads nothing and never ends. */
  static final Pass NONE = new Pass(0, 0, Long.MAX_VALUE, false, change -> {}, () -> Pass.NONE);
}
