package io.byssus.changes.source;

import com.google.common.collect.Maps;
import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.database.LogEnd;
import io.byssus.keys.TableName;
import io.byssus.tables.Cut;
import io.byssus.tables.StaleColumns;
import io.byssus.tables.origin.DatabaseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.connect.source.SourceRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the last commit of each poll, and returns its {@link Cut} in the next poll, when Kafka has
 * assigned the offsets. Each offset directly follows a record, so a topic without new records has
 * the same offsets in every cut. See decision 0079. Not thread-safe.
 */
final class CutPlanner {
  private static final Logger log = LoggerFactory.getLogger(CutPlanner.class);

  /** A request that was not repeated for this time has no reader. */
  private static final long EXPIRY_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final ChangeStream stream;
  private final TableTopics topics;
  private final Function<TableName, StaleColumns> stale;
  private final Predicate<TableName> uncapturable;
  private final LongSupplier nanos;
  private final Set<String> requested = new HashSet<>();
  private final Map<String, Tracked> tracked = new HashMap<>();

  /** By topic, the offsets after its last records. Finding them is slow, so they never expire. */
  private final Map<String, List<Long>> ends = new HashMap<>();

  /** The tables that had a notice after the last commit. */
  private final Set<TableName> noticed = new HashSet<>();

  /** A stream can resume within a transaction, or repeat one, so no cut precedes this end. */
  private Optional<LogEnd> start = Optional.empty();

  private boolean started;
  private long missingTables;
  private boolean inTransaction;

  /** How many records of this poll precede its last commit; negative if it has none. */
  private int boundary = -1;

  private boolean planned;

  /** Whether no tracked table had unreported DDL after the last record of the stream. */
  private boolean checked;

  private Cut last;

  private static final class Tracked {
    final TableName table;
    final List<Long> ends;

    /** How many records of each partition follow the planned cut. */
    final int[] later;

    /**
     * The offsets of the planned cut in the partitions whose records of this poll all follow it.
     */
    final Map<Integer, Long> unchanged = new HashMap<>();

    long requestedAt;
    StaleColumns stale = StaleColumns.ALL;

    Tracked(TableName table, List<Long> ends) {
      this.table = table;
      this.ends = ends;
      later = new int[ends.size()];
    }

    List<Long> offsets() {
      return IntStream.range(0, later.length)
          .mapToObj(p -> unchanged.getOrDefault(p, ends.get(p) - later[p]))
          .toList();
    }
  }

  /**
   * Creates the planner of one stream.
   *
   * @param stale returns what a topic lacks until a snapshot has ended
   * @param uncapturable whether no row of a table can be read
   */
  CutPlanner(
      ChangeStream stream,
      TableTopics topics,
      Function<TableName, StaleColumns> stale,
      Predicate<TableName> uncapturable,
      LongSupplier nanos) {
    this.stream = stream;
    this.topics = topics;
    this.stale = table -> uncapturable.test(table) ? StaleColumns.ALL : stale.apply(table);
    this.uncapturable = uncapturable;
    this.nanos = nanos;
  }

  /** Includes a topic in later cuts, and has the next cut written even if it is unchanged. */
  void request(String topic) {
    requested.add(topic);
  }

  /**
   * Begins a poll, and returns the cut to write. All earlier records must have been {@link
   * #written}.
   */
  Optional<Cut> begin() {
    Optional<Cut> cut =
        planned ? Optional.of(cut()).filter(next -> !next.equals(last)) : Optional.empty();
    last = cut.orElse(last);
    planned = false;
    boundary = -1;
    long now = nanos.getAsLong();
    if (!requested.isEmpty()) {
      accept(now);
    }
    tracked.values().removeIf(one -> now - one.requestedAt > EXPIRY_NANOS);
    tracked.values().forEach(one -> one.stale = stale.apply(one.table));
    return cut;
  }

