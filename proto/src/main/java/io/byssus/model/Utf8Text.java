package io.byssus.model;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads tokens, credentials, certificates and other small texts, which must be UTF-8. */
public final class Utf8Text {
  private static final int MAX_BYTES = 16 << 20;

  private Utf8Text() {}

  /** Reads a file or a pipe of at most 16 MiB. */
  public static String read(Path file) throws IOException {
    return read(file, MAX_BYTES);
  }

  /**
   * Reads a file or a pipe.
   *
   * @throws IOException also if it has another encoding, or exceeds {@code maxBytes}
   */
  public static String read(Path file, int maxBytes) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      ByteBuffer bytes = ByteBuffer.wrap(in.readNBytes(maxBytes));
      if (in.read() >= 0) {
        throw new IOException(file + " is larger than " + maxBytes + " bytes");
      }
      return withoutMark(StandardCharsets.UTF_8.newDecoder().decode(bytes).toString());
    } catch (CharacterCodingException e) {
      throw new IOException(file + " has another encoding, such as UTF-16; save it as UTF-8", e);
    }
  }

  /** Removes the byte-order mark with which some editors begin a text. */
  public static String withoutMark(String text) {
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }
}
