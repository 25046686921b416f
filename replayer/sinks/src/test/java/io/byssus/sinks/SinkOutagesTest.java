package io.byssus.sinks;

import static io.byssus.sinks.SinkTargetContract.TABLE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Ticker;
import com.google.common.util.concurrent.MoreExecutors;
import io.byssus.databases.RedisProcess;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.Ownership;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.engine.GroupLoop;
import io.byssus.engine.feed.GroupLeases;
import io.byssus.engine.feed.LateWriteGuard;
import io.byssus.engine.feed.Lease;
import io.byssus.engine.feed.RowChange;
import io.byssus.engine.feed.TablePartition;
import io.byssus.kafka.EmbeddedKafka;
import io.byssus.keys.RowKey;
import io.byssus.opensearch.EmbeddedOpenSearch;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.sinks.opensearch.OpenSearchSpec;
import io.byssus.sinks.opensearch.SearchClient;
import io.byssus.sinks.redis.RedisSpec;
import io.byssus.tables.ChangeTopics;
import io.byssus.testkit.Program;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.RedisClient;

/** Sinks with Kafka, OpenSearch and Redis, whose targets fail or forget deletions. */
@Tag("slow")
final class SinkOutagesTest {
  private static final int[] IDS = IntStream.range(0, 100).toArray();
  private static final String OUTAGE = "assumes an outage";

  @TempDir private static Path folder;
  private static EmbeddedKafka broker;
  private static KafkaClients kafka;
  private static EmbeddedOpenSearch node;
  private static OpenSearchSpec searchSpec;
  private static SearchClient search;

