package io.byssus.changes.hiding;

import io.byssus.changes.database.ColumnNotice.Columns;
import io.byssus.changes.database.CompressedJson;
import io.byssus.clustermap.health.DefinitionHealth;
import io.byssus.keys.TableName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The stored state of a {@link HiddenColumnGuard}. Column names are in lower case.
 *
 * @param selected the entries of 'tables'
 * @param origins for each column name that hidden values have had, where the values came from
 * @param exposed the names that a rename has given to hidden values, and that did not hide them
 */
record ColumnHistory(
    List<String> selected, Map<String, String> origins, Set<String> exposed, List<Table> tables) {
  static final String UNREPORTED =
      "capture has not read its latest definition, whose columns may contain hidden values; try"
          + " again when capture has caught up";

  private static final String FIELD = "history";

  /**
   * A table as the stream last reported it.
   *
   * @param hidden the columns that the definition hides
   * @param doubts for each column that may contain hidden values, where they came from. An entry
   *     outlasts its column, so that a repeated notice cannot clear it.
   * @param gone whether the table was dropped or renamed since
   */
  record Table(
      TableName name,
      Columns columns,
      List<String> hidden,
      Map<String, String> doubts,
      boolean gone) {
    /** The columns whose values the definition does not hide. */
    List<String> visible() {
      return present().stream().filter(c -> !hidden.contains(c)).toList();
    }

    /** The visible columns that may contain hidden values. */
    List<String> doubtful() {
      return visible().stream().filter(doubts::containsKey).toList();
    }

    /** The columns that have not been dropped. */
    List<String> present() {
      return columns.names().stream().filter(c -> !c.isEmpty()).toList();
    }

    /** Where the hidden values in a column came from; null if it has none. */
    String origin(String column) {
      return hidden.contains(column) ? name + "." + column : doubts.get(column);
    }

    /** The origins of the columns, by the names that they have in a later state of this table. */
    Map<String, String> originsByIndex(Table now) {
      Map<String, String> found = new HashMap<>();
      List<String> names = now.columns.names();
      for (int i = 0; i < Math.min(columns.names().size(), names.size()); i++) {
        found.put(names.get(i), origin(columns.names().get(i)));
      }
      return found;
    }

    /**
     * For each column of a replacement, a hidden column of this table that follows it. New columns
     * are usually appended, so the hidden name may have been given to a new column after a rename.
     */
    Map<String, String> originsByOrder(Table now) {
      Map<String, String> found = new HashMap<>();
      List<String> names = now.present();
      for (String column : hidden) {
        names
            .subList(0, Math.max(0, names.indexOf(column)))
            .forEach(earlier -> found.putIfAbsent(earlier, origin(column)));
      }
      return found;
    }

    /** The origin of hidden values whose column has vanished, unless a hidden one replaces it. */
    Optional<String> lostOrigin(Table now) {
      List<String> lost =
          present().stream().filter(c -> origin(c) != null && !now.present().contains(c)).toList();
      long replacements = now.hidden.stream().filter(c -> !hidden.contains(c)).count();
      return lost.size() > replacements ? Optional.of(origin(lost.get(0))) : Optional.empty();
    }

    /**
     * The columns of a replacement that may be a vanished hidden column under the name of a dropped
     * one. It has kept its position, or has moved up by one.
     */
    List<String> inPlaceOfHidden(Table now) {
      List<String> names = now.present();
      List<String> found = new ArrayList<>();
      for (String column : hidden) {
        int index = Math.min(present().indexOf(column), names.size());
        if (index >= 0 && !names.contains(column)) {
          List<String> near =
              names.subList(Math.max(0, index - 1), Math.min(index + 1, names.size()));
          if (near.stream().noneMatch(now.hidden::contains)) {
            found.addAll(near);
          }
        }
      }
      return found;
    }

    /** This table after the hidden ones among some columns were dropped. */
    Table withoutHidden(Collection<String> dropped) {
      List<String> names =
          columns.names().stream()
              .map(c -> hidden.contains(c) && dropped.contains(c) ? "" : c)
              .toList();
      return new Table(name, new Columns(columns.id(), names), hidden, doubts, gone);
    }

    /** Whether another table is probably a copy of this one. */
    boolean isOriginalOf(Table copy) {
      List<String> names = copy.present();
      return names.containsAll(present())
          || (isPartOfName(copy.name)
              && 2 * names.stream().filter(present()::contains).count() > names.size());
    }

    boolean isPartOfName(TableName other) {
      return other.table().toLowerCase(Locale.ROOT).contains(name.table().toLowerCase(Locale.ROOT));
    }

    /**
     * Returns why the table is withheld, with the next step.
     *
     * @param named whether 'tables' has the table without a wildcard
     */
    Optional<String> obstacle(boolean named) {
      List<String> doubtful = doubtful();
      if (doubtful.isEmpty()) {
        return Optional.empty();
      }
      return Optional.of(
          (DefinitionHealth.WITHHELD
                  + " to keep hidden columns hidden: %s; add %s to 'maskColumns' or"
                  + " 'leaveOutColumns', or add %s to 'exclude'; if the values are not"
                  + " confidential, %s")
              .formatted(
                  doubtful.stream()
                      .map(c -> c + " may contain the values of " + origin(c))
                      .collect(Collectors.joining(", and ")),
                  doubtful.stream().map(c -> name + "." + c).collect(Collectors.joining(", ")),
                  name,
                  named
                      ? "remove the addition again when its generation serves"
                      : "add " + name + " to 'tables' without a wildcard"));
    }

    Table asGone() {
      return new Table(name, columns, hidden, doubts, true);
    }
  }

  /**
   * Whether the stream has reported these columns, in this order. If a table has no id, only the
   * log shows where the values of other columns came from.
   *
   * @param reported null if the stream has not reported the table
   */
  static boolean explains(Table reported, Columns current) {
    List<String> names = current.names();
    return reported != null
        && !reported.gone()
        && reported.present().stream().filter(names::contains).toList().equals(names);
  }

  /** Whether 'tables' had the table without a wildcard. */
  boolean names(TableName table) {
    return selected.stream().anyMatch(table.toString()::equalsIgnoreCase);
  }

  static ColumnHistory of(Map<String, ?> offset) {
    return CompressedJson.read(offset, FIELD, ColumnHistory.class);
  }

  /** Returns a Kafka Connect offset. */
  Map<String, ?> toOffset() {
    return CompressedJson.offset(FIELD, this);
  }

  static Columns lower(Columns columns) {
    return new Columns(columns.id(), columns.names().stream().map(ColumnHistory::lower).toList());
  }

  static String lower(String text) {
    return text.toLowerCase(Locale.ROOT);
  }
}
