package io.byssus.changes.postgres;

import com.google.common.collect.Lists;
import io.byssus.tables.StaleColumns;
import io.byssus.tables.postgres.PostgresType;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What the columns in a table's changes reveal about DDL that two observations of the catalog do
 * not show, because later DDL has reverted it.
 */
final class SentColumns {
  /** The columns that were not at their position in a change, apart from dropped ones. */
  private final Set<String> displaced = new HashSet<>();

  /** The columns that the definition lacks, with the LSN of the first change that had them. */
  private final Map<Map.Entry<String, PostgresType>, Long> undefined = new HashMap<>();

  /**
   * Compares the captured columns of a change with those of the table's definition.
   *
   * @param later whether the change is certainly not older than the definition
   * @return empty if they are equal
   */
  Optional<StaleColumns> compare(
      long lsn,
      boolean later,
      List<Map.Entry<String, PostgresType>> defined,
      List<Map.Entry<String, PostgresType>> sent) {
    int first = Arrays.mismatch(defined.toArray(), sent.toArray());
    if (first < 0) {
      return Optional.empty();
    }
    List<String> names = Lists.transform(defined, Map.Entry::getKey);
    List<Map.Entry<String, PostgresType>> remaining =
        defined.stream().filter(sent::contains).toList();
    remaining.stream()
        .filter(
            c -> sent.indexOf(c) != defined.indexOf(c) && sent.indexOf(c) != remaining.indexOf(c))
        .forEach(c -> displaced.add(c.getKey()));
    sent.stream()
        .filter(c -> !names.contains(c.getKey()))
        .forEach(c -> undefined.putIfAbsent(c, lsn));
    // Unless the change is later, the definition can already reflect the DDL that displaced them.
    return Optional.of(
        StaleColumns.between(
            names,
            Lists.transform(sent, Map.Entry::getKey),
            name ->
                sent.contains(defined.get(names.indexOf(name)))
                    && (later || names.indexOf(name) < first)));
  }

  Set<String> displaced() {
    return displaced;
  }

  /** The new columns of changes that were renamed, dropped or retyped before an observation. */
  StaleColumns outdated(TableDefinition observed, long lsn) {
    Set<Map.Entry<String, PostgresType>> columns =
        observed.columns().stream()
            .map(column -> Map.entry(column.name(), TableContent.jsonType(column)))
            .collect(Collectors.toSet());
    return new StaleColumns(
        false,
        Set.of(),
        undefined.keySet().stream()
            .filter(column -> undefined.get(column) < lsn && !columns.contains(column))
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet()));
  }

  /** Forgets what an observation covers, and returns whether nothing remains. */
  boolean observed(long lsn) {
    displaced.clear();
    undefined.values().removeIf(first -> first < lsn);
    return undefined.isEmpty();
  }
}
