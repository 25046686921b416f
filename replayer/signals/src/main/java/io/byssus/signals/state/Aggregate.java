package io.byssus.signals.state;

import io.byssus.replayer.streams.Encoder;
import io.byssus.replayer.streams.Keys;
import io.byssus.signals.spec.SessionValue;
import io.byssus.signals.state.Section.Entry;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** One value of a session, updated incrementally. Its inputs are JSON texts. */
abstract class Aggregate {
  /**
   * An aggregate of no events.
   *
   * @param counts holds how often each input occurs
   * @param prefix of this aggregate's keys in {@code counts}
   */
  static Aggregate of(SessionValue value, Section counts, byte[] prefix) {
    return switch (value.function()) {
      case SUM -> new Sum();
      case LAST -> new Last(value.most());
      case DISTINCT -> new Distinct(counts, prefix);
      case TOP -> new Top(counts, prefix, value.most());
    };
  }

  /** Adds the input of the event at a position. {@code replaced} is its earlier input, or null. */
  abstract void add(byte[] position, String input, String replaced);

  /**
   * Removes the input of the event at a position.
   *
   * @return null, or a position: the newest input before it must then be added
   */
  abstract byte[] remove(byte[] position, String input);

  /** Adds another session's aggregate, except for its counts; see {@link Counted#count}. */
  void merge(Aggregate other) {}

  /** Continues pending work; returns whether none is left. */
  boolean settle(Step step) {
    return true;
  }

  abstract String json();

  abstract void write(Encoder out);

  abstract void read(ByteBuffer in);

  /** Exact, so that the order of the events makes no difference. */
  private static final class Sum extends Aggregate {
    private BigDecimal sum = BigDecimal.ZERO;

    @Override
    void add(byte[] position, String input, String replaced) {
      sum = sum.add(new BigDecimal(input));
      sum = replaced == null ? sum : sum.subtract(new BigDecimal(replaced));
    }

    @Override
    byte[] remove(byte[] position, String input) {
      sum = sum.subtract(new BigDecimal(input));
      return null;
    }

    @Override
    void merge(Aggregate other) {
      sum = sum.add(((Sum) other).sum);
    }

    @Override
    String json() {
      return sum.stripTrailingZeros().toPlainString();
    }

    @Override
    void write(Encoder out) {
      out.putText(sum.toString());
    }

    @Override
    void read(ByteBuffer in) {
      sum = new BigDecimal(Encoder.getText(in));
    }
  }

  private static final class Last extends Aggregate {
    private final int size;
    private final NavigableMap<byte[], String> newest = new TreeMap<>(Keys.ORDER.reversed());

    Last(int size) {
      this.size = size;
    }

    @Override
    void add(byte[] position, String input, String replaced) {
      newest.put(position, input);
      if (newest.size() > size) {
        newest.pollLastEntry();
      }
    }

    @Override
    byte[] remove(byte[] position, String input) {
      byte[] oldest = newest.size() == size ? newest.lastKey() : null;
      return newest.remove(position) == null ? null : oldest;
    }

    @Override
    void merge(Aggregate other) {
      ((Last) other).newest.forEach((position, input) -> add(position, input, null));
    }

    @Override
    String json() {
      return "[" + String.join(",", newest.values()) + "]";
    }

    @Override
    void write(Encoder out) {
      out.putByte(newest.size());
      newest.forEach((position, input) -> out.putBytes(position).putText(input));
    }

    @Override
    void read(ByteBuffer in) {
      for (int i = in.get(); i > 0; i--) {
        newest.put(Encoder.getBytes(in), Encoder.getText(in));
      }
    }
  }

  /** An aggregate that needs an entry with the count of each different input. */
  abstract static class Counted extends Aggregate {
    final Section counts;
    final byte[] prefix;

    Counted(Section counts, byte[] prefix) {
      this.counts = counts;
      this.prefix = prefix;
    }

    @Override
    final void add(byte[] position, String input, String replaced) {
      count(input, 1);
      if (replaced != null) {
        count(replaced, -1);
      }
    }

    @Override
    final byte[] remove(byte[] position, String input) {
      count(input, -1);
      return null;
    }

    /** Changes a count. It can be negative until the counts of a merged session are added. */
    final void count(String input, long change) {
      byte[] key = Keys.concat(prefix, input.getBytes(StandardCharsets.UTF_8));
      byte[] stored = counts.get(key);
      long before = stored == null ? 0 : Keys.number(stored);
      if (before + change == 0) {
        counts.delete(key);
      } else {
        counts.put(key, Keys.of(before + change));
      }
      changed(input, before, before + change);
    }

    /** The input of an entry of any session's counts. */
    final String input(Entry count) {
      byte[] text = Arrays.copyOfRange(count.key(), prefix.length, count.key().length);
      return new String(text, StandardCharsets.UTF_8);
    }

    abstract void changed(String input, long before, long after);
  }

  private static final class Distinct extends Counted {
    private long distinct;

    Distinct(Section counts, byte[] prefix) {
      super(counts, prefix);
    }

    @Override
    void changed(String input, long before, long after) {
      distinct += (after > 0 ? 1 : 0) - (before > 0 ? 1 : 0);
    }

    @Override
    String json() {
      return String.valueOf(distinct);
    }

    @Override
    void write(Encoder out) {
      out.putLong(distinct);
    }

    @Override
    void read(ByteBuffer in) {
      distinct = in.getLong();
    }
  }

  /**
   * The list stays exact while counts grow. If a changed event lowers a listed count, an unlisted
   * input may overtake it, and the counts are scanned again.
   */
  private static final class Top extends Counted {
    private static final Comparator<Ranked> RANK =
        Comparator.comparingLong(Ranked::count).reversed().thenComparing(Ranked::input);

    private final int size;
    private final List<Ranked> top = new ArrayList<>();

    /** Where the scan continues; null if none is needed. */
    private byte[] rescan;

    private record Ranked(String input, long count) {}

    Top(Section counts, byte[] prefix, int size) {
      super(counts, prefix);
      this.size = size;
    }

    @Override
    void changed(String input, long before, long after) {
      boolean incomplete = top.size() == size || rescan != null;
      if (top.removeIf(ranked -> ranked.input().equals(input)) && after < before && incomplete) {
        rescan = prefix;
      }
      if (after > 0) {
        top.add(new Ranked(input, after));
        top.sort(RANK);
        top.subList(Math.min(size, top.size()), top.size()).clear();
      }
    }

    @Override
    boolean settle(Step step) {
      if (rescan == null) {
        return true;
      }
      for (Entry entry : counts.range(rescan, Keys.afterPrefix(prefix))) {
        if (step.mustYield()) {
          rescan = entry.key();
          return false;
        }
        long count = Keys.number(entry.value());
        changed(input(entry), count, count);
        step.spend(entry.key().length);
      }
      rescan = null;
      return true;
    }

    @Override
    String json() {
      return top.stream()
          .map(ranked -> "{\"value\":" + ranked.input() + ",\"count\":" + ranked.count() + "}")
          .collect(Collectors.joining(",", "[", "]"));
    }

    @Override
    void write(Encoder out) {
      out.putBytes(rescan).putByte(top.size());
      top.forEach(ranked -> out.putText(ranked.input()).putLong(ranked.count()));
    }

    @Override
    void read(ByteBuffer in) {
      rescan = Encoder.getBytes(in);
      for (int i = in.get(); i > 0; i--) {
        top.add(new Ranked(Encoder.getText(in), in.getLong()));
      }
    }
  }
}
