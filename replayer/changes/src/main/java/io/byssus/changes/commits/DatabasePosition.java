package io.byssus.changes.commits;

import io.byssus.changes.binlog.Gtids;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A position in a database's log, in the text that the database returns to applications. */
record DatabasePosition(Notation notation, String text) {
  static final int MAX_LENGTH = 8_192;

  /** The possessive quantifiers keep long sets from overflowing the stack. */
  enum Notation {
    LSN("\\p{XDigit}{1,8}/\\p{XDigit}{1,8}"),
    MARIADB_GTIDS("(?:\\d{1,10}-\\d{1,10}-\\d{1,18}(?:,(?!$)|$))++"),
    MYSQL_GTIDS(
        "(?:\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}"
            + "(?::\\d{1,18}(?:-\\d{1,18})?)++(?:,(?!$)|$))++"),
    BINLOG(".+\\.\\d{1,18}:\\d{1,18}");

    private final Pattern pattern;

    Notation(String pattern) {
      this.pattern = Pattern.compile(pattern);
    }
  }

  /** Parses a position; empty if it has no known notation. Ignores MySQL's line breaks. */
  static Optional<DatabasePosition> parse(String text) {
    String plain = text.replaceAll("\\s|\\\\n", "");
    return Stream.of(Notation.values())
        .filter(notation -> notation.pattern.matcher(plain).matches())
        .findFirst()
        .map(notation -> new DatabasePosition(notation, plain));
  }

  /** Whether one of a log's ends is written in this position's notation. */
  boolean hasNotationOf(List<String> ends) {
    return comparable(ends).isPresent();
  }

  private Optional<DatabasePosition> comparable(List<String> ends) {
    return ends.stream()
        .flatMap(one -> parse(one).stream())
        .filter(one -> one.notation == notation && one.baseName().equals(baseName()))
        .findFirst();
  }

  /**
   * Whether a log includes this position.
   *
   * @param ends the log's end in each of its notations
   */
  boolean isIncludedIn(List<String> ends) {
    return comparable(ends).filter(this::isAtOrBefore).isPresent();
  }

  private boolean isAtOrBefore(DatabasePosition end) {
    return switch (notation) {
      case LSN, BINLOG -> Arrays.compare(numbers(), end.numbers()) <= 0;
      case MARIADB_GTIDS, MYSQL_GTIDS ->
          Stream.of(text.toLowerCase(Locale.ROOT).split(",", -1))
              .allMatch(one -> Gtids.isAtOrBefore(one, end.text));
    };
  }

  /**
   * Whether a log that may have been replaced since includes this position. Only GTIDs show that,
   * because a new primary can use the other positions again for its own commits.
   */
  boolean wasIncludedIn(List<String> ends) {
    return switch (notation) {
      case LSN, BINLOG -> false;
      case MYSQL_GTIDS -> isIncludedIn(ends);
      case MARIADB_GTIDS ->
          isIncludedIn(ends)
              && ends.stream().anyMatch(end -> origins(end).containsAll(origins(text)));
    };
  }

  /** The domain and the server of each MariaDB GTID. */
  private static List<String> origins(String gtids) {
    return List.of(gtids.replaceAll("-\\d+(?=,|$)", "").split(",", -1));
  }

  /** The name of a binlog without its number; empty for other notations. */
  private String baseName() {
    return text.substring(0, text.lastIndexOf('.') + 1);
  }

  /** The two halves of an LSN, or the number of a binlog file and the offset in it. */
  private long[] numbers() {
    return Stream.of(text.substring(text.lastIndexOf('.') + 1).split("[/:]", -1))
        .mapToLong(part -> Long.parseLong(part, notation == Notation.LSN ? 16 : 10))
        .toArray();
  }
}
