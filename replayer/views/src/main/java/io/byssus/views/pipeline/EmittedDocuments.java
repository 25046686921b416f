package io.byssus.views.pipeline;

import io.byssus.keys.RowKey;
import io.byssus.model.XxHash64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The last documents that a task has committed, so that it writes none again that has not changed.
 * Begins empty whenever the task takes over a partition: others may have written since. What is
 * served is no measure: a later document may be on its way.
 */
public final class EmittedDocuments {
  private static final int MOST = 100_000;
  private static final long NONE = 0;

  private final Map<RowKey, Long> hashes =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<RowKey, Long> eldest) {
          return size() > MOST;
        }
      };

  /** Leaves out what has not changed. */
  public Map<RowKey, Optional<byte[]>> changed(Map<RowKey, Optional<byte[]>> documents) {
    Map<RowKey, Optional<byte[]>> changed = new LinkedHashMap<>();
    documents.forEach(
        (id, document) -> {
          Long last = hashes.get(id);
          if (last == null || last != hash(document)) {
            changed.put(id, document);
          }
        });
    return changed;
  }

  /** Takes note of documents; to be called when they are committed, and not before. */
  public void remember(Map<RowKey, Optional<byte[]>> documents) {
    documents.forEach((id, document) -> hashes.put(id, hash(document)));
  }

  /** Has a document written the next time, whatever it is. */
  public void forget(RowKey id) {
    hashes.remove(id);
  }

  /** What documents are compared by; empty: there is none. */
  public static long hash(Optional<byte[]> document) {
    return document.map(json -> XxHash64.hash(json, 0)).orElse(NONE);
  }
}
