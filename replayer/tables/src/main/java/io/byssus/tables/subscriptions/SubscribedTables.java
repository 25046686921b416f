package io.byssus.tables.subscriptions;

import io.byssus.keys.TableName;
import io.byssus.proto.internal.v1.PartitionPosition;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.TablePatterns;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ObjIntConsumer;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;

/** The tables that one subscriber reads, of one generation of a change source. One thread's. */
final class SubscribedTables implements AutoCloseable {
  private static final Duration KAFKA_LIMIT = Duration.ofSeconds(10);
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(1);

  private final Consumer<byte[], byte[]> consumer;
  private final ChangeTopics topics;
  private final TablePatterns wanted;
  private final SubscriptionPlace place;
  private final Optional<ReplacedSource> source;
  private final Map<TopicPartition, TableName> assigned = new HashMap<>();

  /**
   * Reads nothing yet.
   *
   * @param consumer of no group; closed with this
   * @param place where to begin; moved on by the subscription
   */
  SubscribedTables(
      Consumer<byte[], byte[]> consumer,
      ChangeTopics topics,
      TablePatterns wanted,
      SubscriptionPlace place,
      Optional<ReplacedSource> source) {
    this.source = source;
    this.consumer = consumer;
    this.topics = topics;
    this.wanted = wanted;
    this.place = place;
  }

  /** The position at which a subscriber starts in a partition that has these offsets. */
  @FunctionalInterface
  interface Start {
    PartitionPosition in(long beginning, long end);
  }

  /**
   * Finds tables that were added.
   *
   * @param start applies to the partitions in which the place has no position
   * @return all tables of the generation, including those that are not wanted
   */
  Set<TableName> look(Start start) {
    Set<TableName> all = new HashSet<>();
    List<TopicPartition> added = new ArrayList<>();
    for (Map.Entry<String, List<PartitionInfo>> topic :
        consumer.listTopics(KAFKA_LIMIT).entrySet()) {
      Optional<TableName> found = topics.table(topic.getKey());
      found.ifPresent(all::add);
      Optional<TableName> table = found.filter(wanted::match);
      for (PartitionInfo partition :
          table.isPresent() ? topic.getValue() : List.<PartitionInfo>of()) {
        var number = new TopicPartition(topic.getKey(), partition.partition());
        if (assigned.putIfAbsent(number, table.get()) == null) {
          added.add(number);
        }
      }
    }
    if (!added.isEmpty()) {
      consumer.assign(assigned.keySet());
      begin(added, start);
    }
    return all;
  }

  private void begin(List<TopicPartition> added, Start start) {
    Set<TopicPartition> unknown = new HashSet<>();
    for (TopicPartition partition : added) {
      TableName table = assigned.get(partition);
      Optional<PartitionPosition> known = place.of(table, partition.partition());
      if (known.isPresent()) {
        consumer.seek(partition, known.get().getNextOffset());
      } else {
        unknown.add(partition);
      }
    }
    Map<TopicPartition, Long> beginnings = consumer.beginningOffsets(unknown, KAFKA_LIMIT);
    Map<TopicPartition, Long> ends = consumer.endOffsets(unknown, KAFKA_LIMIT);
    for (TopicPartition partition : unknown) {
      PartitionPosition position = start.in(beginnings.get(partition), ends.get(partition));
      consumer.seek(partition, position.getNextOffset());
      place.set(assigned.get(partition), partition.partition(), position);
    }
  }

  /** Present for the topics of a change source. Closed with this. */
  Optional<ReplacedSource> source() {
    return source;
  }

  /** Whether none is known yet; then there is nothing to poll. */
  boolean isEmpty() {
    return assigned.isEmpty();
  }

  /** The next records, if any come in time. */
  ConsumerRecords<byte[], byte[]> poll(Duration limit) {
    return consumer.poll(limit);
  }

  /** The table of a record. */
  TableName table(ConsumerRecord<byte[], byte[]> record) {
    return assigned.get(new TopicPartition(record.topic(), record.partition()));
  }

  /** The current end offsets. */
  Map<TopicPartition, Long> ends() {
    return consumer.endOffsets(assigned.keySet(), KAFKA_LIMIT);
  }

  /** Whether all records before these offsets were polled. */
  boolean reached(Map<TopicPartition, Long> offsets) {
    return offsets.entrySet().stream()
        .allMatch(end -> consumer.position(end.getKey(), KAFKA_LIMIT) >= end.getValue());
  }

  /** Calls the action for each partition whose first load was polled without an end-of-snapshot. */
  void forEachUnendedLoad(ObjIntConsumer<TableName> action) {
    assigned.forEach(
        (partition, table) -> {
          long end = place.of(table, partition.partition()).orElseThrow().getFirstLoadEnd();
          if (end > 0 && reached(Map.of(partition, end))) {
            action.accept(table, partition.partition());
          }
        });
  }

  @Override
  public void close() {
    source.ifPresent(ReplacedSource::close);
    consumer.close(CloseOptions.timeout(CLOSE_LIMIT));
  }
}
