package io.byssus.signals.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.engine.streams.Keys;
import io.byssus.signals.spec.SessionSpec;
import io.byssus.signals.spec.SessionValue;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.state.Section.Entry;
import io.byssus.signals.state.Step.Result;
import io.byssus.signals.state.Step.Row;
import io.byssus.signals.values.SessionInputs;
import java.util.List;

/**
 * What sessions and windows share: a {@link Summary} for each, which closes and expires by time.
 * {@link KeyState#counter} is the id of the next summary.
 */
abstract class SummaryRules extends Rules {
  /** From the position of an event to its {@link SessionInputs}; identifies repeated events. */
  static final int EVENTS = 0;

  /** The summaries, in the order of both their starts and their ends. */
  static final int SUMMARIES = 1;

  /** From a summary's id, the index of a value and an input to its count. */
  private static final int COUNTS = 2;

  /** The keys of the summaries that have pending work. */
  private static final int UNSETTLED = 3;

  private final List<SessionValue> values;
  private final Retention retention;
  private final long closeDelayMs;
  private final long reachMs;

  /**
   * @param closeDelayMs how long after its end a summary closes
   * @param reachMs of the summaries with keys this long ago, only the last one can be open
   */
  SummaryRules(SessionSpec spec, long closeDelayMs, long reachMs) {
    this.values = spec.values();
    this.retention = Retention.of(spec);
    this.closeDelayMs = closeDelayMs;
    this.reachMs = reachMs;
  }

  /**
   * The summaries that include a time.
   *
   * @param create whether to create, extend and merge summaries as a new event requires
   */
  abstract List<Summary> summariesAt(KeyState state, long timeMs, boolean create, Step step);

  @Override
  final void add(KeyState state, KeptEvent event, Step step) {
    put(state, event, true, step);
  }

  @Override
  final void correct(KeyState state, KeptEvent event, Step step) {
    put(state, event, false, step);
  }

  private void put(KeyState state, KeptEvent event, boolean keepsEarlierInputs, Step step) {
    Section events = state.section(EVENTS);
    byte[] position = event.position();
    byte[] stored = events.get(position);
    SessionInputs inputs = SessionInputs.parse(event.value());
    SessionInputs replaced = null;
    if (stored != null) {
      replaced = SessionInputs.read(stored);
      inputs = keepsEarlierInputs ? inputs.orElse(replaced) : inputs;
      if (inputs.text().equals(replaced.text())) {
        return;
      }
    }
    inputs.problem().ifPresent(why -> step.report(state.key, event, why));
    events.put(position, inputs.text().getBytes(UTF_8));
    for (Summary summary : summariesAt(state, event.timeMs(), stored == null, step)) {
      summary.add(position, inputs, replaced);
      boolean exact = replaced == null || summary.remove(position, replaced, inputs, events, step);
      save(state, exact ? summary : recount(state, summary, step), step);
    }
  }

  @Override
  final void retract(KeyState state, KeptEvent event, Step step) {
    Section events = state.section(EVENTS);
    byte[] position = event.position();
    byte[] stored = events.get(position);
    if (stored == null) {
      return;
    }
    events.delete(position);
    for (Summary summary : summariesAt(state, event.timeMs(), false, step)) {
      Entry first = events.ceiling(Keys.of(summary.startMs));
      if (first == null || first.timeMs() >= closesMs(summary)) {
        discard(state, summary, step);
        step.delete(row(state, summary));
      } else {
        boolean exact = summary.remove(position, SessionInputs.read(stored), null, events, step);
        shrink(state, exact ? summary : recount(state, summary, step), position, step)
            .forEach(part -> save(state, part, step));
      }
    }
  }

  /** What becomes of a summary that has lost the event at a position, and has other events. */
  List<Summary> shrink(KeyState state, Summary summary, byte[] position, Step step) {
    return List.of(summary);
  }

  /** Replaces a summary by one that has the same times, and has yet to count its events. */
  final Summary recount(KeyState state, Summary summary, Step step) {
    discard(state, summary, step);
    return uncounted(state, summary.startMs, summary.endMs);
  }

  final Summary uncounted(KeyState state, long startMs, long endMs) {
    Summary summary = create(state, startMs, endMs);
    summary.uncounted = Keys.of(startMs);
    return summary;
  }

