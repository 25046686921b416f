package io.byssus.model.parts;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;

/**
 * The start of a block of a part.
 *
 * @param rawBytes the size of its records before compression
 * @param storedBytes their size after compression
 */
public record BlockHeader(int records, int rawBytes, int storedBytes) {
  /** The size of a header. */
  public static final int BYTES = 3 * Integer.BYTES;

  /** The maximum size of a block before compression. */
  public static final int MAX_RAW_BYTES = 2 * 1024 * 1024;

  /** Compression slightly enlarges random bytes. */
  private static final int MAX_STORED_BYTES = MAX_RAW_BYTES + MAX_RAW_BYTES / 64;

  /**
   * Reads the header of one whole block.
   *
   * @throws InvalidPartException if the header is invalid, or gives another size
   */
  public static BlockHeader of(ByteString block) throws InvalidPartException {
    BlockHeader header =
        read(block.substring(0, Math.min(BYTES, block.size())).asReadOnlyByteBuffer());
    if (block.size() != BYTES + header.storedBytes) {
      throw new InvalidPartException(
          "a block has %d bytes after its header, which gives %d"
              .formatted(block.size() - BYTES, header.storedBytes));
    }
    return header;
  }

  /**
   * Reads a header.
   *
   * @throws InvalidPartException if it is invalid
   */
  public static BlockHeader read(ByteBuffer bytes) throws InvalidPartException {
    if (bytes.remaining() < BYTES) {
      throw new InvalidPartException("a block ends within its header");
    }
    var header = new BlockHeader(bytes.getInt(), bytes.getInt(), bytes.getInt());
    requireRange("size before compression", header.rawBytes, MAX_RAW_BYTES);
    requireRange("size after compression", header.storedBytes, MAX_STORED_BYTES);
    requireRange("number of records", header.records, header.rawBytes);
    return header;
  }

  private static void requireRange(String what, int value, int max) throws InvalidPartException {
    if (value < 1 || value > max) {
      throw new InvalidPartException(
          "a block's %s must be 1 to %d, got %s"
              .formatted(what, max, Integer.toUnsignedString(value)));
    }
  }

  byte[] encoded() {
    return ByteBuffer.allocate(BYTES).putInt(records).putInt(rawBytes).putInt(storedBytes).array();
  }
}
