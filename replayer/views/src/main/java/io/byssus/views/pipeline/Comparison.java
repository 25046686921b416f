package io.byssus.views.pipeline;

import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;

/**
 * Defines when the values of two joined columns are equal.
 *
 * @param source the change source whose database computes the weights; empty unless collated
 * @param collation the collation of the weights; empty unless collated
 */
public record Comparison(Kind kind, String source, String collation) {
  /** Values are equal if their JSON texts are. */
  public static final Comparison EXACT = new Comparison(Kind.EXACT, "", "");

  /** Binary values, which are Base64 in rows and hexadecimal in keys. */
  public static final Comparison BYTES = new Comparison(Kind.BYTES, "", "");

  /** Texts with a binary collation that ignores trailing spaces. */
  public static final Comparison PADDED = new Comparison(Kind.PADDED, "", "");

  /** The names are stored in each {@link ViewLayout}. */
  public enum Kind {
    EXACT,
    BYTES,
    PADDED,
    COLLATED
  }

  /** Texts are equal if the database gives them equal weights. */
  public static Comparison collated(String source, String collation) {
    return new Comparison(Kind.COLLATED, source, collation);
  }

  /** Whether {@link #normalize} returns the text that the value has in a row's key. */
  public boolean yieldsKeyText() {
    return kind == Kind.EXACT || kind == Kind.BYTES;
  }

  /** Returns a text that exactly the equal values share; empty if the column is NULL or absent. */
  Optional<String> normalize(Map<String, Object> row, String column) {
    Object value = row.get(kind == Kind.COLLATED ? weightField(column) : column);
    if (!(value instanceof String) && !(value instanceof Long)) {
      return Optional.empty();
    }
    String text = value.toString();
    return switch (kind) {
      case EXACT, COLLATED -> Optional.of(text);
      case BYTES -> hexadecimal(text);
      case PADDED -> Optional.of(withoutPadding(text));
    };
  }

  /** The field of a mirrored row for a column's weight. No column name ends with a space. */
  String weightField(String column) {
    return "weight(" + column + ", " + source + ", " + collation + ") ";
  }

  static boolean isWeightField(String field) {
    return field.endsWith(" ");
  }

  private static Optional<String> hexadecimal(String base64) {
    try {
      return Optional.of(HexFormat.of().formatHex(Base64.getDecoder().decode(base64)));
    } catch (IllegalArgumentException e) {
      // The column is no longer binary, which the periodic check of the joins reports.
      return Optional.empty();
    }
  }

  private static String withoutPadding(String text) {
    int end = text.length();
    while (end > 0 && text.charAt(end - 1) == ' ') {
      end--;
    }
    return text.substring(0, end);
  }

  @Override
  public String toString() {
    return switch (kind) {
      case EXACT -> "exact value";
      case BYTES -> "bytes";
      case PADDED -> "text without trailing spaces";
      case COLLATED -> collation;
    };
  }
}
