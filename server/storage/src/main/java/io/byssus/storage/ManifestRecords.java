package io.byssus.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * Checks the framing of a MANIFEST, which has RocksDB's log format. RocksDB 10.1 never returns from
 * opening one in which a record's type has changed to that of a recycled log, and skips the records
 * that follow zeros.
 */
final class ManifestRecords {
  private static final int BLOCK_BYTES = 32 << 10;

  /** The masked CRC-32C of type and payload (4 bytes), the payload's length (2), the type (1). */
  private static final int HEADER_BYTES = 7;

  private static final int MAX_TYPE = 4;
  private static final int CRC_MASK = 0xa282ead8;

  private ManifestRecords() {}

  /** Whether all records are intact. The last may be incomplete, as after a crash. */
  static boolean areIntact(Path manifest) throws IOException {
    try (InputStream in = Files.newInputStream(manifest)) {
      byte[] block;
      do {
        block = in.readNBytes(BLOCK_BYTES);
        if (!isIntact(block)) {
          return false;
        }
      } while (block.length == BLOCK_BYTES);
      return true;
    }
  }

  private static boolean isIntact(byte[] block) {
    ByteBuffer rest = ByteBuffer.wrap(block).order(ByteOrder.LITTLE_ENDIAN);
    while (rest.remaining() >= HEADER_BYTES) {
      int stored = rest.getInt();
      int length = Short.toUnsignedInt(rest.getShort());
      int type = Byte.toUnsignedInt(rest.get());
      if (type == 0 && length == 0) {
        return rest.mismatch(ByteBuffer.allocate(rest.remaining())) < 0;
      } else if (type > MAX_TYPE) {
        return false;
      } else if (length > rest.remaining()) {
        return block.length < BLOCK_BYTES;
      }
      CRC32C crc = new CRC32C();
      crc.update(block, rest.position() - 1, length + 1);
      if (Integer.rotateRight((int) crc.getValue(), 15) + CRC_MASK != stored) {
        return false;
      }
      rest.position(rest.position() + length);
    }
    return true;
  }
}
