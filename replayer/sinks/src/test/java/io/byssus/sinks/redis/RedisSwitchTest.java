package io.byssus.sinks.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.databases.RedisProcess;
import io.byssus.definitions.family.Ownership;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.engine.feed.TablePartition;
import io.byssus.keys.KeyExpression;
import io.byssus.sinks.RecordCarrier;
import io.byssus.sinks.SinkNames;
import io.byssus.sinks.SinkTargetContract;
import io.byssus.sinks.TableHistory;
import io.byssus.testkit.Program;
import io.byssus.testkit.RandomRuns;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.RedisClient;

/** Several generations of a sink share one Redis server. Their topics are in memory. */
@Tag("integration")
class RedisSwitchTest {
  private static final TablePartition PARTITION =
      new TablePartition(SinkTargetContract.TABLE, 0, 1, true, true);
  private static final Map<String, KeyExpression> NAMES =
      Map.of(
          "a", new KeyExpression("'row:a' + key.id"),
          "b", new KeyExpression("'row:b' + key._partition_key + key._sort_key"));

  /** Generations 1 and 2 are from before cluster format 4. */
  private static final Ownership OWNERSHIP =
      new Ownership(
          Ownership.of("id", "test").lineage(),
          "test",
          Map.of(
              1, new Ownership.Entry("", false),
              2, new Ownership.Entry("", false),
              3, new Ownership.Entry("id", false),
              4, new Ownership.Entry("id", false),
              5, new Ownership.Entry("id", false)));

  /** What release 7d6f1294 runs. All generations log in as a user with these and SCAN. */
  private static final String RELEASED_COMMANDS =
      "+eval +hmget +hset +hexists +del +pexpire +persist +zadd +zrem +zscore +zrangebyscore"
          + " +get +set +setnx +info";

  @AutoClose private static RedisProcess server;
  @AutoClose private static RedisClient direct;

  private final List<Generation> generations = new ArrayList<>();
  private final Thread test = Thread.currentThread();
  private volatile int serving;

  /** Runs while a process is paused between two of its calls. */
  private volatile Runnable pause = () -> {};

  @BeforeAll
  static void start() throws Exception {
    server = RedisProcess.start(Program.REDIS.require(), anyPort -> List.of());
    direct = RedisClient.create("127.0.0.1", server.port());
    setUser("on >secret ~* " + RELEASED_COMMANDS + " +scan");
  }

  private static void setUser(String rules) {
    direct.executeCommand(
        new CommandArguments(Protocol.Command.ACL)
            .addObjects(List.of(("SETUSER sink " + rules).split(" ", -1))));
  }

  @AfterEach
  void reset() {
    generations.forEach(generation -> generation.rows.close());
    generations.clear();
    direct.flushAll();
  }

  @Test
  void theRowsOfAReleaseSurviveABuildAndReturnAfterARollback() {
    Generation old = new Generation(1, new MemoryTopic(1).put(1, "old").put(2, "vanishes"), "a");
    Generation built = new Generation(3, new MemoryTopic(3).put(1, "new").put(3, "appears"), "a");
    serving = 1;
    old.carry(0);
    assertEquals(Set.of("version", "owner", "row", "cluster"), direct.hkeys("row:a1"));
    built.carry(0);
    old.assertVisible();

    built.serve();
    old.topic.put(1, "later");
    old.carry(0);
    assertEquals("", old.rows.check(Set.of()));
    built.assertVisible();

    old.serve();
    built.topic.put(1, "kept");
    built.carry(0);
    old.assertVisible();
    assertEquals(1, direct.keys("byssus:cache:[0-9]*").size(), "only the serving set remains");
  }

  @Test
  void aUserWithoutScanWritesAllRowsAndIsAskedForIt() {
    Generation old = new Generation(1, new MemoryTopic(1).put(1, "old").put(2, "vanishes"), "a");
    Generation built = new Generation(3, new MemoryTopic(3).put(1, "new"), "a");
    setUser("-scan");
    try {
      old.serve();
      old.carry(0);
      old.assertVisible();
      built.serve();
      assertEquals(built.topic.table.get(1), direct.hget("row:a1", "row"));
      assertTrue(built.rows.progress().contains("SCAN"), built.rows.progress());
    } finally {
      setUser("+scan");
    }
    built.serve();
    built.assertVisible();
    assertEquals("", built.rows.progress());
  }

