package io.byssus.engine.streams;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.primitives.Ints;
import io.byssus.definitions.family.NextWork;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.engine.OffsetBackup;
import io.byssus.kafka.EmbeddedKafka;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application counts the records of each key, at first slowly. */
@Tag("slow")
final class StreamThreadsTest implements StreamsLoop.Application {
  private static final String NAME = "test.threads";
  private static final String INPUT = "input";
  private static final int PARTITIONS = 2;
  private static final int KEYS = 100;
  private static final long RECORDS_PER_KEY = 600;
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final AtomicLong skippedNanos = new AtomicLong();
  private final ExtraThreads extra =
      new ExtraThreads(8, () -> System.nanoTime() + skippedNanos.get());
  private final Set<Thread> workers = ConcurrentHashMap.newKeySet();
  private final Map<Integer, Long> counts = new ConcurrentHashMap<>();
  private volatile boolean slow = true;
  private KafkaClients kafka;

  @Override
  public KafkaStreams prepare(Topics topics, Properties settings) {
    var builder = new StreamsBuilder();
    builder.stream(INPUT, Consumed.with(Serdes.Integer(), Serdes.ByteArray()))
        .groupByKey()
        .count(Materialized.<Integer, Long>as(new CheckedStores("counts")).withCachingDisabled())
        .toStream()
        .foreach(
            (key, count) -> {
              workers.add(Thread.currentThread());
              counts.put(key, count);
              LockSupport.parkNanos(slow ? 1_000_000 : 0);
            });
    settings.put("max.poll.records", 100);
    settings.put("max.partition.fetch.bytes", 1_000);
    var backup = new OffsetBackup(kafka, "test", NAME);
    return new KafkaStreams(
        builder.build(), settings, new BackupClients(kafka, backup, new RecordGate(Map.of())));
  }

  @Override
  public void look(KafkaStreams streams) {}

  @Override
  public ExtraThreads extraThreads() {
    return extra;
  }

  @Test
  void aBacklogGetsAThreadForEachPartitionUntilItEnds(@TempDir Path folder) throws IOException {
    try (EmbeddedKafka broker = EmbeddedKafka.start(folder.resolve("kafka"))) {
      kafka = new KafkaClients(broker.bootstrapServers());
      var context =
          new ReplayerContext(
              "test",
              null,
              kafka,
              null,
              null,
              null,
              null,
              folder,
              Optional.empty(),
              Optional.empty(),
              () -> {});
      try (Topics topics = kafka.topics("test");
          var loop = new StreamsLoop(NAME, this, context)) {
        topics.create(INPUT, PARTITIONS, Map.of());
        send();
        loop.start();
        await().atMost(TIMEOUT).until(() -> aliveWorkers() == PARTITIONS);
        slow = false;
        awaitCounts(topics, RECORDS_PER_KEY);
        assertEquals(PARTITIONS, loop.threads());

        skippedNanos.addAndGet(ExtraThreads.MIN_HOLD.toNanos());
        await().atMost(TIMEOUT).until(() -> aliveWorkers() == 1);
        slow = true;
        send();
        await().atMost(TIMEOUT).until(() -> aliveWorkers() == PARTITIONS);
        slow = false;
        awaitCounts(topics, 2 * RECORDS_PER_KEY);

        // It may sleep only when one thread has all timers.
        assertEquals(NextWork.NOW, loop.nextWork(topics));
        await().atMost(TIMEOUT).until(() -> loop.nextWork(topics).equals(NextWork.NONE));
        assertEquals(1, aliveWorkers());
        assertTrue(loop.restored() < KEYS * RECORDS_PER_KEY / PARTITIONS, "tasks keep their files");
      }
    }
  }

  private long aliveWorkers() {
    return workers.stream().filter(Thread::isAlive).count();
  }

  private void awaitCounts(Topics topics, long expected) {
    await()
        .atMost(TIMEOUT)
        .until(() -> topics.committed(NAME).equals(topics.ends(topics.partitions(INPUT))));
    assertEquals(KEYS, counts.size());
    assertEquals(Set.of(expected), Set.copyOf(counts.values()));
  }

  private void send() {
    try (var producer = kafka.producer("test", Map.of())) {
      for (int i = 0; i < KEYS * RECORDS_PER_KEY; i++) {
        var _ = producer.send(new ProducerRecord<>(INPUT, Ints.toByteArray(i % KEYS), new byte[1]));
      }
    }
  }
}
