package io.byssus.spark;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.expr;
import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.min;
import static org.apache.spark.sql.functions.not;
import static org.apache.spark.sql.functions.struct;

import io.byssus.spark.IcebergTable.History;
import io.byssus.spark.IcebergTable.Snapshot;
import io.byssus.spark.namespaces.NamespaceOptions;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The tables of a topic's events: raw records, closed hours, {@link PublishedIds}, and unreadable
 * records.
 *
 * <p>The progress of earlier runs is stored in snapshot properties, so it is committed together
 * with the rows that it describes. It only saves work: if its snapshots have expired, a run
 * compares the whole raw table with the published ids and reaches the same result.
 */
final class EventTable {
  private static final Logger log = LoggerFactory.getLogger(EventTable.class);

  /** Property of a snapshot of raw or unreadable records: the query and batch that wrote it. */
  private static final String BATCH = "byssus.batch";

  /** Property beside {@link #BATCH}: a checksum of the Kafka positions of the appended records. */
  private static final String POSITIONS = "byssus.positions";

  private static final String POSITION_HASH = "xxhash64(topic, partition, offset, written_at)";

  /** Property of an hourly snapshot: the raw snapshot up to which its closed hours are complete. */
  private static final String RAW_SNAPSHOT = "byssus.raw-snapshot";

  /** Property of an hourly snapshot: the hours that had events by then and were not over. */
  private static final String OPEN_HOURS = "byssus.open-hours";

  static final String RAW_SUFFIX = "_raw";
  static final String IDS_SUFFIX = "_published_ids";
  static final String UNREADABLE_SUFFIX = "_unreadable";

  private static final String HOURS = "hours(event_time)";

  private static final String COLUMNS =
      "event_id string, event_time timestamp, value string, key string, topic string,"
          + " partition int, offset bigint, written_at timestamp";

  private static final String UNREADABLE_COLUMNS =
      "reason string, value binary, key string, topic string, partition int, offset bigint,"
          + " written_at timestamp";

  private final SparkSession spark;
  private final IcebergTable hourly;
  private final IcebergTable raw;
  private final IcebergTable unreadable;
  private final PublishedIds published;

  /** Creates the tables that are missing. */
  EventTable(SparkSession spark, String name) {
    this.spark = spark;
    this.hourly = new IcebergTable(spark, name);
    this.raw = new IcebergTable(spark, name + RAW_SUFFIX);
    this.unreadable = new IcebergTable(spark, name + UNREADABLE_SUFFIX);
    unreadable.createIfMissing(UNREADABLE_COLUMNS, "days(written_at)");
    raw.createIfMissing(COLUMNS, HOURS);
    hourly.createIfMissing(COLUMNS, HOURS);
    this.published = new PublishedIds(new IcebergTable(spark, name + IDS_SUFFIX));
  }

  /** The names of the tables that accompany an hourly table. */
  static List<String> companions(String name) {
    return List.of(name + RAW_SUFFIX, name + IDS_SUFFIX, name + UNREADABLE_SUFFIX);
  }

  /**
   * Stores a batch, and logs a warning if some of its records have no usable time.
   *
   * @param records as {@link EventColumns} returns them; they are read several times
   */
  void append(Dataset<Row> records, long batch) {
    Row counts =
        records
            .selectExpr(
                "count(1)",
                "count(reason)",
                "min(reason)",
                "count_if(time_missing)",
                "bit_xor(" + POSITION_HASH + ") filter (where reason is not null)",
                "bit_xor(" + POSITION_HASH + ") filter (where reason is null)",
                "unix_millis(min(written_at))",
                "unix_millis(max(written_at))")
            .first();
    String query = spark.sparkContext().getLocalProperty("sql.streaming.queryId") + "/";
    long rejected = counts.getLong(1);
    if (rejected > 0) {
      appendOnce(
          unreadable,
          unreadable.history(),
          records
              .where("reason is not null")
              .selectExpr(
                  "reason",
                  "binary(value) as value",
                  "key",
                  "topic",
                  "partition",
                  "offset",
                  "written_at"),
          query + batch,
          counts.getLong(4));
      log.warn(
          "{} records are unreadable and were written to table {}; one of the reasons: {}",
          rejected,
          unreadable,
          counts.getString(2));
    }
    if (counts.getLong(3) > 0) {
      log.warn(
          "{} events for table {} have no event time, so their Kafka timestamp is used. Set option"
              + " time to the field that holds the event time, or set time=timestamp to always use"
              + " the Kafka timestamp",
          counts.getLong(3),
          hourly);
    }
    if (counts.getLong(0) > rejected) {
      Dataset<Row> events = records.where("reason is null").drop("reason", "time_missing");
      History history = raw.history();
      if (mayReadAgain(history, query)) {
        events = withoutRefiled(events, counts.getLong(6), counts.getLong(7));
      }
      appendOnce(raw, history, events, query + batch, counts.getLong(5));
    }
  }

