package io.byssus.sinks.redis;

import java.util.Map;

/**
 * Reads whether Redis can evict keys, and whether it has. It uses INFO, because hosted services
 * forbid CONFIG.
 */
final class RedisEviction {
  /** The {@link #count} of a server that has evicted nothing since it started. */
  static final String NONE = "0";

  private RedisEviction() {}

  /**
   * Refuses the volatile policies too. They evict the hashes of deleted rows, without which a
   * rewrite or a delayed write restores those rows.
   *
   * @throws IllegalStateException if the server can evict keys
   */
  static void requireDisabled(RedisServer redis) {
    Map<String, String> memory = redis.info("memory");
    String policy = memory.getOrDefault("maxmemory_policy", "noeviction");
    if (!policy.equals("noeviction") && !"0".equals(memory.get("maxmemory"))) {
      throw new IllegalStateException(
          ("Redis at %s has maxmemory-policy %s, so it can evict the sink's rows or deletions; set"
                  + " maxmemory-policy to noeviction, or use mode: invalidate")
              .formatted(redis.address(), policy));
    }
  }

  /** The number of evicted keys. Any change means that rows may be missing. */
  static String count(RedisServer redis) {
    return redis.info("stats").getOrDefault("evicted_keys", NONE);
  }
}
