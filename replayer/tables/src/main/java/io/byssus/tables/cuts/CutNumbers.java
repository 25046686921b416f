package io.byssus.tables.cuts;

import java.util.NavigableMap;

/**
 * Chooses among numbered cuts so that readers that skip cuts independently still have some in
 * common: all prefer <em>round</em> numbers, which have many trailing zero bits. A cut stands for
 * all numbers from its own up to that of the next one.
 */
final class CutNumbers {
  static final int MAX_WAITING = 1_024;

  /** Of the numbers that are multiples of a power of two, this many of the newest are kept. */
  private static final int KEPT_MULTIPLES = 32;

  private CutNumbers() {}

  /** The number with the most trailing zero bits in an inclusive range. */
  static long roundest(long first, long last) {
    return first == 0 ? 0 : last & -Long.highestOneBit((first - 1) ^ last);
  }

  /** Bounds a backlog. The older a cut is, the rounder it must be to remain. */
  static void thin(NavigableMap<Long, ?> waiting) {
    if (waiting.size() <= MAX_WAITING) {
      return;
    }
    long newest = waiting.lastKey();
    waiting
        .subMap(waiting.firstKey(), false, newest, false)
        .keySet()
        .removeIf(
            number ->
                Long.lowestOneBit(roundest(number, waiting.higherKey(number) - 1))
                    < (newest - number) / KEPT_MULTIPLES);
  }
}
