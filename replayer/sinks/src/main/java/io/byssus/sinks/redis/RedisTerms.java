package io.byssus.sinks.redis;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The hash in Redis that names the one generation of a sink that may write. A <em>term</em> lasts
 * from one claim to the next. Its token is random, because Redis can lose a counter. Thread-safe.
 */
final class RedisTerms {
  /** The field that is set once Redis holds all rows of the term, and no others. */
  static final String COMPLETE = "complete";

  /** KEYS: the term. ARGV: the expected token, then fields and values. */
  private static final String CLAIM =
      """
      if (redis.call('HMGET', KEYS[1], 'token')[1] or '') == ARGV[1] then
        redis.call('DEL', KEYS[1])
        redis.call('HSET', KEYS[1], unpack(ARGV, 2))
      end
      """;

  /** KEYS: the term. ARGV: its token, a field, a number. */
  private static final String RAISE =
      """
      if redis.call('HMGET', KEYS[1], 'token')[1] == ARGV[1]
          and tonumber(redis.call('HMGET', KEYS[1], ARGV[2])[1] or '0') < tonumber(ARGV[3]) then
        redis.call('HSET', KEYS[1], ARGV[2], ARGV[3])
      end
      """;

  private final RedisServer redis;
  private final String key;

  /**
   * A term.
   *
   * @param server the process of Redis that has received all its writes
   * @param evicted the {@link RedisEviction#count} when it began
   */
  record Term(String token, int generation, String server, boolean complete, String evicted) {}

  /**
   * Does not connect yet.
   *
   * @param key see {@link RedisKeys#term}
   */
  RedisTerms(RedisServer redis, String key) {
    this.redis = redis;
    this.key = key;
  }

  String key() {
    return key;
  }

  /** The current term; empty if the sink never had one, or Redis has lost it. */
  Optional<Term> read() {
    List<String> found =
        redis.call(open -> open.hmget(key, "token", "generation", "server", COMPLETE, "evicted"));
    return Optional.ofNullable(found.get(0))
        .map(
            token ->
                new Term(
                    token,
                    Integer.parseInt(found.get(1)),
                    found.get(2),
                    "1".equals(found.get(3)),
                    Objects.requireNonNullElse(found.get(4), RedisEviction.NONE)));
  }

  /**
   * Begins a term, unless another has begun since {@code expected} was read.
   *
   * @param complete whether nothing has to be rewritten or removed
   * @return the current term
   */
  Optional<Term> claim(Optional<Term> expected, int generation, boolean complete) {
    List<String> arguments =
        List.of(
            expected.map(Term::token).orElse(""),
            "token",
            "%016x".formatted(UUID.randomUUID().getLeastSignificantBits()),
            "generation",
            String.valueOf(generation),
            "server",
            RedisRestarts.runId(redis),
            "evicted",
            RedisEviction.count(redis),
            COMPLETE,
            complete ? "1" : "0");
    redis.call(open -> open.eval(CLAIM, List.of(key), arguments));
    return read();
  }

  /** Whether Redis has neither restarted nor evicted a key since a term began. */
  boolean isIntact(Term term) {
    return term.server().equals(RedisRestarts.runId(redis))
        && term.evicted().equals(RedisEviction.count(redis));
  }

  /** Raises a field of a term to a value; has no effect if the term has ended. */
  void raise(String token, String field, long value) {
    redis.call(open -> open.eval(RAISE, List.of(key), List.of(token, field, "" + value)));
  }

  /** Whether a term has all these fields; false if it has ended. */
  boolean has(String token, List<String> fields) {
    String[] names = Stream.concat(Stream.of("token"), fields.stream()).toArray(String[]::new);
    List<String> found = redis.call(open -> open.hmget(key, names));
    return token.equals(found.get(0)) && found.stream().allMatch(Objects::nonNull);
  }
}
