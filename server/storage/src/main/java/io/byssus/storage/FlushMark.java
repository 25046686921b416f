package io.byssus.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A small file beside a database that describes its last flush. It is only a lower bound, for
 * detecting damage: a missing, old or damaged mark changes no result.
 *
 * @param manifest the name of the MANIFEST
 * @param bytes the length that the MANIFEST had
 * @param crc the CRC-32C of those bytes
 * @param position the position that was durable
 * @param leaderEpoch the leader epoch of the record at that position
 */
public record FlushMark(String manifest, long bytes, long crc, long position, int leaderEpoch) {
  static final String FILE = "FLUSHED";

  /** Padding gives all marks one length, so that a full disk still accepts the overwrite. */
  private static final int TEXT_BYTES = 120;

  /** The mark in a shard's directory; empty if it has no intact one. */
  public static Optional<FlushMark> read(Path directory) throws IOException {
    String content;
    try {
      content = Files.readString(directory.resolve(FILE), ISO_8859_1);
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
    String text = content.substring(0, Math.min(TEXT_BYTES, content.length()));
    if (text.length() < TEXT_BYTES || !content.equals(withChecksum(text))) {
      return Optional.empty();
    }
    String[] fields = text.strip().split(" ", -1);
    return Optional.of(
        new FlushMark(
            fields[0],
            Long.parseLong(fields[1]),
            Long.parseLong(fields[2]),
            Long.parseLong(fields[3]),
            Integer.parseInt(fields[4])));
  }

  void write(Path directory) throws IOException {
    String text = manifest + " " + bytes + " " + crc + " " + position + " " + leaderEpoch;
    String content = withChecksum(text + " ".repeat(TEXT_BYTES - text.length()));
    Files.writeString(directory.resolve(FILE), content, ISO_8859_1, CREATE, WRITE);
  }

  private static String withChecksum(String text) {
    CRC32C checksum = new CRC32C();
    checksum.update(text.getBytes(ISO_8859_1));
    return text + "%08x\n".formatted(checksum.getValue());
  }
}
