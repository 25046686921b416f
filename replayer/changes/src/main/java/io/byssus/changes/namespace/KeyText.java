package io.byssus.changes.namespace;

import com.google.common.base.Utf8;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/**
 * The text of a partition key or sort key. UTF-8 is its own text, so that a mirror has the keys of
 * its namespace and a view can join them with columns. Different keys have different texts.
 */
final class KeyText {
  private static final String BINARY = "base64:";

  private KeyText() {}

  static String of(byte[] key) {
    if (Utf8.isWellFormed(key)) {
      String text = new String(key, StandardCharsets.UTF_8);
      if (!text.startsWith(BINARY)) {
        return text;
      }
    }
    return BINARY + Base64.getEncoder().encodeToString(key);
  }

  /** Returns the key that has this text; empty if there is none. */
  static Optional<byte[]> parse(String text) {
    try {
      byte[] key =
          text.startsWith(BINARY)
              ? Base64.getDecoder().decode(text.substring(BINARY.length()))
              : text.getBytes(StandardCharsets.UTF_8);
      return Optional.of(key).filter(bytes -> of(bytes).equals(text));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
