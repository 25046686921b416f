package io.byssus.signals.state;

import io.byssus.engine.streams.Keys;
import io.byssus.engine.streams.SortedStore;
import io.byssus.engine.streams.Timers;
import io.byssus.model.XxHash64;
import io.byssus.signals.spec.SignalKey;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The state of all keys of one partition. Applies events and timers to their keys, converts {@link
 * LegacyRow}s, and deletes the state of forgotten users. For one thread.
 */
public final class PartitionState {
  /** How many entries one step may process; a step then takes a few milliseconds. */
  public static final int STEP_BUDGET = 500;

  /** No UTF-8 text, and so no key of a {@link LegacyRow}, begins with this byte or a later one. */
  private static final byte[] AFTER_ROWS = {(byte) 0xFD};

  /** Holds {@link #deferredMs} until the timers up to that time have fired. */
  private static final byte[] DEFERRED = {(byte) 0xFE, 1};

  /** Limits the memory of scans. Further keys with long lists take turns. */
  private static final int MAX_SCANS = 2;

  private final Settings settings;
  private final Rules rules;
  private final Environment environment;
  private final int partition;
  private final PartitionStore store;
  private final Timers timers;
  private final Scrub scrub;
  private final BiConsumer<String, Step> output;
  private final Map<String, JoinedValue.Scan> scans = new HashMap<>();

  /** The key at which the conversion of rows continues; null once all are converted. */
  private byte[] nextRow = Keys.FIRST;

  private long deferredMs;

  /** Null unless {@link #await} was called and the work is not yet reported as done. */
  private DueWork awaited;

  /**
   * What all partitions of a definition share.
   *
   * @param latestMs the latest time that an event may have now
   * @param stepBudget {@link #STEP_BUDGET}, except in tests
   */
  public record Settings(
      Rules rules, Environment environment, LongSupplier latestMs, int stepBudget) {}

  /**
   * Opens the state.
   *
   * @param output receives each step with its key, after its state is written
   */
  public PartitionState(
      Settings settings,
      int partition,
      PartitionStore store,
      SortedStore timers,
      BiConsumer<String, Step> output) {
    this.settings = settings;
    this.rules = settings.rules();
    this.environment = settings.environment();
    this.partition = partition;
    this.store = store;
    this.timers = new Timers(timers);
    this.output = output;
    this.scrub = new Scrub(store);
    byte[] deferred = store.get(DEFERRED);
    this.deferredMs = deferred == null ? Long.MIN_VALUE : Keys.number(deferred);
    if (store.firstKey(nextRow, AFTER_ROWS) == null) {
      nextRow = null;
    }
  }

  /**
   * Applies an event. If it is refused, it changes nothing and becomes a dead letter.
   *
   * @param commit see {@link Step#commit}
   */
  public void add(byte[] key, KeptEvent event, long timestampMs, Commit commit) {
    environment.refreshForgotten();
    if (event.kind() == KeptEvent.FORGET.kind()) {
      forget(key, timestampMs);
      return;
    }
    Update update = apply(key, event, timestampMs, null, commit);
    if (update == null) {
      return;
    }
    update.commit();
    if (update.step.deferredMs > deferredMs && update.state.timerMs <= update.step.deferredMs) {
      deferredMs = update.step.deferredMs;
      store.put(DEFERRED, Keys.of(deferredMs));
    }
  }

  /**
   * The time up to which timers must fire before the results reflect all events so far. It comes
   * from the events, so it can be ahead of every clock. {@link Long#MIN_VALUE} if there is none.
   */
  public long deferredMs() {
    return deferredMs;
  }

  /** Applies a claim, as {@link #add} applies an event. */
  public void claim(byte[] key, Claim claim, long timestampMs, Commit commit) {
    environment.refreshForgotten();
    Update update = apply(key, claim.event(), timestampMs, claim, commit);
    if (update != null) {
      update.commitOrDelete();
    }
  }

  /**
   * Returns the update to commit; null if the event is forgotten or refused.
   *
   * @param claim null if the event has none
   */
  private Update apply(byte[] key, KeptEvent event, long timestampMs, Claim claim, Commit commit) {
    if (Math.min(event.timeMs(), timestampMs) <= forgottenMs(key)) {
      return null;
    }
    Update update = new Update(key, timestampMs);
    update.step.commit = commit;
    try {
      check(update.state, event);
      if (claim == null) {
        rules.add(update.state, event, update.step);
      } else {
        rules.claim(update.state, claim, update.step);
      }
      return update;
    } catch (IllegalArgumentException e) {
      Step refusal = new Step(0, timestampMs);
      refusal.report(update.state.key, event, String.valueOf(e.getMessage()));
      output.accept(update.state.key, refusal);
      return null;
    }
  }

  private void check(KeyState state, KeptEvent event) {
    if (event.timeMs() > settings.latestMs().getAsLong()) {
      throw new IllegalArgumentException(LegacyRow.tooFarAhead(event));
    }
    if (event.timeMs() <= state.sealedMs) {
      throw new IllegalArgumentException(
          "the event is too old to process, because an earlier Byssus release discarded the events"
              + " of its user or join key up to "
              + SignalKey.time(state.sealedMs)
              + "; apply a changed definition to compute all results again");
    }
  }

  private void forget(byte[] key, long timestampMs) {
    if (rules.isKeyedByUser()) {
      new Update(key, timestampMs).commitOrDelete();
    } else {
      scrub.request();
    }
  }

  /** Whether {@link #work} has something to do without the partition's time advancing. */
  public boolean isBehind() {
    return scrub.isRunning()
        || isConverting()
        || timers.firstMs() <= Math.max(Step.AT_ONCE, time());
  }

  /** When {@link #work} is needed if it is not behind; {@link Step#NEVER} if not at all. */
  public long dueMs() {
    return timers.firstMs();
  }

