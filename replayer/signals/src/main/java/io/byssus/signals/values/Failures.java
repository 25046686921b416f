package io.byssus.signals.values;

import io.byssus.engine.streams.Encoder;
import io.byssus.model.ErrorValue;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Counts the rows of a window, group or session that could not be evaluated. The values that depend
 * on such a row are error values until it is corrected or leaves.
 */
public final class Failures {
  /** Stands for all values, and for the count. Like the indexes of values, it is stored. */
  private static final int ALL = -1;

  /** Replaces a result that depends on a row which could not be evaluated. */
  public static final ErrorValue ROW = error("a row could not be evaluated");

  private static final String ROW_JSON = ROW.toJson();
  private static final String INPUT_JSON = error("'of' could not be evaluated for a row").toJson();

  /** The number of failed rows, by the index of a value. It has no zeros. */
  private final Map<Integer, Long> rows = new TreeMap<>();

  private static ErrorValue error(String problem) {
    return new ErrorValue(
        ErrorValue.EVALUATION_FAILED,
        problem + "; 'byssus dead-letters' shows the row and the cause");
  }

  /**
   * Adds the failures of a row if {@code change} is 1, or removes them if it is -1. Ignores null.
   */
  public void count(SessionInputs inputs, long change) {
    if (inputs == null) {
      return;
    } else if (inputs.isFailedRow()) {
      count(ALL, change);
      return;
    }
    for (int i = 0; i < inputs.lines().size(); i++) {
      if (inputs.hasFailed(i)) {
        count(i, change);
      }
    }
  }

  private void count(int value, long change) {
    long count = rows.getOrDefault(value, 0L) + change;
    if (count > 0) {
      rows.put(value, count);
    } else {
      rows.remove(value);
    }
  }

  /** Adds the failures of another session. */
  public void merge(Failures other) {
    other.rows.forEach(this::count);
  }

  public boolean isEmpty() {
    return rows.isEmpty();
  }

  /** The JSON of the number of rows, or an error value. */
  public String countJson(long count) {
    return json(ALL, () -> String.valueOf(count));
  }

  /** The JSON of the value with an index, or an error value. */
  public String json(int value, Supplier<String> computed) {
    if (rows.containsKey(ALL)) {
      return ROW_JSON;
    }
    return rows.containsKey(value) ? INPUT_JSON : computed.get();
  }

  /** The stored form. */
  public byte[] toBytes() {
    var out = new Encoder();
    rows.forEach((value, count) -> out.putByte(value).putLong(count));
    return out.toBytes();
  }

  /** Adds the result of {@link #toBytes}. */
  public void read(byte[] stored) {
    for (ByteBuffer in = ByteBuffer.wrap(stored); in.hasRemaining(); ) {
      rows.put((int) in.get(), in.getLong());
    }
  }
}
