package io.byssus.changes.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Stores a list of texts as a {@link TableCopy#cursor}. */
public final class Cursors {
  private Cursors() {}

  /** Encodes texts, of which the first is not empty. */
  public static String encode(List<String> parts) {
    return parts.stream().map(p -> URLEncoder.encode(p, UTF_8)).collect(Collectors.joining(","));
  }

  /** Returns the texts of a cursor; none if the cursor is empty. */
  public static List<String> decode(String cursor) {
    return cursor.isEmpty()
        ? List.of()
        : Stream.of(cursor.split(",", -1)).map(p -> URLDecoder.decode(p, UTF_8)).toList();
  }
}
