package io.byssus.signals.plan;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.keys.TableName;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SegmentSpec;
import io.byssus.signals.topology.SignalTopology;
import io.byssus.tables.ChangeTopics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * What everything is called that belongs to one generation.
 *
 * @param cluster the cluster's name
 * @param definition whose it is
 * @param generation its number, which no other generation has
 */
public record SignalNames(String cluster, DefinitionName definition, int generation) {
  public static SignalNames of(RunnableGeneration generation, String cluster) {
    return new SignalNames(cluster, generation.definition(), generation.number());
  }

  /** The application of Kafka Streams, and its group; all of its topics begin so. */
  public String application() {
    return cluster + ".signals." + definition.name() + "." + number();
  }

  /** The names of another generation of the definition. */
  public SignalNames with(int other) {
    return new SignalNames(cluster, definition, other);
  }

  private String number() {
    return Integer.toUnsignedString(generation);
  }

  /** The group in which all replayers carry the results into namespaces. */
  public String sinkGroup() {
    return application() + ".sink";
  }

  /** The group whose offset is the position of the {@code ResultEraser}. */
  public String forgetGroup() {
    return application() + ".forget";
  }

  /** The topics of the results. */
  public ChangeTopics topics() {
    return new ChangeTopics(application() + ".");
  }

  /** The {@link #tables} that a spec needs: not every Aggregate has items. */
  public List<TableName> tables(EventSpec spec) {
    return !(spec instanceof AggregateSpec aggregate) || aggregate.hasItems()
        ? tables()
        : tables().subList(0, 1);
  }

  /** The {@link #namespaces} of {@link #tables(EventSpec)}. */
  public Map<TableName, String> namespaces(EventSpec spec) {
    Map<TableName, String> namespaces = namespaces();
    namespaces.keySet().retainAll(tables(spec));
    return namespaces;
  }

  /** The topic of the first table. */
  public String results() {
    return topics().topic(tables().get(0));
  }

  /** The group that copies inherited results, and the topic whose partition assigns that work. */
  public String inheritance() {
    return application() + ".inheritance";
  }

  /** The topic of the table that other definitions read. */
  public String table() {
    return isSegment() ? topics().topic(members()) : results();
  }

  /** The namespace of the {@link #table}. */
  public String tableNamespace() {
    return namespaces().get(isSegment() ? members() : tables().getFirst());
  }

  /** The tables of the results; the first is named like the definition. */
  public List<TableName> tables() {
    TableName results = new TableName("results", definition.name());
    if (isAggregate()) {
      return List.of(results, items());
    }
    return isSegment()
        ? List.of(results, members(), new TableName("moves", definition.name()))
        : List.of(results);
  }

  private boolean isSegment() {
    return definition.kind().equals(SegmentSpec.NAME);
  }

  private boolean isAggregate() {
    return definition.kind().equals(AggregateSpec.NAME);
  }

  private TableName items() {
    return new TableName("items", definition.name());
  }

  private TableName members() {
    return new TableName("members", definition.name());
  }

  /** The namespaces of the tables that are kept in some. */
  public Map<TableName, String> namespaces() {
    Map<TableName, String> namespaces = new LinkedHashMap<>();
    if (isAggregate()) {
      namespaces.put(tables().get(0), AggregateSpec.ROWS_PREFIX + suffix());
      namespaces.put(items(), AggregateSpec.ITEMS_PREFIX + suffix());
      return namespaces;
    }
    namespaces.put(
        tables().get(0), "_" + definition.kind().toLowerCase(Locale.ROOT) + "-" + suffix());
    if (isSegment()) {
      namespaces.put(members(), SegmentSpec.MEMBERS_PREFIX + suffix());
    }
    return namespaces;
  }

  private String suffix() {
    return definition.name() + "-" + number();
  }

  /** The name under which a table is served. */
  public String served(TableName table) {
    if (table.equals(tables().get(0))) {
      return definition.name();
    }
    return isAggregate()
        ? AggregateSpec.items(definition.name())
        : SegmentSpec.members(definition.name());
  }

  /**
   * The topic of a source's events.
   *
   * @param inputs the generations that this one reads from
   */
  public String events(EventSource source, Map<DefinitionName, Integer> inputs) {
    return source
        .input()
        .map(input -> input.topic(cluster, inputs.get(input.from())))
        .or(() -> source.copied().map(topic -> topic.copy(cluster)))
        .orElse(source.topic());
  }

  /** The topics of events from files, by those that have no more of them. */
  public Map<String, String> histories(EventSpec spec) {
    Map<String, String> histories = new LinkedHashMap<>();
    for (EventSource source : spec.sources()) {
      if (!source.history().isEmpty()) {
        histories.computeIfAbsent(
            events(source, Map.of()), topic -> application() + ".history-" + histories.size());
      }
    }
    return histories;
  }

  /** The source of a topic of events whose history is in S3. */
  public Optional<EventSource> lake(EventSpec spec, String events) {
    return spec.sources().stream()
        .filter(source -> source.s3().isPresent() && events(source, Map.of()).equals(events))
        .findFirst();
  }

  /** The repartition topic, if the generation keeps events. */
  public String byUser() {
    return application() + "-" + SignalTopology.BY_USER;
  }

  /** The second repartition topic, if the generation merges the results of a join. */
  public String byResult() {
    return application() + "-" + SignalTopology.BY_RESULT;
  }

  /** The events that could not be read, and the results that the store could not take. */
  public String deadLetters() {
    return topics().deadLetters();
  }
}
