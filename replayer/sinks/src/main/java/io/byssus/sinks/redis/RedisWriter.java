package io.byssus.sinks.redis;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.byssus.definitions.family.Ownership;
import io.byssus.engine.feed.RefusedRow;
import io.byssus.engine.feed.RowChange;
import io.byssus.engine.feed.RowChanges;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.engine.feed.Sweep;
import io.byssus.engine.feed.TablePartition;
import io.byssus.keys.KeyExpression;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.model.XxHash64;
import io.byssus.sinks.redis.RedisKeys.RowSet;
import io.byssus.tables.TableRecord;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Writes the rows of one term as hashes, by the rules of a mirror: the higher version wins, of
 * equal ones a deletion, and a deletion is remembered for longer than a sink can pause. Its calls
 * block, and throw {@link TermEndedException} once another term has begun.
 *
 * <p>A version begins with the number of the topic's generation, because offsets of different
 * topics cannot be compared. For each partition a sorted set holds the rows' names by version, so
 * that a sweep finds the old ones. One script changes both, so Redis Cluster is not supported.
 *
 * <p>The key expression may give several rows one name, and their versions are unrelated. A hash
 * therefore holds a digest of its row's table and primary key, and refuses other rows. It also
 * holds the tag of the cluster that wrote it, because another cluster's versions are unrelated too.
 *
 * @param source the generation to which the topics belong
 * @param token of the term; empty for a sink from before cluster format 4, which has none
 */
record RedisWriter(
    RedisServer redis,
    RedisTerms terms,
    KeyExpression name,
    String sink,
    int source,
    Supplier<Ownership> ownership,
    String token)
    implements SinkTarget {
  private static final String REMEMBER_MILLIS = String.valueOf(TimeUnit.DAYS.toMillis(7));

  /** Rows of one call: Redis does nothing else meanwhile. */
  private static final int ROWS = 500;

  /** Redis has refused a call because its term is not the current one. */
  static final class TermEndedException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    TermEndedException() {
      super("the sink was switched, or Redis has lost data; the write will be retried");
    }
  }

  RedisWriter inTerm(String other) {
    return new RedisWriter(redis, terms, name, sink, source, ownership, other);
  }

  @Override
  public CompletableFuture<List<RefusedRow>> write(TablePartition from, RowChanges changes) {
    // In order, so that a deletion frees a name before the next row takes it.
    List<RowChange> rows =
        changes.latest().stream().sorted(Comparator.comparingLong(RowChange::offset)).toList();
    List<RefusedRow> refused = new ArrayList<>();
    Lists.partition(rows, ROWS).forEach(some -> write(from, some, refused));
    return CompletableFuture.completedFuture(refused);
  }

  private void write(TablePartition from, List<RowChange> rows, List<RefusedRow> refused) {
    List<RowChange> sent = new ArrayList<>();
    List<String> keys = new ArrayList<>();
    List<String> arguments = new ArrayList<>(List.of(swept(from)));
    for (RowChange row : rows) {
      try {
        keys.add(name.name(from.table(), row.columns()));
      } catch (IllegalArgumentException e) {
        refused.add(new RefusedRow(row, e.getMessage()));
        continue;
      }
      sent.add(row);
      arguments.add(version(row.version()));
      arguments.add(row.json().map(ByteString::toStringUtf8).orElse(""));
      arguments.add(owner(from.table(), row.key()));
      if (row.state() instanceof TableRecord.TooLarge large) {
        refused.add(
            new RefusedRow(
                row,
                "the row has " + large.bytes() + " bytes as JSON, which is too large to capture"));
      }
    }
    for (Object result : run(RedisScripts.WRITE, rowSet(from), keys, arguments)) {
      int position = ((Long) result).intValue();
      String why =
          position > 0
              ? "holds a value that this sink did not write; delete that key"
              : "belongs to another row; change the sink's 'key' expression so that each row has a"
                  + " different Redis key";
      int row = Math.abs(position) - 1;
      refused.add(
          new RefusedRow(
              sent.get(row), "the Redis key '" + keys.get(row) + "' " + why, position > 0));
    }
  }

  /**
   * Deletes a row unless it has a newer version than this one, which is empty if its hash had none.
   */
  void delete(TablePartition from, RowKey row, String key, String version) {
    run(
        RedisScripts.WRITE,
        rowSet(from),
        List.of(key),
        List.of("", version.isEmpty() ? version(1) : version, "", owner(from.table(), row)));
  }

  static String owner(TableName table, RowKey row) {
    String identity = String.join("\0", table.toString(), row.partitionKey(), row.sortKey());
    return Long.toHexString(XxHash64.hash(identity.getBytes(StandardCharsets.UTF_8), 0));
  }

  /** Rows of single partition keys stay: their names do not show which they are. */
  @Override
  public CompletableFuture<Void> sweep(TablePartition from, Sweep sweep) {
    if (sweep.partitionKeys().isEmpty()) {
      // First, because a rewrite may still be about to write the rows that are swept.
      terms.raise(token, swept(from), sweep.until());
      RowSet set = rowSet(from);
      List<String> old;
      do {
        old = members(set, sweep.until());
        List<String> arguments = new ArrayList<>(List.of(swept(from)));
        old.forEach(row -> arguments.addAll(List.of(version(sweep.until()), "", "")));
        run(RedisScripts.WRITE, set, old, arguments);
      } while (!old.isEmpty());
    }
    return CompletableFuture.completedFuture(null);
  }

  /** Deletes the rows of an earlier writer that were not written since, and their set. */
  void remove(RowSet set) {
    List<String> old;
    do {
      old = members(set, Long.MAX_VALUE);
      run(RedisScripts.REMOVE, set, old, List.of(set.token(), versionPrefix(set.source())));
    } while (!old.isEmpty());
  }

  @SuppressWarnings("deprecation") // Users' ACLs allow this command, but not its successor.
  private List<String> members(RowSet set, long maxVersion) {
    return redis.call(open -> open.zrangeByScore(set.key(), 0, (double) maxVersion, 0, ROWS));
  }

  private static String swept(TablePartition from) {
    return "swept:" + from.table() + ":" + from.partition();
  }

  private String version(long version) {
    return versionPrefix(source) + String.format(Locale.ROOT, "%019d", version);
  }

  private static String versionPrefix(int source) {
    return String.format(Locale.ROOT, "%010d.", source);
  }

  private RowSet rowSet(TablePartition from) {
    Ownership now = ownership.get();
    return RedisKeys.rowSet(
        sink, source, token, token.isEmpty() ? now.tag(source) : now.tag(), from);
  }

  /** Also runs without rows, so that a sweep of an ended term's set is not acknowledged. */
  private List<?> run(String script, RowSet set, List<String> rows, List<String> further) {
    Ownership now = ownership.get();
    // The empty tag stands for the rows of earlier releases.
    String untagged = now.lineage().mayAdopt() ? "|" : "";
    String owned =
        now.ownedTags().stream()
            .map(tag -> tag + "|")
            .collect(Collectors.joining("", "|", untagged));
    List<String> keys = new ArrayList<>(List.of(terms.key(), set.key()));
    keys.addAll(rows);
    List<String> arguments =
        new ArrayList<>(List.of(token, sink, REMEMBER_MILLIS, now.tag(), owned));
    arguments.addAll(further);
    if (redis.call(open -> open.eval(script, keys, arguments)) instanceof List<?> result) {
      return result;
    }
    throw new TermEndedException();
  }

  /** The connection belongs to {@link RedisRows}. */
  @Override
  public void close() {}
}
