package io.byssus.storage.sort;

import com.google.common.io.Closer;
import java.io.IOException;
import java.util.PriorityQueue;

/** Merges sources. Rows with equal keys come in the order in which their sources were added. */
public final class MergedRows implements SortedRows {
  /** Each source holds a file and a block in memory, so callers add at most this many. */
  public static final int MAX_SOURCES = 64;

  private final PriorityQueue<Head> heads = new PriorityQueue<>();
  private final Closer sources = Closer.create();
  private int added;

  private static final class Head implements Comparable<Head> {
    final SortedRows source;
    final int rank;
    Row row;

    Head(SortedRows source, int rank) {
      this.source = source;
      this.rank = rank;
    }

    @Override
    public int compareTo(Head other) {
      int order = row.compareKey(other.row);
      return order != 0 ? order : Integer.compare(rank, other.rank);
    }
  }

  /** Adds a source, which {@link #close} closes even if this call fails. */
  public void add(SortedRows source) throws IOException {
    advance(new Head(sources.register(source), added++));
  }

  private void advance(Head head) throws IOException {
    head.row = head.source.next();
    if (head.row != null) {
      heads.add(head);
    }
  }

  @Override
  public Row next() throws IOException {
    Head head = heads.poll();
    if (head == null) {
      return null;
    }
    Row row = head.row;
    advance(head);
    return row;
  }

  @Override
  public void close() throws IOException {
    sources.close();
  }
}
