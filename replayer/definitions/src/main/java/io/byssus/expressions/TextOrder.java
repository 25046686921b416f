package io.byssus.expressions;

import java.util.regex.Pattern;

/** The order of strings whose type is not considered. */
public final class TextOrder {
  private static final Pattern TIMESTAMP = Pattern.compile("[-\\d]{10}T[:.\\d]{8,18}Z");

  private TextOrder() {}

  /**
   * Returns the text to compare. A timestamp in UTC loses its Z, which follows the decimal point
   * although 10:00:00Z is earlier than 10:00:00.5Z.
   */
  public static String comparable(String text) {
    return text.endsWith("Z") && TIMESTAMP.matcher(text).matches()
        ? text.substring(0, text.length() - 1)
        : text;
  }
}
