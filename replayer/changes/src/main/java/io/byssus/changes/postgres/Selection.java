package io.byssus.changes.postgres;

import io.byssus.keys.TableName;
import io.byssus.tables.TablePatterns;
import io.byssus.tables.TableSelection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** The tables and columns that a definition names. Letter case is ignored. */
record Selection(TableSelection entries) {
  boolean selects(TableName table) {
    return entries.selects(table);
  }

  boolean leavesOut(TableName table, String column) {
    return entries.leavesOut(table, column);
  }

  boolean masks(TableName table, String column) {
    return entries.masks(table, column);
  }

  /**
   * Whether the columns of a change may have hidden values under other names than in the table's
   * definition, which may be older or newer. Left-out columns may be dropped, or added at the end.
   */
  boolean mayExpose(TableDefinition table, List<String> sent) {
    TableName name = table.name();
    if (Stream.concat(entries.leftOut().stream(), entries.masked().stream())
        .noneMatch(entry -> matches(entry.substring(0, entry.lastIndexOf('.')), name))) {
      return false;
    }
    int end = sent.size();
    while (end > 0 && leavesOut(name, sent.get(end - 1))) {
      end--;
    }
    List<String> leading = sent.subList(0, end);
    return !table.columns().stream()
        .filter(c -> leading.contains(c.name()) || (!c.generated() && !leavesOut(name, c.name())))
        .map(TableDefinition.Column::name)
        .toList()
        .equals(leading);
  }

  /**
   * As {@link #mayExpose}, for columns that are newer than the definition. Any may have been
   * appended.
   */
  boolean mayExposeLater(TableDefinition table, List<String> sent) {
    List<String> defined =
        table.columns().stream()
            .filter(c -> !c.generated() || sent.contains(c.name()))
            .map(TableDefinition.Column::name)
            .toList();
    return Collections.indexOfSubList(sent, defined) != 0 && mayExpose(table, sent);
  }

  boolean hidesColumns() {
    return !entries.leftOut().isEmpty() || !entries.masked().isEmpty();
  }

  /** Returns a warning for each entry of 'tables' that matches nothing. */
  List<String> unmatched(Collection<TableDefinition> found) {
    List<String> warnings = new ArrayList<>();
    for (String entry : entries.tables()) {
      if (found.stream().noneMatch(table -> matches(entry, table.name()))) {
        warnings.add(
            ("'tables' has %s, which matched no table when capture started; check the name, which"
                    + " is SCHEMA.TABLE; for a partition, name its partitioned table")
                .formatted(entry));
      }
    }
    return warnings;
  }

  private static boolean matches(String pattern, TableName table) {
    return new TablePatterns(List.of(pattern)).matchIgnoringCase(table.toString());
  }
}
