package io.byssus.changes.database;

import io.byssus.keys.TableName;
import io.byssus.runtime.config.Spelling;
import io.byssus.tables.TablePatterns;
import io.byssus.tables.TableSelection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the entries of 'leaveOutColumns' and 'maskColumns' that match no column, except those in
 * 'optionalColumns'. Such an entry may be misspelt, so a new generation must not start with it. Not
 * thread-safe.
 */
public final class UnmatchedEntries {
  /** The connector setting with the entries of 'optionalColumns'; absent if there are none. */
  public static final String OPTIONAL = "byssus.optional.columns";

  private final List<Entry> unmatched = new ArrayList<>();

  /** Starts with all entries of a connector that must match. */
  public UnmatchedEntries(List<String> leftOut, List<String> masked, Map<String, String> config) {
    List<String> optional = List.of(config.getOrDefault(OPTIONAL, "").split(",", -1));
    leftOut.stream().distinct().forEach(text -> unmatched.add(new Entry("leaveOutColumns", text)));
    masked.stream().distinct().forEach(text -> unmatched.add(new Entry("maskColumns", text)));
    unmatched.removeIf(entry -> optional.contains(encode(List.of(entry.text))));
  }

  /** The value of {@link #OPTIONAL}, in which Kafka Connect expands nothing. */
  public static String encode(List<String> optional) {
    return TextLists.encode(
        optional.stream().map(entry -> entry.toLowerCase(Locale.ROOT)).toList());
  }

  /** Returns the {@link #problems} of an SQL database. */
  public static List<String> of(
      TableSelection selection, Map<String, String> config, DatabaseCheck check) {
    var entries = new UnmatchedEntries(selection.leftOut(), selection.masked(), config);
    check.columns().forEach((table, columns) -> entries.found(table, columns.names()));
    for (TableName table : check.tables().values()) {
      if (!check.columns().containsKey(table)) {
        entries.unmatched.stream().filter(e -> e.mayMatch(table)).forEach(e -> e.unread = table);
      }
    }
    return entries.problems("no column of the selected tables");
  }

  /** Whether a column of the table could match one of the remaining entries. */
  public boolean mayMatch(TableName table) {
    return unmatched.stream().anyMatch(entry -> entry.mayMatch(table));
  }

  /** Removes the entries that match one of these columns. A dropped column has an empty name. */
  public void found(TableName table, Collection<String> columns) {
    List<String> names = columns.stream().filter(name -> !name.isEmpty()).toList();
    unmatched.removeIf(entry -> entry.matches(table, names));
  }

  /**
   * Describes each remaining entry, with the next step.
   *
   * @param searched what an entry matched, such as "no column"
   */
  public List<String> problems(String searched) {
    return unmatched.stream().map(entry -> entry.problem(searched)).toList();
  }

  private static final class Entry {
    private final String setting;
    private final String text;
    private final TablePatterns pattern;
    private final TablePatterns anyColumn;

    /** The columns of the tables that the entry names. */
    private final Set<String> candidates = new TreeSet<>();

    /** A table that the entry names and that was locked or unreadable; null if there is none. */
    private TableName unread;

    Entry(String setting, String text) {
      this.setting = setting;
      this.text = text;
      pattern = new TablePatterns(List.of(text));
      anyColumn = new TablePatterns(List.of(tablePart() + "*"));
    }

    private String tablePart() {
      return text.substring(0, text.lastIndexOf('.') + 1);
    }

    boolean mayMatch(TableName table) {
      return anyColumn.matchColumn(table, "");
    }

    boolean matches(TableName table, List<String> columns) {
      if (mayMatch(table)) {
        candidates.addAll(columns);
      }
      return columns.stream().anyMatch(column -> pattern.matchColumn(table, column));
    }

    String problem(String searched) {
      String start = "'%s' has %s, which matched %s".formatted(setting, text, searched);
      if (unread != null) {
        return "%s so far; the columns of %s cannot be read, so release its locks or GRANT SELECT on it"
            .formatted(start, unread);
      }
      return start
          + Spelling.nearest(text.substring(tablePart().length()), candidates)
              .map(column -> " (did you mean %s%s?)".formatted(tablePart(), column))
              .orElse("")
          + " and hides nothing; correct or remove the entry, or also add it to 'optionalColumns'"
          + " if the column will exist later";
    }
  }
}
