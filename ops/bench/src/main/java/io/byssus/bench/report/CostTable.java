package io.byssus.bench.report;

import io.byssus.bench.engine.CaseResult;
import io.byssus.bench.engine.Cost;
import io.byssus.bench.engine.Spread;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The throughput, latency, processor time and guarantee of each system whose cost was measured. */
public final class CostTable {
  /** The titles of the columns. */
  public static final List<String> COLUMNS =
      List.of("case", "system", "ops/s", "p99 ms", "cpu us/op", "guarantee");

  private CostTable() {}

  /** The rows; empty if no cost was measured. */
  public static List<List<String>> rows(List<CaseResult> results) {
    Set<List<String>> rows = new LinkedHashSet<>();
    for (CaseResult result : results) {
      result
          .figures()
          .ifPresent(
              figures -> {
                figures
                    .subjectCost()
                    .ifPresent(
                        cost ->
                            rows.add(row(result, result.subjectName(), figures.subject(), cost)));
                figures
                    .ceilingCost()
                    .ifPresent(
                        cost ->
                            rows.add(row(result, result.ceilingName(), figures.ceiling(), cost)));
              });
    }
    return List.copyOf(rows);
  }

  private static List<String> row(CaseResult result, String system, Spread rate, Cost cost) {
    return List.of(
        result.name(),
        system,
        Figure.of(rate.median()),
        cost.p99Millis().isPresent() ? Figure.of(cost.p99Millis().getAsDouble()) : "–",
        Figure.of(cost.cpuMicros()),
        cost.guarantee());
  }
}
