package io.byssus.signals.values;

import io.byssus.engine.streams.Keys;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.SessionValue;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.values.Totals.Predecessors;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Computes one key's values as of several times, in one pass over its stored items. A window at T
 * is [T - size, T). It holds an item in memory only if that enters or leaves a window at a later
 * one of the times.
 */
public final class Fold {
  private final AggregateSpec spec;
  private final long[] timesMs;
  private final List<Window> windows = new ArrayList<>();
  private final List<String> results = new ArrayList<>();

  /** Whether an item can leave before older ones, which a list of the newest then needs again. */
  private final boolean needsPredecessors;

  /** A fold of the current items, for at least one time, in ascending order. */
  public Fold(AggregateSpec spec, List<Long> timesMs) {
    this(spec, timesMs, false);
  }

  Fold(AggregateSpec spec, List<Long> timesMs, boolean hasVersions) {
    this.spec = spec;
    this.timesMs = timesMs.stream().mapToLong(Long::longValue).toArray();
    this.needsPredecessors =
        hasVersions
            && spec.values().stream()
                .anyMatch(value -> value.function() == SessionValue.Aggregate.LAST);
    Counts counts = new MemoryCounts();
    for (int w = 0; w < spec.windows().size(); w++) {
      windows.add(new Window(new Totals(spec, counts, w), spec.windows().get(w).sizeMs()));
    }
  }

  /** The values of a key without events or rows. */
  public static String empty(AggregateSpec spec) {
    return new Fold(spec, List.of(0L)).finish().get(0);
  }

  /** The sort key from which items are needed. */
  public String from() {
    return SignalKey.time(spec.isOverTable() ? 0 : timesMs[0] - spec.longestMs());
  }

  /** The sort key from which items are no longer needed. */
  public String to() {
    return SignalKey.time(spec.isOverTable() ? 1 : timesMs[timesMs.length - 1]);
  }

  /** Adds a current item, whatever its commit time. Call it in the order of the sort keys. */
  public void add(String sortKey, byte[] value) {
    add(ItemVersion.read(sortKey, value).during(ItemVersion.ALWAYS, ItemVersion.CURRENT));
  }

  /** Adds a version. Call it in the order of the events' times. */
  void add(ItemVersion item) {
    for (int end = firstAfter(item.timeMs()); results.size() < end; ) {
      finishNext();
    }
    int enters = Math.max(results.size(), firstAfter(item.sinceMs()));
    for (Window window : windows) {
      int leaves = firstAfter(Math.min(item.timeMs() + window.sizeMs, item.untilMs()));
      if (enters < leaves) {
        window.schedule(item, enters, leaves);
      }
    }
  }

  /** The index of the first time that is after a time; the number of times if there is none. */
  int firstAfter(long timeMs) {
    int low = 0;
    for (int high = timesMs.length; low < high; ) {
      int middle = (low + high) >>> 1;
      if (timesMs[middle] > timeMs) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /** A JSON object for each time. */
  public List<String> finish() {
    while (results.size() < timesMs.length) {
      finishNext();
    }
    return results;
  }

  private void finishNext() {
    results.add(Totals.json(windows.stream().map(window -> window.totals).toList()));
    windows.forEach(window -> window.advance(results.size()));
  }

  /** The totals at the next time, and the changes at later times by their index. */
  private final class Window {
    private final Totals totals;
    private final long sizeMs;
    private final Map<Integer, List<ItemVersion>> entering = new HashMap<>();
    private final Map<Integer, List<ItemVersion>> leaving = new HashMap<>();
    private final NavigableMap<byte[], SessionInputs> present = new TreeMap<>(Keys.ORDER);

    Window(Totals totals, long sizeMs) {
      this.totals = totals;
      this.sizeMs = sizeMs;
    }

    void schedule(ItemVersion item, int enters, int leaves) {
      if (enters == results.size()) {
        enter(item);
      } else {
        entering.computeIfAbsent(enters, none -> new ArrayList<>()).add(item);
      }
      if (leaves < timesMs.length) {
        leaving.computeIfAbsent(leaves, none -> new ArrayList<>()).add(item);
      }
    }

    /** Versions leave first, because their successors have the same positions. */
    void advance(int index) {
      Optional.ofNullable(leaving.remove(index)).ifPresent(items -> items.forEach(this::leave));
      Optional.ofNullable(entering.remove(index)).ifPresent(items -> items.forEach(this::enter));
    }

    private void enter(ItemVersion item) {
      byte[] position = item.position();
      if (needsPredecessors) {
        present.put(position, item.inputs());
      }
      totals.replace(position, null, item.inputs(), Predecessors.NONE);
    }

    private void leave(ItemVersion item) {
      byte[] position = item.position();
      present.remove(position);
      totals.replace(position, item.inputs(), null, this::newestBefore);
    }

    private Map.Entry<byte[], String> newestBefore(int value, byte[] position) {
      for (var item : present.headMap(position, false).descendingMap().entrySet()) {
        if (item.getValue().get(value) != null) {
          return Map.entry(item.getKey(), item.getValue().get(value));
        }
      }
      return null;
    }
  }
}
