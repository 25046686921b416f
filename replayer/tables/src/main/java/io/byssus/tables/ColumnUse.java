package io.byssus.tables;

import com.google.common.collect.Sets;
import java.util.Set;

/**
 * The columns of a table on which a view or a mirror depends.
 *
 * @param wholeRows whether it also shows the columns that it does not name
 */
public record ColumnUse(Set<String> named, boolean wholeRows) {
  /** The use of a mirror. */
  public static final ColumnUse WHOLE_ROWS = new ColumnUse(Set.of(), true);

  public ColumnUse {
    named = Set.copyOf(named);
  }

  /** Whether the reader depends on a column. */
  public boolean includes(String column) {
    return wholeRows || named.contains(column);
  }

  /** Returns the use of both. */
  public ColumnUse and(ColumnUse other) {
    return new ColumnUse(Sets.union(named, other.named), wholeRows || other.wholeRows);
  }
}
