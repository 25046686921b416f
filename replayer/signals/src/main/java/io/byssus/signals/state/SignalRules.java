package io.byssus.signals.state;

import io.byssus.engine.streams.Keys;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.spec.SignalSpec;
import io.byssus.signals.state.Section.Entry;
import io.byssus.signals.state.Step.Result;
import io.byssus.signals.state.Step.Row;
import java.nio.ByteBuffer;

/**
 * Makes a signal of each event, for events that can be retracted. Unlike {@link NewestRules}, it
 * stores the events beyond {@code keepLast}, because a retraction makes room for the newest of
 * them. {@link KeyState#counter} is the number of {@link #NEWEST} entries.
 */
public final class SignalRules extends Rules {
  /** The events that have results, by position; empty without {@code keepLast}. */
  private static final int NEWEST = 0;

  /** All other events. */
  private static final int EVICTED = 1;

  private final int count;
  private final Retention retention;

  /** The rules of a signal without a join, or of the results of a join. */
  public SignalRules(SignalSpec spec) {
    this.count = spec.count();
    this.retention = Retention.of(spec);
  }

  @Override
  void add(KeyState state, KeptEvent event, Step step) {
    // Even if it is evicted at once: the definitions that read this one need its value.
    send(state, event, step);
    retention.schedule(event.timeMs(), step);
    if (count == 0) {
      return;
    }
    Section newest = state.section(NEWEST);
    byte[] position = event.position();
    state.counter += newest.get(position) == null ? 1 : 0;
    newest.put(position, event.toBytes());
    if (state.counter > count) {
      Entry oldest = newest.first();
      move(oldest, newest, state.section(EVICTED));
      state.counter--;
      step.evict(row(state, event(oldest)));
    }
  }

  @Override
  void retract(KeyState state, KeptEvent event, Step step) {
    step.delete(row(state, event));
    Section newest = state.section(NEWEST);
    Section evicted = state.section(EVICTED);
    byte[] position = event.position();
    if (newest.get(position) == null) {
      evicted.delete(position);
      return;
    }
    newest.delete(position);
    Entry successor = evicted.floor(Keys.LAST);
    if (successor == null) {
      state.counter--;
    } else {
      move(successor, evicted, newest);
      send(state, event(successor), step);
    }
  }

  @Override
  void advance(KeyState state, long nowMs, Step step) {
    // The older section goes first: it must be empty unless the other is full.
    for (int number : new int[] {EVICTED, NEWEST}) {
      Section events = state.section(number);
      if (retention.appliesAt(nowMs)) {
        int deleted = events.deleteBefore(Keys.of(retention.horizon(nowMs)), step);
        state.counter -= number == NEWEST ? deleted : 0;
      }
      Entry oldest = events.first();
      if (oldest != null) {
        retention.schedule(oldest.timeMs(), step);
      }
    }
  }

  private static void move(Entry entry, Section from, Section to) {
    from.delete(entry.key());
    to.put(entry.key(), entry.value());
  }

  private static void send(KeyState state, KeptEvent event, Step step) {
    step.put(row(state, event), new Result(event.value(), event.timeMs()));
  }

  private static KeptEvent event(Entry entry) {
    return KeptEvent.read(ByteBuffer.wrap(entry.value()));
  }

  private static Row row(KeyState state, KeptEvent event) {
    return new Row(0, SignalKey.of(state.key, event.timeMs(), event.id()));
  }
}
