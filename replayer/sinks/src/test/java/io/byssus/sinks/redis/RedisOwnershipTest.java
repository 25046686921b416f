package io.byssus.sinks.redis;

import static io.byssus.sinks.SinkTargetContract.TABLE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.databases.RedisProcess;
import io.byssus.definitions.family.Ownership;
import io.byssus.engine.feed.RowChange;
import io.byssus.engine.feed.RowChanges;
import io.byssus.engine.feed.Sweep;
import io.byssus.engine.feed.TablePartition;
import io.byssus.keys.KeyExpression;
import io.byssus.keys.RowKey;
import io.byssus.runtime.config.HostPort;
import io.byssus.sinks.Clusters;
import io.byssus.tables.TableRecord;
import io.byssus.testkit.Program;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClient;

/** Who may write to one Redis: several clusters of the same name, and a changed login. */
@Tag("slow")
class RedisOwnershipTest {
  private static final TablePartition PARTITION = new TablePartition(TABLE, 0, 1, false, false);

  private RedisProcess server;
  private RedisClient direct;

  @BeforeEach
  void start() throws Exception {
    server = RedisProcess.start(Program.REDIS.require(), anyPort -> List.of());
    direct = RedisClient.create("127.0.0.1", server.port());
  }

  @AfterEach
  void stop() {
    if (server != null) {
      direct.close();
      server.close();
    }
  }

  @Test
  void aNewPasswordInTheFileIsUsedWithoutARestart() {
    try (var admin = new Jedis("127.0.0.1", server.port())) {
      var spec =
          new RedisSpec(
              new HostPort("127.0.0.1", server.port()),
              Optional.of("sink"),
              Optional.of("file"),
              "key.id",
              RedisSpec.Mode.INVALIDATE,
              Duration.ofSeconds(1),
              Optional.empty());
      var password = new AtomicReference<>("old");
      admin.aclSetUser("sink", "on", ">new", "~*", "+del", "+client");
      admin.set("row", "stale");
      try (var sink = new RedisServer(spec, file -> password.get(), "orders")) {
        assertThrows(IllegalStateException.class, () -> sink.delete(List.of("row")));
        assertThrows(IllegalStateException.class, () -> spec.checkLogin("s", f -> "old"));
        password.set("new");
        sink.delete(List.of("row"));
        spec.checkLogin("s", file -> "new");
      }
      assertEquals(0, admin.dbSize());
    }
  }

  @Test
  void anotherClusterNeitherOverwritesNorSweepsRows() {
    write(Clusters.tagging("original", 1), 1, 1, "original");
    Ownership other = Clusters.tagging("other", 1);
    assertRefused(other, 1);
    write(other, 1, 2, "other");
    try (RedisRows rows = rows(other, 1)) {
      rows.sweep(PARTITION, new Sweep(100, List.of())).join();
    }
    assertEquals("original", direct.hget("1", "row"));
    assertNull(direct.hget("2", "row"));
  }

