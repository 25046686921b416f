package io.byssus.wal;

import static io.byssus.wal.Appends.handOver;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.kafka.EmbeddedKafka;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.LogIdentity;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.runtime.kafka.KafkaClients;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidSessionTimeoutException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
class KafkaWalTest {
  private static final int SHARDS = 2;

  @TempDir static Path directory;
  private static EmbeddedKafka kafka;
  private static int topics;

  private String topic;
  private LogIdentity identity;
  private KafkaWal wal;

  @BeforeAll
  static void startKafka() throws Exception {
    kafka = EmbeddedKafka.start(directory.resolve("kafka"));
  }

  @AfterAll
  static void stopKafka() {
    kafka.close();
  }

  @BeforeEach
  void open() throws Exception {
    topic = "wal-" + topics++;
    identity = Topics.create(kafka, topic, SHARDS);
    wal = new KafkaWal(new KafkaClients(kafka.bootstrapServers()), identity, SHARDS);
    awaitOpen();
  }

  private void awaitOpen() throws Exception {
    wal.firstLook().get(30, TimeUnit.SECONDS);
    assertTrue(!wal.shut(0) && !wal.shut(1));
  }

  @AfterEach
  void close() {
    wal.close();
  }

  private static ErrorCode codeOf(CompletableFuture<Long> answer) {
    ExecutionException failure =
        assertThrows(ExecutionException.class, () -> answer.get(60, TimeUnit.SECONDS));
    return ((ByssusException) failure.getCause()).code();
  }

  @Test
  void theLargestRecordGoesThrough() throws Exception {
    assertEquals(0, handOver(wal, 0, Records.large(5 << 20)).get(30, TimeUnit.SECONDS));
  }

  @ParameterizedTest
  @ValueSource(ints = {13_001, 30_000})
  void clientsAndBrokersAcceptARaisedFailureTimeout(int millis) throws Exception {
    var clients = new KafkaClients(kafka.bootstrapServers(), Map.of(), Duration.ofMillis(millis));
    wal.close();
    wal = new KafkaWal(clients, identity, SHARDS);
    awaitOpen();
    assertEquals(0, handOver(wal, 0, Records.small(1)).get(30, TimeUnit.SECONDS));

    Map<String, Object> member = new HashMap<>(clients.memberSettings());
    member.put("group.id", topic);
    Map<String, Object> transactional =
        Map.of(
            "transactional.id",
            topic,
            "transaction.timeout.ms",
            clients.transactionTimeoutMillis());
    // A call's own timeout may be shorter than the setting.
    try (var admin = clients.admin("test", Duration.ofSeconds(10));
        var producer = clients.producer("test", Duration.ofSeconds(29), transactional);
        var consumer = clients.consumer("test", member)) {
      assertEquals(identity.getKafkaClusterId(), admin.describeCluster().clusterId().get());
      producer.initTransactions();
      consumer.subscribe(List.of(topic));
      assertEquals(1, consumer.poll(Duration.ofMinutes(1)).count());
    }
  }

  @Test
  void aRejectedSessionTimeoutNamesTheSetting() {
    var clients =
        new KafkaClients(kafka.bootstrapServers(), Map.of("connections.max.idle.ms", "180000"));
    try (var consumer =
        clients.consumer("test", Map.of("group.id", topic, "session.timeout.ms", 4_000))) {
      consumer.subscribe(List.of(topic));
      var failure =
          assertThrows(
              InvalidSessionTimeoutException.class, () -> consumer.poll(Duration.ofMinutes(1)));
      assertTrue(failure.getMessage().contains("set kafka.failure-timeout"), failure::getMessage);
    }
  }

  /** A larger response could not arrive within the request timeout over a slow link. */
  @Test
  void aConsumerFetchesAtMostFourMebibytesByDefault() throws Exception {
    for (int i = 0; i < 3; i++) {
      handOver(wal, 0, Records.large(3 << 19)).get(30, TimeUnit.SECONDS);
    }
    Map<String, Object> settings = Map.of("max.partition.fetch.bytes", 50 << 20);
    try (var consumer = new KafkaClients(kafka.bootstrapServers()).consumer("test", settings)) {
      consumer.assign(List.of(new TopicPartition(topic, 0)));
      assertEquals(2, consumer.poll(Duration.ofMinutes(1)).count());
    }
  }

  @Test
  void onlyLargeBatchesAreCompressed() throws Exception {
    for (LogRecord record : List.of(Records.small(1), Records.large(8 << 10), Records.small(2))) {
      handOver(wal, 0, record).get(30, TimeUnit.SECONDS);
    }
    byte[] bytes =
        Files.readAllBytes(
            directory.resolve("kafka/logs/" + topic + "-0/" + "0".repeat(20) + ".log"));
    List<String> codecs = new ArrayList<>();
    MemoryRecords.readableRecords(ByteBuffer.wrap(bytes))
        .batches()
        .forEach(batch -> codecs.add(batch.compressionType().name));
    assertEquals(List.of("none", "lz4", "none"), codecs);
  }

