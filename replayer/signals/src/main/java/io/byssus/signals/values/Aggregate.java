package io.byssus.signals.values;

import io.byssus.engine.streams.Encoder;
import io.byssus.engine.streams.Keys;
import io.byssus.signals.spec.SessionValue;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/** One value of a session or of an Aggregate, updated incrementally. Its inputs are JSON texts. */
public abstract class Aggregate {
  Aggregate() {}

  /**
   * An aggregate of no events.
   *
   * @param counts holds how often each input occurs
   * @param prefix of this aggregate's keys in {@code counts}
   * @param ranks the prefix of the keys that order inputs by frequency; null in a session
   */
  public static Aggregate of(SessionValue value, Counts counts, byte[] prefix, byte[] ranks) {
    return switch (value.function()) {
      case COUNT -> new Count();
      case SUM -> new Sum();
      case AVG -> new Average();
      case MIN -> new Extreme(counts, prefix, false, value.input());
      case MAX -> new Extreme(counts, prefix, true, value.input());
      case LAST -> new Last(value.most());
      case DISTINCT -> new Distinct(counts, prefix);
      case TOP -> new Top(counts, prefix, value.most(), ranks, value.input());
    };
  }

  /** Adds the input of the event at a position. {@code replaced} is its earlier input, or null. */
  public abstract void add(byte[] position, String input, String replaced);

  /**
   * Removes the input of the event at a position.
   *
   * @return null, or a position: the newest input before it must then be added
   */
  public abstract byte[] remove(byte[] position, String input);

  /** Adds another session's aggregate, except for its counts; see {@link Counted#count}. */
  public void merge(Aggregate other) {}

  /**
   * Continues pending work; returns whether none is left.
   *
   * @param maySpend whether an entry of this size may be processed
   */
  public boolean settle(IntPredicate maySpend) {
    return true;
  }

  public abstract String json();

  public abstract void write(Encoder out);

  public abstract void read(ByteBuffer in);

  private static final class Count extends Aggregate {
    private long count;

    @Override
    public void add(byte[] position, String input, String replaced) {
      count += replaced == null ? 1 : 0;
    }

    @Override
    public byte[] remove(byte[] position, String input) {
      count--;
      return null;
    }

    @Override
    public void merge(Aggregate other) {
      count += ((Count) other).count;
    }

    @Override
    public String json() {
      return String.valueOf(count);
    }

    @Override
    public void write(Encoder out) {
      out.putLong(count);
    }

    @Override
    public void read(ByteBuffer in) {
      count = in.getLong();
    }
  }

  /** The exact sum divided by the count, rounded to 16 significant digits. */
  private static final class Average extends Aggregate {
    private final Sum sum = new Sum();
    private final Count count = new Count();

    @Override
    public void add(byte[] position, String input, String replaced) {
      sum.add(position, input, replaced);
      count.add(position, input, replaced);
    }

    @Override
    public byte[] remove(byte[] position, String input) {
      sum.remove(position, input);
      return count.remove(position, input);
    }

    @Override
    public void merge(Aggregate other) {
      sum.merge(((Average) other).sum);
      count.merge(((Average) other).count);
    }

    @Override
    public String json() {
      if (!sum.isFinite()) {
        return sum.json();
      }
      return count.count == 0
          ? "null"
          : sum.sum
              .divide(BigDecimal.valueOf(count.count), MathContext.DECIMAL64)
              .stripTrailingZeros()
              .toPlainString();
    }

    @Override
    public void write(Encoder out) {
      sum.write(out);
      count.write(out);
    }

    @Override
    public void read(ByteBuffer in) {
      sum.read(in);
      count.read(in);
    }
  }

  /** Exact, so that the order of the events makes no difference. */
  private static final class Sum extends Aggregate {
    private static final String NAN = "\"NaN\"";

    private BigDecimal sum = BigDecimal.ZERO;

    /** How often each input that is not finite occurs, so that it can be removed again. */
    private final Map<String, Long> notFinite = new TreeMap<>();

    @Override
    public void add(byte[] position, String input, String replaced) {
      change(input, 1);
      if (replaced != null) {
        change(replaced, -1);
      }
    }

    @Override
    public byte[] remove(byte[] position, String input) {
      change(input, -1);
      return null;
    }

    private void change(String input, long count) {
      if (input.charAt(0) == '"') {
        notFinite.merge(input, count, (a, b) -> a + b == 0 ? null : a + b);
      } else {
        sum = count > 0 ? sum.add(new BigDecimal(input)) : sum.subtract(new BigDecimal(input));
      }
    }

    boolean isFinite() {
      return notFinite.isEmpty();
    }

    @Override
    public void merge(Aggregate other) {
      sum = sum.add(((Sum) other).sum);
      ((Sum) other).notFinite.forEach(this::change);
    }

    @Override
    public String json() {
      if (isFinite()) {
        return sum.stripTrailingZeros().toPlainString();
      }
      return notFinite.size() == 1 ? notFinite.keySet().iterator().next() : NAN;
    }

    @Override
    public void write(Encoder out) {
      var text = new StringBuilder(sum.toString());
      notFinite.forEach((input, count) -> text.append(' ').append(input).append(' ').append(count));
      out.putText(text.toString());
    }

    @Override
    public void read(ByteBuffer in) {
      String[] words = Encoder.getText(in).split(" ", -1);
      sum = new BigDecimal(words[0]);
      for (int i = 1; i < words.length; i += 2) {
        change(words[i], Long.parseLong(words[i + 1]));
      }
    }
  }

  private static final class Last extends Aggregate {
    private final int size;
    private final NavigableMap<byte[], String> newest = new TreeMap<>(Keys.ORDER.reversed());

    Last(int size) {
      this.size = size;
    }

    @Override
    public void add(byte[] position, String input, String replaced) {
      newest.put(position, input);
      if (newest.size() > size) {
        newest.pollLastEntry();
      }
    }

    @Override
    public byte[] remove(byte[] position, String input) {
      byte[] oldest = newest.size() == size ? newest.lastKey() : null;
      return newest.remove(position) == null ? null : oldest;
    }

    @Override
    public void merge(Aggregate other) {
      ((Last) other).newest.forEach((position, input) -> add(position, input, null));
    }

    @Override
    public String json() {
      return "[" + String.join(",", newest.values()) + "]";
    }

    @Override
    public void write(Encoder out) {
      out.putByte(newest.size());
      newest.forEach((position, input) -> out.putBytes(position).putText(input));
    }

    @Override
    public void read(ByteBuffer in) {
      for (int i = in.get(); i > 0; i--) {
        newest.put(Encoder.getBytes(in), Encoder.getText(in));
      }
    }
  }

  private static final class Distinct extends Counted {
    private long distinct;

    Distinct(Counts counts, byte[] prefix) {
      super(counts, prefix);
    }

    @Override
    void changed(String input, long before, long after) {
      distinct += (after > 0 ? 1 : 0) - (before > 0 ? 1 : 0);
    }

    @Override
    public String json() {
      return String.valueOf(distinct);
    }

    @Override
    public void write(Encoder out) {
      out.putLong(distinct);
    }

    @Override
    public void read(ByteBuffer in) {
      distinct = in.getLong();
    }
  }
}