  private static void discard(KeyState state, Summary summary, Step step) {
    remove(state, summary);
    summary.discard(state);
    step.continueLater();
  }

  private void save(KeyState state, Summary summary, Step step) {
    if (summary.countEvents(state.section(EVENTS), closesMs(summary), step)
        && summary.settle(step)) {
      state.section(UNSETTLED).delete(summary.key);
    } else {
      state.section(UNSETTLED).put(summary.key, new byte[0]);
    }
    state.section(SUMMARIES).put(summary.key, summary.toBytes());
    send(state, summary, step);
  }

  private void send(KeyState state, Summary summary, Step step) {
    boolean open = closesMs(summary) > state.reachedMs;
    if (summary.uncounted == null) {
      step.put(row(state, summary), new Result(summary.json(open), summary.endMs));
    }
    if (open) {
      step.dueAt(closesMs(summary));
    }
    retention.schedule(closesMs(summary), step);
  }

  @Override
  final void advance(KeyState state, long nowMs, Step step) {
    if (settle(state, step) && close(state, nowMs, step) && retention.appliesAt(nowMs)) {
      expire(state, nowMs, step);
    }
  }

  private boolean settle(KeyState state, Step step) {
    for (Entry pending : state.section(UNSETTLED).range(Keys.FIRST, Keys.LAST)) {
      if (step.mustYield()) {
        return false;
      }
      save(state, get(state, pending.key()), step);
    }
    return true;
  }

  private boolean close(KeyState state, long nowMs, Step step) {
    long fromMs = state.reachedMs;
    Section summaries = state.section(SUMMARIES);
    Entry before = fromMs == Long.MIN_VALUE ? null : summaries.floor(Keys.of(fromMs - reachMs));
    for (Entry entry : summaries.range(before == null ? Keys.FIRST : before.key(), Keys.LAST)) {
      Summary summary = read(state, entry);
      if (closesMs(summary) > nowMs) {
        step.dueAt(closesMs(summary));
        break;
      }
      if (closesMs(summary) > fromMs) {
        // Two calendar windows can end together, and a later step would skip the second.
        if (closesMs(summary) > state.reachedMs && step.mustYield()) {
          return false;
        }
        state.reachedMs = closesMs(summary);
        send(state, summary, step);
        step.spend(entry.value().length);
      }
    }
    state.reachedMs = nowMs;
    return true;
  }

  private void expire(KeyState state, long nowMs, Step step) {
    byte[] firstNeeded = Keys.LAST;
    for (Entry entry : state.section(SUMMARIES).range(Keys.FIRST, Keys.LAST)) {
      Summary summary = read(state, entry);
      if (closesMs(summary) >= retention.horizon(nowMs) || step.mustYield()) {
        retention.schedule(closesMs(summary), step);
        firstNeeded = Keys.of(summary.startMs);
        break;
      }
      remove(state, summary);
      summary.discard(state);
      step.spend(entry.value().length);
    }
    state.section(EVENTS).deleteBefore(firstNeeded, step);
  }

  @Override
  final void addRow(KeyState state, List<KeptEvent> events, Step step) {
    for (KeptEvent event : events) {
      add(state, event.withValue(SessionInputs.parse(event.value()).canonical().text()), step);
    }
  }

  final Summary create(KeyState state, long startMs, long endMs) {
    Summary summary = new Summary(values, state.section(COUNTS), Keys.of(startMs), state.counter++);
    summary.startMs = startMs;
    summary.endMs = endMs;
    return summary;
  }

  /** The summary with a key, or null. */
  final Summary get(KeyState state, byte[] key) {
    byte[] value = state.section(SUMMARIES).get(key);
    return value == null ? null : read(state, new Entry(key, value));
  }

  final Summary read(KeyState state, Entry entry) {
    return Summary.read(values, state.section(COUNTS), entry);
  }

  static void remove(KeyState state, Summary summary) {
    state.section(SUMMARIES).delete(summary.key);
    state.section(UNSETTLED).delete(summary.key);
  }

  static Row row(KeyState state, Summary summary) {
    return Row.of(0, state.key, SignalKey.time(summary.startMs));
  }

  private long closesMs(Summary summary) {
    return summary.endMs + closeDelayMs;
  }
}
