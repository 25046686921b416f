package io.byssus.signals.state;

import io.byssus.engine.streams.Encoder;
import java.nio.ByteBuffer;

/**
 * The commit that has changed a row, for an Aggregate that keeps versions.
 *
 * @param snapshot whether a snapshot found the row, which was therefore committed earlier
 */
public record Commit(long timeMs, boolean snapshot) {
  /** Reads {@link #toBytes}. */
  public static Commit read(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return new Commit(in.getLong(), in.get() != 0);
  }

  /** The stored form. */
  public byte[] toBytes() {
    return new Encoder().putLong(timeMs).putByte(snapshot ? 1 : 0).toBytes();
  }
}
