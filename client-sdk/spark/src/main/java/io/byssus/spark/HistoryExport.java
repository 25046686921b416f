package io.byssus.spark;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.expr;
import static org.apache.spark.sql.functions.lit;

import io.byssus.spark.IcebergTable.History;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exports the events of a {@link HourlyIngest} table as JSON lines, which the setting {@code
 * history} of a signal or an aggregate reads. The export has every event that was ingested before
 * it began, including those of open hours, and may run while the table is loaded.
 */
public final class HistoryExport {
  private static final Logger log = LoggerFactory.getLogger(HistoryExport.class);

  /** Replayers compare these offsets with the start of the topic. */
  private static final String OFFSETS_FILE = "_byssus_offsets.json";

  /** Bounds what a replayer reads again after a crash, and lets replayers share a large hour. */
  private static final int MAX_EVENTS_PER_FILE = 1_000_000;

  /**
   * The value on one line, with the field from which expressions read the variable kafka. A value
   * that is not a JSON object becomes a dead letter, as it does in the topic. The headers are
   * empty, not absent, so that an expression can still look for an optional header.
   */
  private static final String LINE =
      """
      case when value rlike '(?s)^\\\\s*\\\\{.*\\\\}\\\\s*$' then concat(
          regexp_replace(value, '\\\\}\\\\s*$', ''),
          if(value rlike '^\\\\s*\\\\{\\\\s*\\\\}', '', ','),
          '"@kafka":',
          to_json(
            struct(key, unix_millis(written_at) as timestamp, topic, partition, offset,
              cast(map() as map<string, string>) as headers),
            map('ignoreNullFields', 'false')),
          '}')
        else value end
      """;

  private HistoryExport() {}

  /**
   * For {@code spark-submit}.
   *
   * @param arguments {@code table=NAME} and {@code to=FOLDER}
   */
  public static void main(String[] arguments) throws IOException {
    Map<String, String> options = JobOptions.parse(arguments);
    SparkSession spark = SparkSession.builder().appName("history export").getOrCreate();
    run(spark, options);
    spark.stop();
  }

  /**
   * Writes the export.
   *
   * @param options {@code table} is the hourly table, and {@code to} a folder that does not exist
   */
  public static void run(SparkSession spark, Map<String, String> options) throws IOException {
    var given = new JobOptions(options);
    String name = given.require("table");
    String to = given.require("to");
    given.refuseOthers();
    var hourly = new IcebergTable(spark, name);
    var raw = new IcebergTable(spark, name + EventTable.RAW_SUFFIX);
    var ids = new IcebergTable(spark, name + EventTable.IDS_SUFFIX);
    var unreadable = new IcebergTable(spark, name + EventTable.UNREADABLE_SUFFIX);
    for (IcebergTable table : List.of(hourly, raw, ids, unreadable)) {
      if (!table.exists()) {
        throw new IllegalArgumentException(
            "table " + table + " does not exist; set option table to a table of HourlyIngest");
      }
    }
    // An event reaches the raw table, then the hourly table, then the ids. In this order of
    // snapshots, an event that is listed but not in the hourly table was deleted by a user.
    Dataset<Row> rejected = snapshot(unreadable, unreadable.history());
    Dataset<Row> records = snapshot(raw, raw.history());
    Optional<Long> listedUpTo = new PublishedIds(ids).completeUpTo();
    Dataset<Row> listed = snapshot(ids, ids.history());
    History history = hourly.history();
    if (listedUpTo.isPresent() && history.find(listedUpTo.get()).isEmpty()) {
      throw new IllegalStateException(
          "table "
              + hourly
              + " lacks the snapshot of its last load, so it may have been rolled back; run"
              + " HourlyIngest first");
    }
    Dataset<Row> closed = snapshot(hourly, history);
    Dataset<Row> published = keys(listed).union(keys(closed));
    Dataset<Row> open =
        records.join(
            published,
            col("event_id").equalTo(col("known_id")).and(Hours.start().equalTo(col("known_hour"))),
            "left_anti");
    closed
        .unionByName(EventTable.once(open.withColumn("fresh", lit(1))), true)
        .where("value is not null")
        .select(expr(LINE).as("line"))
        .selectExpr("translate(line, '\\r\\n', '  ')")
        .write()
        .option("compression", "gzip")
        .option("maxRecordsPerFile", MAX_EVENTS_PER_FILE)
        .text(to);
    writeOffsets(spark, new Path(to, OFFSETS_FILE), List.of(records, rejected, closed));
    log.info("exported table {} to {}", hourly, to);
  }

  private static Dataset<Row> snapshot(IcebergTable table, History history) {
    return history.current().map(current -> table.asOf(current.id())).orElseGet(table::noRows);
  }

  private static Dataset<Row> keys(Dataset<Row> rows) {
    return rows.select(col("event_id").as("known_id"), Hours.start().as("known_hour"));
  }

  private static void writeOffsets(SparkSession spark, Path file, List<Dataset<Row>> tables)
      throws IOException {
    List<String> ends =
        tables.stream()
            .map(rows -> rows.select("topic", "partition", "offset"))
            .reduce(Dataset::union)
            .orElseThrow()
            .groupBy("topic", "partition")
            .agg(expr("max(offset) + 1").as("end"))
            .toJSON()
            .collectAsList();
    try (OutputStream out = file.getFileSystem(spark.sessionState().newHadoopConf()).create(file)) {
      out.write(("[" + String.join(",", ends) + "]\n").getBytes(UTF_8));
    }
  }
}
