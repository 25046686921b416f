package io.byssus.tables.cuts;

import io.byssus.definitions.DefinitionName;
import io.byssus.keys.TableName;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.TableInput;
import io.byssus.tables.origin.Table;
import io.byssus.tables.plan.Weakness;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * What a generation reads from one change source or other definition. {@link CutInputs} creates it.
 *
 * @param topics those of the input's generation
 * @param hasCuts whether it is a SQL database, or writes {@link Mark}s. Other inputs are read as
 *     their records arrive.
 * @param sources the SQL sources to whose commits its cuts or marks refer
 */
public record CutInput(
    DefinitionName from,
    ChangeTopics topics,
    Map<TableName, ColumnUse> tables,
    boolean hasCuts,
    Set<ChangeTopics> sources) {
  public CutInput {
    tables = Map.copyOf(tables);
    sources = Set.copyOf(sources);
  }

  /** Whether the input is not a change source. */
  public boolean isDerived() {
    return TableInput.isDerived(from);
  }

  /** The name that users write. */
  public String name() {
    return isDerived() ? from.table() : from.name();
  }

  /** Why this input cannot give whole commits at all. */
  public Optional<Weakness> lackOfCommits() {
    String reason = isDerived() ? "is read without commit boundaries" : "is not a SQL database";
    return hasCuts ? Optional.empty() : Optional.of(new Weakness(name(), reason));
  }

  /**
   * Why this input should not make {@code transaction} the default: it has no commits, or ordinary
   * writes can hold its readers.
   *
   * @param definitions those of a change source's tables, unless its database did not respond
   */
  public Optional<Weakness> objection(Map<TableName, Table> definitions) {
    if (!hasCuts || isDerived()) {
      return lackOfCommits();
    }
    return tables.keySet().stream()
        .sorted(Comparator.comparing(TableName::toString))
        .flatMap(
            name ->
                (definitions.containsKey(name)
                        ? definitions.get(name).rereadCause(tables.get(name)::includes)
                        : Optional.of("could not be checked"))
                    .map(cause -> new Weakness(name.toString(), cause)).stream())
        .findFirst();
  }

  TopicPartition cuts() {
    return new TopicPartition(topics.cuts(), 0);
  }

  /** The columns that are used, by topic. */
  Map<String, ColumnUse> uses() {
    return tables.entrySet().stream()
        .collect(Collectors.toMap(table -> topics.topic(table.getKey()), Map.Entry::getValue));
  }
}
