package io.byssus.bench.engine;

import java.util.List;
import java.util.OptionalDouble;

/**
 * What a contender's peak throughput costs, and what it promises.
 *
 * @param p99Millis from the start of an operation, with a fixed number in flight; empty for a
 *     stream of events
 * @param cpuMicros the processor time of all its servers for one operation
 */
public record Cost(OptionalDouble p99Millis, double cpuMicros, String guarantee) {
  /** The medians of some rounds. */
  static Cost median(List<Cost> rounds) {
    List<Double> p99s = rounds.stream().flatMap(one -> one.p99Millis.stream().boxed()).toList();
    return new Cost(
        p99s.isEmpty() ? OptionalDouble.empty() : OptionalDouble.of(Spread.of(p99s).median()),
        Spread.of(rounds.stream().map(Cost::cpuMicros).toList()).median(),
        rounds.get(0).guarantee);
  }
}