  @Test
  void aClaimThatWasPausedDoesNotEndALaterTerm() {
    Generation first = new Generation(3, new MemoryTopic(3).put(1, "first"), "a");
    Generation second = new Generation(4, new MemoryTopic(4).put(1, "second"), "a");
    pause =
        () -> {
          pause = () -> {};
          second.serve();
        };
    first.serve();
    second.assertVisible();
  }

  @Test
  void aRowDoesNotGoBackIfBothGenerationsReadOneTopic() {
    MemoryTopic topic = new MemoryTopic(3).put(1, "first");
    Generation lagging = new Generation(4, topic, "a");
    topic.put(1, "second");
    new Generation(3, topic, "a").serve();
    lagging.beforeWindow =
        () -> {
          lagging.carry(topic.records.subList(0, 1));
          lagging.assertVisible();
        };
    lagging.serve();
    lagging.assertVisible();
  }

  @Test
  void derivedRowsAreWrittenAgainAfterAFlushOrARestart() {
    for (int number : new int[] {1, 3}) {
      Generation generation = new Generation(number, new MemoryTopic(number).put(1, "a"), "a");
      generation.serve();
      generation.carry(0);
      direct.flushAll();
      generation.serve();
      generation.assertVisible();
    }
    String term = RedisKeys.term("cache", OWNERSHIP.tag());
    String token = direct.hget(term, "token");
    direct.hset(term, "server", "the process that wrote the dump");
    direct.hset("row:a9", Map.of("version", "0000000003.0000000000000000001", "row", "deleted"));
    direct.zadd("byssus:cache:3:shop.orders:0@" + OWNERSHIP.tag(), 1, "row:a9");
    generations.get(1).serve();
    assertNotEquals(token, direct.hget(term, "token"));
    generations.get(1).assertVisible();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aServerThatBeginsToEvictIsRefusedAndLaterRepaired(int number) {
    MemoryTopic topic = new MemoryTopic(number).put(1, "a").put(2, "b");
    Generation generation = new Generation(number, topic, "a");
    generation.serve();
    generation.carry(0);
    try (Jedis admin = new Jedis("127.0.0.1", server.port())) {
      try {
        admin.configSet("maxmemory-policy", "volatile-lru");
        assertEquals("", generation.rows.check(Set.of()), "no limit, so no eviction");
        // The expiry selects this row, so that the sink's own keys survive.
        admin.expire("row:a1", 1_000);
        admin.configSet("maxmemory", "1");
        Awaitility.await().until(() -> !admin.exists("row:a1"));
        admin.configSet("maxmemory", "1gb");
        assertTrue(generation.rows.check(Set.of()).contains("maxmemory-policy volatile-lru"));
        topic.put(3, "c");
        assertThrows(CompletionException.class, () -> generation.carry(2));
      } finally {
        admin.configSet(Map.of("maxmemory", "0", "maxmemory-policy", "noeviction"));
      }
      generation.serve();
      generation.carry(2);
      generation.assertVisible();
      generation.beforeWindow = Assertions::fail;
      generation.serve();
      admin.configResetStat();
    }
  }

  @Test
  void rowsAreWrittenAgainAfterAFailoverAndAFailback() throws Exception {
    Generation generation = new Generation(1, new MemoryTopic(1).put(1, "a"), "a");
    try (RedisProcess other = RedisProcess.start(Program.REDIS.require(), anyPort -> List.of());
        Jedis primary = new Jedis("127.0.0.1", server.port());
        Jedis replica = new Jedis("127.0.0.1", other.port())) {
      generation.serve();
      generation.carry(0);
      generation.serve();
      follow(replica, primary, server.port());
      replica.del(replica.keys("row:*").toArray(String[]::new));
      follow(primary, replica, other.port());
      generation.serve();
      generation.assertVisible();
    }
  }

  /** Copies a server's data, and promotes the copy. */
  private static void follow(Jedis replica, Jedis primary, int port) {
    primary.configSet("repl-diskless-sync-delay", "0");
    replica.replicaof("127.0.0.1", port);
    Awaitility.waitAtMost(Duration.ofMinutes(1))
        .until(() -> replica.info("replication").contains("master_link_status:up"));
    replica.replicaofNoOne();
  }

  @Test
  @Tag("random")
  void redisEqualsTheServingGenerationAfterRandomSwitches() {
    RandomRuns.of("RedisSwitchTest", 5, 1_000)
        .run(
            seed -> {
              reset();
              run(new Random(seed.random().nextLong()));
            });
  }

  private void run(Random random) {
    pause = () -> {};
    MemoryTopic shared = new MemoryTopic(2);
    var released = new Generation(2, shared, "a");
    var otherKeys = new Generation(4, shared, "b");
    var otherInput = new Generation(5, new MemoryTopic(3), "a");
    var sameKeys = new Generation(3, shared, "a");
    released.serve();
    int[] depth = {0};
    pause =
        () -> {
          if (depth[0]++ < 2 && random.nextBoolean()) {
            act(random);
          }
          depth[0]--;
        };
    for (int step = 0; step < 60; step++) {
      act(random);
    }
    pause = () -> {};
    // A generation of a release follows a rollback only once a later one has served.
    sameKeys.serve();
    Generation last = List.of(released, otherKeys, otherInput, sameKeys).get(random.nextInt(4));
    last.serve();
    generations.forEach(generation -> generation.carry(generation.committed));
    last.assertVisible();
    for (int step = 0; step < 10; step++) {
      last.topic.change(random);
      last.carry(random.nextInt(last.committed + 1));
    }
    last.assertVisible();
  }

  private void act(Random random) {
    Generation one = generations.get(random.nextInt(generations.size()));
    int choice = random.nextInt(20);
    if (choice < 9) {
      one.topic.change(random);
    } else if (choice < 13) {
      // A former owner repeats old records.
      one.carry(choice == 12 ? random.nextInt(one.committed + 1) : one.committed);
    } else if (choice < 16) {
      one.serve();
    } else if (choice < 19) {
      assertEquals("", one.rows.check(Set.of()));
    } else {
      serving = one.number;
    }
  }

  private final class Generation implements TableHistory {
    private final int number;
    private final MemoryTopic topic;
    private final String prefix;
    private final RedisRows rows;
    private int committed;
    private Runnable beforeWindow = () -> {};

    Generation(int number, MemoryTopic topic, String prefix) {
      this.number = number;
      this.topic = topic;
      this.prefix = prefix;
      rows =
          new RedisRows(
              RedisSinks.server(server.port(), Optional.of("sink")),
              NAMES.get(prefix),
              new SinkNames("test", "cache", number),
              topic.number,
              () -> OWNERSHIP,
              this::role,
              this,
              Optional.empty());
      generations.add(this);
    }

    private RedisRole role() {
      RedisRole role = serving == number ? RedisRole.SERVING : RedisRole.NONE;
      if (Thread.currentThread().equals(test)) {
        pause.run();
      }
      return role;
    }

    void serve() {
      serving = number;
      assertEquals("", rows.check(Set.of()));
    }

    void carry(int from) {
      int end = topic.records.size();
      carry(List.copyOf(topic.records.subList(from, end)));
      committed = Math.max(committed, end);
    }

    void carry(List<ConsumerRecord<byte[], byte[]>> records) {
      new RecordCarrier(rows, PARTITION).carry(records);
    }

    void assertVisible() {
      Map<String, String> expected = new TreeMap<>();
      topic.table.forEach((id, row) -> expected.put("row:" + prefix + id, row));
      Map<String, String> visible = new TreeMap<>();
      direct.keys("row:*").forEach(key -> visible.compute(key, (k, v) -> direct.hget(k, "row")));
      assertEquals(expected, visible);
    }

    @Override
    public List<TablePartition> all() {
      return List.of(PARTITION);
    }

    @Override
    public boolean isAssigned(TablePartition partition) {
      return true;
    }

    @Override
    public void rewrite(TablePartition partition, SinkTarget target) {
      var carrier = new RecordCarrier(target, partition);
      for (int end = topic.records.size(); end > carrier.swept(); end -= 3) {
        var records = List.copyOf(topic.records.subList(Math.max(0, end - 3), end));
        beforeWindow.run();
        pause.run();
        carrier.rewrite(records);
      }
    }
  }
}
