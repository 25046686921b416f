package io.byssus.signals.state;

import io.byssus.signals.spec.SessionValue;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.state.Section.Entry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The aggregates of one session or window. Its size does not depend on the number of events. */
final class Summary {
  /** Its key: a time within it that stays the same while it grows in either direction. */
  final byte[] key;

  long startMs;
  long endMs;
  long count;

  private final List<SessionValue> values;
  private final Section counts;

  /** Begins the keys of its counts; unique within the key's state. */
  private final long id;

  private final List<Aggregate> aggregates = new ArrayList<>();

  /** For each merged session whose counts remain to be added, the key of the next count. */
  private final List<byte[]> unmerged = new ArrayList<>();

  Summary(List<SessionValue> values, Section counts, byte[] key, long id) {
    this.values = values;
    this.counts = counts;
    this.key = key;
    this.id = id;
    for (int i = 0; i < values.size(); i++) {
      byte[] prefix = Keys.concat(Keys.of(id), new byte[] {(byte) i});
      aggregates.add(Aggregate.of(values.get(i), counts, prefix));
    }
  }

  static Summary read(List<SessionValue> values, Section counts, Entry entry) {
    ByteBuffer in = ByteBuffer.wrap(entry.value());
    Summary summary = new Summary(values, counts, entry.key(), in.getLong());
    summary.startMs = in.getLong();
    summary.endMs = in.getLong();
    summary.count = in.getLong();
    summary.aggregates.forEach(aggregate -> aggregate.read(in));
    while (in.hasRemaining()) {
      summary.unmerged.add(Encoder.getBytes(in));
    }
    return summary;
  }

  byte[] toBytes() {
    Encoder out = new Encoder().putLong(id).putLong(startMs).putLong(endMs).putLong(count);
    aggregates.forEach(aggregate -> aggregate.write(out));
    unmerged.forEach(out::putBytes);
    return out.toBytes();
  }

  /**
   * Adds an event.
   *
   * @param replaced the inputs of an earlier copy of the event, or null
   */
  void add(byte[] position, SessionInputs inputs, SessionInputs replaced) {
    count += replaced == null ? 1 : 0;
    for (int i = 0; i < aggregates.size(); i++) {
      String input = inputs.get(i);
      String before = replaced == null ? null : replaced.get(i);
      if (input != null && !input.equals(before)) {
        aggregates.get(i).add(position, input, before);
      }
    }
  }

  /** Absorbs another session. {@link #settle} then moves its counts. */
  void merge(Summary other) {
    startMs = Math.min(startMs, other.startMs);
    endMs = Math.max(endMs, other.endMs);
    count += other.count;
    for (int i = 0; i < aggregates.size(); i++) {
      aggregates.get(i).merge(other.aggregates.get(i));
    }
    unmerged.addAll(other.countRanges());
  }

  /** Continues pending work; returns whether none is left. */
  boolean settle(Step step) {
    while (!unmerged.isEmpty()) {
      byte[] next = unmerged.get(0);
      for (Entry entry : counts.range(next, Keys.of(Keys.number(next) + 1))) {
        if (step.mustYield()) {
          unmerged.set(0, entry.key());
          return false;
        }
        var aggregate = (Aggregate.Counted) aggregates.get(entry.key()[Long.BYTES]);
        aggregate.count(aggregate.input(entry), Keys.number(entry.value()));
        counts.delete(entry.key());
        step.spend(entry.key().length);
      }
      unmerged.remove(0);
    }
    return aggregates.stream().allMatch(aggregate -> aggregate.settle(step));
  }

  /** Has its counts deleted. */
  void discard(KeyState state) {
    countRanges().forEach(next -> state.discard(counts.storeKey(Keys.of(Keys.number(next)))));
  }

  private List<byte[]> countRanges() {
    List<byte[]> ranges = new ArrayList<>(unmerged);
    if (aggregates.stream().anyMatch(Aggregate.Counted.class::isInstance)) {
      ranges.add(Keys.of(id));
    }
    return ranges;
  }

  String json(boolean open) {
    var json = new StringBuilder("{\"end\":\"").append(SignalKey.time(endMs));
    json.append("\",\"open\":").append(open).append(",\"count\":").append(count);
    for (int i = 0; i < values.size(); i++) {
      json.append(",\"").append(values.get(i).name()).append("\":");
      json.append(aggregates.get(i).json());
    }
    return json.append('}').toString();
  }
}
