package io.byssus.sinks.redis;

import io.byssus.definitions.family.Ownership;
import io.byssus.engine.feed.TablePartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import redis.clients.jedis.params.ScanParams;
import redis.clients.jedis.resps.ScanResult;

/**
 * The keys that a sink in write mode keeps beside its rows. Each name ends with the tag of the
 * cluster, except for those of generations from before cluster format 4.
 */
final class RedisKeys {
  private static final String PREFIX = "byssus:";
  private static final int SCAN_COUNT = 1_000;
  private static final int MAX_ROW_SETS = 100_000;

  private RedisKeys() {}

  /**
   * The sorted set of the rows of one partition that were written in one term.
   *
   * @param source the generation to which the topic belongs
   * @param token of the term; empty if they were written without one
   */
  record RowSet(String key, int source, String table, String token) {}

  static RowSet rowSet(String sink, int source, String token, String tag, TablePartition from) {
    String table = from.table().toString();
    String key = PREFIX + String.join(":", sink, "" + source, table, "" + from.partition());
    String term = token.isEmpty() ? "" : ":t" + token;
    return new RowSet(key + term + suffix(tag), source, table, token);
  }

  /** The key of {@link RedisRestarts}. */
  static String server(String sink, int generation) {
    return PREFIX + sink + ":server:" + generation;
  }

  /** The key of {@link RedisTerms}. */
  static String term(String sink, String tag) {
    return PREFIX + sink + ":term" + suffix(tag);
  }

  private static String suffix(String tag) {
    return tag.isEmpty() ? "" : "@" + tag;
  }

  /** Returns a key that a sink of another cluster keeps on this server. */
  static Optional<String> ofAnotherCluster(RedisServer redis, Ownership ownership) {
    String own = suffix(ownership.tag());
    return scan(redis, PREFIX, key -> !key.endsWith(own), 1).stream().findFirst();
  }

  /** The sink's sets that this cluster owns. */
  static List<RowSet> rowSets(RedisServer redis, String sink, Ownership ownership) {
    String prefix = PREFIX + sink + ":";
    Pattern name =
        Pattern.compile(
            Pattern.quote(prefix)
                + "([0-9]{1,9}):(.+):[0-9]+(?::t([0-9a-f]{16}))?(?:@("
                + Ownership.TAG
                + "))?");
    List<RowSet> sets = new ArrayList<>();
    for (String key : scan(redis, prefix, any -> true, MAX_ROW_SETS)) {
      Matcher parts = name.matcher(key);
      if (parts.matches()) {
        int number = Integer.parseInt(parts.group(1));
        if (ownership.owns(number, Objects.requireNonNullElse(parts.group(4), ""))) {
          String token = Objects.requireNonNullElse(parts.group(3), "");
          sets.add(new RowSet(key, number, parts.group(2), token));
        }
      }
    }
    return sets;
  }

  private static List<String> scan(
      RedisServer redis, String prefix, Predicate<String> wanted, int limit) {
    ScanParams parameters = new ScanParams().match(prefix + "*").count(SCAN_COUNT);
    List<String> keys = new ArrayList<>();
    ScanResult<String> page = null;
    do {
      String cursor = page == null ? ScanParams.SCAN_POINTER_START : page.getCursor();
      page = redis.call(open -> open.scan(cursor, parameters));
      page.getResult().stream().filter(wanted).forEach(keys::add);
    } while (!page.isCompleteIteration() && keys.size() < limit);
    return keys;
  }
}
