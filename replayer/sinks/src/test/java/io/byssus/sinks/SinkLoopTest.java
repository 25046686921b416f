package io.byssus.sinks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.engine.OffsetBackup;
import io.byssus.engine.feed.BatchCarrier;
import io.byssus.engine.feed.SinkLoop;
import io.byssus.engine.feed.SinkReport;
import io.byssus.engine.feed.SinkTopics;
import io.byssus.engine.letters.DeadLetters;
import io.byssus.kafka.EmbeddedKafka;
import io.byssus.keys.TableName;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeTopics;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class SinkLoopTest {
  private static final TableName ORDERS = new TableName("shop", "orders");
  private static final TableName ITEMS = new TableName("shop", "items");
  private static final AtomicInteger TESTS = new AtomicInteger();

  @TempDir static Path folder;
  private static EmbeddedKafka kafka;

  private final InMemoryMirror mirror = new InMemoryMirror();
  private final Buried buried = new Buried();
  private volatile InstantSource clock = InstantSource.system();
  private SinkNames names;
  private ChangeTopics topics;

  /** Dead letters in memory, as OFFSET WHY. */
  private static final class Buried implements DeadLetters {
    final List<String> letters = new CopyOnWriteArrayList<>();

    @Override
    public CompletableFuture<Void> append(ConsumerRecord<byte[], byte[]> record, String why) {
      letters.add(record.offset() + " " + why);
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public void close() {}
  }

  @BeforeAll
  static void start() throws Exception {
    kafka = EmbeddedKafka.start(folder);
  }

  @AfterAll
  static void stop() {
    kafka.close();
  }

  @BeforeEach
  void name() {
    String source = "source" + TESTS.incrementAndGet();
    topics = ChangeTopics.of("test", source, 1);
    names = new SinkNames("test", source, 2);
  }

  @Test
  void rowsThatASecondSnapshotDoesNotFindDisappear() throws Exception {
    try (SourceTopic orders = source(ORDERS);
        SinkLoop loop = loop()) {
      long[] first = orders.ends();
      orders.put(1, 2, 3, 4, 5, 6, 7, 8);
      assertFalse(loop.report().ready());
      orders.endSnapshot(first);
      await().until(() -> loop.report().ready());
      assertEquals(Set.of(ORDERS), loop.report().complete());
      assertEquals(rows(1, 2, 3, 4, 5, 6, 7, 8), mirror.rows(ORDERS));

      orders.delete(8);
      long[] second = orders.ends();
      orders.put(1, 2, 3);
      orders.endSnapshot(second);
      orders.put(9);
      await().until(() -> mirror.rows(ORDERS).equals(rows(1, 2, 3, 9)));

      orders.truncate();
      orders.put(4);
      await().until(() -> mirror.rows(ORDERS).equals(rows(4)));
    }
  }

  @Test
  void aPartitionThatIsRefusedDelaysNoOther() throws Exception {
    int away = SourceTopic.partition(1);
    int other =
        IntStream.range(2, 99).filter(i -> SourceTopic.partition(i) != away).findFirst().getAsInt();
    mirror.refuse(from -> from.partition() == away);
    try (SourceTopic orders = source(ORDERS);
        SinkLoop loop = loop()) {
      orders.put(1, other);
      await().until(() -> mirror.rows(ORDERS).equals(rows(other)));
      await().until(() -> loop.report().parts().toString().contains("the target is away"));
      orders.put(1, 1);
      await().until(() -> loop.report().parts().get(0).getLagRecords() >= 4);
      orders.endSnapshot(new long[SourceTopic.PARTITIONS]);
      mirror.refuse(from -> false);
      await().until(() -> loop.report().ready());
      assertEquals(rows(1, other), mirror.rows(ORDERS));
      assertTrue(loop.report().parts().get(0).getRunning());
    }
  }

  @Test
  void anotherProcessGoesOnAndKnowsWhatIsComplete() throws Exception {
    try (SourceTopic orders = source(ORDERS)) {
      try (SinkLoop first = loop()) {
        orders.put(1, 2, 3, 4, 5);
        orders.endSnapshot(new long[SourceTopic.PARTITIONS]);
        await().until(() -> first.report().ready());
      }
      mirror.refuse(from -> true);
      try (SinkLoop second = loop()) {
        await().until(() -> second.report().ready());
        assertEquals(0, second.report().parts().stream().mapToLong(p -> p.getRecords()).sum());
        mirror.refuse(from -> false);
        orders.put(6);
        await().until(() -> mirror.rows(ORDERS).equals(rows(1, 2, 3, 4, 5, 6)));
      }
    }
  }

  @Test
  void aTableThatIsAddedLaterIsFoundAndDividedAmongProcesses() throws Exception {
    try (SourceTopic orders = source(ORDERS);
        SinkLoop one = loop();
        SinkLoop other = loop()) {
      orders.put(1);
      orders.endSnapshot(new long[SourceTopic.PARTITIONS]);
      await().until(() -> one.report().ready() && other.report().ready());
      try (SourceTopic items = source(ITEMS)) {
        int[] ids = IntStream.range(0, 50).toArray();
        items.put(ids);
        await().until(() -> mirror.rows(ITEMS).equals(rows(ids)));
        assertEquals(Set.of(ORDERS), one.report().complete());
        items.endSnapshot(new long[SourceTopic.PARTITIONS]);
        await().until(() -> one.report().complete().equals(Set.of(ORDERS, ITEMS)));
      }
    }
  }

  @Test
  void whatCannotBeCarriedIsKeptAndTheRestGoesOn() throws Exception {
    try (SourceTopic orders = source(ORDERS);
        SinkLoop loop = loop()) {
      orders.put(1, 2);
      orders.write(1, "{\"op\":\"u\",\"after\":null,\"too_large\":2000000}");
      orders.write(3, "no JSON");
      orders.put(4);
      await().until(() -> mirror.rows(ORDERS).equals(rows(2, 4)));
      await().until(() -> buried.letters.size() == 2);
      assertTrue(buried.letters.stream().anyMatch(why -> why.endsWith("too large")));
      assertTrue(buried.letters.stream().anyMatch(why -> why.contains("{\"id\":3}")));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, SourceTopic.PARTITIONS})
  void lostOffsetsRepeatNoChangeSweepOrDeadLetter(int lostPartitions) throws Exception {
    try (SourceTopic orders = source(ORDERS);
        Topics admin = admin()) {
      carryHistory(orders);
      var lost = Set.copyOf(Topics.partitions(topics.topic(ORDERS), lostPartitions));
      admin.admin().deleteConsumerGroupOffsets(names.group(), lost).all().get();
      assertEquals(SourceTopic.PARTITIONS - lostPartitions, admin.committed(names.group()).size());
      orders.delete(1);
      orders.put(20);

      catchUp(admin);

      assertEquals(rows(2, 3, 4, 20), mirror.rows(ORDERS));
      assertEquals(List.of("1", "20"), mirror.drainReceived());
      assertEquals(1, buried.letters.size());
    }
  }

  @Test
  void aTableStaysCompleteIfOffsetsAndTheEndOfItsSnapshotAreLost() throws Exception {
    try (SourceTopic orders = source(ORDERS);
        Topics admin = admin()) {
      carryHistory(orders);
      Map<TopicPartition, RecordsToDelete> expired = new HashMap<>();
      admin
          .committed(names.group())
          .forEach((partition, next) -> expired.put(partition, RecordsToDelete.beforeOffset(next)));
      admin.admin().deleteRecords(expired).all().get();
      admin.deleteGroups(names.group()::equals);

      assertEquals(Set.of(ORDERS), catchUp(admin).complete());
    }
  }

  @Test
  void offsetsOfAReleaseWithoutBackupAreBackedUpEvenIfNothingChanges() throws Exception {
    try (SourceTopic orders = source(ORDERS);
        Topics admin = admin()) {
      carryHistory(orders);
      deleteBackup(admin);
      catchUp(admin);
      admin.deleteGroups(names.group()::equals);
      orders.put(20);

      catchUp(admin);

      assertEquals(rows(1, 2, 3, 4, 20), mirror.rows(ORDERS));
      assertEquals(List.of("20"), mirror.drainReceived());
    }
  }

  /** There is no backup if the offsets expired under a release that kept none. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aTopicThatWasCompactedDuringTheStopLeavesTheRightRows(boolean backedUp) throws Exception {
    try (SourceTopic orders = source(ORDERS);
        Topics admin = admin()) {
      carryHistory(orders);
      if (!backedUp) {
        deleteBackup(admin);
      }
      admin.deleteGroups(names.group()::equals);
      orders.enableCompaction();
      orders.delete(1);
      long[] begin = orders.ends();
      orders.put(2, 3, 20);
      orders.endSnapshot(begin);
      orders.awaitCompactionOfFirstRecord(SourceTopic.partition(1));

      catchUp(admin);

      assertEquals(rows(2, 3, 20), mirror.rows(ORDERS));
      assertEquals(!backedUp, mirror.drainReceived().contains("6"));
      assertEquals(backedUp ? 1 : 2, buried.letters.size());
    }
  }

  /** A change source's table gets a snapshot; results, which have none, get a warning. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void unreadChangesAfterAStopOfWeeksAreRepairedOrReported(boolean captured) throws Exception {
    try (SourceTopic orders = source(ORDERS);
        Topics admin = admin()) {
      List<TopicPartition> requests =
          captured ? admin.create(topics.requests(), 1, Map.of()) : List.of();
      Function<SinkReport, String> outcome =
          report ->
              admin.ends(requests).values().stream().mapToLong(end -> end).sum()
                  + " requests, "
                  + report.parts().get(0).getWarningsCount()
                  + " warnings";
      carryHistory(orders);
      orders.put(20);
      assertEquals("0 requests, 0 warnings", outcome.apply(catchUp(admin)), "a short stop");

      clock = InstantSource.offset(clock, Duration.ofDays(15));
      assertEquals("0 requests, 0 warnings", outcome.apply(catchUp(admin)), "an idle table");

      admin.deleteGroups(names.group()::equals);
      orders.delete(1);
      orders.delete(2);
      assertEquals(
          captured ? "1 requests, 0 warnings" : "0 requests, 1 warnings",
          outcome.apply(catchUp(admin)));

      var restarted =
          new OffsetBackup(new KafkaClients(kafka.bootstrapServers()), "test", names.group());
      restarted.loadWarnings();
      assertTrue(restarted.warnings().getFirst().contains(SkippedChanges.MARKS_READS));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void unreadChangesAfterAStallOfWeeksAreRepairedOrReported(boolean captured) throws Exception {
    try (SourceTopic orders = source(ORDERS);
        Topics admin = admin();
        SinkLoop loop = loop()) {
      List<TopicPartition> requests =
          captured ? admin.create(topics.requests(), 1, Map.of()) : List.of();
      orders.endSnapshot(orders.ends());
      awaitCommits(admin);
      mirror.refuse(from -> true);
      orders.delete(1);
      await().until(() -> loop.report().parts().stream().anyMatch(p -> !p.getError().isEmpty()));
      clock = InstantSource.offset(clock, Duration.ofDays(15));
      mirror.refuse(from -> false);
      awaitCommits(admin);
      assertEquals(captured ? List.of(1L) : List.of(), List.copyOf(admin.ends(requests).values()));
      await().until(() -> loop.report().parts().get(0).getWarningsCount() == (captured ? 0 : 1));
    }
  }

  /**
   * Carries a deletion (5), a dead letter (9) and a sweep (6 to 8), which leave the rows 1 to 4.
   * Then stops, for so long that the target forgets its deletions.
   */
  private void carryHistory(SourceTopic orders) throws Exception {
    orders.put(1, 2, 3, 4, 5, 6, 7, 8);
    orders.delete(5);
    orders.write(9, "no JSON");
    long[] begin = orders.ends();
    orders.put(1, 2, 3, 4);
    orders.endSnapshot(begin);
    try (Topics admin = admin()) {
      catchUp(admin);
    }
    assertEquals(rows(1, 2, 3, 4), mirror.rows(ORDERS));
    mirror.expireDeletions();
    mirror.drainReceived();
  }

  /** Runs a loop until it is ready and its group has committed the whole topic. */
  private SinkReport catchUp(Topics admin) {
    try (SinkLoop loop = loop()) {
      awaitCommits(admin);
      await().until(() -> loop.report().ready() && !loop.report().parts().isEmpty());
      return loop.report();
    }
  }

  private void awaitCommits(Topics admin) {
    List<TopicPartition> partitions = admin.partitions(topics.topic(ORDERS));
    await().until(() -> admin.committed(names.group()).equals(admin.ends(partitions)));
  }

  private void deleteBackup(Topics admin) {
    String backup = names.group() + ".offsets";
    assertTrue(admin.names().contains(backup));
    admin.delete(backup::equals);
    await().until(() -> admin.describe(backup).isEmpty());
  }

  private static Topics admin() {
    return new KafkaClients(kafka.bootstrapServers()).topics("test");
  }

  private SourceTopic source(TableName table) throws Exception {
    return new SourceTopic(kafka.bootstrapServers(), topics, table);
  }

  private SinkLoop loop() {
    var clients = new KafkaClients(kafka.bootstrapServers());
    InstantSource current = () -> clock.instant();
    SinkLoop loop =
        new SinkLoop(
            clients,
            names.group(),
            new OffsetBackup(clients, "test", names.group()),
            SinkTopics.matching(topics, table -> true),
            new BatchCarrier(mirror, buried),
            current.withZone(ZoneOffset.UTC));
    loop.start();
    return loop;
  }

  private static Map<String, String> rows(int... ids) {
    return IntStream.of(ids)
        .boxed()
        .collect(Collectors.toMap(id -> "" + id, id -> "{\"id\":" + id + "}"));
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(Duration.ofSeconds(30)).pollInterval(Duration.ofMillis(20));
  }
}
