package io.byssus.client.internal.writes;

import java.util.ArrayList;
import java.util.List;

/**
 * The writes of a stream that have no result, by their numbers. Numbers follow each other and
 * results come about in their order, so that the writes stand in a ring, which grows where they do
 * not fit.
 */
final class UnansweredWrites<W> {
  private static final int FEWEST = 64;

  private Object[] ring = new Object[FEWEST];

  /** No write below this number is here. */
  private long first = 1;

  private long next = 1;
  private int size;

  /** Adds a write; tells its number: 1 for the first. */
  long add(W write) {
    if (next - first == ring.length) {
      grow();
    }
    ring[place(next)] = write;
    size++;
    return next++;
  }

  private void grow() {
    Object[] small = ring;
    ring = new Object[small.length * 2];
    for (long number = first; number < next; number++) {
      ring[place(number)] = small[(int) (number & small.length - 1)];
    }
  }

  /** Takes a write off; null where none of this number is here. */
  W remove(long number) {
    if (number < first || number >= next) {
      return null;
    }
    W write = at(number);
    if (write == null) {
      return null;
    }
    ring[place(number)] = null;
    size--;
    while (first < next && ring[place(first)] == null) {
      first++;
    }
    return write;
  }

  int size() {
    return size;
  }

  /** All of them, in the order of their numbers. */
  List<W> all() {
    List<W> all = new ArrayList<>(size);
    for (long number = first; number < next; number++) {
      W write = at(number);
      if (write != null) {
        all.add(write);
      }
    }
    return all;
  }

  @SuppressWarnings("unchecked")
  private W at(long number) {
    return (W) ring[place(number)];
  }

  private int place(long number) {
    return (int) (number & ring.length - 1);
  }
}
