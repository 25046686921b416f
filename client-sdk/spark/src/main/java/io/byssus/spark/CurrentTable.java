package io.byssus.spark;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.expr;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.iceberg.spark.SparkSchemaUtil;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructField;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The Iceberg table of a source table's current rows, computed from its {@link ChangelogTable}.
 *
 * <p>Each row keeps its JSON, from which the typed columns are computed again if a type changes.
 * Every step can be repeated, so the progress is committed last.
 */
final class CurrentTable {
  private static final Logger log = LoggerFactory.getLogger(CurrentTable.class);
  private static final String APPLIED = "byssus.applied";
  private static final String GENERATION = "byssus.generation";
  private static final String LAYOUT = "byssus.columns";
  private static final String COLUMNS =
      "byssus_key array<string>, byssus_row string, byssus_position struct<generation: int,"
          + " partition: int, offset: bigint>, byssus_unreadable array<string>";
  private static final String IS_ROW = "op in ('write', 'delete')";

  /** A row or document that is an error value as a whole has no data. */
  private static final String WITHOUT_ERROR =
      """
      if(contains(after, '"byssus_error":')
        and (get_json_object(after, '$.byssus_error') in ('ROW_TOO_LARGE', 'DOCUMENT_FAILED')
          or get_json_object(after, '$.byssus_error.code') is not null), null, after)
      """;

  /** Whether the change {@code c} of a whole table removes the row {@code r}. */
  private static final String REMOVES =
      """
      c.sequence > r.sequence and (c.op = 'reset'
        or c.op = 'snapshot_end' and c.key is null and c.generation != r.generation
        or c.generation = r.generation and c.partition = r.partition and (c.op = 'truncate'
          or r.offset < c.snapshot_begin and (c.key is null or array_contains(c.key, r.key[0]))))
      """;

  private final SparkSession spark;
  private final IcebergTable table;

  CurrentTable(SparkSession spark, String name, String origin) {
    this.spark = spark;
    this.table = new IcebergTable(spark, name);
    table.claim(origin, COLUMNS, "");
  }

  /** The number of the last change that is known to be applied. */
  long applied() {
    return table
        .history()
        .latestWith(APPLIED)
        .map(last -> Long.parseLong(last.summary().get(APPLIED)))
        .orElse(0L);
  }

  /**
   * Applies the remaining changes in one commit.
   *
   * @param declared reads the types from the database; called only if they may have changed
   */
  void apply(
      ChangelogTable changes,
      Supplier<Map<String, String>> declared,
      Map<String, String> userTypes) {
    long applied = applied();
    String stored = table.property(LAYOUT).orElse("[]");
    var layout = new RowLayout(stored, userTypes);
    if (applied == changes.last()) {
      adapt(layout, applied);
      return;
    }
    Dataset<Row> pending = changes.after(applied).withColumn("after", expr(WITHOUT_ERROR));
    Row markers =
        pending
            .where("not " + IS_ROW)
            .selectExpr(
                "count(1)",
                "string(max_by(generation, sequence) filter (where op = 'snapshot_end'))")
            .first();
    boolean sweeps = markers.getLong(0) > 0;
    // Replaced rows must not affect the types, because old changes can be applied again.
    Map<String, FieldType> fields = fieldsOf(outcomes(pending, sweeps));
    if (sweeps || !layout.hasAll(fields.keySet())) {
      declared.get().forEach(layout::declare);
    }
    layout.infer(fields, () -> fieldsOf(table.read()));
    if (!layout.toJson().equals(stored)) {
      table.setProperty(LAYOUT, layout.toJson());
    }
    adapt(layout, applied);
    merge(layout.expand(outcomes(pending, sweeps)));
    log.info("merged the changes up to {} into {}", changes.last(), table);
    if (!markers.isNullAt(1)) {
      narrow(layout, applied, markers.getString(1));
    }
    table.mark(Map.of(APPLIED, Long.toString(changes.last())));
  }

