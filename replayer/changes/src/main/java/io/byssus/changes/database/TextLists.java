package io.byssus.changes.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stores a list of texts as a {@link TableCopy#cursor} or as a connector setting. The texts are
 * URL-encoded, so that Kafka Connect expands nothing in them.
 */
public final class TextLists {
  private TextLists() {}

  /** Encodes texts, of which the first is not empty. */
  public static String encode(List<String> parts) {
    return parts.stream().map(p -> URLEncoder.encode(p, UTF_8)).collect(Collectors.joining(","));
  }

  /** Reads the result of {@link #encode}; an empty string has no texts. */
  public static List<String> decode(String encoded) {
    return encoded.isEmpty()
        ? List.of()
        : Stream.of(encoded.split(",", -1)).map(p -> URLDecoder.decode(p, UTF_8)).toList();
  }
}
