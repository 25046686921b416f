package io.byssus.bench.engine;

import java.util.List;

/**
 * What a contender's peak throughput costs, and what it promises.
 *
 * @param p99Millis from the start of an operation, with a fixed number in flight
 * @param cpuMicros the processor time of all its servers for one operation
 */
public record Cost(double p99Millis, double cpuMicros, String guarantee) {
  /** The medians of some rounds. */
  static Cost median(List<Cost> rounds) {
    return new Cost(
        Spread.of(rounds.stream().map(Cost::p99Millis).toList()).median(),
        Spread.of(rounds.stream().map(Cost::cpuMicros).toList()).median(),
        rounds.get(0).guarantee);
  }
}
