package io.byssus.views.spec;

import io.byssus.definitions.DefinitionName;
import io.byssus.engine.tracking.ExpiringCopy;
import io.byssus.keys.TableName;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.DerivedTable;
import io.byssus.tables.TableInput;
import io.byssus.tables.TopicClock.Stage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/**
 * What a generation of a view reads from one change source or other definition.
 *
 * @param generation the generation of {@code input} that is read
 * @param tables the tables that the view reads
 * @param expires whether rows expire, so that the view reads them through an {@link ExpiringCopy}
 * @param indexers the consumer group that mirrors the rows
 * @param paged see {@link ViewSpec#hasPages}
 */
public record ViewSource(
    ViewNames view,
    DefinitionName input,
    int generation,
    Set<TableName> tables,
    boolean expires,
    String indexers,
    boolean paged) {
  public ViewSource {
    tables = Set.copyOf(tables);
  }

  /**
   * The sources of a view.
   *
   * @param generations the generation of each input
   * @param expires {@link #resultsExpire} for a generation of an input that is not a change source
   */
  public static List<ViewSource> of(
      ViewNames view,
      ViewSpec spec,
      Map<DefinitionName, Integer> generations,
      BiPredicate<DefinitionName, Integer> expires) {
    Map<DefinitionName, Set<TableName>> tables = new LinkedHashMap<>();
    for (ViewTable table : spec.tables().distinct().toList()) {
      tables.computeIfAbsent(table.input(), none -> new LinkedHashSet<>()).add(table.name());
    }
    List<ViewSource> sources = new ArrayList<>();
    tables.forEach(
        (input, own) -> {
          int number = generations.get(input);
          boolean copied = TableInput.isDerived(input) && expires.test(input, number);
          String group = spec.isTransactional() ? view.workers() : view.indexers(id(input));
          sources.add(new ViewSource(view, input, number, own, copied, group, spec.hasPages()));
        });
    return sources;
  }

  /** Whether the results of a definition with this spec expire. */
  public static boolean resultsExpire(Object spec) {
    return spec instanceof DerivedTable table && table.rowAge().isPresent();
  }

  /** Identifies an input in the names of groups. No definition has a dot in its name. */
  public static String id(DefinitionName input) {
    return TableInput.isDerived(input)
        ? input.kind().toLowerCase(Locale.ROOT) + "." + input.name()
        : input.name();
  }

  /** The id and consumer group of the application that writes a view's copy of an input. */
  public static String copier(ViewNames view, DefinitionName input) {
    return view.prefix() + "expiry." + id(input);
  }

  /** Whether the input is not a change source. */
  public boolean isDerived() {
    return TableInput.isDerived(input);
  }

  /** The name that users write, which is also {@link ViewTable#source}. */
  public String name() {
    return isDerived() ? TableInput.derived(input).toString() : input.name();
  }

  /** The input's own topics. */
  public ChangeTopics topics() {
    return TableInput.topics(view.cluster(), input, generation);
  }

  /** The topics that {@link #indexers} read. */
  public ChangeTopics indexedTopics() {
    return expires ? ExpiringCopy.topics(copier(view, input)) : topics();
  }

  /** The stages from the input's topics until a document is served. */
  public List<Stage> stages(Function<String, List<TopicPartition>> find) {
    List<Stage> stages = new ArrayList<>(indexing(find));
    ViewResources.paging(this, find).ifPresent(stages::add);
    stages.addAll(ViewResources.serving(view, find));
    return stages;
  }

  /** The stages from the input's topics until its rows are mirrored. */
  List<Stage> indexing(Function<String, List<TopicPartition>> find) {
    List<Stage> stages = new ArrayList<>();
    if (expires) {
      stages.add(new Stage(copier(view, input), partitions(topics(), find)));
    }
    stages.add(new Stage(indexers(), partitions(indexedTopics(), find)));

    return stages;
  }

  private List<TopicPartition> partitions(
      ChangeTopics topics, Function<String, List<TopicPartition>> find) {
    List<TopicPartition> all = new ArrayList<>();
    for (TableName table : tables) {
      List<TopicPartition> partitions = find.apply(topics.topic(table));
      if (partitions.isEmpty()) {
        throw new IllegalStateException(
            isDerived()
                ? "the topic %s with the results of %s does not exist; see 'byssus describe %s'"
                    .formatted(topics.topic(table), input, input)
                : "%s does not capture %s; 'byssus describe %s' shows if the table is withheld or"
                        .formatted(input, table, input)
                    + " cannot be captured; otherwise add it to the source's tables");
      }
      all.addAll(partitions);
    }
    return all;
  }
}
