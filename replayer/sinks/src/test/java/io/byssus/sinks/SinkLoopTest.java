package io.byssus.sinks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.kafka.EmbeddedKafka;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.TableName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class SinkLoopTest {
  private static final TableName ORDERS = new TableName("shop", "orders");
  private static final TableName ITEMS = new TableName("shop", "items");

  @TempDir static Path folder;
  private static EmbeddedKafka kafka;

  private final InMemoryMirror mirror = new InMemoryMirror();
  private final Buried buried = new Buried();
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
  void name(TestInfo test) {
    String source = test.getTestMethod().orElseThrow().getName().toLowerCase(Locale.ROOT);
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
      await()
          .until(
              () ->
                  loop.report().parts().stream()
                      .anyMatch(part -> part.getError().equals("the target is away")));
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

  private SourceTopic source(TableName table) throws Exception {
    return new SourceTopic(kafka.bootstrapServers(), topics, table);
  }

  private SinkLoop loop() {
    SinkLoop loop =
        new SinkLoop(
            new KafkaClients(kafka.bootstrapServers()),
            names.group(),
            topics,
            table -> true,
            new BatchCarrier(mirror, buried));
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
