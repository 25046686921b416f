package io.byssus.signals.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.engine.streams.Encoder;
import io.byssus.engine.streams.Keys;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.SessionValue;
import io.byssus.signals.state.AggregateRules.Rule;
import io.byssus.signals.state.Section.Entry;
import io.byssus.signals.values.AggregateRow;
import io.byssus.signals.values.SessionInputs;
import io.byssus.signals.values.Totals;
import io.byssus.signals.values.Totals.Predecessors;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The items of one key of an Aggregate and their totals, during one {@link Step}. An item is in a
 * window if its position is at or after the window's tail, and before the head. The cursors can lag
 * the key's time, because moving them is budgeted work. Over a table there are no cursors, and one
 * window has all items.
 */
final class ItemWindows {
  /** From a position to the item's id and inputs. */
  static final int ITEMS = 0;

  /** One entry, with the cursors and the totals. It exists while there are items. */
  private static final int TOTALS = 1;

  private static final int COUNTS = 2;

  /** From the index of a value with {@code last} and a position to the input, unless it is null. */
  private static final int NEWEST = 3;

  /** The hash of the row that was last sent; 0 if the key has no row. */
  long sent;

  private final AggregateSpec spec;
  private final Set<Rule> off;
  private final KeyState state;
  private final Section items;
  private final byte[] stored;
  private final Cursor head = new Cursor();
  private final List<Cursor> tails = new ArrayList<>();
  private final List<Totals> totals = new ArrayList<>();
  private long itemCount;

  /** An entry of {@link #ITEMS}. */
  record Item(String id, SessionInputs inputs) {
    static Item read(byte[] bytes) {
      ByteBuffer in = ByteBuffer.wrap(bytes);
      return new Item(Encoder.getText(in), SessionInputs.parse(Encoder.getText(in)));
    }

    byte[] toBytes() {
      return new Encoder().putText(id).putText(inputs.text()).toBytes();
    }
  }

  private static final class Cursor {
    private byte[] position = Keys.FIRST;

    /** The time of the first item at or after it, so that most steps need no iterator. */
    private long nextMs = Step.NEVER;

    boolean hasPassed(byte[] item) {
      return Keys.less(item, position);
    }

    long dueMs(long sizeMs) {
      return nextMs == Step.NEVER ? Step.NEVER : nextMs + sizeMs + 1;
    }
  }

  ItemWindows(AggregateSpec spec, Set<Rule> off, KeyState state) {
    this.spec = spec;
    this.off = off;
    this.state = state;
    this.items = state.section(ITEMS);
    int windows = Math.max(1, spec.over().size());
    for (int w = 0; w < windows; w++) {
      tails.add(new Cursor());
      totals.add(new Totals(spec, state.section(COUNTS), w));
    }
    stored = state.section(TOTALS).get(Keys.FIRST);
    if (stored != null) {
      ByteBuffer in = ByteBuffer.wrap(stored);
      sent = in.getLong();
      itemCount = in.getLong();
      for (Cursor cursor : cursors()) {
        cursor.position = Encoder.getBytes(in);
        cursor.nextMs = in.getLong();
      }
      totals.forEach(window -> window.read(in));
      if (in.hasRemaining()) {
        totals.forEach(window -> window.failures().read(Encoder.getBytes(in)));
      }
    }
  }

  private List<Cursor> cursors() {
    List<Cursor> all = new ArrayList<>(tails);
    all.add(head);
    return spec.isOverTable() ? List.of() : all;
  }

  boolean isEmpty() {
    return itemCount == 0;
  }

  /** Stores the cursors and totals. */
  void save() {
    if (itemCount == 0 && sent == 0) {
      state.section(TOTALS).delete(Keys.FIRST);
      return;
    }
    Encoder out = new Encoder().putLong(sent).putLong(itemCount);
    cursors().forEach(cursor -> out.putBytes(cursor.position).putLong(cursor.nextMs));
    totals.forEach(window -> window.write(out));
    if (totals.stream().anyMatch(window -> !window.failures().isEmpty())) {
      totals.forEach(window -> out.putBytes(window.failures().toBytes()));
    }
    byte[] bytes = out.toBytes();
    if (!Arrays.equals(bytes, stored)) {
      state.section(TOTALS).put(Keys.FIRST, bytes);
    }
  }

  /** The item at a position, or null. */
  Item get(byte[] position) {
    byte[] bytes = items.get(position);
    return bytes == null ? null : Item.read(bytes);
  }

