package io.byssus.sinks;

import io.byssus.keys.RowKey;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.tables.ControlRecords;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** Lists the keys of all records in a table's topic, including deletions. Not thread-safe. */
public final class TopicKeys implements AutoCloseable {
  private static final int PAGE = 5_000;

  private final TopicReader reader;
  private final String topic;
  private int partition = -1;
  private long next;
  private long end;

  public TopicKeys(KafkaClients kafka, String topic) {
    this.reader = new TopicReader(kafka, "byssus-verification");
    this.topic = topic;
  }

  public int partitions() {
    return reader.partitions(topic).size();
  }

  /** The next keys; empty at the end. */
  public Set<RowKey> next() {
    Set<RowKey> keys = new HashSet<>();
    while (keys.isEmpty() && (next < end || advance())) {
      boolean ended =
          reader.scan(
              new TopicPartition(topic, partition),
              next,
              end,
              record -> {
                if (!ControlRecords.isKey(record.key())) {
                  SinkLetters.rowOf(record).ifPresent(keys::add);
                }
                next = record.offset() + 1;
                return keys.size() < PAGE;
              });
      next = ended ? end : next;
    }
    return keys;
  }

  private boolean advance() {
    if (partition + 1 >= partitions()) {
      return false;
    }
    partition++;
    var current = new TopicPartition(topic, partition);
    next = reader.start(current);
    end = reader.end(current);
    return true;
  }

  @Override
  public void close() {
    reader.close();
  }
}
