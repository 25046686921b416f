package io.byssus.signals.topology;

import io.byssus.signals.state.Step;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Holds the latest result of each row until {@link #flush}, which must precede each commit. It must
 * be discarded if the transaction aborts. See decision 0114. Not thread-safe.
 */
final class LatestResults {
  private static final int ENTRY_BYTES = 300;

  private final long maxBytes;
  private final Output output;
  private final Map<Step.Row, Held> held = new LinkedHashMap<>();
  private long bytes;

  /** Sends a result; null is a deletion. */
  interface Output {
    void send(Step.Row row, Step.Result result, long timestampMs);
  }

  private record Held(Step.Result result, long timestampMs, int bytes) {}

  /** Beyond about {@code maxBytes} of heap, the results are sent early. */
  LatestResults(long maxBytes, Output output) {
    this.maxBytes = maxBytes;
    this.output = output;
  }

  void put(Step.Row row, Step.Result result, long timestampMs) {
    int size = ENTRY_BYTES + row.key().user().length();
    size += result == null ? 0 : result.json().length();
    // The results that are sent keep their order, as if the others had been left out.
    Held replaced = held.remove(row);
    held.put(row, new Held(result, timestampMs, size));
    bytes += size - (replaced == null ? 0 : replaced.bytes());
    if (bytes > maxBytes) {
      flush();
    }
  }

  void flush() {
    if (!held.isEmpty()) {
      held.forEach((row, last) -> output.send(row, last.result(), last.timestampMs()));
      held.clear();
      bytes = 0;
    }
  }
}
