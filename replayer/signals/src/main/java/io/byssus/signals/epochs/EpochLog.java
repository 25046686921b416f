package io.byssus.signals.epochs;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** What an {@link EpochOwner} does in Kafka. Every method blocks. */
interface EpochLog {
  /** The offsets of the owner's group, once its predecessors can no longer change them. */
  Map<TopicPartition, OffsetAndMetadata> committed(Collection<TopicPartition> partitions);

  /** The offsets that the topology has committed. */
  Map<TopicPartition, Long> processed();

  /** The end offsets, including open transactions. */
  Map<TopicPartition, Long> ends(Collection<TopicPartition> partitions);

  /** Whether a range certainly has only transaction markers and aborted records. */
  boolean isEmpty(TopicPartition partition, long from, long end);

  /** Reads committed records. A partition that is missing in {@code from} begins at its start. */
  void read(
      Map<TopicPartition, Long> from,
      Map<TopicPartition, Long> ends,
      Consumer<ConsumerRecord<byte[], byte[]>> visitor);

  /** Commits offsets of the owner's group. Fails if this owner has been replaced. */
  void commit(Map<TopicPartition, OffsetAndMetadata> offsets);

  /**
   * Like {@link #commit}, in one transaction with some records.
   *
   * @param last returns a further record, given the offsets that follow these in their partitions
   */
  void write(
      List<ProducerRecord<byte[], byte[]>> records,
      Map<TopicPartition, OffsetAndMetadata> offsets,
      Function<Map<TopicPartition, Long>, Optional<ProducerRecord<byte[], byte[]>>> last);
}
