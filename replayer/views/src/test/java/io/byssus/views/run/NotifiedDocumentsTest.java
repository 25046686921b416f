package io.byssus.views.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.keys.RowKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class NotifiedDocumentsTest {
  private static final TopicPartition ONE = new TopicPartition("notifications", 1);
  private static final TopicPartition TWO = new TopicPartition("notifications", 2);

  private final NotifiedDocuments notified = new NotifiedDocuments();

  private static RowKey id(String name) {
    return new RowKey(name, "");
  }

  private void add(TopicPartition partition, long offset, String... names) {
    List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
    for (String name : names) {
      records.add(
          new ConsumerRecord<>(
              partition.topic(),
              partition.partition(),
              offset + records.size(),
              DocumentRecords.key(id(name)),
              new byte[0]));
    }
    notified.add(
        new ConsumerRecords<>(
            Map.of(partition, records),
            Map.of(partition, new OffsetAndMetadata(offset + records.size()))),
        (forced, document) -> {});
  }

  private long offsetAfter(TopicPartition partition, RowKey... written) {
    return notified.offsetsAfter(Set.of(written)).get(partition).offset();
  }

  @Test
  void aPartitionIsPassedOnceAllThatItNamesIsWritten() {
    add(ONE, 5, "a", "b", "a");
    add(TWO, 0, "c");
    add(ONE, 8, "a");
    assertEquals(3, notified.size());
    assertEquals(5, notified.notifications());
    assertEquals(List.of(id("a"), id("b")), notified.some(2));

    assertEquals(5, offsetAfter(ONE, id("a"), id("c")));
    assertEquals(1, offsetAfter(TWO, id("a"), id("c")));
    notified.done(Set.of(id("a"), id("c")));
    assertEquals(List.of(id("b")), notified.some(9));
    assertEquals(9, offsetAfter(ONE, id("b")));

    add(ONE, 9, "a");
    assertEquals(5, offsetAfter(ONE, id("b")));
    notified.done(Set.of(id("a"), id("b")));
    assertTrue(notified.isEmpty());
  }

  @Test
  void whatIsAnotherWorkersNowIsLeftOut() {
    add(ONE, 5, "a");
    add(TWO, 0, "c");
    notified.drop(Set.of(ONE));
    assertEquals(List.of(id("c")), notified.some(9));
  }
}
