package io.byssus.sinks;

import io.byssus.clustermap.Threads;
import io.byssus.definitions.family.Ownership;
import io.byssus.model.XxHash64;
import io.byssus.sinks.RedisKeys.RowSet;
import io.byssus.tables.KeyExpression;
import io.byssus.tables.TableName;
import io.byssus.tables.TableRecord;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Rows as hashes in Redis, by the rules of a mirror: the higher version wins, of equal ones a
 * deletion, and a deletion is remembered for longer than a sink can pause.
 *
 * <p>A version begins with the generation of the change source: offsets of different topics cannot
 * be compared, and the topic that was made later was read from the database later. For each
 * partition a sorted set holds the rows' names by version, so that a sweep finds the old ones. One
 * script changes both, so a cluster of Redis is not supported.
 *
 * <p>The key expression may give several rows one name, and their versions are unrelated. A hash
 * therefore holds a digest of its row's table and primary key, and refuses other rows. It also
 * holds the tag of the cluster that wrote it, because another cluster's versions are unrelated too.
 */
final class RedisRows implements SinkTarget {
  private static final String REMEMBER_MILLIS = String.valueOf(TimeUnit.DAYS.toMillis(7));

  private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Rows of one call: Redis does nothing else meanwhile. */
  private static final int ROWS = 500;

  /**
   * KEYS: the sorted set, then the rows. ARGV: how long to remember, this cluster's tag, the tags
   * that it may overwrite between bars, then version, row and owner each. Fails without a change if
   * another cluster wrote one of the rows; a sweep skips such a row. Returns the positions, from 1,
   * of the rows that it leaves unwritten: positive if the name holds a value of another writer,
   * negative if it belongs to another row.
   */
  private static final String SCRIPT =
      """
      local function foreign(found)
        return found[1] and #found[1] == 30
          and not string.find(ARGV[3], '|' .. (found[3] or '') .. '|', 1, true)
      end
      for i = 2, #KEYS do
        if ARGV[3 * i] ~= ''
            and foreign(redis.pcall('HMGET', KEYS[i], 'version', 'owner', 'cluster')) then
          return redis.error_reply('ERR the key ' .. KEYS[i] .. ' belongs to another cluster;'
            .. ' change the key expression of the sink, or delete the keys of that cluster if it'
            .. ' no longer exists')
        end
      end
      local refused = {}
      for i = 2, #KEYS do
        local version = ARGV[3 * i - 2]
        local row = ARGV[3 * i - 1]
        local owner = ARGV[3 * i]
        local offset = string.sub(version, -19)
        local found = redis.pcall('HMGET', KEYS[i], 'version', 'owner', 'cluster')
        local held = found[1]
        if owner == '' then
          owner = found[2] or ''
        end
        if found.err and not string.find(found.err, 'WRONGTYPE') then
          return found
        elseif found.err or foreign(found)
            or (held and (#held ~= 30 or string.sub(held, 11, 11) ~= '.')) then
          redis.call('ZREM', KEYS[1], KEYS[i])
          refused[#refused + 1] = i - 1
        elseif held and found[2] and found[2] ~= '' and found[2] ~= owner
            and string.sub(held, 1, 10) == string.sub(version, 1, 10)
            and (row == '' or held >= version or redis.call('HEXISTS', KEYS[i], 'row') == 1) then
          if row ~= '' then
            refused[#refused + 1] = 1 - i
          end
        elseif not held or held < version or (held == version and row == '') then
          if row == '' then
            redis.call('DEL', KEYS[i])
            redis.call('HSET', KEYS[i], 'version', version, 'owner', owner, 'cluster', ARGV[2])
            redis.call('PEXPIRE', KEYS[i], ARGV[1])
            redis.call('ZREM', KEYS[1], KEYS[i])
          else
            redis.call('HSET', KEYS[i], 'version', version, 'owner', owner, 'row', row,
              'cluster', ARGV[2])
            redis.call('PERSIST', KEYS[i])
            redis.call('ZADD', KEYS[1], offset, KEYS[i])
          end
        elseif row == '' then
          local listed = redis.call('ZSCORE', KEYS[1], KEYS[i])
          if listed and tonumber(listed) <= tonumber(offset) then
            redis.call('ZREM', KEYS[1], KEYS[i])
          end
        end
      end
      return refused
      """;

  private final RedisServer redis;
  private final KeyExpression name;
  private final String sink;
  private final int source;
  private final String sourceTag;
  private final Supplier<Ownership> ownership;
  private final RedisRestarts restarts;
  private final ScheduledExecutorService threads = Threads.scheduler("sink-redis", THREADS);
  private CompletableFuture<Void> check = CompletableFuture.completedFuture(null);
  private long nextCheck = System.nanoTime();
  private volatile String problem = "";

  /** The sets of frozen generations that are yet to be swept; null until they are listed. */
  private List<RowSet> abandoned;

  /**
   * @param sink the sink's name
   * @param source the generation of the change source
   */
  RedisRows(
      RedisServer redis,
      KeyExpression name,
      String sink,
      int source,
      Supplier<Ownership> ownership,
      RedisRestarts restarts) {
    this.redis = redis;
    this.name = name;
    this.sink = sink;
    this.source = source;
    this.ownership = ownership;
    this.restarts = restarts;
    Ownership now = ownership.get();
    sourceTag = now.tag(source);
    // Listing them scans all keys, so it is only done while a generation is frozen.
    if (now.generations().values().stream().noneMatch(Ownership.Entry::frozen)) {
      abandoned = new ArrayList<>();
    }
  }

