package io.byssus.testkit;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.random.RandomGenerator;

/** What a failing disk does to a file. A process that has the file open sees the change. */
public enum FileFault {
  /** Inverts one bit. */
  FLIP,
  /** Overwrites up to 64 bytes with zeros. */
  ZERO,
  /** Removes the end. */
  TRUNCATE,
  /** Deletes the file. */
  DELETE;

  /** A data file ends with its filter, index, properties and footer. */
  private static final int TAIL_BYTES = 2_048;

  private static final int FOOTER_BYTES = 64;

  /** Damages a file that is not empty, at a random place, and describes what it did. */
  public String apply(Path file, RandomGenerator random) throws IOException {
    long part = random.nextLong(Long.MAX_VALUE);
    long region =
        new long[] {Long.MAX_VALUE, Long.MAX_VALUE, TAIL_BYTES, FOOTER_BYTES}[random.nextInt(4)];
    int bit = 1 << random.nextInt(Byte.SIZE);
    if (this == DELETE) {
      Files.delete(file);
      return "DELETE " + file.getFileName();
    }
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      long size = channel.size();
      long at = size - 1 - part % Math.min(size, region);
      if (this == TRUNCATE) {
        channel.truncate(at);
      } else if (this == ZERO) {
        channel.write(ByteBuffer.allocate((int) Math.min(FOOTER_BYTES, size - at)), at);
      } else {
        ByteBuffer one = ByteBuffer.allocate(1);
        channel.read(one, at);
        channel.write(ByteBuffer.wrap(new byte[] {(byte) (one.get(0) ^ bit)}), at);
      }
      return "%s %s at %d of %d".formatted(this, file.getFileName(), at, size);
    }
  }
}
