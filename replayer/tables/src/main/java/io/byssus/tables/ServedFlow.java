package io.byssus.tables;

import io.byssus.definitions.DefinitionName;
import io.byssus.tables.TopicClock.Stage;
import java.util.List;
import java.util.Map;

/**
 * How changes reach a served namespace.
 *
 * @param tables the tables that its generation reads, by their definitions
 * @param stages a {@link TopicClock} passes them once the namespace includes what the tables'
 *     topics contained at the clock's start
 */
public record ServedFlow(
    Map<DefinitionName, Map<TableName, ColumnUse>> tables, List<Stage> stages) {
  public ServedFlow {
    tables = Map.copyOf(tables);
    stages = List.copyOf(stages);
  }
}
