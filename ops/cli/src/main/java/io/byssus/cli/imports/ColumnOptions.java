package io.byssus.cli.imports;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Which columns make a record, as far as the user names them.
 *
 * @param partitionKey empty: the column partition_key, else id or key
 * @param sortKey empty: the column sort_key where there is partition_key, else nothing
 * @param value empty: the column value where the others are parts of a record, else the whole row
 * @param valueFields columns that make the value as a JSON object; with these {@code value} is
 *     empty
 * @param version under the rule VERSION; empty: the column version of exported records
 * @param expires empty: the column expires of exported records
 */
public record ColumnOptions(
    Optional<Template> partitionKey,
    Optional<Template> sortKey,
    Optional<Template> value,
    List<String> valueFields,
    Optional<Template> version,
    Optional<Template> expires) {
  /** The columns that can be the partition key without being named. */
  static final List<String> KEYS = List.of("partition_key", "id", "key");

  /** Copies the list. */
  public ColumnOptions {
    valueFields = List.copyOf(valueFields);
  }

  /** The options of an input that must have these columns, of which there is at least one. */
  static ColumnOptions requiring(List<String> columns) {
    return new ColumnOptions(
        Optional.of(Template.ofField(columns.get(0))),
        Optional.empty(),
        Optional.empty(),
        columns,
        Optional.empty(),
        Optional.empty());
  }

  /** Every column that is named. */
  Set<String> named() {
    Set<String> named = new TreeSet<>(valueFields);
    for (Optional<Template> part : List.of(partitionKey, sortKey, value, version, expires)) {
      part.ifPresent(template -> named.addAll(template.fields()));
    }
    return named;
  }

  /** Whether records can be made of these columns: then they are those of a header. */
  boolean fit(Columns columns) {
    return named().stream().allMatch(columns::has)
        && (partitionKey.isPresent() || KEYS.stream().anyMatch(columns::has));
  }
}
