package io.byssus.signals.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.engine.streams.Keys;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.spec.SignalSpec;
import io.byssus.signals.state.Section.Entry;
import io.byssus.signals.state.Step.Result;
import io.byssus.signals.state.Step.Row;
import java.util.List;

/** Keeps the newest signals of each user. {@link KeyState#counter} is their number. */
public final class NewestRules extends Rules {
  /** From the position of an event to its id. */
  private static final int EVENTS = 0;

  private final int count;
  private final Retention retention;

  /** The rules of a signal with {@code keepLast}. */
  public NewestRules(SignalSpec spec) {
    this.count = spec.count();
    this.retention = Retention.of(spec);
  }

  @Override
  void add(KeyState state, KeptEvent event, Step step) {
    Section events = state.section(EVENTS);
    byte[] position = event.position();
    if (events.get(position) == null) {
      if (state.counter < count) {
        state.counter++;
      } else {
        Entry oldest = events.first();
        if (Keys.less(position, oldest.key())) {
          sendAndEvict(state, event, step);
          return;
        }
        events.delete(oldest.key());
        step.delete(row(state, oldest.timeMs(), new String(oldest.value(), UTF_8)));
      }
      events.put(position, event.id().getBytes(UTF_8));
    }
    step.put(row(state, event.timeMs(), event.id()), new Result(event.value(), event.timeMs()));
    retention.schedule(event.timeMs(), step);
  }

  /** The definitions that read this one need the result, as if the event had arrived in order. */
  private static void sendAndEvict(KeyState state, KeptEvent event, Step step) {
    // The events of a legacy row have no value.
    if (!event.value().isEmpty()) {
      Row row = row(state, event.timeMs(), event.id());
      step.put(row, new Result(event.value(), event.timeMs()));
      step.evict(row);
    }
  }

  private static Row row(KeyState state, long timeMs, String id) {
    return new Row(0, SignalKey.of(state.key, timeMs, id));
  }

  @Override
  void advance(KeyState state, long nowMs, Step step) {
    Section events = state.section(EVENTS);
    if (retention.appliesAt(nowMs)) {
      state.counter -= events.deleteBefore(Keys.of(retention.horizon(nowMs)), step);
    }
    Entry oldest = events.first();
    if (oldest != null) {
      retention.schedule(oldest.timeMs(), step);
    }
  }

  /** The row lists the results that exist; at equal times, that release may have kept others. */
  @Override
  void addRow(KeyState state, List<KeptEvent> events, Step step) {
    if (!state.isNew()) {
      state.clear();
      step.continueLater();
    }
    super.addRow(state, events, step);
  }
}
