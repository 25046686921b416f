package io.byssus.tables.cuts;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** The topics of {@link CutModelTest}. As in Kafka, a transaction marker takes an offset. */
final class ModelKafka {
  private final Map<TopicPartition, List<Optional<ConsumerRecord<byte[], byte[]>>>> logs =
      new HashMap<>();

  /** The number of records in all topics. */
  long writes;

  private List<Optional<ConsumerRecord<byte[], byte[]>>> log(TopicPartition partition) {
    return logs.computeIfAbsent(partition, any -> new ArrayList<>());
  }

  void send(ProducerRecord<byte[], byte[]> sent) {
    var log = log(new TopicPartition(sent.topic(), sent.partition()));
    log.add(
        Optional.of(
            new ConsumerRecord<>(
                sent.topic(), sent.partition(), log.size(), sent.key(), sent.value())));
    writes++;
  }

  /** Sends a record in a transaction of its own. */
  void commit(ProducerRecord<byte[], byte[]> sent) {
    send(sent);
    addMarker(new TopicPartition(sent.topic(), sent.partition()));
  }

  void addMarker(TopicPartition partition) {
    log(partition).add(Optional.empty());
  }

  long end(TopicPartition partition) {
    return log(partition).size();
  }

  /** The offset after the last record. */
  long recordEnd(TopicPartition partition) {
    int end = log(partition).size();
    while (end > 0 && log(partition).get(end - 1).isEmpty()) {
      end--;
    }
    return end;
  }

  List<ConsumerRecord<byte[], byte[]>> read(TopicPartition partition, long from, long to) {
    return log(partition).subList((int) from, (int) to).stream().flatMap(Optional::stream).toList();
  }

  /** Advances a position by at most some offsets. */
  ConsumerRecords<byte[], byte[]> poll(
      TopicPartition partition, Map<TopicPartition, Long> positions, int max) {
    long from = positions.getOrDefault(partition, 0L);
    long to = Math.min(end(partition), from + max);
    positions.put(partition, to);
    return new ConsumerRecords<>(
        Map.of(partition, read(partition, from, to)),
        from == to ? Map.of() : Map.of(partition, new OffsetAndMetadata(to)));
  }
}
