package io.byssus.changes.binlog;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The entries of a list of tables or columns that match nothing. Such an entry is allowed, because
 * a migration may be about to create what it names, but it is more often misspelt.
 */
final class UnmatchedEntries {
  private final List<Pattern> unmatched;

  UnmatchedEntries(List<Pattern> entries) {
    unmatched = new ArrayList<>(entries);
  }

  /** Takes note of a table or column that exists. */
  void found(String name) {
    unmatched.removeIf(entry -> entry.matcher(name).matches());
  }

  /** Returns a warning for each entry; {@code %s} in the format stands for the entry. */
  List<String> warnings(String format) {
    return unmatched.stream()
        .map(entry -> format.formatted(BinlogSettings.asWritten(entry.pattern())))
        .toList();
  }
}
