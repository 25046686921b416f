package io.byssus.spark;

import static org.apache.spark.sql.functions.lit;

import com.google.common.base.Throwables;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.iceberg.AppendFiles;
import org.apache.iceberg.SnapshotAncestryValidator;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.spark.Spark3Util;
import org.apache.iceberg.util.SnapshotUtil;
import org.apache.spark.sql.DataFrameWriterV2;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.analysis.NoSuchTableException;
import org.apache.spark.sql.catalyst.parser.ParseException;
import org.apache.spark.sql.types.StructType;

/** Reads and writes one Iceberg table through Spark, so that any catalog works. */
final class IcebergTable {
  private static final String ORIGIN = "byssus.source";

  private final SparkSession spark;
  private final String name;

  /** A committed state of the table, with the properties that its writer attached. */
  record Snapshot(long id, Instant committedAt, Map<String, String> summary) {}

  /**
   * The current snapshot and its ancestors, newest first. Snapshots that were rolled back are not
   * included, and the list ends at the first ancestor that has expired.
   */
  record History(List<Snapshot> snapshots) {
    Optional<Snapshot> current() {
      return snapshots.stream().findFirst();
    }

    Optional<Snapshot> oldest() {
      return snapshots.stream().reduce((newer, older) -> older);
    }

    Optional<Snapshot> latestWith(String property) {
      return snapshots.stream().filter(one -> one.summary().containsKey(property)).findFirst();
    }

    Optional<Snapshot> find(long id) {
      return snapshots.stream().filter(one -> one.id() == id).findFirst();
    }
  }

  IcebergTable(SparkSession spark, String name) {
    this.spark = spark;
    // A topic such as 2026 is not an SQL identifier.
    this.name =
        Arrays.stream(name.replace("`", "").split("\\."))
            .map(part -> "`" + part + "`")
            .collect(Collectors.joining("."));
  }

  /** Whether Iceberg has refused a commit, as it does after a conflicting one. */
  static boolean isConflict(Exception failure) {
    return Throwables.getCausalChain(failure).stream()
        .anyMatch(
            cause ->
                cause instanceof ValidationException || cause instanceof CommitFailedException);
  }

  boolean exists() {
    return spark.catalog().tableExists(name);
  }

  void createIfMissing(String columns, String partitioning) {
    spark.sql(
        "create table if not exists %s (%s) using iceberg".formatted(name, columns)
            + (partitioning.isEmpty() ? "" : " partitioned by (" + partitioning + ")"));
  }

  /**
   * Creates the table for a source's rows, and refuses an existing table that has other contents.
   */
  void claim(String origin, String columns, String partitioning) {
    createIfMissing(columns, partitioning);
    if (property(ORIGIN).isEmpty()
        && history().current().isEmpty()
        && read().schema().equals(StructType.fromDDL(columns))) {
      setProperty(ORIGIN, origin);
    }
    if (!property(ORIGIN).equals(Optional.of(origin))) {
      throw new IllegalArgumentException(
          "table %s holds %s, not %s; set option table to a name such as lake.{database}.{table}_rows"
              .formatted(name, property(ORIGIN).orElse("other data"), origin));
    }
  }

  /** Whether this transform is the table's only partition field, and that of all its files. */
  boolean isPartitionedOnlyBy(String transform) {
    Table table = load();
    var current = table.currentSnapshot();
    return Stream.of(Spark3Util.toTransforms(table.spec()))
            .map(each -> each.describe())
            .toList()
            .equals(List.of(transform))
        && (current == null
            || current.dataManifests(table.io()).stream()
                .filter(manifest -> manifest.hasAddedFiles() || manifest.hasExistingFiles())
                .allMatch(manifest -> manifest.partitionSpecId() == table.spec().specId()));
  }

  History history() {
    List<Snapshot> ancestors = new ArrayList<>();
    for (var each : SnapshotUtil.currentAncestors(load())) {
      ancestors.add(
          new Snapshot(
              each.snapshotId(), Instant.ofEpochMilli(each.timestampMillis()), each.summary()));
    }
    return new History(ancestors);
  }

  private Table load() {
    try {
      Table table = Spark3Util.loadIcebergTable(spark, name);
      // A session caches tables, and a stream writes its batches in another session.
      table.refresh();
      return table;
    } catch (NoSuchTableException e) {
      throw dropped(e);
    } catch (ParseException e) {
      throw new IllegalArgumentException("invalid table name " + name, e);
    }
  }

  Optional<String> property(String key) {
    return Optional.ofNullable(load().properties().get(key));
  }

  Map<String, String> properties() {
    return load().properties();
  }

  void setProperty(String key, String value) {
    setProperties(Map.of(key, value));
  }

  void setProperties(Map<String, String> values) {
    var update = load().updateProperties();
    values.forEach(update::set);
    update.commit();
  }

