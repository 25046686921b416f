package io.byssus.views.pipeline;

import io.byssus.keys.RowKey;
import io.byssus.model.ErrorValue;
import io.byssus.views.pipeline.RowStore.Referring;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Finds the rows that belong to a list, but whose join key is unknown. Any document can lack such a
 * row, so the whole view is marked. These rows reference {@link #TARGET}, and are therefore also
 * found after a restart, until they are corrected. Thread-safe.
 */
public final class UnknownKeys {
  static final RowKey TARGET = new RowKey(ErrorValue.FIELD, "unknown key");

  /** For rows that another replayer has indexed; also the time that a write may take to appear. */
  private static final Duration SCAN_INTERVAL = Duration.ofMinutes(1);

  private final ViewPlan plan;
  private final RowStore store;
  private long seen;
  private Instant seenAt = Instant.MIN;
  private Instant scannedAt = Instant.MIN;
  private volatile String problem = "";

  public UnknownKeys(ViewPlan plan, RowStore store) {
    this.plan = plan;
    this.store = store;
  }

  /** Reads the store if a row may have changed, or once a minute. */
  public synchronized void update(Instant now) {
    if (seen != plan.unknownKeys()) {
      seen = plan.unknownKeys();
      seenAt = now;
    }
    if (now.isBefore(seenAt.plus(SCAN_INTERVAL)) || now.isAfter(scannedAt.plus(SCAN_INTERVAL))) {
      scan();
      scannedAt = now;
    }
  }

  /** Reads the store. */
  public synchronized void scan() {
    List<Link> links = plan.listLinks();
    if (links.isEmpty()) {
      return;
    }
    List<List<String>> found =
        store.referring(
            links.stream()
                .map(link -> new Referring(new RowId(link.to(), TARGET), link, "", false, 1))
                .toList());
    for (int i = 0; i < links.size(); i++) {
      if (!found.get(i).isEmpty()) {
        problem =
            "the join key %s is unknown in a row of %s, so any document can lack that row; correct it"
                .formatted(links.get(i).columns(), plan.tables().get(links.get(i).from()).table());
        return;
      }
    }
    problem = "";
  }

  /** Names the join and the next step; empty if there is no such row. */
  public String problem() {
    return problem;
  }
}
