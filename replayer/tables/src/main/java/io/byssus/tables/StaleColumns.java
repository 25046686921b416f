package io.byssus.tables;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.google.common.collect.Sets;
import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.function.Predicate;

/**
 * How a table's topic may differ from the table until a snapshot has ended.
 *
 * @param all whether any value may differ, and rows may be missing or obsolete
 * @param added new columns, which some rows lack
 * @param changed columns that were dropped or may have other values
 * @param missing columns that the table no longer has, which no snapshot corrects
 */
public record StaleColumns(
    boolean all,
    Set<String> added,
    Set<String> changed,
    @JsonSetter(nulls = Nulls.AS_EMPTY) Set<String> missing) {
  public static final StaleColumns NONE = new StaleColumns(false, Set.of(), Set.of());
  public static final StaleColumns ALL = new StaleColumns(true, Set.of(), Set.of());

  public StaleColumns {
    added = all ? Set.of() : Set.copyOf(added);
    changed = all ? Set.of() : Set.copyOf(changed);
    missing = all ? Set.of() : Set.copyOf(missing);
  }

  /** Without missing columns. */
  public StaleColumns(boolean all, Set<String> added, Set<String> changed) {
    this(all, added, changed, Set.of());
  }

  /** Adds columns that the table no longer has. */
  public StaleColumns without(Set<String> columns) {
    return then(new StaleColumns(false, Set.of(), Set.of(), columns));
  }

  /** Compares two lists of columns. {@code kept} is called for those that both have. */
  public static StaleColumns between(
      Collection<String> before, Collection<String> after, Predicate<String> kept) {
    return new StaleColumns(
        false,
        Sets.difference(Set.copyOf(after), Set.copyOf(before)),
        Sets.filter(Set.copyOf(before), name -> !after.contains(name) || !kept.test(name)));
  }

  /** Adds the effect of a later event. */
  public StaleColumns then(StaleColumns later) {
    return later.equals(NONE)
        ? this
        : new StaleColumns(
            all || later.all,
            Sets.union(added, later.added),
            Sets.union(changed, later.changed),
            Sets.union(missing, later.missing));
  }

  /** Adds a finding about rows, which are expected to differ in the columns that are new. */
  public StaleColumns and(StaleColumns found) {
    return then(
        new StaleColumns(
            found.all, found.added, Sets.difference(found.changed, added), found.missing));
  }

  /** The added and the changed columns. */
  public Set<String> names() {
    return Sets.union(added, changed);
  }

  /** The missing columns that a reader names. A reader of whole rows follows the table. */
  public Set<String> missingFor(ColumnUse use) {
    return Sets.intersection(missing, use.named());
  }

  /** Whether a reader must wait. Whole rows gain a new column one by one. */
  public boolean holds(ColumnUse use) {
    return all
        || (use.wholeRows() && !changed.isEmpty())
        || !Collections.disjoint(names(), use.named())
        || !missingFor(use).isEmpty();
  }
}
