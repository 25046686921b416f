package io.byssus.tables;

import io.byssus.keys.TableName;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Which tables are meant: {@code DATABASE.TABLE} each, in which * stands for any characters. */
public final class TablePatterns {
  /** During a migration, pgroll keeps a copy of a column under the column's name with a prefix. */
  private static final Pattern PGROLL_PREFIX = Pattern.compile("^(_pgroll_(new|dup|del)_)+");

  private static final int MAX_WARNINGS = 20;

  private final List<String> patterns;

  /** The tables that any of the patterns names; without a pattern, all. */
  public TablePatterns(List<String> patterns) {
    this.patterns = List.copyOf(patterns);
  }

  /** Whether a table is meant. */
  public boolean match(TableName table) {
    return patterns.isEmpty()
        || patterns.stream().anyMatch(pattern -> matches(pattern, table.toString()));
  }

  /** Whether a table could match. Every table's name has a dot. */
  public boolean canMatch() {
    return patterns.isEmpty()
        || patterns.stream()
            .anyMatch(entry -> entry.contains(".") || TablePattern.isPattern(entry));
  }

  /**
   * A warning for each pattern that matches none of the tables.
   *
   * @param owner the definition that has the tables
   */
  public List<String> unmatched(Collection<TableName> tables, String owner) {
    return patterns.stream()
        .distinct()
        .filter(entry -> tables.stream().noneMatch(table -> matches(entry, table.toString())))
        .limit(MAX_WARNINGS)
        .map(entry -> noSuchTable(entry, tables, owner))
        .toList();
  }

  /** Says that a definition has no table of a name, and suggests one of its tables. */
  public static String noSuchTable(String entry, Collection<TableName> tables, String owner) {
    var similar = new TablePatterns(List.of(entry, "*." + entry.substring(entry.indexOf('.') + 1)));
    return "'%s' matches no table of %s so far; %s"
        .formatted(
            entry,
            owner,
            tables.stream()
                .map(TableName::toString)
                .filter(similar::matchIgnoringCase)
                .min(Comparator.naturalOrder())
                .map(table -> "did you mean " + table + "?")
                .orElse("tables are named DATABASE.TABLE, and 'byssus describe' lists them"));
  }

  /**
   * Whether one of the patterns, read as {@code DATABASE.TABLE.COLUMN}, names a column, in any
   * letter case, or the column of which it is a temporary copy.
   */
  public boolean matchColumn(TableName table, String column) {
    Matcher copy = PGROLL_PREFIX.matcher(column);
    return matchIgnoringCase(table + "." + column)
        || (copy.lookingAt() && matchIgnoringCase(table + "." + column.substring(copy.end())));
  }

  /** Whether one of the patterns matches a qualified name in any letter case. */
  public boolean matchIgnoringCase(String qualified) {
    String name = qualified.toLowerCase(Locale.ROOT);
    return patterns.stream().anyMatch(pattern -> matches(pattern.toLowerCase(Locale.ROOT), name));
  }

  /** A regular expression would take for ever where somebody writes many stars. */
  private static boolean matches(String pattern, String text) {
    int star = -1;
    int retried = 0;
    int p = 0;
    int t = 0;
    while (t < text.length()) {
      if (p < pattern.length() && pattern.charAt(p) == '*') {
        star = p++;
        retried = t;
      } else if (p < pattern.length() && pattern.charAt(p) == text.charAt(t)) {
        p++;
        t++;
      } else if (star >= 0) {
        p = star + 1;
        t = ++retried;
      } else {
        return false;
      }
    }
    return pattern.substring(p).chars().allMatch(c -> c == '*');
  }
}
