package io.byssus.engine.feed;

import io.byssus.keys.TableName;
import io.byssus.tables.ChangeTopics;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;

/** The topics of a generation that a sink reads. They may be created while the sink runs. */
public final class SinkTopics {
  private final ChangeTopics names;
  private final Predicate<TableName> selected;

  private final int maxTopics;

  private SinkTopics(ChangeTopics names, Predicate<TableName> selected, int maxTopics) {
    this.names = names;
    this.selected = selected;
    this.maxTopics = maxTopics;
  }

  /** Selects a fixed set of tables. */
  public static SinkTopics of(ChangeTopics names, Set<TableName> tables) {
    return new SinkTopics(names, tables::contains, tables.size());
  }

  /** Selects all present and future tables that match. */
  public static SinkTopics matching(ChangeTopics names, Predicate<TableName> selected) {
    return new SinkTopics(names, selected, Integer.MAX_VALUE);
  }

  ChangeTopics names() {
    return names;
  }

  boolean includes(String topic) {
    return names.table(topic).filter(selected).isPresent();
  }

  /**
   * Returns the partitions that exist. A list of all topics grows with the whole Kafka cluster, so
   * it is requested only while another selected topic can appear.
   *
   * @param consumer subscribed to the topics that earlier calls found
   */
  Set<TopicPartition> partitions(Consumer<?, ?> consumer) {
    List<String> found = consumer.subscription().stream().filter(this::includes).toList();
    return (found.size() == maxTopics ? cached(consumer, found) : listed(consumer))
        .flatMap(Collection::stream)
        .map(partition -> new TopicPartition(partition.topic(), partition.partition()))
        .collect(Collectors.toSet());
  }

  private static Stream<List<PartitionInfo>> cached(Consumer<?, ?> consumer, List<String> topics) {
    return topics.stream().map(topic -> consumer.partitionsFor(topic, SinkFeed.KAFKA_TIMEOUT));
  }

  private Stream<List<PartitionInfo>> listed(Consumer<?, ?> consumer) {
    return consumer.listTopics(SinkFeed.KAFKA_TIMEOUT).entrySet().stream()
        .filter(topic -> includes(topic.getKey()))
        .map(topic -> topic.getValue());
  }
}
