package io.byssus.signals.state;

import io.byssus.signals.state.Section.Entry;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * Visits ranges of a section's entries, over as many steps as that takes. Ranges that are added
 * meanwhile are combined into one that follows the current range, so the current range always ends.
 *
 * @param pending stores the ranges
 * @param entries the section that is visited
 */
record Backlog(Section pending, Section entries, Consumer<Entry> visitor) {
  private static final byte[] CURRENT = {0};
  private static final byte[] NEXT = {1};

  /** Visits the entries from {@code from} up to, but not including, {@code to}. */
  void add(byte[] from, byte[] to, Step step) {
    if (pending.get(CURRENT) == null) {
      visit(from, to, step);
      return;
    }
    byte[] stored = pending.get(NEXT);
    ByteBuffer next = ByteBuffer.wrap(stored == null ? encode(from, to) : stored);
    byte[] nextFrom = Encoder.getBytes(next);
    byte[] nextTo = Encoder.getBytes(next);
    pending.put(
        NEXT,
        encode(Keys.less(from, nextFrom) ? from : nextFrom, Keys.less(nextTo, to) ? to : nextTo));
    step.continueLater();
  }

  /** Continues the pending ranges. */
  void resume(Step step) {
    for (byte[] slot : new byte[][] {CURRENT, NEXT}) {
      byte[] stored = pending.get(slot);
      if (stored == null) {
        return;
      }
      pending.delete(slot);
      ByteBuffer range = ByteBuffer.wrap(stored);
      if (!visit(Encoder.getBytes(range), Encoder.getBytes(range), step)) {
        return;
      }
    }
  }

  private boolean visit(byte[] from, byte[] to, Step step) {
    for (Entry entry : entries.range(from, to)) {
      if (step.mustYield()) {
        pending.put(CURRENT, encode(entry.key(), to));
        return false;
      }
      visitor.accept(entry);
      step.spend(entry.value().length);
    }
    return true;
  }

  private static byte[] encode(byte[] from, byte[] to) {
    return new Encoder().putBytes(from).putBytes(to).toBytes();
  }
}