  /** Undoes the effects on the columns of rows that a snapshot or a rebuild has replaced. */
  private void narrow(RowLayout layout, long applied, String generation) {
    Optional<String> previous = table.property(GENERATION);
    boolean rebuilt = !previous.orElse(generation).equals(generation);
    Dataset<Row> rows = table.read().select("byssus_key", "byssus_row", "byssus_position");
    if ((rebuilt || layout.hasNameClash()) && layout.narrow(fieldsOf(rows), rebuilt)) {
      log.warn("Rewriting {}, because a column has a narrower type or was renamed", table);
      table.replace(layout.expand(rows), Map.of(APPLIED, Long.toString(applied)));
      table.setProperty(LAYOUT, layout.toJson());
    }
    if (rebuilt || previous.isEmpty()) {
      table.setProperty(GENERATION, generation);
    }
  }

  private static Map<String, FieldType> fieldsOf(Dataset<Row> rows) {
    return JsonFields.fields(rows.select("byssus_row").where("byssus_row is not null"));
  }

  /** Adds the missing columns, or rewrites the table if a type has changed. */
  private void adapt(RowLayout layout, long applied) {
    Dataset<Row> rows = table.read();
    Map<String, String> present = new HashMap<>();
    Stream.of(rows.schema().fields())
        .forEach(field -> present.put(field.name(), field.dataType().catalogString()));
    Dataset<Row> wanted = layout.expand(rows.select("byssus_key", "byssus_row", "byssus_position"));
    List<String> missing = new ArrayList<>();
    String place = "first";
    for (StructField field : wanted.schema().fields()) {
      // Iceberg has no types such as smallint.
      DataType type = SparkSchemaUtil.convert(SparkSchemaUtil.convert(field.dataType()));
      if (!present.containsKey(field.name())) {
        missing.add("`%s` %s %s".formatted(field.name(), type.sql(), place));
      } else if (!present.get(field.name()).equals(type.catalogString())) {
        log.warn(
            "Rewriting {}, because column {} now has the type {}", table, field.name(), type.sql());
        table.replace(wanted, Map.of(APPLIED, Long.toString(applied)));
        return;
      }
      place = "after `" + field.name() + "`";
    }
    if (!missing.isEmpty()) {
      spark.sql("alter table " + table + " add columns (" + String.join(", ", missing) + ")");
    }
  }

  /** The final state of each affected key. A removed row has no position. */
  private Dataset<Row> outcomes(Dataset<Row> pending, boolean sweeps) {
    Dataset<Row> states =
        pending
            .where(IS_ROW)
            .select("key", "sequence", "op", "after", "generation", "partition", "offset");
    if (sweeps) {
      Dataset<Row> stored =
          table.read().selectExpr("byssus_key as key", "0L as sequence", "byssus_position.*");
      Dataset<Row> removed =
          states
              .unionByName(stored, true)
              .as("r")
              .join(pending.where("not " + IS_ROW).as("c"), expr(REMOVES), "left_semi")
              .selectExpr("key", "sequence", "'delete' as op");
      states = states.unionByName(removed, true);
    }
    return states
        .groupBy("key")
        .agg(
            expr(
                "max_by(struct(op, after, struct(generation, partition, offset) as position),"
                    + " struct(sequence, op = 'delete')) as last"))
        .selectExpr(
            "key as byssus_key",
            "last.after as byssus_row",
            "if(last.op = 'write', last.position, null) as byssus_position");
  }

  private void merge(Dataset<Row> rows) {
    Column exists = col("byssus_source.byssus_position").isNotNull();
    Map<String, Column> own = new HashMap<>();
    for (String column : rows.columns()) {
      own.put("`" + column + "`", col("byssus_source.`" + column + "`"));
    }
    // The union adds the columns that a user has added, which an update leaves unchanged.
    rows.unionByName(spark.createDataFrame(List.of(), table.read().schema()), true)
        .as("byssus_source")
        .mergeInto(
            table.toString(), col(table + ".byssus_key").equalTo(col("byssus_source.byssus_key")))
        .whenMatched(exists)
        .update(scala.collection.immutable.Map.from(CollectionConverters.asScala(own)))
        .whenMatched()
        .delete()
        .whenNotMatched(exists)
        .insertAll()
        .merge();
  }

  void expire(Instant before) {
    table.expire(before, table.history().latestWith(APPLIED));
  }
}
