package io.byssus.signals.state;

import io.byssus.engine.streams.Encoder;
import io.byssus.engine.streams.Keys;
import io.byssus.signals.spec.SessionValue;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.state.Section.Entry;
import io.byssus.signals.values.Aggregate;
import io.byssus.signals.values.Counted;
import io.byssus.signals.values.Failures;
import io.byssus.signals.values.SessionInputs;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The aggregates of one session or window. Its size does not depend on the number of events. */
final class Summary {
  /** Its key: a time within it that stays the same while it grows in either direction. */
  byte[] key;

  long startMs;
  long endMs;
  long count;

  /** While its events are counted again, the position at which that continues; otherwise null. */
  byte[] uncounted;

  private final List<SessionValue> values;
  private final Section counts;

  /** Begins the keys of its counts; unique within the key's state. */
  private final long id;

  private final List<Aggregate> aggregates = new ArrayList<>();
  private final Failures failures = new Failures();

  /** For each merged session whose counts remain to be added, the key of the next count. */
  private final List<byte[]> unmerged = new ArrayList<>();

  Summary(List<SessionValue> values, Section counts, byte[] key, long id) {
    this.values = values;
    this.counts = counts;
    this.key = key;
    this.id = id;
    for (int i = 0; i < values.size(); i++) {
      byte[] prefix = Keys.concat(Keys.of(id), new byte[] {(byte) i});
      aggregates.add(Aggregate.of(values.get(i), counts, prefix, null));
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
      byte[] next = Encoder.getBytes(in);
      if (next == null) {
        if (summary.uncounted != null) {
          summary.failures.read(summary.uncounted);
        }
        summary.uncounted = Encoder.getBytes(in);
      } else {
        summary.unmerged.add(next);
      }
    }
    return summary;
  }

  byte[] toBytes() {
    Encoder out = new Encoder().putLong(id).putLong(startMs).putLong(endMs).putLong(count);
    aggregates.forEach(aggregate -> aggregate.write(out));
    unmerged.forEach(out::putBytes);
    if (!failures.isEmpty()) {
      // Only in cluster format 6. The next entry is the position.
      out.putBytes(null).putBytes(failures.toBytes());
    }
    if (uncounted != null || !failures.isEmpty()) {
      out.putBytes(null).putBytes(uncounted);
    }
    return out.toBytes();
  }

  /**
   * Adds an event.
   *
   * @param replaced the inputs of an earlier copy of the event, or null
   */
  void add(byte[] position, SessionInputs inputs, SessionInputs replaced) {
    if (!isCounted(position)) {
      return;
    }
    count += replaced == null ? 1 : 0;
    failures.count(inputs, 1);
    for (int i = 0; i < aggregates.size(); i++) {
      String input = inputs.get(i);
      String before = replaced == null ? null : replaced.get(i);
      if (input != null && !input.equals(before)) {
        aggregates.get(i).add(position, input, before);
      }
    }
  }

  /**
   * Removes an event, or those of its inputs that its correction lacks.
   *
   * @param correction null to remove the event
   * @param events the inputs of all events, by position
   * @return false if that exceeded the step's budget; the summary must then be counted again
   */
  boolean remove(
      byte[] position, SessionInputs inputs, SessionInputs correction, Section events, Step step) {
    if (!isCounted(position)) {
      return true;
    }
    count -= correction == null ? 1 : 0;
    failures.count(inputs, -1);
    for (int i = 0; i < aggregates.size(); i++) {
      if (inputs.get(i) != null && (correction == null || correction.get(i) == null)) {
        byte[] before = aggregates.get(i).remove(position, inputs.get(i));
        if (before != null && !addNewestBefore(before, i, events, step)) {
          return false;
        }
      }
    }
    return true;
  }

  private boolean addNewestBefore(byte[] position, int value, Section events, Step step) {
    byte[] next = position;
    while (!step.mustYield()) {
      // No position is a prefix of another, so this key directly precedes it.
      Entry event = events.floor(Arrays.copyOf(next, next.length - 1));
      if (event == null || event.timeMs() < startMs) {
        return true;
      }
      step.spend(event.value().length);
      String input = SessionInputs.read(event.value()).get(value);
      if (input != null) {
        aggregates.get(value).add(event.key(), input, null);
        return true;
      }
      next = event.key();
    }
    return false;
  }

  /** Continues to count its events, which end before a time; returns whether all are counted. */
  boolean countEvents(Section events, long limitMs, Step step) {
    if (uncounted == null) {
      return true;
    }
    // A retraction may have moved the start past the position.
    byte[] from = Keys.less(uncounted, Keys.of(startMs)) ? Keys.of(startMs) : uncounted;
    uncounted = null;
    for (Entry event : events.range(from, Keys.of(limitMs))) {
      if (step.mustYield()) {
        uncounted = event.key();
        return false;
      }
      add(event.key(), SessionInputs.read(event.value()), null);
      step.spend(event.value().length);
    }
    return true;
  }

  private boolean isCounted(byte[] position) {
    return uncounted == null || Keys.less(position, uncounted);
  }

  /** Absorbs another session. {@link #settle} then moves its counts. */
  void merge(Summary other) {
    startMs = Math.min(startMs, other.startMs);
    endMs = Math.max(endMs, other.endMs);
    count += other.count;
    failures.merge(other.failures);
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
        var aggregate = (Counted) aggregates.get(entry.key()[Long.BYTES]);
        aggregate.count(aggregate.input(entry.key()), Keys.number(entry.value()));
        counts.delete(entry.key());
        step.spend(entry.key().length);
      }
      unmerged.remove(0);
    }
    return aggregates.stream().allMatch(aggregate -> aggregate.settle(step::trySpend));
  }

  /** Has its counts deleted. */
  void discard(KeyState state) {
    countRanges().forEach(next -> state.discard(counts.storeKey(Keys.of(Keys.number(next)))));
  }

  private List<byte[]> countRanges() {
    List<byte[]> ranges = new ArrayList<>(unmerged);
    if (aggregates.stream().anyMatch(Counted.class::isInstance)) {
      ranges.add(Keys.of(id));
    }
    return ranges;
  }

  String json(boolean open) {
    var json = new StringBuilder("{\"end\":\"").append(SignalKey.time(endMs));
    json.append("\",\"open\":")
        .append(open)
        .append(",\"count\":")
        .append(failures.countJson(count));
    for (int i = 0; i < values.size(); i++) {
      json.append(",\"").append(values.get(i).name()).append("\":");
      json.append(failures.json(i, aggregates.get(i)::json));
    }
    return json.append('}').toString();
  }
}