  @Override
  public CompletableFuture<List<RefusedRow>> write(TablePartition from, RowChanges changes) {
    return CompletableFuture.supplyAsync(
        () -> {
          restarts.register();
          // In order, so that a deletion frees a name before the next row takes it.
          List<RowChange> rows =
              changes.latest().stream().sorted(Comparator.comparing(RowChange::offset)).toList();
          List<RefusedRow> refused = new ArrayList<>();
          for (int begin = 0; begin < rows.size(); begin += ROWS) {
            write(from, rows.subList(begin, Math.min(rows.size(), begin + ROWS)), refused);
          }
          return refused;
        },
        threads);
  }

  private void write(TablePartition from, List<RowChange> rows, List<RefusedRow> refused) {
    Call call = new Call(rowSet(from));
    List<RowChange> sent = new ArrayList<>();
    for (RowChange row : rows) {
      String key;
      try {
        key = name.name(from.table(), row.columns());
      } catch (IllegalArgumentException e) {
        refused.add(new RefusedRow(row, e.getMessage()));
        continue;
      }
      sent.add(row);
      call.add(
          key,
          owner(from, row),
          row.version(),
          row.state() instanceof TableRecord.Written written ? written.row().toStringUtf8() : "");
      if (row.state() instanceof TableRecord.TooLarge large) {
        refused.add(
            new RefusedRow(
                row,
                "the row has " + large.bytes() + " bytes as JSON, which is too large to capture"));
      }
    }
    for (Object result : call.run()) {
      int position = ((Long) result).intValue();
      String why =
          position > 0
              ? "holds a value that this sink did not write; delete it, then replay the dead"
                  + " letters"
              : "belongs to another row; change the sink's 'key' expression so that each row has a"
                  + " different Redis key";
      int row = Math.abs(position);
      refused.add(
          new RefusedRow(sent.get(row - 1), "the Redis key '" + call.keys.get(row) + "' " + why));
    }
  }

  private static String owner(TablePartition from, RowChange row) {
    String identity =
        String.join("\0", from.table().toString(), row.key().partitionKey(), row.key().sortKey());
    return Long.toHexString(XxHash64.hash(identity.getBytes(StandardCharsets.UTF_8), 0));
  }

  /** Rows of single partition keys stay: their names do not show which they are. */
  @Override
  public CompletableFuture<Void> sweep(TablePartition from, Sweep sweep) {
    return sweep.partitionKeys().isEmpty()
        ? CompletableFuture.runAsync(() -> sweep(rowSet(from), sweep.until()), threads)
        : CompletableFuture.completedFuture(null);
  }

  private void sweep(RowSet from, long until) {
    List<String> old;
    do {
      old = redis.call(open -> open.zrangeByScore(from.key(), 0, (double) until, 0, ROWS));
      Call call = new Call(from);
      old.forEach(row -> call.add(row, "", until, ""));
      call.run();
    } while (!old.isEmpty());
  }

  @Override
  public synchronized String serve(Set<TableName> tables) {
    if (check.isDone() && System.nanoTime() - nextCheck >= 0) {
      nextCheck = System.nanoTime() + CHECK_NANOS;
      check = CompletableFuture.runAsync(() -> check(Set.copyOf(tables)), threads);
    }
    return problem;
  }

  private void check(Set<TableName> complete) {
    try {
      restarts.check();
      sweepAbandoned(complete);
      problem = "";
    } catch (RuntimeException e) {
      problem = String.valueOf(e.getMessage());
    }
  }

  /** Deletes the rows that a frozen generation wrote, and that the rebuild has not replaced. */
  private void sweepAbandoned(Set<TableName> complete) {
    if (abandoned == null) {
      abandoned = RedisKeys.abandoned(redis, sink, source, ownership.get());
    }
    for (RowSet set : List.copyOf(abandoned)) {
      if (complete.stream().anyMatch(table -> table.toString().equals(set.table()))) {
        sweep(set, Long.MAX_VALUE);
        abandoned.remove(set);
      }
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
    redis.close();
  }

  private RowSet rowSet(TablePartition from) {
    return RedisKeys.rowSet(sink, source, sourceTag, from.table(), from.partition());
  }

  /** One run of the script. */
  private final class Call {
    private final List<String> keys = new ArrayList<>();
    private final List<String> arguments = new ArrayList<>();

    private final RowSet set;

    Call(RowSet set) {
      this.set = set;
      Ownership now = ownership.get();
      keys.add(set.key());
      arguments.add(REMEMBER_MILLIS);
      arguments.add(now.tag());
      // The empty tag stands for the rows of earlier releases.
      String untagged = now.lineage().mayAdopt() ? "|" : "";
      arguments.add(
          now.ownedTags().stream()
              .map(tag -> tag + "|")
              .collect(Collectors.joining("", "|", untagged)));
    }

    /** An empty row is a deletion; an empty owner stands for whichever row has the name. */
    void add(String name, String owner, long version, String row) {
      keys.add(name);
      arguments.add(String.format(Locale.ROOT, "%010d.%019d", set.source(), version));
      arguments.add(row);
      arguments.add(owner);
    }

    /** Returns what {@link #SCRIPT} returns. */
    List<?> run() {
      return keys.size() == 1
          ? List.of()
          : (List<?>) redis.call(open -> open.eval(SCRIPT, keys, arguments));
    }
  }
}
