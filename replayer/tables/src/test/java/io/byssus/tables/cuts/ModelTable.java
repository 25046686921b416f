package io.byssus.tables.cuts;

import io.byssus.definitions.DefinitionName;
import io.byssus.keys.TableName;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.TableInput;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * A captured table, a topic of events or the results of a definition. A row has a number for each
 * <em>origin</em>, which depends on that origin alone: either SQL source, or the events.
 */
abstract class ModelTable {
  static final int KEYS = 4;
  static final int ORIGINS = 3;
  static final ColumnUse USE = new ColumnUse(Set.of("amount"), false);

  final DefinitionName from;
  final ChangeTopics topics;
  final TableName name;
  final List<TopicPartition> partitions;

  ModelTable(DefinitionName from, TableName name) {
    this.from = from;
    this.name = name;
    topics = TableInput.topics("test", from, 1);
    partitions = List.of(new TopicPartition(topic(), 0), new TopicPartition(topic(), 1));
  }

  /** The right numbers of an origin after one of its commits, by key. */
  abstract long[] expected(int origin, int commit);

  /** The sources to whose commits its cuts or marks refer. */
  abstract Set<ChangeTopics> sources();

  final String topic() {
    return topics.topic(name);
  }

  final ProducerRecord<byte[], byte[]> record(int key, long[] row) {
    var value = ByteBuffer.allocate(ORIGINS * Long.BYTES);
    value.asLongBuffer().put(row);
    return new ProducerRecord<>(topic(), key % 2, new byte[] {(byte) key}, value.array());
  }

  /** Applies a {@link #record} to numbers by origin and key. */
  static void apply(ConsumerRecord<byte[], byte[]> record, long[][] rows) {
    var value = ByteBuffer.wrap(record.value());
    for (long[] ofOrigin : rows) {
      ofOrigin[record.key()[0]] = value.getLong();
    }
  }
}
