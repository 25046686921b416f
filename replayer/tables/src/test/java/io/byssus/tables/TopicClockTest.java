package io.byssus.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.kafka.EmbeddedKafka;
import io.byssus.runtime.Await;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.TopicClock.Stage;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class TopicClockTest {
  private static final long LOOKS = 100;

  @TempDir static Path directory;
  private static EmbeddedKafka kafka;
  private static KafkaClients config;
  private static Admin admin;

  @BeforeAll
  static void start() throws Exception {
    kafka = EmbeddedKafka.start(directory.resolve("kafka"));
    config = new KafkaClients(kafka.bootstrapServers());
    admin = Admin.create(config.with(Map.of()));
  }

  @AfterAll
  static void stop() {
    admin.close();
    kafka.close();
  }

  @Test
  void whatNoReaderGetsIsNotWaitedFor() throws Exception {
    TopicPartition partition = topic("aborted");
    try (var producer = producer("aborted")) {
      producer.beginTransaction();
      send(producer, partition);
      producer.commitTransaction();
      producer.beginTransaction();
      send(producer, partition);
      producer.flush();
      producer.abortTransaction();
    }
    // The only record that readers get; a mark, an aborted record and its mark come after it.
    commit(partition, 1);

    assertTrue(begins(partition));
  }

  @Test
  void aRecordThatWasNotProcessedIsWaitedFor() throws Exception {
    TopicPartition partition = topic("open");
    try (var producer = producer("open")) {
      producer.beginTransaction();
      send(producer, partition);
      send(producer, partition);
      producer.commitTransaction();
    }
    awaitEnd(partition, 3);
    commit(partition, 1);
    TopicClock time = clock(partition);
    for (int i = 0; i < LOOKS / 4; i++) {
      time.step();
      assertFalse(time.begun());
      TimeUnit.MILLISECONDS.sleep(100);
    }
    assertEquals(2, time.lag());

    commit(partition, 2);
    assertTrue(begins(partition));
  }

  @Test
  void recordsThatKafkaHasDeletedAreNotWaitedFor() throws Exception {
    TopicPartition partition = topic("deleted");
    try (var producer = producer("deleted")) {
      producer.beginTransaction();
      send(producer, partition);
      send(producer, partition);
      producer.commitTransaction();
    }
    awaitEnd(partition, 3);
    commit(partition, 1);
    admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(3))).all().get();

    assertTrue(begins(partition));
  }

  /** Kafka writes the marker of a transaction after it has acknowledged the commit. */
  private static void awaitEnd(TopicPartition partition, long end) throws InterruptedException {
    assertTrue(
        Await.until(
            Duration.ofMinutes(1),
            Duration.ofMillis(10),
            () -> new Topics(admin, "test").ends(List.of(partition)).get(partition) == end));
  }

  private static boolean begins(TopicPartition partition) throws Exception {
    TopicClock time = clock(partition);
    for (int i = 0; i < LOOKS && !time.begun(); i++) {
      TimeUnit.MILLISECONDS.sleep(100);
      time.step();
    }
    return time.begun();
  }

  @Test
  void theLagOfAStoppedReaderIncludesLaterRecords() throws Exception {
    TopicPartition partition = topic("stopped");
    var now = new AtomicLong();
    InstantSource instants = () -> Instant.ofEpochSecond(now.get());
    TopicClock time = clock(partition, instants.withZone(ZoneOffset.UTC));
    try (var producer = producer("stopped")) {
      for (int round = 1; round <= 2; round++) {
        producer.beginTransaction();
        send(producer, partition);
        send(producer, partition);
        producer.commitTransaction();
        time.step();
        now.addAndGet(11);
      }
    }
    // Four records and one or two commit markers.
    assertTrue(time.lag() >= 5, "lag " + time.lag());
  }

  @Test
  void anIdleFlowCostsOneCallPerStep() throws Exception {
    List<String> calls = new ArrayList<>();
    TopicClock time = flow(calls::add, topic("idle-1"), topic("idle-2"), topic("idle-3"));
    assertTrue(time.step());
    long before = time.earliest();
    calls.clear();

    time.step();

    assertEquals(List.of("listOffsets"), calls);
    assertTrue(time.earliest() > before);
  }

  @Test
  void outputThatIsWrittenDuringAStepIsAwaited() throws Exception {
    TopicPartition input = topic("racing-input");
    TopicPartition output = topic("racing-output");
    var pending = new AtomicBoolean();
    try (var producer = config.producer("racing", Map.of())) {
      ThrowingConsumer<String> firstStage =
          call -> {
            if (call.equals("listConsumerGroupOffsets") && pending.getAndSet(false)) {
              producer.send(new ProducerRecord<>(output.topic(), new byte[1])).get();
              commit(input, 1);
            }
          };
      TopicClock time = flow(firstStage, input, output);
      assertTrue(time.step());
      long before = time.earliest();
      producer.send(new ProducerRecord<>(input.topic(), new byte[1])).get();
      pending.set(true);

      time.step();
      assertEquals(before, time.earliest());
      assertEquals("readers-of-racing-output", time.group());

      commit(output, 1);
      time.step();
      assertTrue(time.earliest() > before);
    }
  }

  /** A clock over several stages that announces each call of its admin client. */
  private static TopicClock flow(ThrowingConsumer<String> beforeCall, TopicPartition... stages) {
    Object observed =
        Proxy.newProxyInstance(
            Admin.class.getClassLoader(),
            new Class<?>[] {Admin.class},
            (proxy, method, arguments) -> {
              beforeCall.accept(method.getName());
              return method.invoke(admin, arguments);
            });
    var now = new AtomicLong();
    InstantSource instants = () -> Instant.ofEpochMilli(now.incrementAndGet());
    return new TopicClock(
        new Topics((Admin) observed, "test"),
        config,
        instants.withZone(ZoneOffset.UTC),
        Stream.of(stages)
            .map(one -> new Stage("readers-of-" + one.topic(), List.of(one)))
            .toList());
  }

  private static TopicClock clock(TopicPartition partition) {
    return clock(partition, Clock.systemUTC());
  }

  private static TopicClock clock(TopicPartition partition, Clock clock) {
    return new TopicClock(
        new Topics(admin, "test"),
        config,
        clock,
        List.of(new Stage("readers-of-" + partition.topic(), List.of(partition))));
  }

  private static TopicPartition topic(String name) throws Exception {
    new Topics(admin, "test").create(name, 1, Map.of());
    return new TopicPartition(name, 0);
  }

  private static KafkaProducer<byte[], byte[]> producer(String id) {
    var bytes = new ByteArraySerializer();
    var producer = new KafkaProducer<>(config.with(Map.of("transactional.id", id)), bytes, bytes);
    producer.initTransactions();
    return producer;
  }

  private static void send(KafkaProducer<byte[], byte[]> producer, TopicPartition partition) {
    // What fails is thrown with the end of the transaction.
    var _ =
        producer.send(
            new ProducerRecord<>(partition.topic(), partition.partition(), null, new byte[1]));
  }

  private static void commit(TopicPartition partition, long offset) throws Exception {
    admin
        .alterConsumerGroupOffsets(
            "readers-of-" + partition.topic(), Map.of(partition, new OffsetAndMetadata(offset)))
        .all()
        .get();
  }
}
