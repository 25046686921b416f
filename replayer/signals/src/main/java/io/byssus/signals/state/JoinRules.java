package io.byssus.signals.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.engine.streams.Encoder;
import io.byssus.engine.streams.Keys;
import io.byssus.expressions.CelExpression;
import io.byssus.expressions.ErrorValueException;
import io.byssus.expressions.JsonValues;
import io.byssus.model.Limits;
import io.byssus.model.XxHash64;
import io.byssus.signals.spec.SignalJoin;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.spec.SignalSpec;
import io.byssus.signals.spec.TableSource;
import io.byssus.signals.state.Section.Entry;
import io.byssus.signals.state.Step.Result;
import io.byssus.signals.state.Step.Row;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Joins other events to a signal's events: all that lie within a time, or the latest earlier one.
 * Each event has at most one result, which is computed again if a joined event arrives later.
 */
public final class JoinRules extends Rules {
  /** The kind of an event that makes a signal, and the section of these. */
  public static final int EVENT = 0;

  /** The kind of an event that is joined to others, and the section of these. */
  public static final int JOINED = 1;

  /** The value of a joined event that ends a row's version; see {@link RowVersions}. */
  public static final String ENDED = "{\"user\":\"\"}";

  /** The {@link Backlog} of events whose results are out of date. */
  private static final int OUTDATED = 2;

  /** The {@link Backlog} of events that may belong to forgotten users. */
  private static final int UNSCRUBBED = 3;

  /** Longer than the time between any two events. */
  private static final long UNLIMITED_MS = Duration.ofDays(366 * 10_000).toMillis();

  private static final String USER = "user";

  // The outcome of an event is one of these, or the hash of its result.
  private static final long NO_RESULT = 0;
  private static final long FAILED = 1;
  private static final long UNKNOWN = 2;

  /** Never stored: the list {@code joined} is too long for the current step. */
  private static final long UNFINISHED = 3;

  private final SignalJoin join;
  private final long withinMs;
  private final boolean keyedByUser;
  private final Retention retention;
  private final JoinedEvents joinedEvents;
  private final JoinedValue value;
  private final Function<Object, String> toJson;
  private final ToLongFunction<String> forgottenMs;

  /**
   * An entry of the section {@link #EVENT}.
   *
   * @param knownMs the earlier of its time and its Kafka timestamp
   * @param outcome what was last sent for it
   */
  private record Stored(String user, long knownMs, long outcome, KeptEvent event) {
    static Stored read(byte[] bytes) {
      ByteBuffer in = ByteBuffer.wrap(bytes);
      return new Stored(Encoder.getText(in), in.getLong(), in.getLong(), KeptEvent.read(in));
    }

    byte[] key() {
      return Keys.concat(event.position(), user.getBytes(UTF_8));
    }

    Row row() {
      return new Row(0, SignalKey.of(user, event.timeMs(), event.id()));
    }

    byte[] toBytes(long newOutcome) {
      Encoder out = new Encoder().putText(user).putLong(knownMs).putLong(newOutcome);
      return event.write(out).toBytes();
    }
  }

  /**
   * The rules of a signal with a join.
   *
   * @param toJson makes a result of a value, or throws IllegalArgumentException
   * @param forgottenMs see {@link Environment#forgottenMs}
   */
  public JoinRules(
      SignalSpec spec, Function<Object, String> toJson, ToLongFunction<String> forgottenMs) {
    this.join = spec.join().orElseThrow();
    this.withinMs = join.within().map(Duration::toMillis).orElse(UNLIMITED_MS);
    this.keyedByUser = spec.isKeyedByUser();
    this.retention = Retention.of(spec);
    this.joinedEvents =
        join.source().mode() == TableSource.Mode.VERSIONS
            ? new RowVersions(withinMs, retention)
            : new JoinedEvents(join.latest(), withinMs, retention);
    this.value = new JoinedValue(spec);
    this.toJson = toJson;
    this.forgottenMs = forgottenMs;
  }

  /**
   * The value of a {@link KeptEvent}.
   *
   * @throws IllegalArgumentException if the event is too large or too deep
   */
  public static String valueOf(String user, Object event) {
    byte[] json = JsonValues.write(Map.of(USER, user, CelExpression.EVENT, event));
    if (json.length > Limits.MAX_VALUE_BYTES) {
      throw new IllegalArgumentException(
          ("it has %d bytes; events of more than %d bytes cannot be joined. Define a Signal that"
                  + " keeps only the fields that you need, and join that Signal")
              .formatted(json.length, Limits.MAX_VALUE_BYTES));
    }
    // An event that is too deep to be read again would fail all that it is joined to.
    JsonValues.readWrapped(json);
    return new String(json, UTF_8);
  }

