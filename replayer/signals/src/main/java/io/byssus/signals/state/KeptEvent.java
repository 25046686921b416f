package io.byssus.signals.state;

import io.byssus.engine.streams.Encoder;
import io.byssus.engine.streams.Keys;
import io.byssus.signals.spec.IdOrder;
import java.nio.ByteBuffer;

/**
 * An event on its way to the task of its key. The encoding is stored data: it is the value in the
 * repartition topic, and part of a {@link LegacyRow}.
 *
 * @param timeMs when it happened
 * @param id distinguishes it from other events of the same time and kind
 * @param kind its role in the definition; see the constants of the {@link Rules}
 * @param value what results are computed from
 */
public record KeptEvent(long timeMs, String id, int kind, String value) {
  /** Not an event: announces that a user was forgotten. */
  public static final KeptEvent FORGET = new KeptEvent(0, "", Byte.MAX_VALUE, "");

  /** Decodes the result of {@link #toBytes}. */
  public static KeptEvent read(ByteBuffer in) {
    long timeMs = in.getLong();
    int kind = in.get();
    return new KeptEvent(timeMs, Encoder.getText(in), kind, Encoder.getText(in));
  }

  /** Encodes the event. */
  public byte[] toBytes() {
    return write(new Encoder()).toBytes();
  }

  Encoder write(Encoder out) {
    return out.putLong(timeMs).putByte(kind).putText(id).putText(value);
  }

  /** The key that orders events by time, id and kind. A repeated event has the same key. */
  byte[] position() {
    byte[] order = IdOrder.key(id);
    return ByteBuffer.allocate(Long.BYTES + order.length + 1)
        .put(Keys.of(timeMs))
        .put(order)
        .put((byte) kind)
        .array();
  }

  KeptEvent withValue(String other) {
    return new KeptEvent(timeMs, id, kind, other);
  }
}
