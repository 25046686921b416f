package io.byssus.sinks.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.databases.RedisProcess;
import io.byssus.engine.feed.RowChanges;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.engine.feed.TablePartition;
import io.byssus.sinks.SinkTargetContract;
import io.byssus.testkit.Program;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

@Tag("integration")
class RedisEvictionTest {
  private static final TablePartition PARTITION =
      new TablePartition(SinkTargetContract.TABLE, 0, 1, false, false);

  @ParameterizedTest
  @ValueSource(strings = {"allkeys-lru", "allkeys-random", "volatile-lru", "volatile-ttl"})
  void onlyACacheMayEvict(String policy) throws Exception {
    var options =
        List.of(
            "--maxmemory",
            "1gb",
            "--maxmemory-policy",
            policy,
            "--rename-command",
            "CONFIG",
            "hidden");
    try (RedisProcess evicting = RedisProcess.start(Program.REDIS.require(), anyPort -> options);
        Jedis admin = new Jedis("127.0.0.1", evicting.port());
        SinkTarget writing = RedisTargetTest.target(evicting.port(), RedisSpec.Mode.WRITE, 1);
        SinkTarget cache = RedisTargetTest.target(evicting.port(), RedisSpec.Mode.INVALIDATE, 1)) {
      assertTrue(
          RedisTargetTest.failure(writing).contains("maxmemory-policy " + policy),
          RedisTargetTest.failure(writing));
      assertEquals(0, admin.dbSize());
      assertEquals(
          List.of(),
          cache.write(PARTITION, new RowChanges(List.of(RedisTargetTest.row("a", 0)))).join());
    }
  }
}
