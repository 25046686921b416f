package io.byssus.signals.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.expressions.JsonValues;
import io.byssus.replayer.streams.Encoder;
import io.byssus.replayer.streams.Keys;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;

/**
 * The minimum or maximum. Numbers precede texts, which are ordered by their UTF-8 bytes. The keys
 * of the counts have that order, so the successor of a removed extreme is one read away.
 */
final class Extreme extends Counted {
  private static final Pattern TIMESTAMP = Pattern.compile("[-\\d]{10}T[:.\\d]{8,18}Z");
  private static final int NEGATIVE = 1;
  private static final int ZERO = 2;
  private static final int POSITIVE = 3;
  private static final int TEXT = 4;

  private final boolean max;

  /** The key of the extreme's count, without the prefix; null if there is no input. */
  private byte[] extreme;

  Extreme(Counts counts, byte[] prefix, boolean max) {
    super(counts, prefix);
    this.max = max;
  }

  @Override
  byte[] key(String input) {
    return Keys.concat(prefix, suffix(input));
  }

  /** The order of the input, inverted for a maximum, then the input and its length. */
  private byte[] suffix(String input) {
    byte[] order = input.startsWith("\"") ? textOrder(input) : numberOrder(new BigDecimal(input));
    byte[] text = input.getBytes(UTF_8);
    return ByteBuffer.allocate(order.length + text.length + Integer.BYTES)
        .put(max ? inverted(order) : order)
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

  private static byte[] textOrder(String json) {
    String text = (String) JsonValues.read(json.getBytes(UTF_8));
    // 10:00:00Z is earlier than 10:00:00.5Z, although Z follows the point.
    String compared = TIMESTAMP.matcher(text).matches() ? text.replace("Z", "") : text;
    var order = new ByteArrayOutputStream();
    order.write(TEXT);
    for (byte one : compared.getBytes(UTF_8)) {
      // Adding 1 frees 0 to end the text.
      order.write(one + 1);
    }
    order.write(0);
    return order.toByteArray();
  }

  private static byte[] numberOrder(BigDecimal number) {
    if (number.signum() == 0) {
      return new byte[] {ZERO};
    }
    BigDecimal amount = number.abs().stripTrailingZeros();
    byte[] digits = (amount.unscaledValue() + "\0").getBytes(UTF_8);
    byte[] order = Keys.concat(Keys.of((long) amount.precision() - amount.scale()), digits);
    return number.signum() > 0
        ? Keys.concat(new byte[] {POSITIVE}, order)
        : Keys.concat(new byte[] {NEGATIVE}, inverted(order));
  }

  private static byte[] inverted(byte[] bytes) {
    byte[] inverted = new byte[bytes.length];
    for (int i = 0; i < bytes.length; i++) {
      inverted[i] = (byte) ~bytes[i];
    }
    return inverted;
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
