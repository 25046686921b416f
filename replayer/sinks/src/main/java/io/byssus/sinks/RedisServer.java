package io.byssus.sinks;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisPooled;
import redis.clients.jedis.exceptions.JedisException;

/** A Redis; connects when it is first used. Thread-safe. */
final class RedisServer implements CacheInvalidation.Cache {
  private static final int TIMEOUT_MILLIS = 5_000;

  private final String address;
  private final JedisPooled redis;

  /**
   * @param sink the sink's name, by which Redis knows its connections
   */
  RedisServer(SinkSpec.Redis spec, Optional<String> password, String sink) {
    DefaultJedisClientConfig.Builder config =
        DefaultJedisClientConfig.builder()
            .connectionTimeoutMillis(TIMEOUT_MILLIS)
            .socketTimeoutMillis(TIMEOUT_MILLIS)
            .clientName("byssus-sink-" + sink);
    spec.user().ifPresent(config::user);
    password.ifPresent(config::password);
    this.address = spec.address().toString();
    this.redis =
        new JedisPooled(
            new HostAndPort(spec.address().host(), spec.address().port()), config.build());
  }

  /**
   * Makes a call.
   *
   * @throws IllegalStateException where it fails; names the address
   */
  <T> T call(Function<JedisPooled, T> call) {
    try {
      return call.apply(redis);
    } catch (JedisException e) {
      throw new IllegalStateException("Redis at " + address + " refuses: " + e.getMessage(), e);
    }
  }

  @Override
  public void delete(List<String> names) {
    call(open -> open.del(names.toArray(String[]::new)));
  }

  @Override
  public void close() {
    redis.close();
  }
}
