package io.byssus.bench.flink;

import java.util.Arrays;
import java.util.StringJoiner;

/** The count, the sum, the distinct count and the last three values of a session or window. */
public final class Totals {
  private static final int RECENT = 3;

  public long count;
  public long bytes;
  public long pages;

  /** The time, id and URL of the latest events, newest first. */
  public long[] times = new long[RECENT];

  public long[] ids = new long[RECENT];
  public String[] urls = new String[RECENT];

  void add(Event event, boolean newPage) {
    count++;
    bytes += event.bytes;
    pages += newPage ? 1 : 0;
    for (int i = 0; i < RECENT; i++) {
      if (urls[i] == null || precedes(i, event)) {
        System.arraycopy(times, i, times, i + 1, RECENT - i - 1);
        System.arraycopy(ids, i, ids, i + 1, RECENT - i - 1);
        System.arraycopy(urls, i, urls, i + 1, RECENT - i - 1);
        times[i] = event.time;
        ids[i] = event.id;
        urls[i] = event.url;
        return;
      }
    }
  }

  /** Removes an event. The oldest events leave first. */
  void remove(Event event, boolean lastOfPage) {
    count--;
    bytes -= event.bytes;
    pages -= lastOfPage ? 1 : 0;
    Arrays.fill(urls, (int) Math.min(count, RECENT), RECENT, null);
  }

  /** Whether an event is newer than all others, and so cannot be a repeat. */
  boolean precedes(Event event) {
    return urls[0] == null || precedes(0, event);
  }

  private boolean precedes(int index, Event event) {
    return times[index] < event.time || (times[index] == event.time && ids[index] < event.id);
  }

  String fields(String suffix) {
    StringJoiner recent = new StringJoiner(",", "[", "]");
    for (int i = 0; i < RECENT && urls[i] != null; i++) {
      recent.add(Row.quoted(urls[i]));
    }
    return "\"count"
        + suffix
        + "\":"
        + count
        + ",\"bytes"
        + suffix
        + "\":"
        + bytes
        + ",\"pages"
        + suffix
        + "\":"
        + pages
        + ",\"recent"
        + suffix
        + "\":"
        + recent;
  }
}
