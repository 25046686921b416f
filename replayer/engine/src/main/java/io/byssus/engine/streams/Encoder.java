package io.byssus.engine.streams;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** Builds a stored value. The static methods read its fields back, in the same order. */
public final class Encoder {
  private ByteBuffer out = ByteBuffer.allocate(128);

  public Encoder putByte(int value) {
    reserve(1).put((byte) value);
    return this;
  }

  public Encoder putInt(int value) {
    reserve(Integer.BYTES).putInt(value);
    return this;
  }

  public Encoder putLong(long value) {
    reserve(Long.BYTES).putLong(value);
    return this;
  }

  /** Appends bytes with their length; null is allowed. */
  public Encoder putBytes(byte[] value) {
    if (value == null) {
      return putInt(-1);
    }
    reserve(Integer.BYTES + value.length).putInt(value.length).put(value);
    return this;
  }

  public Encoder putText(String value) {
    return putBytes(value.getBytes(UTF_8));
  }

  public byte[] toBytes() {
    return Arrays.copyOf(out.array(), out.position());
  }

  public static byte[] getBytes(ByteBuffer in) {
    int length = in.getInt();
    if (length < 0) {
      return null;
    }
    byte[] value = new byte[length];
    in.get(value);
    return value;
  }

  public static String getText(ByteBuffer in) {
    return new String(getBytes(in), UTF_8);
  }

  private ByteBuffer reserve(int bytes) {
    if (out.remaining() < bytes) {
      out = ByteBuffer.allocate(2 * out.capacity() + bytes).put(out.flip());
    }
    return out;
  }
}
