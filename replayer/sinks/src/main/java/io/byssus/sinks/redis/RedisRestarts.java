package io.byssus.sinks.redis;

import java.util.Objects;

/**
 * Detects that Redis may have lost acknowledged writes: it restarted from an older dump, a replica
 * took over, it evicted keys, or it was flushed. A key in Redis names the server process that has
 * received all writes since the last repair. For sinks without {@linkplain RedisTerms terms}.
 * Thread-safe.
 */
final class RedisRestarts {
  private final RedisServer redis;
  private final String key;
  private final Runnable repair;
  private volatile boolean registered;
  private String seenServer;
  private String seenId;

  /**
   * Creates the check of one generation of a sink.
   *
   * @param key see {@link RedisKeys#server}
   * @param repair has all rows written again; throws if that is not certain to happen
   */
  RedisRestarts(RedisServer redis, String key, Runnable repair) {
    this.redis = redis;
    this.key = key;
    this.repair = repair;
  }

  /** Creates the key if it does not exist; only the first successful call has an effect. */
  @SuppressWarnings("deprecation") // Users' ACLs allow this command, but not its successor.
  void register() {
    if (!registered) {
      String server = runId(redis);
      redis.call(open -> open.setnx(key, server));
      registered = true;
    }
  }

  /** Runs the repair if it is needed. The key changes last, so a failed repair is repeated. */
  void check() {
    register();
    String server = runId(redis);
    String evicted = RedisEviction.count(redis);
    String evictedKey = key + ":evicted";
    checkPromotion(repair);
    String repaired = redis.call(open -> open.get(evictedKey));
    if (!server.equals(redis.call(open -> open.get(key)))
        || !evicted.equals(Objects.requireNonNullElse(repaired, RedisEviction.NONE))) {
      repair.run();
      redis.call(open -> open.set(key, server));
      redis.call(open -> open.set(evictedKey, evicted));
    }
  }

  /**
   * Runs an action if the process has been promoted since the previous call. It was a replica in
   * between, and has then replaced its data without a restart. A failed action is repeated.
   */
  synchronized void checkPromotion(Runnable action) {
    // A promotion keeps the previous replication id here; Redis clears the field later.
    String found = redis.info("replication").getOrDefault("master_replid2", "");
    String server = runId(redis);
    if (server.equals(seenServer) && !found.equals(seenId) && !found.matches("0*")) {
      action.run();
    }
    seenServer = server;
    seenId = found;
  }

  /** Identifies the process of the server. */
  static String runId(RedisServer redis) {
    return redis.info("server").getOrDefault("run_id", "");
  }
}
