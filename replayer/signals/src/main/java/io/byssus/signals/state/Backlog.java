package io.byssus.signals.state;

import io.byssus.engine.streams.Encoder;
import io.byssus.engine.streams.Keys;
import io.byssus.signals.state.Section.Entry;
import java.nio.ByteBuffer;
import java.util.function.Predicate;

/**
 * Visits ranges of a section's entries, over as many steps as that takes. Ranges that are added
 * meanwhile are combined into one that follows the current range, so the current range always ends.
 *
 * @param pending stores the ranges
 * @param entries the section that is visited
 * @param visitor returns false if a later step must visit the entry again
 */
record Backlog(Section pending, Section entries, Predicate<Entry> visitor) {
  private static final byte[] CURRENT = {0};
  private static final byte[] NEXT = {1};

  boolean isPending() {
    return pending.get(CURRENT) != null;
  }

  /** The earliest time in a pending range, if keys begin with times; else {@link Step#NEVER}. */
  long firstMs() {
    long firstMs = Step.NEVER;
    for (byte[] slot : new byte[][] {CURRENT, NEXT}) {
      byte[] stored = pending.get(slot);
      byte[] from = stored == null ? null : Encoder.getBytes(ByteBuffer.wrap(stored));
      if (from != null && from.length >= Long.BYTES) {
        firstMs = Math.min(firstMs, Keys.number(from));
      }
    }
    return firstMs;
  }

  /** Visits the entries from {@code from} up to, but not including, {@code to}. */
  void add(byte[] from, byte[] to, Step step) {
    if (!isPending()) {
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
      step.endedPasses++;
    }
  }

  private boolean visit(byte[] from, byte[] to, Step step) {
    for (Entry entry : entries.range(from, to)) {
      if (step.mustYield() || !visitor.test(entry)) {
        step.continueLater();
        pending.put(CURRENT, encode(entry.key(), to));
        return false;
      }
      step.spend(entry.value().length);
    }
    return true;
  }

  private static byte[] encode(byte[] from, byte[] to) {
    return new Encoder().putBytes(from).putBytes(to).toBytes();
  }
}