  @BeforeAll
  static void start() throws Exception {
    broker = EmbeddedKafka.start(folder.resolve("kafka"));
    kafka = new KafkaClients(broker.bootstrapServers());
    node = EmbeddedOpenSearch.start(folder.resolve("search"));
    searchSpec =
        new OpenSearchSpec(
            node.url(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            new NameTemplate(""),
            Optional.of(Duration.ofHours(1)));
    search = new SearchClient(node.url());
  }

  @AfterAll
  static void stop() throws Exception {
    node.close();
    broker.close();
  }

  @Test
  void aStrictMappingIsAnOutageAndAnInvalidRowIsADeadLetter() throws Exception {
    String index = "/strict-orders-2";
    try (SourceTopic orders = source("strict");
        GenerationRun sink = sink("strict", searchSpec)) {
      orders.put(IDS);
      orders.endSnapshot(new long[SourceTopic.PARTITIONS]);
      await().until(() -> sink.report().getReady());
      search.setDynamicMapping(index, "strict");

      // A snapshot after a column was added. Its sweep would remove every old document.
      long[] begin = orders.ends();
      for (int id : IDS) {
        orders.write(id, "{\"op\":\"r\",\"after\":{\"added\":1}}");
      }
      orders.endSnapshot(begin);
      awaitLongOutage(sink, "strict_dynamic_mapping_exception");
      assertEquals(100, count(index, "id"));

      search.setDynamicMapping(index, "true");
      await().until(() -> count(index, "added") == 100 && !errors(sink).contains("rejected"));
      assertEquals(0, sink.deadLetters());

      // The only later row is in another partition.
      orders.write(1, "{\"op\":\"u\",\"after\":{\"added\":\"text\"}}");
      await().until(() -> errors(sink).contains(OUTAGE));
      orders.put(IntStream.range(100, 200).filter(id -> !beside(id, 1)).findFirst().orElseThrow());
      await().until(() -> count(index, "added") == 99 && sink.deadLetters() == 1);
    }
  }

  @Test
  void foreignValuesInAllRedisKeysAreAnOutageAndInOneKeyADeadLetter() throws Exception {
    try (RedisProcess server = RedisProcess.start(Program.REDIS.require(), port -> List.of());
        RedisClient redis = RedisClient.create("127.0.0.1", server.port());
        SourceTopic orders = source("foreign");
        GenerationRun sink = sink("foreign", redisSpec(server.port()))) {
      IntStream.of(IDS).forEach(id -> redis.set("order:" + id, "foreign"));
      orders.put(IDS);
      awaitLongOutage(sink, "did not write");

      IntStream.range(1, 100).forEach(id -> redis.del("order:" + id));
      await().until(() -> sink.deadLetters() == 1 && !errors(sink).contains("rejected"));
      assertTrue(IntStream.range(1, 100).allMatch(id -> redis.hexists("order:" + id, "row")));
      assertEquals("foreign", redis.get("order:0"));
    }
  }

  @Test
  void theTopicShowsTheNewestRowsAndLaterDeletions() throws Exception {
    try (SourceTopic orders = source("history")) {
      TopicHistory history = history("history", InstantSource.system());
      TablePartition partition = history.all().get(SourceTopic.partition(1));
      orders.put(5);
      orders.truncate();
      orders.put(1);
      await().until(() -> ids(newest(history)).equals(List.of("1")));
      List<RowChange> first = newest(history);
      orders.put(1, 2);
      assertEquals(List.of(), history.deletions(partition, first));

      // More deletions than the first window holds.
      IntStream.range(10, 70).forEach(orders::delete);
      orders.delete(1);
      awaitDeletion("history");
      assertEquals(List.of("2"), ids(newest(history)));
      assertEquals(List.of("1"), ids(history.deletions(partition, first)));
    }
  }

  @Test
  void aLongReplaySkipsRowsThatWereDeletedMeanwhile() throws Exception {
    int other = IntStream.range(2, 99).filter(id -> beside(id, 1)).findFirst().orElseThrow();
    try (SourceTopic orders = source("replay")) {
      orders.put(1, other);
      await().until(() -> newest(history("replay", InstantSource.system())).size() == 2);
      var readings = new AtomicInteger();
      InstantSource clock =
          () -> {
            // The first reading precedes the query of the partition's end.
            if (readings.incrementAndGet() == 2) {
              orders.delete(1);
              awaitDeletion("replay");
            }
            return Instant.EPOCH.plusSeconds(readings.get() == 1 ? 0 : 600);
          };
      TopicHistory history = history("replay", clock);
      var mirror = new InMemoryMirror();
      try (var target =
          new LateWriteGuard(
              mirror, history::deletions, clock, MoreExecutors.newDirectExecutorService())) {
        history.rewrite(
            history.all().get(SourceTopic.partition(1)),
            target,
            Set.of(RowKey.of(List.of("1")), RowKey.of(List.of("" + other))));
      }
      assertEquals(Set.of("" + other), mirror.rows(TABLE).keySet());
    }
  }

  /** Waits until readers see that row 1 is deleted, which is later than the commit's response. */
  private static void awaitDeletion(String name) {
    TopicHistory history = history(name, InstantSource.system());
    await().until(() -> !ids(newest(history)).contains("1"));
  }

  private static List<RowChange> newest(TopicHistory history) {
    return history.newest(history.all().get(0)).stream().map(one -> one.row()).toList();
  }

  private static TopicHistory history(String name, InstantSource clock) {
    var planner = new RejectionPlanner(Ticker.systemTicker());
    return new TopicHistory(
        kafka, topics(name), table -> true, Set::of, null, planner, Runnable::run, clock);
  }

  @Test
  void aLeaseEndsWithItsPartitionOrItsMembership() throws Exception {
    var now = new AtomicReference<>(Instant.EPOCH);
    InstantSource clock = now::get;
    var leases = new GroupLeases(kafka, "leases", clock.withZone(ZoneOffset.UTC));
    source("leases").close();
    var partition = new TopicPartition(topics("leases").topic(TABLE), 0);
    Lease lease;
    try (var consumer =
        new GroupLoop(kafka, "leases", "member", CooperativeStickyAssignor.class).open()) {
      consumer.subscribe(List.of(partition.topic()));
      await()
          .pollInSameThread()
          .until(
              () ->
                  consumer.poll(Duration.ofMillis(50)).isEmpty()
                      && !consumer.assignment().isEmpty());
      Lease earlier = leases.grant(partition, consumer.groupMetadata().memberId());
      leases.revoke(List.of(partition));
      lease = leases.grant(partition, consumer.groupMetadata().memberId());
      assertThrows(CompletionException.class, () -> earlier.confirm().join());
      now.set(Instant.EPOCH.plusSeconds(60));
      assertEquals(now.get(), lease.confirm().join());
    }
    now.set(Instant.EPOCH.plusSeconds(70));
    assertEquals(Instant.EPOCH.plusSeconds(60), lease.confirm().join());
    now.set(Instant.EPOCH.plusSeconds(120));
    var failure = assertThrows(CompletionException.class, () -> lease.confirm().join());
    assertTrue(failure.getMessage().contains("has removed this replayer"), failure::toString);
  }

  /** The outage lasts until the probes have also tried the table's older rows. */
  private static void awaitLongOutage(GenerationRun sink, String cause) {
    await()
        .during(RejectionPlanner.LAST_ROW_DELAY.plusSeconds(8))
        .failFast("a dead letter", () -> sink.deadLetters() > 0)
        .until(() -> errors(sink).contains(OUTAGE) && errors(sink).contains(cause));
  }

  private static boolean beside(int id, int other) {
    return SourceTopic.partition(id) == SourceTopic.partition(other);
  }

  private static List<String> ids(List<RowChange> rows) {
    return rows.stream().map(row -> row.key().partitionKey()).toList();
  }

  private static String errors(GenerationRun sink) {
    return sink.report().getPartsList().stream().map(part -> part.getError()).toList().toString();
  }

  private static long count(String index, String field) {
    return search.count(index, field);
  }

  private static RedisSpec redisSpec(int port) {
    return new RedisSpec(
        new HostPort("127.0.0.1", port),
        Optional.empty(),
        Optional.empty(),
        "'order:' + key.id",
        RedisSpec.Mode.WRITE,
        Duration.ofSeconds(1),
        Optional.empty());
  }

  private static ChangeTopics topics(String name) {
    return ChangeTopics.of("test", name, 1);
  }

  private static SourceTopic source(String name) throws Exception {
    return new SourceTopic(broker.bootstrapServers(), topics(name), TABLE);
  }

  /** A generation without a tag, which needs no client of a cluster. */
  private static GenerationRun sink(String name, TargetSpec target) {
    var source = new DefinitionName("ChangeSource", name);
    return target.start(
        new RunnableGeneration(
            2,
            new DefinitionName("Sink", name),
            new SinkSpec(source, List.of(), target),
            Map.of(source, 1),
            GenerationState.BUILDING,
            false,
            0),
        new ReplayerContext(
            "test",
            () -> Ownership.of("id", "test"),
            kafka,
            null,
            connector -> new ReplayerContext.ConnectorStatus(false, "", "", false),
            file -> file,
            new SimpleMeterRegistry(),
            folder,
            Optional.empty(),
            Optional.empty(),
            () -> {}));
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofMillis(200));
  }
}
