package io.byssus.changes.hiding;

import io.byssus.changes.hiding.ColumnHistory.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Marks the columns of a table that match hidden columns by name or by position. */
final class ColumnMatcher {
  private final Map<String, String> origins;

  /** Creates a matcher that adds the names of doubtful columns to {@code origins}. */
  ColumnMatcher(Map<String, String> origins) {
    this.origins = origins;
  }

  /** Doubts the columns that may be hidden ones under another name. */
  void doubtSuccessors(Table before, Table now, List<String> added, boolean logged) {
    Optional<String> lost = before.lostOrigin(now);
    if (lost.isPresent() && added.isEmpty()) {
      // These names, such as id, are common, so they must raise no doubt in unrelated tables.
      before.inPlaceOfHidden(now).forEach(c -> now.doubts().putIfAbsent(c, lost.get()));
    } else if (lost.isPresent()) {
      doubtAll(now, added, lost.get());
    } else if (!logged) {
      doubt(now, added, before.originsByOrder(now));
    }
  }

  /** Finds a copy in which a hidden column was renamed before the stream first reported it. */
  void doubtRenamedInCopy(Table copy, Table original) {
    if (copy.present().containsAll(original.visible())) {
      List<String> unknown = new ArrayList<>(copy.visible());
      unknown.removeAll(original.present());
      original.lostOrigin(copy).ifPresent(origin -> doubtAll(copy, unknown, origin));
    }
  }

  void doubt(Table table, List<String> columns, Map<String, String> originByColumn) {
    for (String column : columns) {
      String origin = originByColumn.get(column);
      if (origin != null) {
        doubtAll(table, List.of(column), origin);
      }
    }
  }

  void doubtAll(Table table, List<String> columns, String origin) {
    for (String column : columns) {
      if (table.doubts().putIfAbsent(column, origin) == null) {
        origins.putIfAbsent(column, origin);
      }
    }
  }
}
