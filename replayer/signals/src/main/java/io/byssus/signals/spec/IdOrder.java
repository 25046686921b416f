package io.byssus.signals.spec;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;

/**
 * The order of events that have the same time. In an id such as {@code 10}, {@code e10} or {@code
 * 0-10}, a number with fewer digits comes first. An id in which a letter follows a digit is
 * compared as text, because UUIDs and ULIDs that encode a time are ordered that way.
 */
public final class IdOrder {
  /** Compares ids. */
  public static final Comparator<String> ORDER =
      Comparator.comparing(IdOrder::key, Arrays::compareUnsigned);

  /** Precedes the length of a number. No byte of UTF-8 has this value, even after adding 1. */
  private static final byte NUMBER = (byte) 0xFF;

  private IdOrder() {}

  /** Bytes in the order of the ids. No key is a prefix of another. Keys are stored data. */
  public static byte[] key(String id) {
    byte[] text = id.getBytes(StandardCharsets.UTF_8);
    boolean numbered = isNumbered(text);
    ByteBuffer key = ByteBuffer.allocate(3 * text.length + 3);
    for (int i = 0; i < text.length; i++) {
      if (numbered && isDigit(text, i) && !isDigit(text, i - 1)) {
        int digits = 1;
        while (isDigit(text, i + digits)) {
          digits++;
        }
        key.put((byte) ('0' + 1)).put(NUMBER).putShort((short) digits);
      }
      // Adding 1 frees 0 to end the key.
      key.put((byte) (text[i] + 1));
    }
    return Arrays.copyOf(key.array(), key.position() + 1);
  }

  /** An id that is ordered as a text is, for example one of {@code OrderedText}. */
  public static String asText(String ordered) {
    // A letter follows a digit, so no part counts as a number.
    return ordered + "\0" + "0a";
  }

  /** What precedes the last slash names the source, and does not count. */
  private static boolean isNumbered(byte[] text) {
    for (int i = text.length - 1; i > 0 && text[i] != '/'; i--) {
      int lowerCase = text[i] | 0x20;
      if (lowerCase >= 'a' && lowerCase <= 'z' && isDigit(text, i - 1)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isDigit(byte[] text, int index) {
    return index >= 0 && index < text.length && text[index] >= '0' && text[index] <= '9';
  }
}
