package io.byssus.sinks.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.databases.RedisProcess;
import io.byssus.definitions.family.Ownership;
import io.byssus.engine.feed.CacheInvalidation;
import io.byssus.engine.feed.RefusedRow;
import io.byssus.engine.feed.RowChange;
import io.byssus.engine.feed.RowChanges;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.engine.feed.Sweep;
import io.byssus.engine.feed.TablePartition;
import io.byssus.keys.KeyExpression;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.ports.FreePorts;
import io.byssus.runtime.config.HostPort;
import io.byssus.sinks.SinkTargetContract;
import io.byssus.tables.TableRecord;
import io.byssus.tables.origin.Tls;
import io.byssus.testkit.Program;
import io.byssus.testkit.TestCertificate;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;

@Tag("integration")
class RedisTargetTest implements SinkTargetContract {
  private static final TablePartition PARTITION = new TablePartition(TABLE, 0, 1, false, false);
  private static final Ownership OWNER = Ownership.of("id", "test");

  private static int port;
  private static RedisProcess server;
  private static RedisClient direct;

  private SinkTarget target;

  @BeforeAll
  static void start() throws Exception {
    server = RedisProcess.start(Program.REDIS.require(), anyPort -> List.of());
    port = server.port();
    direct = RedisClient.create(new HostAndPort("127.0.0.1", port));
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      direct.close();
      server.close();
    }
  }

  @BeforeEach
  void open() {
    direct.flushAll();
    target = target(port, RedisSpec.Mode.WRITE, 1);
  }

  @AfterEach
  void close() {
    target.close();
  }

  @Override
  public SinkTarget target() {
    return target;
  }

  @Override
  public Map<String, String> held() {
    Map<String, String> held = new TreeMap<>();
    for (String name : direct.keys("orders:*")) {
      String row = direct.hget(name, "row");
      if (row != null) {
        held.put(name.substring("orders:".length()), row);
      }
    }
    return held;
  }

  @Test
  void aChangeSourceThatWasBuiltLaterReplacesWhatAnEarlierOneWrote() {
    target.write(PARTITION, new RowChanges(List.of(row("before", 100)))).join();
    try (SinkTarget later = target(port, RedisSpec.Mode.WRITE, 2)) {
      later.write(PARTITION, new RowChanges(List.of(row("after", 0)))).join();
      target.write(PARTITION, new RowChanges(List.of(row("before", 101)))).join();
      assertEquals(Map.of("1", "after"), held());
    }
  }

  @Test
  void whatAReaderWritesAfterTheFirstDeletionIsDeletedToo() {
    try (SinkTarget invalidation = target(port, RedisSpec.Mode.INVALIDATE, 1)) {
      direct.set("orders:1", "old");
      CompletableFuture<List<RefusedRow>> acknowledged =
          invalidation.write(PARTITION, new RowChanges(List.of(row("new", 1))));
      Awaitility.await().until(() -> !direct.exists("orders:1"));
      assertFalse(acknowledged.isDone());
      direct.set("orders:1", "old, from a slow reader");
      assertEquals(List.of(), acknowledged.join());
      assertNull(direct.get("orders:1"));
      assertTrue(invalidation.batchesAtATime() > 1);
    }
  }

  @Test
  void aRedisThatIsAwayIsNamed() throws Exception {
    int unusedPort = FreePorts.nextUntilExit();
    try (SinkTarget away = target(unusedPort, RedisSpec.Mode.WRITE, 1)) {
      String message = failure(away);
      assertTrue(message.startsWith("Redis at 127.0.0.1:" + unusedPort), message);
    }
  }

  @Test
  void aKeyOfAnotherWriterIsADeadLetterAndStallsNothing() {
    direct.set("orders:1", "cached");
    direct.hset("orders:2", "version", "3");
    List<RefusedRow> refused =
        target
            .write(
                PARTITION, new RowChanges(List.of(row(1, "a", 0), row(2, "b", 1), row(3, "c", 2))))
            .join();
    assertEquals(List.of(0L, 1L), refused.stream().map(one -> one.row().offset()).toList());
    assertTrue(refused.get(0).why().contains("'orders:1'"), refused.get(0).why());
    assertTrue(refused.stream().allMatch(RefusedRow::byTarget));
    assertEquals("cached", direct.get("orders:1"));
    assertEquals("c", direct.hget("orders:3", "row"));

    direct.set("orders:3", "cached");
    target.sweep(PARTITION, new Sweep(10, List.of())).join();
    assertEquals("cached", direct.get("orders:3"));
  }

  @Test
  void aRowWhoseNameBelongsToAnotherRowIsADeadLetter() {
    var archive = new TablePartition(new TableName("archive", TABLE.table()), 0, 1, false, false);
    target.write(PARTITION, new RowChanges(List.of(row("mine", 5)))).join();
    List<RefusedRow> refused =
        target.write(archive, new RowChanges(List.of(row(2, "b", 8), row("other", 9)))).join();
    assertEquals(List.of(9L), refused.stream().map(one -> one.row().offset()).toList());
    assertTrue(refused.get(0).why().contains("'orders:1' belongs to another row"));

    assertEquals(
        List.of(), target.write(archive, new RowChanges(List.of(deleted(row("", 10))))).join());
    target.sweep(archive, new Sweep(20, List.of())).join();
    target.write(PARTITION, new RowChanges(List.of(row("changed", 6)))).join();
    assertEquals(Map.of("1", "changed"), held());
  }

  @Test
  void aNamePassesToAnotherRowOnceItsRowIsDeleted() {
    RowKey key = RowKey.of(List.of("1", "later"));
    var written = new TableRecord.Written(key, ByteString.copyFromUtf8("moved"), Optional.empty());
    var moved = new RowChange(key, written, 2, row("", 0).columns(), 0);
    target.write(PARTITION, new RowChanges(List.of(row("first", 0)))).join();
    assertEquals(
        List.of(),
        target.write(PARTITION, new RowChanges(List.of(deleted(row("", 1)), moved))).join());
    assertEquals(Map.of("1", "moved"), held());

    target.write(PARTITION, new RowChanges(List.of(deleted(moved)))).join();
    target.write(PARTITION, new RowChanges(List.of(row("first", 0)))).join();
    assertEquals(Map.of(), held());
  }

  private static RowChange deleted(RowChange row) {
    return new RowChange(
        row.key(), new TableRecord.Deleted(row.key()), row.offset(), row.columns(), 0);
  }

  @Test
  void connectionsUseResp2() {
    target.write(PARTITION, new RowChanges(List.of(row("a", 0)))).join();
    try (Jedis admin = new Jedis("127.0.0.1", port)) {
      assertTrue(admin.clientList().matches("(?s).*name=byssus-sink-cache [^\\n]* resp=2.*"));
    }
  }

  @Test
  void connectionsToADemotedPrimaryAreClosed() throws Exception {
    try (RedisProcess demoted = RedisProcess.start(Program.REDIS.require(), anyPort -> List.of());
        Jedis admin = new Jedis("127.0.0.1", demoted.port());
        RedisProcess promoted = RedisProcess.start(Program.REDIS.require(), anyPort -> List.of());
        SinkTarget sink = target(demoted.port(), RedisSpec.Mode.WRITE, 1)) {
      sink.write(PARTITION, new RowChanges(List.of(row("a", 0)))).join();
      assertTrue(admin.clientList().contains("byssus-sink-cache"));
      admin.replicaof("127.0.0.1", promoted.port());
      assertTrue(failure(sink).contains("READONLY"));
      Awaitility.await().until(() -> !admin.clientList().contains("byssus-sink-cache"));
    }
  }

  @Test
  void aClusterIsInvalidatedAndRefusesRowsWithAdvice(@TempDir Path folder) throws Exception {
    int bus = FreePorts.nextUntilExit();
    try (RedisProcess one = clusterNode(folder.resolve("one.conf"), bus);
        RedisProcess two = clusterNode(folder.resolve("two.conf"), FreePorts.nextUntilExit());
        Jedis first = new Jedis("127.0.0.1", one.port());
        Jedis second = new Jedis("127.0.0.1", two.port())) {
      first.clusterAddSlotsRange(0, 8_191);
      second.clusterAddSlotsRange(8_192, 16_383);
      second.sendCommand(Protocol.Command.CLUSTER, "MEET", "127.0.0.1", "" + one.port(), "" + bus);
      Awaitility.waitAtMost(Duration.ofMinutes(1))
          .until(
              () -> Stream.of(first, second).allMatch(n -> n.clusterInfo().contains("state:ok")));
      List<RowChange> rows = IntStream.range(0, 20).mapToObj(id -> row(id, "a", id)).toList();
      try (var cluster = RedisClusterClient.create(new HostAndPort("127.0.0.1", one.port()));
          SinkTarget invalidation = target(one.port(), RedisSpec.Mode.INVALIDATE, 1);
          SinkTarget writing = target(one.port(), RedisSpec.Mode.WRITE, 1)) {
        IntStream.rangeClosed(0, 20).forEach(id -> cluster.set("orders:" + id, "old"));
        assertTrue(first.dbSize() > 1 && second.dbSize() > 1);
        invalidation.write(PARTITION, new RowChanges(rows)).join();
        assertEquals(1, first.dbSize() + second.dbSize());
        assertTrue(failure(writing).endsWith("only with mode: invalidate"));
      }
      Stream.of(first, second).forEach(node -> node.configSet("requirepass", "sesame"));
      String log = logOfALogin(one.port());
      assertTrue(log.contains("node=127.0.0.1:" + two.port()), log);
    }
  }

  /** Deletes keys of every hash slot range with a password, and returns what the sink logs. */
  private static String logOfALogin(int port) {
    var spec =
        new RedisSpec(
            new HostPort("127.0.0.1", port),
            Optional.empty(),
            Optional.of("file"),
            "key.id",
            RedisSpec.Mode.INVALIDATE,
            Duration.ofSeconds(1),
            Optional.empty());
    PrintStream original = System.err;
    var log = new ByteArrayOutputStream();
    System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
    try (var server = new RedisServer(spec, file -> "sesame", "orders")) {
      server.delete(IntStream.range(0, 20).mapToObj(id -> "orders:" + id).toList());
    } finally {
      System.setErr(original);
    }
    return log.toString(StandardCharsets.UTF_8);
  }

  private static RedisProcess clusterNode(Path state, int bus) throws IOException {
    String file = state.toString();
    var options =
        List.of(
            "--cluster-enabled", "yes", "--cluster-port", "" + bus, "--cluster-config-file", file);
    return RedisProcess.start(Program.REDIS.require(), port -> options);
  }

  @Test
  void tlsVerifiesTheCertificateAndTheHostName(@TempDir Path folder) throws Exception {
    TestCertificate own = TestCertificate.create(folder, "ip:127.0.0.1");
    String pem = Files.readString(own.certificate());
    var trusted = Optional.of(new Tls(Optional.of("ca.pem")));
    var jvm = Optional.of(new Tls(Optional.empty()));
    var write = RedisSpec.Mode.WRITE;
    try (RedisProcess secure =
            RedisProcess.start(
                Program.REDIS.require(),
                port ->
                    List.of(
                        "--port",
                        "0",
                        "--tls-port",
                        "" + port,
                        "--tls-auth-clients",
                        "no",
                        "--tls-cert-file",
                        own.certificate().toString(),
                        "--tls-key-file",
                        own.key().toString()));
        SinkTarget right =
            target(new HostPort("127.0.0.1", secure.port()), write, 1, trusted, pem);
        SinkTarget otherName =
            target(new HostPort("localhost", secure.port()), write, 1, trusted, pem);
        SinkTarget untrusted =
            target(new HostPort("127.0.0.1", secure.port()), write, 1, jvm, pem)) {
      assertEquals(List.of(), right.write(PARTITION, new RowChanges(List.of(row("a", 0)))).join());
      assertTrue(failure(otherName).contains("matching localhost"), failure(otherName));
      assertTrue(failure(untrusted).contains("certification path"), failure(untrusted));
    }
  }

  @Test
  void aRestartFromADumpOrAFlushIsRepairedOnce(@TempDir Path folder) throws Exception {
    int own = FreePorts.nextUntilExit();
    List<String> options = List.of("--port", "" + own, "--dir", folder.toString());
    var repairs = new AtomicInteger();
    Runnable repair =
        () -> {
          if (repairs.incrementAndGet() == 1) {
            throw new IllegalStateException("not now");
          }
        };
    RedisProcess first = RedisProcess.start(Program.REDIS.require(), any -> options);
    try (first;
        var redis = RedisSinks.server(own);
        var client = new Jedis("127.0.0.1", own)) {
      new RedisRestarts(redis, RedisKeys.server("cache", 1), repair).check();
      client.save();
    }
    RedisProcess second = RedisProcess.start(Program.REDIS.require(), any -> options);
    var redis = RedisSinks.server(own);
    var restarts = new RedisRestarts(redis, RedisKeys.server("cache", 1), repair);
    try (second;
        var rows = RedisSinks.rows(redis, new KeyExpression("key.id"), 1, OWNER, repair);
        var client = new Jedis("127.0.0.1", own)) {
      rows.write(PARTITION, new RowChanges(List.of(row("new", 1)))).join();
      Awaitility.await().until(() -> rows.serve(Set.of(TABLE)).equals("not now"));
      restarts.check();
      restarts.check();
      assertEquals(2, repairs.get());
      client.flushAll();
      restarts.check();
      restarts.check();
      assertEquals(3, repairs.get());

      client.aclSetUser("default", "-info");
      assertTrue(rows.check(Set.of()).contains("allow INFO"));
      assertTrue(failure(rows).contains("allow INFO"));
    }
  }

  static String failure(SinkTarget sink) {
    return Assertions.assertThrows(
            CompletionException.class,
            () -> sink.write(PARTITION, new RowChanges(List.of(row("new", 1)))).join())
        .getCause()
        .getMessage();
  }

  static SinkTarget target(int port, RedisSpec.Mode mode, int source) {
    return target(new HostPort("127.0.0.1", port), mode, source, Optional.empty(), "");
  }

  private static SinkTarget target(
      HostPort address, RedisSpec.Mode mode, int source, Optional<Tls> tls, String secret) {
    Duration fillTime = Duration.ofSeconds(1);
    RedisSpec spec =
        new RedisSpec(address, Optional.empty(), Optional.empty(), "", mode, fillTime, tls);
    RedisServer redis = new RedisServer(spec, file -> secret, "cache");
    KeyExpression name = new KeyExpression("table + ':' + key.id");
    return mode == RedisSpec.Mode.WRITE
        ? RedisSinks.rows(redis, name, source, OWNER, Assertions::fail)
        : new CacheInvalidation(redis, name, fillTime);
  }

  static RowChange row(String text, long offset) {
    return row(1, text, offset);
  }

  private static RowChange row(int id, String text, long offset) {
    RowKey key = RowKey.of(List.of("" + id));
    return new RowChange(
        key,
        new TableRecord.Written(key, ByteString.copyFromUtf8(text), Optional.empty()),
        offset,
        ByteString.copyFromUtf8("{\"id\":" + id + "}"),
        0);
  }
}
