package io.byssus.signals.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.engine.streams.Keys;
import io.byssus.keys.RowKey;
import io.byssus.model.XxHash64;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.state.ItemWindows.Item;
import io.byssus.signals.state.Section.Entry;
import io.byssus.signals.state.Step.Result;
import io.byssus.signals.state.Step.Row;
import io.byssus.signals.values.AggregateRow;
import io.byssus.signals.values.SessionInputs;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * Maintains the totals of an Aggregate. A key holds items, which enter and leave running totals: a
 * row leaves when it changes, and an event when it ages. {@link KeyState#reachedMs} is the time at
 * which the key's windows end. Decision 0076 has the reasons.
 */
public final class AggregateRules extends Rules {
  /** The kind of an event that adds or replaces an item. */
  public static final int ITEM = 0;

  /** The kind of an event that removes a row from its group. */
  public static final int ROW_LEFT = SegmentRules.EXIT;

  private static final int ROWS_TABLE = 0;

  /** With {@code by}, from the position of an item to the earlier of its time and its timestamp. */
  private static final int KNOWN = 8;

  /** The {@link Backlog} of items that may belong to forgotten users. */
  private static final int UNSCRUBBED = 9;

  private final AggregateSpec spec;
  private final Retention retention;
  private final long longestMs;
  private final ToLongFunction<String> forgottenMs;
  private final Set<Rule> off;

  /** The rules that the model test switches off, to show that each is needed. */
  enum Rule {
    REPLACE_REPEAT,
    MEMBER_BY_CURSOR,
    HEAD_FIRST,
    EMIT_WHEN_SETTLED,
    UNTIL_INCLUDES_FUTURE,
    TIMERS
  }

  /**
   * The rules of a definition.
   *
   * @param forgottenMs see {@link Environment#forgottenMs}
   */
  public AggregateRules(AggregateSpec spec, ToLongFunction<String> forgottenMs) {
    this(spec, forgottenMs, Set.of());
  }

  AggregateRules(AggregateSpec spec, ToLongFunction<String> forgottenMs, Set<Rule> off) {
    this.spec = spec;
    this.retention = Retention.of(spec);
    this.longestMs = spec.longestMs();
    this.forgottenMs = forgottenMs;
    this.off = off;
  }

  /** The id of an event under a key that is not its user. Users can have events with equal ids. */
  public static String ownedId(String user, String id) {
    return RowKey.escaped(user) + "/" + id;
  }

  private long ownerForgottenMs(String id) {
    return forgottenMs.applyAsLong(RowKey.unescaped(id.substring(0, id.indexOf('/'))));
  }

  @Override
  void add(KeyState state, KeptEvent event, Step step) {
    if (event.kind() == ROW_LEFT) {
      retract(state, event, step);
      return;
    }
    long knownMs = Math.min(event.timeMs(), step.timestampMs());
    if (spec.by().isPresent() && knownMs <= ownerForgottenMs(event.id())) {
      return;
    }
    ItemWindows windows = openAtEvent(state, step);
    boolean settled = windows.advance(step);
    SessionInputs inputs = SessionInputs.parse(event.value());
    byte[] position = position(event);
    var item = new Item(event.id(), inputs);
    Item before = step.commit == null ? null : windows.get(position);
    if (windows.put(position, item)) {
      inputs.problem().ifPresent(why -> step.report(state.key, event, why));
      if (spec.hasItems()) {
        new ItemVersions(spec, state, step).replace(position, event.id(), before, item);
        retention.schedule(event.timeMs() + longestMs, step);
      }
    }
    if (spec.by().isPresent()) {
      state.section(KNOWN).put(position, Keys.of(knownMs));
    }
    finish(state, windows, settled, step);
  }

  @Override
  void retract(KeyState state, KeptEvent event, Step step) {
    ItemWindows windows = openAtEvent(state, step);
    boolean settled = windows.advance(step);
    byte[] position = position(event);
    Item before = step.commit == null ? null : windows.get(position);
    if (remove(state, windows, position) && spec.hasItems()) {
      new ItemVersions(spec, state, step).replace(position, event.id(), before, null);
    }
    finish(state, windows, settled, step);
    if (windows.isEmpty()) {
      // The head of a key without entries is deleted when its timer fires.
      step.continueLater();
    }
  }

  /** The windows include an event that happened when Kafka received it, without a timer. */
  private ItemWindows openAtEvent(KeyState state, Step step) {
    if (!spec.isOverTable()) {
      state.reachedMs = Math.max(state.reachedMs, step.timestampMs() + 1);
    }
    return new ItemWindows(spec, off, state);
  }

  /** All rows have the time 0, so that they are ordered and identified by their keys. */
  private byte[] position(KeptEvent event) {
    return new KeptEvent(spec.isOverTable() ? 0 : event.timeMs(), event.id(), ITEM, "").position();
  }

  private static boolean remove(KeyState state, ItemWindows windows, byte[] position) {
    state.section(KNOWN).delete(position);
    return windows.put(position, null);
  }

  @Override
  void advance(KeyState state, long nowMs, Step step) {
    if (!spec.hasItems()) {
      return;
    }
    var versions = new ItemVersions(spec, state, step);
    versions.expire(nowMs);
    if (spec.isOverTable() || nowMs == Long.MIN_VALUE) {
      return;
    }
    state.reachedMs = nowMs;
    ItemWindows windows = new ItemWindows(spec, off, state);
    unscrubbed(state, windows, step).resume(step);
    versions.unscrubbed(this::ownerForgottenMs).resume(step);
    boolean settled = windows.advance(step);
    if (settled) {
      expire(state, windows, nowMs, step);
    }
    if (spec.by().isPresent()) {
      state.section(KNOWN).tightenBounds();
      windows.tightenBounds();
      versions.tightenBounds();
    }
    finish(state, windows, settled, step);
  }

  /** The namespace expires its copies of the items by itself. */
  private void expire(KeyState state, ItemWindows windows, long nowMs, Step step) {
    for (Entry item : state.section(ItemWindows.ITEMS).range(Keys.FIRST, Keys.LAST)) {
      long leavesMs = item.timeMs() + longestMs;
      if (leavesMs >= retention.horizon(nowMs) || step.mustYield()) {
        retention.schedule(leavesMs, step);
        return;
      }
      remove(state, windows, item.key());
      new ItemVersions(spec, state, step).discard(item.key());
      step.spend(item.value().length);
    }
  }

  private void finish(KeyState state, ItemWindows windows, boolean settled, Step step) {
    if (settled || off.contains(Rule.EMIT_WHEN_SETTLED)) {
      send(state, windows, step);
    }
    if (!off.contains(Rule.TIMERS)) {
      step.dueAt(windows.untilMs());
    }
    windows.save();
  }

  private static void send(KeyState state, ItemWindows windows, Step step) {
    AggregateRow row = windows.row();
    String json = row == null ? null : row.toJson();
    long hash = json == null ? 0 : XxHash64.hash(json.getBytes(UTF_8), 0) | 1;
    if (hash != windows.sent) {
      windows.sent = hash;
      step.put(totalsRow(state), json == null ? null : new Result(json, Step.NEVER));
    }
  }

  @Override
  boolean isKeyedByUser() {
    return spec.isKeyedByUser();
  }

  @Override
  void withdraw(KeyState state, long untilMs, Step step) {
    if (new ItemWindows(spec, off, state).sent != 0) {
      step.delete(totalsRow(state));
    }
  }

  @Override
  void scrub(KeyState state, Step step) {
    if (spec.by().isPresent()) {
      ItemWindows windows = new ItemWindows(spec, off, state);
      unscrubbed(state, windows, step).add(Keys.FIRST, Keys.LAST, step);
      if (spec.events().stream().anyMatch(spec::keepsVersions)) {
        new ItemVersions(spec, state, step)
            .unscrubbed(this::ownerForgottenMs)
            .add(Keys.FIRST, Keys.LAST, step);
      }
      windows.save();
      // The timer sends the row.
      step.continueLater();
    }
  }

  private Backlog unscrubbed(KeyState state, ItemWindows windows, Step step) {
    return new Backlog(
        state.section(UNSCRUBBED),
        state.section(ItemWindows.ITEMS),
        entry -> {
          String id = Item.read(entry.value()).id();
          long untilMs = ownerForgottenMs(id);
          if (untilMs != Long.MIN_VALUE
              && Keys.number(state.section(KNOWN).get(entry.key())) <= untilMs) {
            remove(state, windows, entry.key());
            new ItemVersions(spec, state, step).replace(entry.key(), id, null, null);
          }
          return true;
        });
  }

  private static Row totalsRow(KeyState state) {
    return Row.of(ROWS_TABLE, state.key, "");
  }
}
