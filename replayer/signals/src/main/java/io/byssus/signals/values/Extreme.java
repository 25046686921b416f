package io.byssus.signals.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.engine.streams.Encoder;
import io.byssus.engine.streams.Keys;
import io.byssus.expressions.JsonValues;
import io.byssus.expressions.ValueType;
import io.byssus.tables.types.OrderedText;
import io.byssus.tables.types.ReleasedValues;
import io.byssus.tables.types.Values;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The minimum or maximum. The keys of the counts have the order of the inputs, so the successor of
 * a removed extreme is one read away.
 */
final class Extreme extends Counted {
  private final Optional<ValueType> type;
  private final boolean max;

  /** The key of the extreme's count, without the prefix; null if there is no input. */
  private byte[] extreme;

  Extreme(Counts counts, byte[] prefix, boolean max, Optional<ValueType> type) {
    super(counts, prefix);
    this.type = type;
    this.max = max;
  }

  @Override
  byte[] key(String input) {
    return Keys.concat(prefix, suffix(input));
  }

  /** The order of the input, inverted for a maximum, then the input and its length. */
  private byte[] suffix(String input) {
    byte[] order = order(input);
    byte[] text = input.getBytes(UTF_8);
    return ByteBuffer.allocate(order.length + text.length + Integer.BYTES)
        .put(max ? OrderedText.inverted(order) : order)
        .put(text)
        .putInt(text.length)
        .array();
  }

  @Override
  public String input(byte[] key) {
    int end = key.length - Integer.BYTES;
    int length = ByteBuffer.wrap(key).getInt(end);
    return new String(key, end - length, length, UTF_8);
  }

  private byte[] order(String input) {
    if (type.isEmpty()) {
      return ReleasedValues.inputOrder(input);
    }
    boolean isNumber = Character.isDigit(input.charAt(input.length() - 1));
    Object value = isNumber ? new BigDecimal(input) : JsonValues.read(input.getBytes(UTF_8));
    return (Values.order(value, type.get()) + OrderedText.END).getBytes(UTF_8);
  }

  @Override
  void changed(String input, long before, long after) {
    if ((before > 0) == (after > 0)) {
      return;
    }
    byte[] suffix = suffix(input);
    if (after > 0) {
      extreme = extreme == null || Keys.less(suffix, extreme) ? suffix : extreme;
    } else if (!Keys.less(extreme, suffix)) {
      extreme = null;
      // Starting at the removed key skips the tombstones of earlier extremes.
      counts.scan(
          Keys.concat(prefix, suffix),
          Keys.afterPrefix(prefix),
          (key, count) -> {
            extreme = Keys.number(count) > 0 ? suffix(input(key)) : null;
            return extreme == null;
          });
    }
  }

  @Override
  public String json() {
    return extreme == null ? "null" : input(extreme);
  }

  @Override
  public void write(Encoder out) {
    out.putBytes(extreme);
  }

  @Override
  public void read(ByteBuffer in) {
    extreme = Encoder.getBytes(in);
  }
}
