package io.byssus.signals.values;

import io.byssus.engine.streams.Encoder;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.SessionValue;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The running totals of the items in one window of an Aggregate, or in one group of rows. */
public final class Totals {
  private final List<SessionValue> values;
  private final List<Aggregate> aggregates = new ArrayList<>();

  /** For each aggregate, the index of its value. */
  private final List<Integer> indexes = new ArrayList<>();

  private final String suffix;
  private final Failures failures = new Failures();
  private long count;

  /** Finds the input that takes the place of one that was removed from a list of the newest. */
  @FunctionalInterface
  public interface Predecessors {
    /** If items leave oldest first, no earlier item is left. */
    Predecessors NONE = (value, position) -> null;

    /** The position and input of the window's newest item before a position; null if none. */
    Map.Entry<byte[], String> before(int value, byte[] position);
  }

  /**
   * The totals of no items.
   *
   * @param window its index among the spec's windows, which share {@code counts}
   */
  public Totals(AggregateSpec spec, Counts counts, int window) {
    this.values = spec.values();
    int windows = spec.windows().size();
    AggregateSpec.Window own = spec.windows().get(window);
    this.suffix = own.suffix();
    for (int i = 0; i < values.size(); i++) {
      if (!values.get(i).isIn(own.name())) {
        continue;
      }
      indexes.add(i);
      // The other functions scan their counts, and would pass those of longer windows.
      boolean shares = values.get(i).function() == SessionValue.Aggregate.DISTINCT;
      byte[] prefix = {(byte) (shares ? 0 : window), (byte) i, 0};
      byte[] ranks = {(byte) window, (byte) i, 1};
      Counts used = shares ? new WindowCounts(counts, window, windows) : counts;
      aggregates.add(Aggregate.of(values.get(i), used, prefix, ranks));
    }
  }

  /** The number of items. */
  public long count() {
    return count;
  }

  /** The items that could not be evaluated, which {@link #write} does not include. */
  public Failures failures() {
    return failures;
  }

  /** Replaces the item at a position; either input is null if there is no item. */
  public void replace(
      byte[] position, SessionInputs before, SessionInputs after, Predecessors predecessors) {
    count += (after == null ? 0 : 1) - (before == null ? 0 : 1);
    failures.count(before, -1);
    failures.count(after, 1);
    for (int n = 0; n < aggregates.size(); n++) {
      int i = indexes.get(n);
      String removed = before == null ? null : before.get(i);
      String added = after == null ? null : after.get(i);
      if (Objects.equals(removed, added)) {
        continue;
      }
      Aggregate aggregate = aggregates.get(n);
      if (added != null) {
        aggregate.add(position, added, removed);
        continue;
      }
      byte[] oldest = aggregate.remove(position, removed);
      Map.Entry<byte[], String> next = oldest == null ? null : predecessors.before(i, oldest);
      if (next != null) {
        aggregate.add(next.getKey(), next.getValue(), null);
      }
    }
  }

  /** The JSON object with the fields of all windows, whose names end with their suffixes. */
  public static String json(List<Totals> windows) {
    var json = new StringBuilder();
    for (int w = 0; w < windows.size(); w++) {
      Totals totals = windows.get(w);
      String suffix = totals.suffix;
      json.append(w == 0 ? "{\"count" : ",\"count").append(suffix).append("\":");
      json.append(totals.failures.countJson(totals.count));
      for (int i = 0; i < totals.aggregates.size(); i++) {
        json.append(",\"")
            .append(totals.values.get(totals.indexes.get(i)).name())
            .append(suffix)
            .append("\":");
        json.append(totals.failures.json(totals.indexes.get(i), totals.aggregates.get(i)::json));
      }
    }
    return json.append('}').toString();
  }

  /** Appends the totals to a stored value. */
  public void write(Encoder out) {
    out.putLong(count);
    aggregates.forEach(aggregate -> aggregate.write(out));
  }

  /** Reads what {@link #write} wrote. */
  public void read(ByteBuffer in) {
    count = in.getLong();
    aggregates.forEach(aggregate -> aggregate.read(in));
  }
}
