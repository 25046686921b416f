package io.byssus.client.internal.loads;

import io.byssus.model.parts.PartWriter;
import java.io.IOException;
import java.util.Arrays;

/**
 * Sorts encoded records by key, and keeps the order of equal keys. It sorts numbers that hold five
 * key bytes and a record's index, and then each run of equal bytes by the next five. Comparing the
 * keys themselves would miss the CPU's cache at nearly every step.
 */
final class PartSorter {
  private static final int INDEX_BITS = 20;

  /** The maximum number of records of a part. */
  static final int MAX_RECORDS = 1 << INDEX_BITS;

  private static final int DIGIT_BYTES = 5;

  /** Hold how many of a digit's bytes the key has, so that a key sorts before its extensions. */
  private static final int LENGTH_BITS = 3;

  private static final int SORT_KEY_TAG = 2 << 3 | 2;

  private final byte[] bytes;

  /** Where each record starts, followed by the end of the last. */
  private final int[] starts;

  private final long[] order;

  /** The position after the number that {@link #varint} has read. */
  private int cursor;

  /**
   * @param bytes records as {@link PartWriter#encode} writes them, with fields in ascending order
   */
  PartSorter(byte[] bytes, int records) {
    this.bytes = bytes;
    this.starts = new int[records + 1];
    this.order = new long[records];
    for (int i = 0; i < records; i++) {
      int length = varint(starts[i] + 1);
      starts[i + 1] = cursor + length;
      order[i] = i;
    }
  }

  void writeTo(PartWriter writer) throws IOException {
    sort(0, order.length, false, 0);
    for (long entry : order) {
      int index = index(entry);
      writer.add(bytes, starts[index], starts[index + 1] - starts[index]);
    }
  }

  /** Sorts records whose keys are equal up to a depth. A key's limit bounds the recursion. */
  private void sort(int from, int to, boolean inSortKey, int depth) {
    for (int i = from; i < to; i++) {
      int index = index(order[i]);
      order[i] = digit(index, inSortKey, depth) << INDEX_BITS | index;
    }
    Arrays.sort(order, from, to);
    int start = from;
    while (start < to) {
      long digit = order[start] >>> INDEX_BITS;
      int end = start + 1;
      while (end < to && order[end] >>> INDEX_BITS == digit) {
        end++;
      }
      boolean keyContinues = (digit & ((1 << LENGTH_BITS) - 1)) == DIGIT_BYTES;
      if (end - start > 1 && keyContinues) {
        sort(start, end, inSortKey, depth + DIGIT_BYTES);
      } else if (end - start > 1 && !inSortKey) {
        sort(start, end, true, 0);
      }
      start = end;
    }
  }

  private long digit(int index, boolean inSortKey, int depth) {
    varint(starts[index] + 1);
    int length = varint(cursor + 1);
    if (inSortKey) {
      int next = cursor + length;
      length = next < starts[index + 1] && bytes[next] == SORT_KEY_TAG ? varint(next + 1) : 0;
    }
    int present = Math.min(DIGIT_BYTES, length - depth);
    long digit = 0;
    for (int i = 0; i < DIGIT_BYTES; i++) {
      digit = digit << Byte.SIZE | (i < present ? bytes[cursor + depth + i] & 0xFF : 0);
    }
    return digit << LENGTH_BITS | present;
  }

  private int varint(int position) {
    cursor = position;
    int value = 0;
    for (int shift = 0; ; shift += 7) {
      byte next = bytes[cursor++];
      value |= (next & 0x7F) << shift;
      if (next >= 0) {
        return value;
      }
    }
  }

  private static int index(long entry) {
    return (int) (entry & (MAX_RECORDS - 1));
  }
}