  @Test
  void aRecordBeyondTheLimitIsNeverHandedOver() {
    assertEquals(ErrorCode.LOG_UNAVAILABLE, codeOf(wal.append(0, Records.large(7 << 20))));
    assertEquals(0, handOver(wal, 0, Records.small(1)).join());
  }

  @Test
  void aTopicThatWasCreatedAnewIsRefused() throws Exception {
    handOver(wal, 0, Records.small(1)).get(30, TimeUnit.SECONDS);
    Topics.delete(kafka, topic);
    Awaitility.await()
        .atMost(Duration.ofSeconds(30))
        .ignoreExceptionsMatching(
            e ->
                e.getCause() instanceof TopicExistsException
                    || e.getCause() instanceof RetriableException)
        .until(
            () -> {
              Topics.create(kafka, topic, SHARDS);
              return true;
            });
    Awaitility.await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> codeOf(wal.append(0, Records.small(2))) == ErrorCode.LOG_REFUSED);
  }

  @Test
  void anotherKafkaClusterIsRefused() {
    wal.close();
    wal =
        new KafkaWal(
            new KafkaClients(kafka.bootstrapServers()),
            identity.toBuilder().setKafkaClusterId("another").build(),
            SHARDS);
    Awaitility.await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> codeOf(wal.append(0, Records.small(1))) == ErrorCode.LOG_REFUSED);
  }

  @Test
  void aWriterThatStartsKnowsTheHighestTimeThatTheLogHolds() throws Exception {
    handOver(wal, 0, Records.small(1)).get(30, TimeUnit.SECONDS);
    assertEquals(System.currentTimeMillis(), wal.clock().stampMillis(), 10_000);
    long tomorrow = System.currentTimeMillis() + Duration.ofDays(1).toMillis();
    Topics.appendAt(kafka, topic, 1, tomorrow);
    wal.append(1, Records.small(2)).get(30, TimeUnit.SECONDS);
    // A writer waits only one second for the times, and then opens without them.
    int starts = 0;
    do {
      wal.close();
      wal = new KafkaWal(new KafkaClients(kafka.bootstrapServers()), identity, SHARDS);
      awaitOpen();
      starts++;
    } while (!wal.clock().knowsAllShards() && starts < 5);
    assertEquals(tomorrow, wal.clock().stampMillis());
  }

  @Test
  void theFirstLookEndsWithoutKafkaToo() throws Exception {
    try (KafkaWal alone = new KafkaWal(new KafkaClients("127.0.0.1:1"), identity, SHARDS)) {
      alone.firstLook().get(30, TimeUnit.SECONDS);
      assertEquals(ErrorCode.LOG_UNAVAILABLE, codeOf(alone.append(0, Records.small(1))));
    }
  }

  @Test
  void whileKafkaIsAwayWritesFailAtTheDoorAndGoOnWhenItIsBack() throws Exception {
    Path home = directory.resolve("away");
    EmbeddedKafka other = EmbeddedKafka.start(home);
    int port = other.port();
    LogIdentity log = Topics.create(other, "away", 1);
    try (KafkaWal away = new KafkaWal(new KafkaClients(other.bootstrapServers()), log, 1)) {
      Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> !away.shut(0));
      handOver(away, 0, Records.small(1)).get(30, TimeUnit.SECONDS);
      other.close();

      // The first is handed over and nobody answers, unless Kafka's last word was that the topic
      // has
      // no leader: then it fails at once. After a while the door shuts.
      CompletableFuture<Long> first = away.append(0, Records.small(2));
      ErrorCode ifItFails = first.isDone() ? ErrorCode.LOG_UNAVAILABLE : ErrorCode.INDETERMINATE;
      Awaitility.await()
          .atMost(Duration.ofSeconds(30))
          .until(
              () -> {
                CompletableFuture<Long> next = away.append(0, Records.small(3));
                return next.isCompletedExceptionally()
                    && failure(next).code() == ErrorCode.LOG_UNAVAILABLE;
              });
      other = EmbeddedKafka.start(home, port);
      Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> !away.shut(0));
      long last = handOver(away, 0, Records.small(4)).get(30, TimeUnit.SECONDS);
      assertTrue(last >= 1);
      try {
        first.get(60, TimeUnit.SECONDS);
      } catch (ExecutionException e) {
        assertEquals(ifItFails, ((ByssusException) e.getCause()).code(), e.getCause().getMessage());
      }
    } finally {
      other.close();
    }
  }

  private static ByssusException failure(CompletableFuture<Long> answer) {
    CompletionException thrown = assertThrows(CompletionException.class, answer::join);
    return (ByssusException) thrown.getCause();
  }
}