  /** Replaces the item at a position, or removes it if {@code item} is null; false if unchanged. */
  boolean put(byte[] position, Item item) {
    byte[] old = items.get(position);
    byte[] bytes = item == null ? null : item.toBytes();
    if (Arrays.equals(old, bytes)) {
      return false;
    }
    SessionInputs before = old == null ? null : Item.read(old).inputs();
    SessionInputs after = item == null ? null : item.inputs();
    itemCount += (item == null ? 0 : 1) - (old == null ? 0 : 1);
    set(items, position, bytes);
    for (int i = 0; i < spec.values().size(); i++) {
      if (spec.values().get(i).function() == SessionValue.Aggregate.LAST) {
        String input = after == null ? null : after.get(i);
        set(
            state.section(NEWEST),
            newest(i, position),
            input == null ? null : input.getBytes(UTF_8));
      }
    }
    for (int w = 0; w < totals.size(); w++) {
      if (includes(w, position)) {
        SessionInputs replaced = off.contains(Rule.REPLACE_REPEAT) && item != null ? null : before;
        totals.get(w).replace(position, replaced, after, predecessors(tails.get(w)));
      }
    }
    long timeMs = Keys.number(position);
    for (Cursor cursor : cursors()) {
      if (!cursor.hasPassed(position) && item != null) {
        cursor.nextMs = Math.min(cursor.nextMs, timeMs);
      } else if (!cursor.hasPassed(position) && timeMs == cursor.nextMs) {
        findNext(cursor);
      }
    }
    return true;
  }

  private static void set(Section section, byte[] key, byte[] value) {
    if (value == null) {
      section.delete(key);
    } else {
      section.put(key, value);
    }
  }

  private boolean includes(int window, byte[] position) {
    if (spec.isOverTable()) {
      return true;
    } else if (off.contains(Rule.MEMBER_BY_CURSOR)) {
      long ageMs = state.reachedMs - Keys.number(position);
      return ageMs > 0 && ageMs <= spec.over().get(window).sizeMs();
    }
    return head.hasPassed(position) && !tails.get(window).hasPassed(position);
  }

  private static byte[] newest(int value, byte[] position) {
    return Keys.concat(new byte[] {(byte) value}, position);
  }

  private Predecessors predecessors(Cursor tail) {
    return (value, position) -> {
      // No position is a prefix of another, so this key directly precedes it.
      byte[] before = Arrays.copyOf(position, position.length - 1);
      Entry found = state.section(NEWEST).floor(newest(value, before));
      return found == null || Keys.less(found.key(), newest(value, tail.position))
          ? null
          : Map.entry(
              Arrays.copyOfRange(found.key(), 1, found.key().length),
              new String(found.value(), UTF_8));
    };
  }

  /** Moves the cursors to the key's time, as far as the budget allows; true if all arrived. */
  boolean advance(Step step) {
    if (spec.isOverTable()) {
      return true;
    }
    return off.contains(Rule.HEAD_FIRST)
        ? moveTails(step) && moveHead(step)
        : moveHead(step) && moveTails(step);
  }

  private boolean moveHead(Step step) {
    return move(
        head,
        state.reachedMs,
        step,
        item -> {
          SessionInputs inputs = Item.read(item.value()).inputs();
          totals.forEach(window -> window.replace(item.key(), null, inputs, Predecessors.NONE));
        });
  }

  private boolean moveTails(Step step) {
    for (int w = 0; w < tails.size(); w++) {
      Totals window = totals.get(w);
      Consumer<Entry> leave =
          item ->
              window.replace(item.key(), Item.read(item.value()).inputs(), null, Predecessors.NONE);
      if (!move(tails.get(w), state.reachedMs - spec.over().get(w).sizeMs(), step, leave)) {
        return false;
      }
    }
    return true;
  }

  private boolean move(Cursor cursor, long toMs, Step step, Consumer<Entry> pass) {
    if (cursor.nextMs < toMs) {
      byte[] from = start(cursor);
      cursor.nextMs = Step.NEVER;
      for (Entry item : items.range(from, Keys.LAST)) {
        if (item.timeMs() >= toMs) {
          cursor.nextMs = item.timeMs();
          break;
        } else if (step.mustYield()) {
          cursor.position = item.key();
          cursor.nextMs = item.timeMs();
          return false;
        }
        pass.accept(item);
        step.spend(item.value().length);
      }
    }
    cursor.position = Keys.of(toMs);
    return true;
  }

  private void findNext(Cursor cursor) {
    Entry next = items.ceiling(start(cursor));
    cursor.nextMs = next == null ? Step.NEVER : next.timeMs();
  }

  private static byte[] start(Cursor cursor) {
    byte[] next = Keys.of(cursor.nextMs);
    return cursor.hasPassed(next) ? cursor.position : next;
  }

  /** The first time at which an item enters or leaves a window. */
  long untilMs() {
    long untilMs = off.contains(Rule.UNTIL_INCLUDES_FUTURE) ? Step.NEVER : head.dueMs(0);
    for (int w = 0; w < spec.over().size(); w++) {
      untilMs = Math.min(untilMs, tails.get(w).dueMs(spec.over().get(w).sizeMs()));
    }
    return untilMs;
  }

  /** The key's row; null if all windows are empty. */
  AggregateRow row() {
    return totals.stream().allMatch(window -> window.count() == 0)
        ? null
        : new AggregateRow(Totals.json(totals), untilMs());
  }

  /** Removes deleted keys from the key's head, where they may name a forgotten user. */
  void tightenBounds() {
    List.of(ITEMS, COUNTS, NEWEST).forEach(number -> state.section(number).tightenBounds());
  }
}