  /** Whether a query with another checkpoint may have stored records that this one reads. */
  private static boolean mayReadAgain(History history, String query) {
    List<String> batches =
        history.snapshots().stream()
            .map(snapshot -> snapshot.summary().get(BATCH))
            .filter(Objects::nonNull)
            .toList();
    return batches.isEmpty()
        ? history.current().isPresent()
        : !batches.stream().allMatch(batch -> batch.startsWith(query));
  }

  /**
   * Drops the records that are stored with another id or time, which other options or an earlier
   * release gave them. Their events would appear twice.
   *
   * @param fromMs the earliest Kafka timestamp of the events
   * @param toMs the latest one
   */
  private Dataset<Row> withoutRefiled(Dataset<Row> events, long fromMs, long toMs) {
    // With the value, since a topic that is created again may have the same offsets and timestamps.
    Column record = expr("xxhash64(topic, partition, offset, written_at, value)");
    Column filing = expr("xxhash64(event_id, event_time)");
    spark.catalog().refreshTable(hourly.toString());
    Dataset<Row> stored =
        raw.read()
            .unionByName(hourly.read(), true)
            .where(
                col("written_at").between(Instant.ofEpochMilli(fromMs), Instant.ofEpochMilli(toMs)))
            .select(
                record.as("stored_record"),
                col("offset").as("stored_offset"),
                filing.as("stored_filing"));
    return events.join(
        stored,
        record
            .equalTo(col("stored_record"))
            .and(col("offset").equalTo(col("stored_offset")))
            .and(filing.notEqual(col("stored_filing"))),
        "left_anti");
  }

  /**
   * Skips a batch that the table has: Spark repeats a batch after a crash. The number alone does
   * not identify it, since a checkpoint that was set back gives the same number to other records.
   */
  private void appendOnce(
      IcebergTable table, History history, Dataset<Row> rows, String key, long checksum) {
    String positions = Long.toHexString(checksum);
    if (history.snapshots().stream()
        .map(Snapshot::summary)
        .filter(summary -> key.equals(summary.get(BATCH)))
        // Release 262c6f7 wrote no checksum.
        .anyMatch(summary -> positions.equals(summary.getOrDefault(POSITIONS, positions)))) {
      log.info("skipping batch {}, which is already in table {}", key, table);
      return;
    }
    table.append(rows, Map.of(BATCH, key, POSITIONS, positions));
    log.info("appended batch {} to {}", key, table);
  }

  /**
   * Writes the hours that are over and have new events.
   *
   * @param now hours that end later stay open
   */
  void closeHours(Instant now, Optional<NamespaceOptions> seen) {
    // Read first: a concurrent run's ids must not be mistaken for those of a rolled back snapshot.
    Optional<Long> listed = published.completeUpTo();
    // All that follows is based on this state, or another run's work could be overwritten.
    History history = hourly.history();
    History rawHistory = raw.history();
    Optional<Snapshot> lastRun = history.latestWith(RAW_SNAPSHOT);
    Optional<Progress> before =
        lastRun
            .map(Progress::of)
            .filter(progress -> rawHistory.find(progress.rawSnapshot()).isPresent());
    Optional<Snapshot> anchor = lastRun.or(history::oldest);
    if (!listed.equals(anchor.map(Snapshot::id))) {
      repairIds(anchor, before);
    }
    if (rawHistory.current().isEmpty()) {
      return;
    }
    long last = rawHistory.current().get().id();
    if (before.isEmpty() && anchor.isPresent()) {
      log.info(
          "the Iceberg snapshots of the last run on {} no longer exist; checking all hours for"
              + " missing events",
          hourly);
    }
    Dataset<Row> added =
        before
            .map(progress -> raw.appendedBetween(progress.rawSnapshot(), last))
            .orElseGet(() -> raw.asOf(last));
    NavigableSet<Instant> wereOpen = before.map(Progress::open).orElseGet(TreeSet::new);
    boolean unchanged = before.filter(progress -> progress.rawSnapshot() == last).isPresent();
    NavigableSet<Instant> touched = unchanged ? new TreeSet<>() : Hours.of(added);
    touched.addAll(wereOpen);
    NavigableSet<Instant> open = select(touched, hour -> hour.plus(Hours.HOUR).isAfter(now));
    NavigableSet<Instant> due = select(touched, hour -> !open.contains(hour));
    if (due.isEmpty() && open.equals(wereOpen)) {
      return;
    }
    // All of an hour that was open; of any other, only what was added.
    Dataset<Row> candidates =
        added
            .where(Hours.filter(select(due, hour -> !wereOpen.contains(hour))))
            .unionByName(raw.asOf(last).where(Hours.filter(select(due, wereOpen::contains))));
    Progress progress = new Progress(last, open);
    write(published.unlisted(candidates, due), history.current(), progress, seen);
    // The seen filter can leave nothing to commit, and another run may have committed since.
    hourly
        .history()
        .latestWith(RAW_SNAPSHOT)
        .filter(snapshot -> Progress.of(snapshot).equals(progress))
        .ifPresent(snapshot -> published.add(candidates, due, snapshot));
    log.info(
        "published {} completed hours to table {}; {} hours are not complete yet",
        due.size(),
        hourly,
        open.size());
  }

