package io.byssus.sinks.redis;

import io.byssus.definitions.family.Ownership;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.engine.feed.TablePartition;
import io.byssus.keys.KeyExpression;
import io.byssus.runtime.config.HostPort;
import io.byssus.sinks.SinkNames;
import io.byssus.sinks.SinkTargetContract;
import io.byssus.sinks.TableHistory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Parts of the Redis sink "cache". */
final class RedisSinks {
  /** One partition, whose records the test writes itself. */
  private static final TableHistory EMPTY =
      new TableHistory() {
        @Override
        public List<TablePartition> all() {
          return List.of(new TablePartition(SinkTargetContract.TABLE, 0, 1, true, true));
        }

        @Override
        public boolean isAssigned(TablePartition partition) {
          return true;
        }

        @Override
        public void rewrite(TablePartition partition, SinkTarget target) {}
      };

  private RedisSinks() {}

  static RedisServer server(int port) {
    return server(port, Optional.empty());
  }

  /** A user's password is "secret". */
  static RedisServer server(int port, Optional<String> user) {
    var spec =
        new RedisSpec(
            new HostPort("127.0.0.1", port),
            user,
            user.map(name -> "password"),
            "",
            RedisSpec.Mode.WRITE,
            Duration.ofSeconds(1),
            Optional.empty());
    return new RedisServer(spec, file -> "secret", "cache");
  }

  /** A serving generation of captured tables, with the same number as its source. */
  static RedisRows rows(
      RedisServer redis, KeyExpression name, int number, Ownership ownership, Runnable snapshots) {
    return new RedisRows(
        redis,
        name,
        new SinkNames("test", "cache", number),
        number,
        () -> ownership,
        () -> RedisRole.SERVING,
        EMPTY,
        Optional.of(snapshots));
  }
}