  private Cut cut() {
    Map<String, Tracked> listed = Maps.filterValues(tracked, one -> !one.stale.all());
    Map<String, Tracked> explained =
        Maps.filterValues(tracked, one -> !one.stale.all() || uncapturable.test(one.table));
    return new Cut(
        Maps.transformValues(listed, Tracked::offsets),
        Maps.filterValues(
            Maps.transformValues(explained, one -> one.stale),
            columns -> !columns.equals(StaleColumns.NONE)));
  }

  private void accept(long now) {
    for (String topic : requested) {
      if (!tracked.containsKey(topic)) {
        topics.table(topic).ifPresent(table -> tracked.put(topic, new Tracked(table, ends(topic))));
      }
      Optional.ofNullable(tracked.get(topic)).ifPresent(one -> one.requestedAt = now);
    }
    requested.clear();
    last = null;
    checked = false;
    try {
      start = start.isPresent() || stream.isAway() ? start : stream.end();
    } catch (DatabaseException e) {
      log.warn("Failed to query the end of the database's log, and will retry: {}", e.getMessage());
    }
  }

  private List<Long> ends(String topic) {
    return ends.computeIfAbsent(topic, any -> new ArrayList<>(topics.recordEnds(topic)));
  }

  /** Records a change of a row. */
  void changed() {
    inTransaction = true;
  }

  /** Records a notice about a table. */
  void noticed(TableName table) {
    inTransaction = true;
    noticed.add(table);
  }

  /** Records a commit that follows this many records of the poll. */
  void committed(int records) {
    inTransaction = false;
    noticed.clear();
    boundary = started ? records : -1;
  }

  /**
   * Ends a poll.
   *
   * @param taken how many records it has taken from the stream
   * @param missing see {@link TableCopies#missingTables}
   */
  void end(int taken, long missing, List<SourceRecord> records) {
    if (missing != missingTables) {
      // That table's topic is wrong until the stream reaches the DDL.
      missingTables = missing;
      start = Optional.empty();
      started = false;
    }
    started = started || start.filter(end -> end.isReached().test(taken)).isPresent();
    checked &= taken == 0;
    int included = inTransaction ? boundary : records.size();
    planned = started && included >= 0 && !tracked.isEmpty() && !stream.isAway();
    if (!planned) {
      return;
    }
    Set<TableName> redefined = checked ? Set.of() : unreportedDdl();
    checked = redefined.isEmpty();
    for (Tracked one : tracked.values()) {
      // The end of a snapshot, or a notice that ends the skipping, can follow the commit.
      StaleColumns earlier = inTransaction ? one.stale : StaleColumns.NONE;
      one.stale =
          noticed.contains(one.table)
                  || redefined.contains(one.table)
                  || stream.isSkipping(one.table)
              ? StaleColumns.ALL
              : earlier.then(stale.apply(one.table)).and(stream.ahead(one.table));
      Arrays.fill(one.later, 0);
      one.unchanged.clear();
    }
    countLater(records, included);
  }

  private void countLater(List<SourceRecord> records, int included) {
    for (SourceRecord record : records.subList(included, records.size())) {
      Tracked one = tracked.get(record.topic());
      if (one != null) {
        one.later[record.kafkaPartition()]++;
        one.unchanged.put(record.kafkaPartition(), one.ends.get(record.kafkaPartition()));
      }
    }
    for (SourceRecord record : records.subList(0, included)) {
      Tracked one = tracked.get(record.topic());
      if (one != null) {
        one.unchanged.remove(record.kafkaPartition());
      }
    }
  }

  private Set<TableName> unreportedDdl() {
    Set<TableName> tables =
        tracked.values().stream().map(one -> one.table).collect(Collectors.toSet());
    try {
      return stream.unreportedDdl(tables);
    } catch (DatabaseException e) {
      log.warn("Failed to query the database's catalog, and will retry: {}", e.getMessage());
      return tables;
    }
  }

  /** Records the offset of a committed record. Those of one poll and partition are consecutive. */
  void written(SourceRecord record, long offset) {
    List<Long> known = ends.get(record.topic());
    if (known != null) {
      int partition = record.kafkaPartition();
      known.set(partition, Math.max(known.get(partition), offset + 1));
    }
  }
}
