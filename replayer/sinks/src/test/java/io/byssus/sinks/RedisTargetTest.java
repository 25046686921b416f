package io.byssus.sinks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.runtime.config.HostPort;
import io.byssus.tables.KeyExpression;
import io.byssus.tables.RowKey;
import io.byssus.tables.TableRecord;
import io.byssus.testkit.RedisProcess;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisPooled;

@Tag("integration")
class RedisTargetTest implements SinkTargetContract {
  private static final TablePartition PARTITION = new TablePartition(TABLE, 0, 1, false, false);

  private static int port;
  private static RedisProcess server;
  private static JedisPooled direct;

  private SinkTarget target;

  @BeforeAll
  static void start() throws Exception {
    server = RedisProcess.start();
    port = server.port();
    direct = new JedisPooled(new HostAndPort("127.0.0.1", port));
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
    target = target(port, SinkSpec.RedisMode.WRITE, 1);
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
    try (SinkTarget later = target(port, SinkSpec.RedisMode.WRITE, 2)) {
      later.write(PARTITION, new RowChanges(List.of(row("after", 0)))).join();
      target.write(PARTITION, new RowChanges(List.of(row("before", 101)))).join();
      assertEquals(Map.of("1", "after"), held());
    }
  }

  @Test
  void whatAReaderWritesAfterTheFirstDeletionIsDeletedToo() {
    try (SinkTarget invalidation = target(port, SinkSpec.RedisMode.INVALIDATE, 1)) {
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
    int nobody = freePort();
    try (SinkTarget away = target(nobody, SinkSpec.RedisMode.WRITE, 1)) {
      String message =
          Assertions.assertThrows(
                  CompletionException.class,
                  () -> away.write(PARTITION, new RowChanges(List.of(row("new", 1)))).join())
              .getCause()
              .getMessage();
      assertTrue(message.startsWith("Redis at 127.0.0.1:" + nobody), message);
    }
  }

  private static SinkTarget target(int port, SinkSpec.RedisMode mode, int source) {
    Duration fillTime = Duration.ofSeconds(1);
    SinkSpec.Redis spec =
        new SinkSpec.Redis(
            new HostPort("127.0.0.1", port),
            Optional.empty(),
            Optional.empty(),
            "",
            mode,
            fillTime);
    RedisServer redis = new RedisServer(spec, Optional.empty(), "cache");
    KeyExpression name = new KeyExpression("table + ':' + key.id");
    return mode == SinkSpec.RedisMode.WRITE
        ? new RedisRows(redis, name, "cache", source)
        : new CacheInvalidation(redis, name, fillTime);
  }

  private static RowChange row(String text, long offset) {
    RowKey key = RowKey.of(List.of("1"));
    return new RowChange(
        key,
        new TableRecord.Written(key, ByteString.copyFromUtf8(text)),
        offset,
        ByteString.copyFromUtf8("{\"id\":1}"),
        0);
  }

  private static int freePort() throws Exception {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }
}