  /**
   * Expires the snapshots that were replaced before a time, and deletes their files. A longer
   * retention in the table's properties takes precedence.
   *
   * @param needed this snapshot and all later ones are kept
   */
  void expire(Instant wanted, Optional<Snapshot> needed) {
    Map<String, String> properties = load().properties();
    Instant before =
        Optional.ofNullable(properties.get(TableProperties.MAX_SNAPSHOT_AGE_MS))
            .map(age -> Instant.now().minusMillis(Long.parseLong(age)))
            .filter(wanted::isAfter)
            .orElse(wanted);
    List<Snapshot> snapshots = history().snapshots();
    // A reader may still use the snapshot that was current at that time.
    int kept =
        1 + (int) snapshots.stream().takeWhile(one -> one.committedAt().isAfter(before)).count();
    kept = Math.max(kept, 1 + needed.map(snapshots::indexOf).orElse(0));
    kept =
        Math.max(
            kept,
            Integer.parseInt(properties.getOrDefault(TableProperties.MIN_SNAPSHOTS_TO_KEEP, "1")));
    if (!properties.containsKey(TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED)) {
      setProperty(TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED, "true");
    }
    if (kept < snapshots.size() && !"false".equals(properties.get(TableProperties.GC_ENABLED))) {
      load().expireSnapshots().expireOlderThan(before.toEpochMilli()).retainLast(kept).commit();
    }
  }

  /** Commits a snapshot that has only these properties. */
  void mark(Map<String, String> summary) {
    var append = load().newAppend();
    summary.forEach(append::set);
    append.commit();
  }

  Dataset<Row> read() {
    return spark.table(name);
  }

  Dataset<Row> noRows() {
    return read().where(lit(false));
  }

  Dataset<Row> asOf(long snapshot) {
    return spark.read().option("versionAsOf", snapshot).table(name);
  }

  /** The rows appended after one snapshot and up to another, even if they were deleted since. */
  Dataset<Row> appendedBetween(long from, long until) {
    return from == until
        ? noRows()
        : spark
            .read()
            .option("start-snapshot-id", from)
            .option("end-snapshot-id", until)
            .table(name);
  }

  /** Commits a snapshot with these properties, even if there are no rows. */
  void append(Dataset<Row> rows, Map<String, String> summary) {
    try {
      writer(rows, summary).append();
    } catch (NoSuchTableException e) {
      throw dropped(e);
    }
  }

  /**
   * Commits an {@code append} snapshot, which incremental readers require, even if there are no
   * rows. Fails if another writer has set one of these properties since {@code base}, or if {@code
   * base} was rolled back. Other commits, such as compactions, do not conflict.
   */
  void append(LocalRows rows, Optional<Snapshot> base, Map<String, String> summary) {
    Table table = load();
    AppendFiles append = table.newAppend();
    rows.write(table).forEach(append::appendFile);
    summary.forEach(append::set);
    append.validateWith(new NoOtherWriter(name, base.map(Snapshot::id), summary.keySet())).commit();
  }

  private record NoOtherWriter(String table, Optional<Long> base, Set<String> properties)
      implements SnapshotAncestryValidator {
    @Override
    public boolean validate(Iterable<org.apache.iceberg.Snapshot> ancestors) {
      for (var snapshot : ancestors) {
        if (base.equals(Optional.of(snapshot.snapshotId()))) {
          return true;
        }
        if (!Collections.disjoint(snapshot.summary().keySet(), properties)) {
          return false;
        }
      }
      return base.isEmpty();
    }

    @Override
    public String errorMessage() {
      return table + " was rolled back or written by another job; run only one job for a table";
    }
  }

  /**
   * Replaces the partitions that the rows belong to. Commits nothing if there are no rows.
   *
   * @param base the write fails if one of the partitions has changed since this snapshot
   */
  void overwrite(Dataset<Row> rows, Optional<Snapshot> base, Map<String, String> summary) {
    DataFrameWriterV2<Row> writer = writer(rows, summary).option("isolation-level", "serializable");
    try {
      base.map(from -> writer.option("validate-from-snapshot-id", from.id()))
          .orElse(writer)
          .overwritePartitions();
    } catch (NoSuchTableException e) {
      throw dropped(e);
    }
  }

  /** Replaces the columns and rows atomically. */
  void replace(Dataset<Row> rows, Map<String, String> summary) {
    writer(rows, summary).using("iceberg").createOrReplace();
    spark.catalog().refreshTable(name);
  }

  void delete(String condition) {
    spark.sql("delete from " + name + " where " + condition);
  }

  private DataFrameWriterV2<Row> writer(Dataset<Row> rows, Map<String, String> summary) {
    // By default a task keeps a file and its buffers open for every partition. Without fan-out,
    // Spark sorts the rows, spilling to disk, and the task writes one file at a time.
    DataFrameWriterV2<Row> writer = rows.writeTo(name).option("fanout-enabled", false);
    for (Map.Entry<String, String> property : summary.entrySet()) {
      writer = writer.option("snapshot-property." + property.getKey(), property.getValue());
    }
    return writer;
  }

  private IllegalStateException dropped(NoSuchTableException e) {
    return new IllegalStateException("table " + name + " was dropped", e);
  }

  @Override
  public String toString() {
    return name;
  }
}