  @Override
  void add(KeyState state, KeptEvent event, Step step) {
    if (event.kind() == JOINED) {
      setJoined(state, event, event.value().getBytes(UTF_8), step);
      return;
    }
    Map<String, Object> parsed = value.parse(event);
    long knownMs = Math.min(event.timeMs(), step.timestampMs());
    Stored stored = new Stored((String) parsed.get(USER), knownMs, NO_RESULT, event);
    if (isForgotten(stored)) {
      return;
    }
    Section events = state.section(EVENT);
    byte[] key = stored.key();
    byte[] earlier = events.get(key);
    long sent = earlier == null ? NO_RESULT : Stored.read(earlier).outcome();
    Backlog outdated = outdated(state, step);
    // A key whose lists keep it behind must not delay the events of other keys.
    boolean behind = !join.latest() && outdated.isPending();
    long outcome = behind ? UNFINISHED : compute(state, stored, parsed, sent, step);
    events.put(key, stored.toBytes(outcome == UNFINISHED ? sent : outcome));
    if (outcome == UNFINISHED) {
      outdated.add(key, Keys.after(key), step);
    }
    retention.schedule(event.timeMs(), step);
  }

  @Override
  void retract(KeyState state, KeptEvent event, Step step) {
    if (event.kind() == JOINED) {
      setJoined(state, event, null, step);
      return;
    }
    Section events = state.section(EVENT);
    byte[] key = new Stored(userInRow(event), 0, NO_RESULT, event).key();
    byte[] earlier = events.get(key);
    if (earlier != null) {
      events.delete(key);
      events.tightenBounds();
      Stored stored = Stored.read(earlier);
      deleteResult(stored, stored.outcome(), step);
    }
  }

  /** Stores a joined event, or deletes it if {@code json} is null. */
  private void setJoined(KeyState state, KeptEvent event, byte[] json, Step step) {
    if (Arrays.equals(json, state.section(JOINED).get(event.position()))) {
      return;
    }
    long timeMs = event.timeMs();
    long endMs = joinedEvents.set(state, event, json);
    outdated(state, step)
        .add(Keys.of(join.latest() ? timeMs : timeMs - withinMs), Keys.of(endMs), step);
    retention.schedule(join.latest() ? timeMs : timeMs + withinMs, step);
  }

  private Backlog outdated(KeyState state, Step step) {
    Section events = state.section(EVENT);
    return new Backlog(
        state.section(OUTDATED),
        events,
        entry -> {
          Stored stored = Stored.read(entry.value());
          if (isForgotten(stored)) {
            events.delete(entry.key());
          } else if (isComputable(state, stored.event())) {
            long outcome =
                compute(state, stored, value.parse(stored.event()), stored.outcome(), step);
            if (outcome == UNFINISHED) {
              return false;
            }
            if (outcome != stored.outcome()) {
              events.put(entry.key(), stored.toBytes(outcome));
            }
          }
          step.scan = null;
          return true;
        });
  }

  /** Sends the result of an event if it differs from {@code sent}; returns the new outcome. */
  private long compute(
      KeyState state, Stored stored, Map<String, Object> parsed, long sent, Step step) {
    KeptEvent event = stored.event();
    long outcome = NO_RESULT;
    try {
      Object fields = parsed.get(CelExpression.EVENT);
      List<Entry> joined = step.scan == null ? joined(state, event.timeMs(), step) : null;
      if (joined == null && !scan(state, stored, fields, step)) {
        return UNFINISHED;
      }
      if (joined == null || join.unmatched() || !joined.isEmpty()) {
        String json = result(fields, joined, step);
        long hash = XxHash64.hash(json.getBytes(UTF_8), 0) | Long.MIN_VALUE;
        if (hash != sent) {
          step.put(stored.row(), new Result(json, event.timeMs()));
          step.raiseTimestamp(stored.knownMs());
        }
        return hash;
      }
    } catch (IllegalArgumentException e) {
      outcome = FAILED;
      if (sent != FAILED) {
        String why =
            "the signal's 'value' could not be computed for this event; it is computed again if the"
                + " events joined to it change. Cause: "
                + e.getMessage();
        step.report(state.key, event, why);
      }
    }
    deleteResult(stored, sent, step);
    return outcome;
  }

  /** The value, or the error value that it reads. {@code joined} is null after a scan. */
  private String result(Object fields, List<Entry> joined, Step step) {
    try {
      return toJson.apply(joined == null ? step.scan.value(step) : value.of(fields, joined, step));
    } catch (ErrorValueException e) {
      return e.error().toJson();
    }
  }

  private static void deleteResult(Stored stored, long sent, Step step) {
    if (sent != NO_RESULT && sent != FAILED) {
      step.delete(stored.row());
      step.raiseTimestamp(stored.knownMs());
    }
  }

