package io.byssus.sinks.redis;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * Detects that Redis may have lost acknowledged writes: it restarted from an older dump, a replica
 * took over, or it was flushed. A key in Redis names the server process that has received all
 * writes since the last repair. For sinks without {@linkplain RedisTerms terms}. Thread-safe.
 */
final class RedisRestarts {
  private static final Pattern RUN_ID = Pattern.compile("run_id:(\\w+)");
  private static final Pattern PREVIOUS_ID = Pattern.compile("master_replid2:(\\w+)");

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
      redis.call(open -> open.setnx(key, runId(open)));
      registered = true;
    }
  }

  /** Runs the repair if it is needed. The key changes last, so a failed repair is repeated. */
  void check() {
    register();
    String server = redis.call(RedisRestarts::runId);
    checkPromotion(repair);
    if (!server.equals(redis.call(open -> open.get(key)))) {
      repair.run();
      redis.call(open -> open.set(key, server));
    }
  }

  /**
   * Runs an action if the process has been promoted since the previous call. It was a replica in
   * between, and has then replaced its data without a restart. A failed action is repeated.
   */
  synchronized void checkPromotion(Runnable action) {
    // A promotion keeps the previous replication id here; Redis clears the field later.
    String found = redis.call(open -> info(open, "replication", PREVIOUS_ID));
    String server = redis.call(RedisRestarts::runId);
    if (server.equals(seenServer) && !found.equals(seenId) && !found.matches("0*")) {
      action.run();
    }
    seenServer = server;
    seenId = found;
  }

  /** Identifies the process of the server. */
  static String runId(RedisClient redis) {
    return info(redis, "server", RUN_ID);
  }

  private static String info(RedisClient redis, String section, Pattern field) {
    try {
      Matcher id = field.matcher(redis.info(section));
      return id.find() ? id.group(1) : "";
    } catch (JedisDataException e) {
      // The user may not run INFO. A missing key is still detected.
      return "";
    }
  }
}