  /**
   * Expires old snapshots, except those that the next run needs. Call after {@link #closeHours}.
   */
  void expire(Instant before) {
    Optional<Snapshot> lastRun = hourly.history().latestWith(RAW_SNAPSHOT);
    hourly.expire(before, lastRun);
    raw.expire(before, lastRun.flatMap(run -> raw.history().find(Progress.of(run).rawSnapshot())));
    unreadable.expire(before, Optional.empty());
    published.expire(before);
  }

  /**
   * Makes the published ids match the hourly table. They differ after a crash between the two
   * commits, after a rollback, and for tables that have no list of ids yet.
   *
   * @param anchor the last run's snapshot or, if that has expired, the oldest remaining one
   */
  private void repairIds(Optional<Snapshot> anchor, Optional<Progress> progress) {
    published.removeAfter(anchor);
    if (anchor.isEmpty()) {
      return;
    }
    Dataset<Row> events = hourly.asOf(anchor.get().id());
    if (progress.isPresent()) {
      // Includes events that were deleted from the hourly table before that snapshot.
      Dataset<Row> records = raw.asOf(progress.get().rawSnapshot());
      events = events.unionByName(records.where(not(Hours.filter(progress.get().open()))), true);
    }
    published.add(events, Hours.of(events), anchor.get());
  }

  /** Adds these events to their hours, and commits the progress even if there are none. */
  private void write(
      Dataset<Row> events,
      Optional<Snapshot> base,
      Progress progress,
      Optional<NamespaceOptions> seen) {
    NavigableSet<Instant> hours = Hours.of(events);
    if (hours.isEmpty()) {
      hourly.mark(progress.summary());
    } else {
      Dataset<Row> present =
          base.map(snapshot -> hourly.asOf(snapshot.id()).where(Hours.filter(hours)))
              .orElseGet(hourly::noRows);
      Dataset<Row> rows =
          once(
              events
                  .withColumn("fresh", lit(1))
                  .unionByName(present.withColumn("fresh", lit(0)), true));
      if (seen.isPresent()) {
        rows = SeenEvents.filter(rows, seen.get());
      }
      Dataset<Row> layout = hourly.noRows();
      if (hourly.isPartitionedOnlyBy(HOURS)
          && layout.columns().length == rows.drop("fresh").columns().length) {
        hourly.overwrite(rows.drop("fresh"), base, progress.summary());
      } else {
        // An overwrite would drop the other hours of a larger partition, keep the files of an
        // earlier partitioning beside their copies, or clear the columns that a user has added.
        Dataset<Row> fresh = rows.where("fresh = 1").drop("fresh");
        hourly.append(layout.unionByName(fresh, true), progress.summary());
      }
    }
    log.info("wrote the events of {} hours to table {}", hours.size(), hourly);
  }

  /** Of the rows with one id in one hour, keeps the one in the table, or else the first written. */
  static Dataset<Row> once(Dataset<Row> rows) {
    Column order =
        struct("fresh", "written_at", "topic", "partition", "offset", "event_time", "value", "key");
    return rows.groupBy(col("event_id"), Hours.start().as("hour"))
        .agg(min(order).as("first"))
        .select("event_id", "first.*");
  }

  private static NavigableSet<Instant> select(
      NavigableSet<Instant> hours, Predicate<Instant> wanted) {
    return hours.stream().filter(wanted).collect(Collectors.toCollection(TreeSet::new));
  }

  /** The hourly table is complete up to a raw snapshot, except for the hours that were open. */
  private record Progress(long rawSnapshot, NavigableSet<Instant> open) {
    static Progress of(Snapshot snapshot) {
      return new Progress(
          Long.parseLong(snapshot.summary().get(RAW_SNAPSHOT)),
          Arrays.stream(snapshot.summary().getOrDefault(OPEN_HOURS, "").split(","))
              .filter(hour -> !hour.isEmpty())
              .map(Instant::parse)
              .collect(Collectors.toCollection(TreeSet::new)));
    }

    Map<String, String> summary() {
      return Map.of(
          RAW_SNAPSHOT,
          Long.toString(rawSnapshot),
          OPEN_HOURS,
          open.stream().map(Instant::toString).collect(Collectors.joining(",")));
    }
  }
}
