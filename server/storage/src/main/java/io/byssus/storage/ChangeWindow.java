package io.byssus.storage;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Records which changes of a namespace a shard retains. It depends on the log alone, so it is equal
 * on all replicas.
 *
 * <p>Changes are grouped into segments, each of which spans a sixteenth of the retention and at
 * least a second. A segment is trimmed with one range deletion when its last change is as old as
 * the retention. Range deletions are therefore rare, and finding them needs no read.
 *
 * <pre>
 * layout(1) floor(8) key length(2) backlog key, {first millis(8) last millis(8) last position(8)}
 * </pre>
 */
final class ChangeWindow {
  private static final byte LAYOUT = 1;
  private static final int SEGMENTS = 16;
  private static final long MIN_SEGMENT_MILLIS = 1_000;

  private final Deque<Segment> segments = new ArrayDeque<>();
  private long floor;
  private byte[] backlog;

  private static final class Segment {
    final long firstMillis;
    long lastMillis;
    long lastPosition;

    Segment(long firstMillis) {
      this.firstMillis = firstMillis;
    }
  }

  ChangeWindow(long floor) {
    this.floor = floor;
  }

  /** The position after which all changes are retained. */
  long floor() {
    return floor;
  }

  /**
   * The first key of the expiry index whose record has expired without a change so far; null if
   * every expired record has its change.
   */
  byte[] backlog() {
    return backlog;
  }

  void backlog(byte[] expiryKey) {
    backlog = expiryKey;
  }

  /** Adds a position that has changes. */
  void add(long position, long clockMillis, long retentionMillis) {
    Segment last = segments.peekLast();
    long span = Math.max(MIN_SEGMENT_MILLIS, retentionMillis / SEGMENTS);
    if (last == null || clockMillis - last.firstMillis >= span) {
      last = new Segment(clockMillis);
      segments.add(last);
    }
    last.lastMillis = clockMillis;
    last.lastPosition = position;
  }

  /** When the oldest segment is trimmed, by the shard clock. */
  long trimMillis(long retentionMillis) {
    return segments.isEmpty()
        ? Long.MAX_VALUE
        : ShardNamespace.later(segments.getFirst().lastMillis, retentionMillis);
  }

  /** Removes the segments that are older than the retention, which raises the floor. */
  void trim(long clockMillis, long retentionMillis) {
    while (!segments.isEmpty() && trimMillis(retentionMillis) <= clockMillis) {
      floor = segments.removeFirst().lastPosition;
    }
  }

  byte[] encode() {
    byte[] key = backlog == null ? new byte[0] : backlog;
    ByteBuffer row = ByteBuffer.allocate(11 + key.length + 24 * segments.size());
    row.put(LAYOUT).putLong(floor).putShort((short) key.length).put(key);
    for (Segment segment : segments) {
      row.putLong(segment.firstMillis).putLong(segment.lastMillis).putLong(segment.lastPosition);
    }
    return row.array();
  }

  static ChangeWindow decode(byte[] bytes) {
    ByteBuffer row = ByteBuffer.wrap(bytes);
    if (row.get() != LAYOUT) {
      throw new IllegalStateException(
          "stored changes have a layout that this release does not support");
    }
    ChangeWindow window = new ChangeWindow(row.getLong());
    byte[] key = new byte[row.getShort()];
    row.get(key);
    window.backlog = key.length == 0 ? null : key;
    while (row.hasRemaining()) {
      Segment segment = new Segment(row.getLong());
      segment.lastMillis = row.getLong();
      segment.lastPosition = row.getLong();
      window.segments.add(segment);
    }
    return window;
  }
}