  /** The time before which it has no work that can change a result; 0 if it has some now. */
  public long pendingMs() {
    return scrub.isRunning() || isConverting() ? Step.AT_ONCE : timers.firstMs();
  }

  /** Fires timers and continues pending work, at least one step of each and then while it may. */
  public void work(long systemTimeMs, BooleanSupplier mayContinue) {
    environment.refreshForgotten();
    long nowMs = time();
    do {
      for (Timers.Timer timer : timers.due(Math.max(Step.AT_ONCE, nowMs))) {
        fire(timer, nowMs, systemTimeMs);
        if (!mayContinue.getAsBoolean()) {
          break;
        }
      }
      if (isConverting()) {
        convertNextRow(systemTimeMs);
      }
      if (scrub.isRunning()
          && scrub.advance(key -> scrubKey(key, systemTimeMs), mayContinue)
          && awaited != null) {
        awaited.scrubbed();
      }
    } while ((scrub.isRunning()
            || isConverting()
            || timers.firstMs() <= Math.max(Step.AT_ONCE, nowMs))
        && mayContinue.getAsBoolean());
    if (deferredMs != Long.MIN_VALUE && timers.firstMs() > deferredMs) {
      deferredMs = Long.MIN_VALUE;
      store.put(DEFERRED, null);
    }
  }

  /** Begins to follow the present work that is due by a time, unless other work is followed. */
  public void await(long timeMs) {
    awaited = awaited == null ? new DueWork(timers, timeMs) : awaited;
  }

  /** Returns the time passed to {@link #await}, once, if that work is done. */
  public OptionalLong pollAwaited() {
    if (awaited == null || isConverting() || !awaited.isDone(scrub.isRunning())) {
      return OptionalLong.empty();
    }
    long timeMs = awaited.timeMs();
    awaited = null;
    return OptionalLong.of(timeMs);
  }

  private void fire(Timers.Timer timer, long nowMs, long systemTimeMs) {
    Update update = new Update(timer.key(), systemTimeMs);
    timers.fired(timer);
    if (update.state.timerMs != timer.dueMs()) {
      // The conversion of its row has moved the timer.
      timers.move(timer.key(), update.state.timerMs, Step.NEVER);
    }
    update.state.timerMs = Step.NEVER;
    Step step = update.step;
    step.scan = scans.remove(update.state.key);
    step.mayScan = scans.size() < MAX_SCANS;
    rules.advance(update.state, Math.max(nowMs, update.state.reachedMs), step);
    if (step.scan != null && step.dueMs() == Step.AT_ONCE) {
      scans.put(update.state.key, step.scan);
    }
    update.state.collectGarbage(step);
    update.commitOrDelete();
  }

  private boolean isConverting() {
    return nextRow != null;
  }

  private void convertNextRow(long systemTimeMs) {
    byte[] key = store.firstKey(nextRow, AFTER_ROWS);
    if (key == null) {
      nextRow = null;
    } else {
      new Update(key, systemTimeMs).commitOrDelete();
      nextRow = Keys.after(key);
    }
  }

  private void scrubKey(byte[] key, long systemTimeMs) {
    Update update = new Update(key, systemTimeMs);
    rules.scrub(update.state, update.step);
    update.commitOrDelete();
  }

  private long time() {
    return environment.time(partition);
  }

  private long forgottenMs(byte[] key) {
    return rules.isKeyedByUser()
        ? environment.forgottenMs(new String(key, StandardCharsets.UTF_8))
        : Long.MIN_VALUE;
  }

  /** One step of one key. It begins with the key's row converted, and its user forgotten if due. */
  private final class Update {
    private final byte[] key;
    private final long timerBeforeMs;
    private KeyState state;
    private Step step;

    Update(byte[] key, long timestampMs) {
      this.key = key;
      begin(timestampMs);
      timerBeforeMs = state.timerMs;
      long forgottenMs = forgottenMs(key);
      if (isConverting()) {
        readRow(timestampMs, forgottenMs != Long.MIN_VALUE);
      }
      if (forgottenMs > state.forgottenMs && !state.isNew()) {
        rules.withdraw(state, forgottenMs, step);
        state.clear();
        step.continueLater();
      }
      state.forgottenMs = Math.max(forgottenMs, state.forgottenMs);
    }

    private void begin(long timestampMs) {
      state = new KeyState(store, key, time());
      step = new Step(settings.stepBudget(), timestampMs);
    }

    private void readRow(long timestampMs, boolean forgotten) {
      byte[] stored = store.get(key);
      if (stored == null) {
        return;
      }
      if (state.isNew() || state.rowHash != XxHash64.hash(stored, 0)) {
        KeyState scratch = new KeyState(store, key, time());
        LegacyRow.read(stored)
            .convert(rules, scratch, state, settings.latestMs().getAsLong(), step);
        if (forgotten) {
          step.results().values().removeIf(Objects::nonNull);
          step.problems().clear();
        }
        commit();
        begin(timestampMs);
      }
      store.put(key, null);
    }

    void commit() {
      if (step.dueMs() < state.timerMs) {
        timers.move(key, state.timerMs, step.dueMs());
        state.timerMs = step.dueMs();
      }
      state.commit();
      finish(state.timerMs);
    }

    private void finish(long timerMs) {
      if (awaited != null) {
        awaited.stepped(key, timerBeforeMs, timerMs, step);
      }
      output.accept(state.key, step);
    }

    /** Like {@link #commit}, but leaves nothing of a key that has no entries. */
    void commitOrDelete() {
      if (state.hasEntries()) {
        commit();
      } else {
        timers.move(key, state.timerMs, Step.NEVER);
        state.commitEmpty();
        finish(Step.NEVER);
      }
    }
  }
}
