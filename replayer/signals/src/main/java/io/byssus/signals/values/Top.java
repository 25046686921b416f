package io.byssus.signals.values;

import static java.nio.charset.StandardCharsets.UTF_16BE;

import io.byssus.engine.streams.Encoder;
import io.byssus.engine.streams.Keys;
import io.byssus.expressions.ValueType;
import io.byssus.expressions.ValueType.Kind;
import io.byssus.tables.types.Values;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/**
 * The most frequent inputs. The list stays exact while counts grow. If a listed count falls, an
 * unlisted input may overtake it. That is rare in a session, which then scans its counts again. An
 * Aggregate also stores its inputs in the order of their ranks, and reads the next one.
 */
final class Top extends Counted {
  private static final Comparator<Ranked> RANK =
      Comparator.comparingLong(Ranked::count).reversed().thenComparing(Ranked::input);

  private final int size;
  private final ValueType type;
  private final List<Ranked> top = new ArrayList<>();

  /** The prefix of the keys in the order of {@link #RANK}; null in a session. */
  private final byte[] ranks;

  /** Where the scan continues; null if none is needed. */
  private byte[] rescan;

  private record Ranked(String input, long count) {}

  Top(Counts counts, byte[] prefix, int size, byte[] ranks, Optional<ValueType> type) {
    super(counts, prefix);
    this.size = size;
    this.ranks = ranks;
    this.type = type.orElse(ValueType.UNKNOWN);
  }

  /** A computed number can be a string in one row, and a JSON number such as 0 in another. */
  @Override
  String otherForm(String input) {
    if (type.kind() != Kind.DECIMAL && type.kind() != Kind.INTEGER) {
      return null;
    }
    boolean quoted = input.startsWith("\"");
    String text = quoted ? input.substring(1, input.length() - 1) : input;
    if (Values.numberOrder(text).isEmpty() || !Character.isDigit(text.charAt(text.length() - 1))) {
      return null;
    }
    return SessionInputs.line(quoted ? new BigDecimal(text) : Values.key(text, type));
  }

  @Override
  void changed(String input, long before, long after) {
    Ranked now = new Ranked(input, after);
    Ranked last = top.size() == size ? top.get(size - 1) : null;
    boolean fell = top.removeIf(ranked -> ranked.input().equals(input)) && after < before;
    if (ranks == null) {
      rescan = fell && (last != null || rescan != null) ? prefix : rescan;
    } else {
      move(new Ranked(input, before), now);
      if (fell && last != null && RANK.compare(now, last) > 0) {
        listNextAfter(last);
        return;
      }
    }
    if (after > 0) {
      top.add(now);
      top.sort(RANK);
      top.subList(Math.min(size, top.size()), top.size()).clear();
    }
  }

  private void move(Ranked from, Ranked to) {
    if (from.count() > 0) {
      counts.delete(rank(from));
    }
    if (to.count() > 0) {
      counts.put(rank(to), new byte[0]);
    }
  }

  private void listNextAfter(Ranked last) {
    counts.scan(
        Keys.after(rank(last)),
        Keys.afterPrefix(ranks),
        (key, none) -> {
          ByteBuffer in = ByteBuffer.wrap(key).position(ranks.length);
          long count = Long.MAX_VALUE - in.getLong();
          top.add(new Ranked(UTF_16BE.decode(in).toString(), count));
          return false;
        });
  }

  /** UTF-16, because that is the order of Java's strings. */
  private byte[] rank(Ranked ranked) {
    byte[] input = ranked.input().getBytes(UTF_16BE);
    return ByteBuffer.allocate(ranks.length + Long.BYTES + input.length)
        .put(ranks)
        .putLong(Long.MAX_VALUE - ranked.count())
        .put(input)
        .array();
  }

  @Override
  public boolean settle(IntPredicate maySpend) {
    byte[] from = rescan;
    if (from == null) {
      return true;
    }
    rescan = null;
    counts.scan(
        from,
        Keys.afterPrefix(prefix),
        (key, count) -> {
          if (!maySpend.test(key.length)) {
            rescan = key;
            return false;
          }
          changed(input(key), Keys.number(count), Keys.number(count));
          return true;
        });
    return rescan == null;
  }

  @Override
  public String json() {
    return top.stream()
        .map(ranked -> "{\"value\":" + ranked.input() + ",\"count\":" + ranked.count() + "}")
        .collect(Collectors.joining(",", "[", "]"));
  }

  @Override
  public void write(Encoder out) {
    out.putBytes(rescan).putByte(top.size());
    top.forEach(ranked -> out.putText(ranked.input()).putLong(ranked.count()));
  }

  @Override
  public void read(ByteBuffer in) {
    rescan = Encoder.getBytes(in);
    for (int i = in.get(); i > 0; i--) {
      top.add(new Ranked(Encoder.getText(in), in.getLong()));
    }
  }
}
