package io.byssus.cli.suggest;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects the warnings of a suggestion, and shortens them so that they fit on a screen. */
final class Notes {
  private static final int MAX_NAMES = 3;
  private static final int MAX_DETAILS = 6;

  private final boolean complete;
  private final List<String> main = new ArrayList<>();
  private final List<String> details = new ArrayList<>();
  private final Map<String, List<String>> excluded = new LinkedHashMap<>();
  private boolean shortened;

  /** If {@code complete}, nothing is shortened. */
  Notes(boolean complete) {
    this.complete = complete;
  }

  /** A note of which there are only a few, however large the database is. */
  void add(String text) {
    main.add(text);
  }

  /** As {@link #add}, unless there are no names. */
  void list(String text, List<String> names) {
    if (!names.isEmpty()) {
      add(text + ": " + join(names));
    }
  }

  /** A note about one table or join. */
  void detail(String text) {
    details.add(text);
  }

  /** Tables with the same reason share a line. */
  void exclude(String table, String reason) {
    excluded.computeIfAbsent(reason, first -> new ArrayList<>()).add(table);
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    excluded.forEach(
        (reason, tables) ->
            lines.add(
                (tables.size() > 1 ? "each of " : "") + join(tables) + " is excluded: " + reason));
    details.stream().distinct().forEach(lines::add);
    int omitted = complete ? 0 : Math.max(0, lines.size() - MAX_DETAILS);
    lines.subList(lines.size() - omitted, lines.size()).clear();
    lines.addAll(main);
    if (omitted > 0 || shortened) {
      lines.add(
          (omitted > 0 ? omitted + " more warnings are omitted; " : "")
              + "--all-warnings shows everything");
    }
    return lines;
  }

  private String join(List<String> names) {
    if (complete || names.size() <= MAX_NAMES + 1) {
      return String.join(", ", names);
    }
    shortened = true;
    return String.join(", ", names.subList(0, MAX_NAMES))
        + " and "
        + (names.size() - MAX_NAMES)
        + " more";
  }
}
