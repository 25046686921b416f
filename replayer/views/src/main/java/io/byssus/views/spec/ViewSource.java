package io.byssus.views.spec;

import io.byssus.definitions.DefinitionName;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.TableName;
import io.byssus.tables.TopicClock.Stage;
import io.byssus.tables.ViewNames;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/**
 * What a view reads of one change source.
 *
 * @param name of the change source
 * @param generation which is read
 * @param topics of that generation
 * @param tables those that the view reads
 */
public record ViewSource(String name, int generation, ChangeTopics topics, Set<TableName> tables) {
  public ViewSource {
    tables = Set.copyOf(tables);
  }

  /**
   * The sources of a view.
   *
   * @param generations which generation of each is read
   */
  public static List<ViewSource> of(
      String cluster, ViewSpec view, Function<DefinitionName, Integer> generations) {
    Map<DefinitionName, Set<TableName>> tables = new LinkedHashMap<>();
    for (ViewTable table : view.tables().distinct().toList()) {
      tables.computeIfAbsent(table.input(), none -> new LinkedHashSet<>()).add(table.name());
    }
    List<ViewSource> sources = new ArrayList<>();
    tables.forEach(
        (input, own) ->
            sources.add(
                new ViewSource(
                    input.name(),
                    generations.apply(input),
                    ChangeTopics.of(cluster, input.name(), generations.apply(input)),
                    own)));
    return sources;
  }

  /** The way of a change of this source through the topics of a view, until it is served. */
  public List<Stage> stages(ViewNames view, Function<String, List<TopicPartition>> find) {
    List<TopicPartition> changes = new ArrayList<>();
    for (TableName table : tables) {
      List<TopicPartition> partitions = find.apply(topics.topic(table));
      if (partitions.isEmpty()) {
        throw new IllegalStateException(
            "ChangeSource "
                + name
                + " does not capture "
                + table
                + "; 'byssus describe ChangeSource "
                + name
                + "' shows if the table is withheld or cannot be captured; otherwise add it to the"
                + " source's tables");
      }
      changes.addAll(partitions);
    }
    return List.of(
        new Stage(view.indexers(name), changes),
        new Stage(view.pagers(), find.apply(view.topics().topic(view.pages()))),
        new Stage(view.workers(), find.apply(view.notifications())),
        new Stage(view.sink(), find.apply(view.topics().topic(view.documents()))));
  }
}
