package io.byssus.signals.topology;

/** An event that can never be read, however often it is tried. The message says why. */
final class BadEventException extends Exception {
  private static final long serialVersionUID = 1;

  /** Reasons name values, which may be as large as the event. */
  private static final int MOST_LETTERS = 1_000;

  BadEventException(String why) {
    super(why, null, false, false);
  }

  /** Why an event cannot be taken, for people. */
  static String why(Exception e) {
    String why =
        e instanceof BadEventException || e instanceof IllegalArgumentException
            ? String.valueOf(e.getMessage())
            : e.toString();
    return shortened(why);
  }

  static String shortened(String why) {
    return why.length() > MOST_LETTERS ? why.substring(0, MOST_LETTERS) + "..." : why;
  }
}