  /** The entries that are joined to an event; null if they are too many for one step. */
  private List<Entry> joined(KeyState state, long timeMs, Step step) {
    Section section = state.section(JOINED);
    if (join.latest()) {
      Entry latest = joinedEvents.latest(state, timeMs, step);
      if (latest == null) {
        return List.of();
      }
      step.spend(latest.value().length);
      return List.of(latest);
    }
    List<Entry> entries = new ArrayList<>();
    int before = step.remaining();
    for (Entry entry : section.range(Keys.of(timeMs - withinMs), Keys.of(timeMs + withinMs + 1))) {
      if (before - step.remaining() >= step.capacity()) {
        return null;
      }
      entries.add(entry);
      step.spend(entry.value().length);
    }
    return Collections.unmodifiableList(entries);
  }

  /** Starts or continues the step's scan; returns whether it has the event's value. */
  private boolean scan(KeyState state, Stored stored, Object fields, Step step) {
    byte[] identity =
        Keys.concat(state.section(EVENT).storeKey(stored.key()), stored.event().toBytes());
    if (step.scan == null && step.mayScan) {
      long timeMs = stored.event().timeMs();
      step.scan =
          value.scan(identity, fields, Keys.of(timeMs - withinMs), Keys.of(timeMs + withinMs + 1));
    } else if (step.scan != null && !step.scan.isOf(identity)) {
      // Its event has changed or expired.
      step.scan = null;
    }
    if (step.scan == null || !step.scan.advance(state.section(JOINED), step)) {
      return false;
    }
    // Another key may be waiting for its turn to scan.
    step.end();
    return true;
  }

  @Override
  void advance(KeyState state, long nowMs, Step step) {
    unscrubbed(state).resume(step);
    Section events = state.section(EVENT);
    Backlog outdated = outdated(state, step);
    long expiryMs = nowMs;
    if (retention.appliesAt(nowMs)) {
      if (join.latest()) {
        // Readers count expired results, so pending corrections come first. A join of lists can
        // stay behind for good, and only expiry bounds its state.
        expiryMs = Math.min(retention.horizon(nowMs), outdated.firstMs()) + retention.keepMs();
      }
      events.deleteBefore(Keys.of(retention.horizon(expiryMs)), step);
    }
    joinedEvents.expire(state, expiryMs, step);
    // After the deletions, which a key that is always behind would otherwise never reach.
    outdated.resume(step);
    events.tightenBounds();
    Entry event = events.first();
    if (event != null) {
      retention.schedule(event.timeMs(), step);
    }
  }

  @Override
  boolean isKeyedByUser() {
    return keyedByUser;
  }

  @Override
  void scrub(KeyState state, Step step) {
    unscrubbed(state).add(Keys.FIRST, Keys.LAST, step);
    state.section(EVENT).tightenBounds();
  }

  private Backlog unscrubbed(KeyState state) {
    Section events = state.section(EVENT);
    return new Backlog(
        state.section(UNSCRUBBED),
        events,
        entry -> {
          if (isForgotten(Stored.read(entry.value()))) {
            events.delete(entry.key());
          }
          return true;
        });
  }

  /** Whether the state has all events that are joined to this one. */
  private boolean isComputable(KeyState state, KeptEvent event) {
    return event.timeMs() + withinMs > state.sealedMs;
  }

  private boolean isForgotten(Stored stored) {
    return stored.knownMs() <= forgottenMs.applyAsLong(stored.user());
  }

  private String userInRow(KeptEvent event) {
    return (String) value.parse(event).get(USER);
  }

  /** Every result is sent again, since the one that was sent may hold an error message. */
  @Override
  void addRow(KeyState state, List<KeptEvent> events, Step step) {
    for (KeptEvent event : events) {
      if (event.kind() == JOINED) {
        state.section(JOINED).put(event.position(), event.value().getBytes(UTF_8));
      } else {
        long knownMs = Math.min(event.timeMs(), step.timestampMs());
        Stored stored = new Stored(userInRow(event), knownMs, UNKNOWN, event);
        state.section(EVENT).put(stored.key(), stored.toBytes(UNKNOWN));
      }
    }
    outdated(state, step).add(Keys.FIRST, Keys.LAST, step);
  }

  /** Only the keys matter: those of dropped events are deleted. */
  @Override
  void replayRow(KeyState state, List<KeptEvent> events, Step step) {
    for (KeptEvent event : events) {
      if (event.kind() == EVENT && isComputable(state, event)) {
        SignalKey key = SignalKey.of(userInRow(event), event.timeMs(), event.id());
        step.put(new Row(0, key), new Result("", Step.NEVER));
      }
    }
  }
}
