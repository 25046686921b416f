package io.byssus.replayer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.kafka.EmbeddedKafka;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.runtime.kafka.Topics;
import io.byssus.runtime.kafka.WriteOnceRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The runtime module, which holds the classes under test, has no Kafka broker for its tests. */
@Timeout(120)
@Tag("slow")
final class TopicReaderTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  @TempDir private static Path folder;
  private static EmbeddedKafka broker;
  private static KafkaClients kafka;
  private static Topics topics;

  @BeforeAll
  static void start() throws IOException {
    broker = EmbeddedKafka.start(folder);
    kafka = new KafkaClients(broker.bootstrapServers());
    topics = kafka.topics("test");
  }

  @AfterAll
  static void stop() {
    topics.close();
    broker.close();
  }

  @Test
  void aScanFailsAtItsTimeoutBehindAnOpenTransactionAndSucceedsAfterTheCommit() {
    TopicPartition only = topics.create("open", 1, Map.of()).get(0);
    try (var producer = kafka.producer("test", Map.of("transactional.id", "open"));
        var reader = new TopicReader(kafka, "test", TIMEOUT, Map.of())) {
      producer.initTransactions();
      producer.beginTransaction();
      write(producer, only, "a");
      assertEquals(0, reader.end(only));

      long start = System.nanoTime();
      var failure = assertThrows(TimeoutException.class, () -> values(reader, only));
      assertTrue(System.nanoTime() - start >= TIMEOUT.toNanos());
      assertTrue(failure.getMessage().contains("open-0 has made no progress at offset 0"));

      producer.commitTransaction();
      assertEquals(List.of("a"), values(reader, only));
    }
  }

  @Test
  void aScanThatMakesProgressMayTakeLongerThanItsTimeout() {
    TopicPartition only = topics.create("long", 1, Map.of()).get(0);
    try (var producer = kafka.producer("test", Map.of());
        var reader = new TopicReader(kafka, "test", TIMEOUT, Map.of("max.poll.records", 1))) {
      List.of("a", "b", "c").forEach(value -> write(producer, only, value));
      List<Long> offsets = new ArrayList<>();
      reader.read(
          only,
          0,
          3,
          record -> {
            offsets.add(record.offset());
            LockSupport.parkNanos(TIMEOUT.toNanos() * 2 / 3);
          });
      assertEquals(List.of(0L, 1L, 2L), offsets);
    }
  }

  @Test
  void theEndOfTheRecordsIgnoresMarkersAndAbortedRecords() {
    List<TopicPartition> all = topics.create("ends", 3, Map.of());
    try (var producer = kafka.producer("test", Map.of("transactional.id", "ends"));
        var reader = new TopicReader(kafka, "test")) {
      producer.initTransactions();
      producer.beginTransaction();
      List.of("a", "b").forEach(value -> write(producer, all.get(0), value));
      producer.commitTransaction();
      producer.beginTransaction();
      for (int i = 0; i < 50; i++) {
        write(producer, all.get(0), "aborted");
        write(producer, all.get(1), "aborted");
      }
      producer.abortTransaction();
      assertEquals(
          Map.of(all.get(0), 2L, all.get(1), 0L, all.get(2), 0L),
          reader.recordEnds(topics.ends(all)));
    }
  }

  @Test
  void aScanReturnsExactlyTheRangeOfEachPartition() {
    List<TopicPartition> all = topics.create("ranges", 3, Map.of());
    try (var producer = kafka.producer("test", Map.of());
        var reader = new TopicReader(kafka, "test")) {
      for (int i = 0; i < 4; i++) {
        for (TopicPartition partition : all) {
          write(producer, partition, partition.partition() + ":" + i);
        }
      }
      assertFalse(reader.scanAll(all, record -> false));

      List<String> found = new ArrayList<>();
      reader.read(
          Map.of(all.get(1), 2L, all.get(2), 3L),
          Map.of(all.get(0), 1L, all.get(1), 4L, all.get(2), 3L),
          record -> found.add(new String(record.value(), UTF_8)));
      assertEquals(List.of("0:0", "1:2", "1:3"), found.stream().sorted().toList());
    }
  }

  @Test
  void aGroupHasPassedOffsetsIfOnlyMarkersAndAbortedRecordsPrecedeThem() {
    TopicPartition only = topics.create("passed", 1, Map.of()).get(0);
    try (var producer = kafka.producer("test", Map.of("transactional.id", "passed"));
        var member = kafka.consumer("test", Map.of("group.id", "passed"));
        var reader = new TopicReader(kafka, "test")) {
      producer.initTransactions();
      producer.beginTransaction();
      write(producer, only, "committed");
      producer.commitTransaction();
      producer.beginTransaction();
      write(producer, only, "aborted");
      producer.abortTransaction();
      Map<TopicPartition, Long> ends = Map.of(only, 4L);

      assertFalse(reader.hasPassed("passed", ends));
      member.commitSync(Map.of(only, new OffsetAndMetadata(0)));
      assertFalse(reader.hasPassed("passed", ends));
      member.commitSync(Map.of(only, new OffsetAndMetadata(1)));
      assertTrue(reader.hasPassed("passed", ends));
    }
  }

  @Test
  void theFirstProposalOfEachKeyWinsAndIsStoredAsItIs() {
    var plain = WriteOnceRecord.of(kafka, topics, "once");
    var keyed = WriteOnceRecord.of(kafka, topics, "once", "series");
    assertEquals(Optional.empty(), plain.find());
    assertThrows(KafkaException.class, plain::read);

    assertArrayEquals(bytes("a"), plain.propose(bytes("a")));
    assertEquals(Optional.empty(), keyed.find());
    assertArrayEquals(bytes("1"), keyed.propose(bytes("1")));
    assertArrayEquals(bytes("a"), plain.propose(bytes("b")));
    assertArrayEquals(bytes("1"), keyed.propose(bytes("2")));

    List<String> stored = new ArrayList<>();
    try (var reader = new TopicReader(kafka, "test")) {
      reader.scanAll(
          reader.partitions("once"), one -> stored.add(text(one.key()) + "=" + text(one.value())));
    }
    assertEquals(List.of("null=a", "series=1", "null=b", "series=2"), stored);
  }

  private static List<String> values(TopicReader reader, TopicPartition partition) {
    List<String> values = new ArrayList<>();
    reader.scanAll(List.of(partition), record -> values.add(text(record.value())));
    return values;
  }

  private static void write(Producer<byte[], byte[]> producer, TopicPartition to, String value) {
    Topics.get(
        producer.send(new ProducerRecord<>(to.topic(), to.partition(), null, bytes(value))),
        "write");
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static String text(byte[] bytes) {
    return bytes == null ? "null" : new String(bytes, UTF_8);
  }
}
