package io.byssus.views.rows;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.WriteOptions;
import io.byssus.views.pipeline.ViewPlan;

/**
 * Keeps a filter's failure among the mirrored rows, because the rows that it omitted are still
 * missing after a restart. Thread-safe.
 */
public final class FilterFailureStore {
  /** No row or reference has this key. */
  private static final Key KEY = Key.of("failure", "filter");

  /** The reason can quote a value of any size. */
  private static final int MAX_LENGTH = 1_000;

  private final Namespace rows;
  private final ViewPlan plan;
  private volatile boolean stored;

  /** Restores the stored failure to the plan. */
  public FilterFailureStore(Namespace rows, ViewPlan plan) {
    this.rows = rows;
    this.plan = plan;
    rows.get(KEY, StoredRows.LINEARIZABLE)
        .ifPresent(found -> plan.restoreFilterProblem(new String(found.value(), UTF_8)));
    stored = !plan.filterProblem().isEmpty();
  }

  /** Stores the generation's first failure. Must precede the commit of the affected documents. */
  public void save() {
    String problem = plan.filterProblem();
    if (!stored && !problem.isEmpty()) {
      byte[] text = problem.substring(0, Math.min(problem.length(), MAX_LENGTH)).getBytes(UTF_8);
      rows.put(KEY, text, WriteOptions.defaults().withVersion(1));
      stored = true;
    }
  }
}
