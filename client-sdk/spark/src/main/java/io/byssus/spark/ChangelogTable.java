package io.byssus.spark;

import static org.apache.spark.sql.functions.col;

import com.google.common.base.Strings;
import io.byssus.client.changes.ChangeKind;
import io.byssus.client.changes.DatabaseChange;
import io.byssus.spark.IcebergTable.History;
import io.byssus.spark.IcebergTable.Snapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.StructType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Iceberg table of all changes of a source table, numbered without gaps. Each commit stores the
 * subscription's cursor, so a change is appended once. An instance serves one run.
 */
final class ChangelogTable {
  static final String SUFFIX = "_changes";

  private static final Logger log = LoggerFactory.getLogger(ChangelogTable.class);
  private static final String CURSOR = "byssus.cursor";
  private static final String SEQUENCE = "byssus.sequence";

  /** Snapshot property: no change after the cursor that the copy needs is older than this time. */
  private static final String READ_AT = "byssus.read-at";

  private static final String COLUMNS =
      "sequence bigint, op string, key array<string>, before string, after string, committed_at"
          + " timestamp, is_event boolean, generation int, partition int, offset bigint,"
          + " snapshot_begin bigint, loaded_at timestamp";

  private static final List<String> COLUMN_NAMES =
      List.of(StructType.fromDDL(COLUMNS).fieldNames());

  /** Kafka keeps the deletions of a table for seven days. */
  private static final Duration MAX_CURSOR_AGE = Duration.ofDays(6);

  private static final Duration IDLE_COMMIT_INTERVAL = Duration.ofHours(1);
  private static final int MAX_BUFFERED_BYTES = 32 << 20;
  private static final int ROW_OVERHEAD_BYTES = 300;

  private final IcebergTable table;
  private final List<Row> buffer = new ArrayList<>();
  private long bufferedBytes;
  private Optional<Snapshot> base;
  private long sequence;
  private Instant startedAt;
  private Instant readAt;

  ChangelogTable(SparkSession spark, String target, String origin) {
    this.table = new IcebergTable(spark, target + SUFFIX);
    table.claim(origin, COLUMNS, "days(loaded_at)");
  }

  /**
   * Returns the cursor at which to continue. If a change could be missing, returns none, and adds a
   * {@code reset}, which replaces all earlier changes.
   *
   * @param applied the last change that the table of current rows has
   */
  Optional<String> resume(long applied, Instant now) {
    History history = table.history();
    base = history.current();
    startedAt = now;
    Map<String, String> progress =
        history.latestWith(CURSOR).map(Snapshot::summary).orElseGet(this::copiedProgress);
    if (!progress.isEmpty()) {
      sequence = Long.parseLong(progress.get(SEQUENCE));
      readAt = Instant.parse(progress.get(READ_AT));
      if (readAt.plus(MAX_CURSOR_AGE).isAfter(now) && isCompleteAfter(applied)) {
        return Optional.of(progress.get(CURSOR));
      }
    }
    if (base.isPresent()) {
      log.warn(
          "Loading all rows again, because {} has no recent cursor, or lacks changes that are"
              + " needed",
          table);
      sequence = Math.max(sequence, lastStored());
    }
    sequence = Math.max(sequence, applied);
    reset();
    return Optional.empty();
  }

  /**
   * The copy outlasts a user's expiry of snapshots, but is outdated after a rollback or a crash.
   */
  private Map<String, String> copiedProgress() {
    Map<String, String> copy = table.properties();
    return copy.containsKey(CURSOR) && Long.parseLong(copy.get(SEQUENCE)) == lastStored()
        ? copy
        : Map.of();
  }

  private long lastStored() {
    return table.read().selectExpr("coalesce(max(sequence), 0)").first().getLong(0);
  }

  /** Adds a change that replaces all earlier ones. The caller then reads from the beginning. */
  void reset() {
    readAt = startedAt;
    buffer.add(
        RowFactory.create(
            ++sequence, "reset", null, null, null, readAt, false, null, null, null, null, readAt));
  }

  private boolean isCompleteAfter(long applied) {
    if (applied >= sequence) {
      return applied == sequence;
    }
    long from =
        after(applied)
            .where("op = 'reset'")
            .selectExpr("coalesce(max(sequence) - 1, " + applied + ")")
            .first()
            .getLong(0);
    return after(from).count() == sequence - from;
  }

  /** Buffers changes, and commits them with the cursor that follows them if the buffer is full. */
  void add(List<DatabaseChange> changes, String cursor) {
    for (DatabaseChange change : changes) {
      buffer.add(
          RowFactory.create(
              ++sequence,
              op(change),
              change.key().isEmpty() ? null : Arrays.asList(JsonFields.texts(change.key())),
              Strings.emptyToNull(change.before()),
              Strings.emptyToNull(change.after()),
              change.committed(),
              change.isEvent(),
              change.generation(),
              change.partition(),
              change.offset(),
              change.kind() == ChangeKind.SNAPSHOT_ENDED ? change.snapshotBegin() : null,
              startedAt));
      bufferedBytes +=
          ROW_OVERHEAD_BYTES
              + change.key().length()
              + change.before().length()
              + change.after().length();
    }
    if (bufferedBytes >= MAX_BUFFERED_BYTES) {
      commit(cursor);
    }
  }

  private static String op(DatabaseChange change) {
    return switch (change.kind()) {
      case WRITTEN -> "write";
      case DELETED -> "delete";
      case TRUNCATED -> "truncate";
      case SNAPSHOT_ENDED -> "snapshot_end";
      case UNKNOWN ->
          throw new IllegalStateException(
              "the cluster sent an unknown kind of change; upgrade the Byssus Spark jar");
    };
  }

  /** Commits the remaining changes, once the subscription has caught up. */
  void finish(String cursor) {
    if (!buffer.isEmpty() || readAt.plus(IDLE_COMMIT_INTERVAL).isBefore(startedAt)) {
      readAt = startedAt;
      commit(cursor);
    }
  }

  void commit(String cursor) {
    var progress =
        Map.of(CURSOR, cursor, SEQUENCE, Long.toString(sequence), READ_AT, readAt.toString());
    table.append(new LocalRows(COLUMN_NAMES, buffer), base, progress);
    base =
        table.history().snapshots().stream()
            .filter(one -> one.summary().entrySet().containsAll(progress.entrySet()))
            .findFirst();
    log.info("appended {} changes to {}", buffer.size(), table);
    table.setProperties(progress);
    buffer.clear();
    bufferedBytes = 0;
  }

  /** The number of the last change. */
  long last() {
    return sequence;
  }

  Dataset<Row> after(long number) {
    return table.read().where(col("sequence").between(number + 1, sequence));
  }

  void expire(Instant before) {
    table.expire(before, table.history().latestWith(CURSOR));
  }
}