  @Test
  void theRowsOfAnEarlierReleaseAreAdopted() {
    writeAsRelease();
    Ownership upgraded = Ownership.of("original", "test");
    write(upgraded, 1, 1, "new");
    assertEquals(List.of("new", upgraded.tag()), direct.hmget("1", "row", "cluster"));
    try (RedisRows rows = rows(upgraded, 1)) {
      rows.sweep(PARTITION, new Sweep(5, List.of())).join();
    }
    assertNull(direct.hget("2", "row"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "original"})
  void aRestoredClusterContinuesTheOriginalsRowsOnlyAfterATakeOver(String creator) {
    Ownership original = Clusters.tagging("original", 1);
    if (creator.isEmpty()) {
      writeAsRelease();
    } else {
      write(original, 1, 1, "old");
      write(original, 1, 2, "old");
    }
    Ownership drill = Clusters.restored(Map.entry(1, creator), 10_002, false);
    try (RedisServer redis = redis()) {
      assertTrue(RedisKeys.ofAnotherCluster(redis, drill).isPresent());
      assertEquals(List.of(), RedisKeys.rowSets(redis, "cache", drill));
    }
    assertRefused(drill, 10_002);
    assertEquals("old", direct.hget("1", "row"));

    Ownership successor = Clusters.restored(Map.entry(1, creator), 10_002, true);
    write(successor, 10_002, 1, "new");
    try (RedisRows rows = rows(successor, 10_002)) {
      Awaitility.await("the row that the rebuild did not write is deleted")
          .until(() -> rows.serve(Set.of(TABLE)).isEmpty() && direct.hget("2", "row") == null);
    }
    assertRefused(original, 1);
    assertEquals("new", direct.hget("1", "row"));
  }

  @Test
  void aCloneReplacesTheRowsThatTheOriginalWroteAfterTheCopy() {
    Ownership original = Clusters.tagging("original", 1);
    write(original, 1, 1, "old");
    write(original, 1, 2, "old");
    write(Clusters.tagging("original", 4), 4, 3, "of a generation that the clone lacks");
    var clone =
        new Ownership(
            original.lineage(),
            "test",
            Map.of(
                1, new Ownership.Entry("original", true),
                10_005, new Ownership.Entry("original", false)));

    assertRebuildLeavesOnlyRowOne(clone, 10_005);
  }

  @Test
  void aSecondRestoreReplacesTheRowsOfTheClusterThatItHasDisplaced() {
    write(Clusters.tagging("original", 1), 1, 2, "old");
    Ownership first = Clusters.successor("first", 10_002);
    for (int id = 1; id <= 3; id++) {
      write(first, 10_002, id, "first");
    }
    assertRefused(Clusters.successor("second", 20_003), 20_003);

    assertRebuildLeavesOnlyRowOne(Clusters.successor("second", 20_003, "first"), 20_003);
    assertRefused(first, 10_002);
  }

  @Test
  void aRebuildBeforeFormatFourReplacesTheRowsOfTheFrozenGeneration() {
    writeAsRelease();
    var generations = Map.of(1, new Ownership.Entry("", true), 2, new Ownership.Entry("", false));

    assertRebuildLeavesOnlyRowOne(
        new Ownership(Ownership.of("original", "test").lineage(), "test", generations), 2);
  }

  private void assertRebuildLeavesOnlyRowOne(Ownership ownership, int source) {
    write(ownership, source, 1, "new");
    try (RedisRows rows = rows(ownership, source)) {
      Awaitility.await("the rows that the rebuild did not write are deleted")
          .until(
              () ->
                  rows.serve(Set.of(TABLE)).isEmpty()
                      && !direct.hexists("2", "row")
                      && !direct.hexists("3", "row"));
    }
    assertEquals("new", direct.hget("1", "row"));
  }

  @Test
  void aRestoredClusterMayUseAServerOfItsOwn() {
    Ownership drill = Clusters.restored(Map.entry(1, "original"), 10_002, false);
    write(drill, 10_002, 1, "first");
    write(drill, 10_002, 2, "second");
    try (RedisServer redis = redis()) {
      assertEquals(Optional.empty(), RedisKeys.ofAnotherCluster(redis, drill));
    }
  }

  /** Two rows as release 7d6f1294 stores them. */
  private void writeAsRelease() {
    for (String key : List.of("1", "2")) {
      direct.hset(key, Map.of("version", "0000000001.0000000000000000001", "row", "old"));
      direct.zadd("byssus:cache:1:" + TABLE + ":0", 1, key);
    }
  }

  private void assertRefused(Ownership ownership, int source) {
    String message =
        assertThrows(CompletionException.class, () -> write(ownership, source, 1, "refused"))
            .getMessage();
    assertTrue(message.contains("the key 1 belongs to another cluster"), message);
  }

  private void write(Ownership ownership, int source, int id, String text) {
    RowKey key = RowKey.of(List.of("" + id));
    var row =
        new RowChange(
            key,
            new TableRecord.Written(key, ByteString.copyFromUtf8(text), Optional.empty()),
            10,
            ByteString.copyFromUtf8("{\"id\":\"" + id + "\"}"),
            0);
    try (RedisRows rows = rows(ownership, source)) {
      assertEquals(List.of(), rows.write(PARTITION, new RowChanges(List.of(row))).join());
    }
  }

  private RedisRows rows(Ownership ownership, int source) {
    return RedisSinks.rows(
        redis(), new KeyExpression("key.id"), source, ownership, Assertions::fail);
  }

  private RedisServer redis() {
    return RedisSinks.server(server.port());
  }
}
