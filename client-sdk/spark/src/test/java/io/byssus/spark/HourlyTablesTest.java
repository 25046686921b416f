package io.byssus.spark;

import static io.byssus.spark.HourlyIngestTest.NOON;
import static io.byssus.spark.HourlyIngestTest.event;
import static io.byssus.spark.HourlyIngestTest.hours;
import static io.byssus.spark.HourlyIngestTest.options;
import static io.byssus.spark.HourlyIngestTest.run;
import static io.byssus.spark.HourlyIngestTest.send;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.iceberg.expressions.Expressions.day;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.FakeSchemaRegistry;
import java.io.File;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Map;
import org.apache.hadoop.fs.FileUtil;
import org.apache.iceberg.Table;
import org.apache.iceberg.spark.Spark3Util;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Large first loads, open transactions, and what users do to the tables between runs. */
@Tag("slow")
class HourlyTablesTest {
  private static Row sql(String statement) {
    return Stage.session().sql(statement).collectAsList().stream().findFirst().orElse(null);
  }

  /** Every other hour of 60 days: as many partitions as 30 days have, and no two adjacent. */
  @Test
  void aFirstLoadOf720ScatteredHoursFitsInOneGigabyte() throws Exception {
    assertTrue(Runtime.getRuntime().maxMemory() <= 1L << 30);
    Stage.topic("month.clicks", 2, Map.of());
    String event = "{\"id\":\"e%d\",\"time\":%d,\"page\":\"" + "x".repeat(200) + "\"}";
    send(
        "month.clicks",
        0,
        720 * 500,
        number -> event.formatted(number, NOON.toEpochMilli() + number % 720 * 7_200_000L));
    run(options("month"), Instant.now());
    assertEquals(
        "[720,360000]",
        sql("select count(*), sum(record_count) from lake.month.clicks.partitions").toString());
  }

  @Test
  void deletedRowsStayDeletedUntilTheTableIsDropped() throws Exception {
    Stage.topic("gone.clicks", 1, Map.of());
    Map<String, String> options = options("gone");
    send("gone.clicks", 895, 905, HourlyIngestTest::event);
    try (Trap trap = Trap.set(Step.PUBLISH, IllegalStateException::new)) {
      assertThrows(IllegalStateException.class, () -> run(options, Instant.now()));
      assertTrue(trap.wasSprung());
    }
    // A whole hour and a single row, while their ids are not listed yet.
    sql("delete from lake.gone.clicks where event_id >= 'e899'");
    run(options, Instant.now());
    sql("delete from lake.gone.clicks_raw where event_id >= 'e899'");
    for (String suffix : new String[] {"", "_raw", "_published_ids"}) {
      Stage.expireSnapshots("lake.gone.clicks" + suffix);
    }
    options.put("checkpoint", Stage.folder("gone-again"));
    send("gone.clicks", 894, 895, HourlyIngestTest::event);
    run(options, Instant.now());
    assertEquals("12=5", hours("lake.gone.clicks"));

    sql("drop table lake.gone.clicks");
    run(options, Instant.now());
    assertEquals("12=6 13=5", hours("lake.gone.clicks"));
  }

  @Test
  void unreadableRecordsAreKeptByteForByteAndLoadedOnceTheOptionsAreRight() throws Exception {
    Stage.topic("framed.clicks", 1, Map.of());
    Map<String, String> options = options("framed");
    try (FakeSchemaRegistry registry = new FakeSchemaRegistry()) {
      int schema =
          registry.register(
              "AVRO",
              """
              {"type": "record", "name": "Click", "fields": [{"name": "time", "type": "long"}]}
              """);
      // 1735725600000, which is 10:00 UTC.
      byte[] value = FakeSchemaRegistry.frame(schema, HexFormat.of().parseHex("80b4f6948465"));
      Stage.produce(Map.of(), app -> app.send(new ProducerRecord<>("framed.clicks", value)));
      run(options, Instant.now());
      assertEquals("", hours("lake.framed.clicks"));
      Stage.session().catalog().refreshTable("lake.framed.clicks_unreadable");
      Row kept = sql("select value, reason from lake.framed.clicks_unreadable");
      assertArrayEquals(value, kept.<byte[]>getAs("value"));
      assertTrue(kept.getString(1).contains("schemaRegistry.url"), kept::toString);

      options.put("schemaRegistry.url", registry.url());
      options.put("checkpoint", Stage.folder("framed-again"));
      run(options, Instant.now());
      assertEquals("10=1", hours("lake.framed.clicks"));
    }
  }

  @Test
  void aCheckpointThatWasSetBackOrReplacedLosesAndDoublesNothing() throws Exception {
    Stage.topic("reset.clicks", 1, Map.of());
    Map<String, String> options = options("reset");
    send("reset.clicks", 0, 1, HourlyIngestTest::event);
    run(options, Instant.now());
    // Spark then gives the number 0 to a batch with more records.
    FileUtil.fullyDelete(new File(options.get("checkpoint"), "offsets"));
    FileUtil.fullyDelete(new File(options.get("checkpoint"), "commits"));
    send("reset.clicks", 1, 3, HourlyIngestTest::event);
    run(options, Instant.now());
    assertEquals("12=3", hours("lake.reset.clicks"));

    options.put("checkpoint", Stage.folder("reset-again"));
    options.put("time", "timestamp '2025-01-01 15:00:00'");
    send("reset.clicks", 3, 4, HourlyIngestTest::event);
    run(options, Instant.now());
    assertEquals("12=3 15=1", hours("lake.reset.clicks"));
  }

  @Test
  void aTableWithAnotherPartitioningAndColumnKeepsEachEventOnce() throws Exception {
    Stage.topic("altered.clicks", 1, Map.of());
    Map<String, String> options = options("altered");
    send("altered.clicks", 898, 900, HourlyIngestTest::event);
    run(options, Instant.now());
    assertEquals(
        "[overwrite]", sql("select operation from lake.altered.clicks.snapshots").toString());
    Table table = Spark3Util.loadIcebergTable(Stage.session(), "lake.altered.clicks");
    table.updateSpec().removeField("event_time_hour").addField(day("event_time")).commit();
    send("altered.clicks", 897, 901, HourlyIngestTest::event);
    run(options, Instant.now());
    assertEquals("12=3 13=1", hours("lake.altered.clicks"));

    sql("alter table lake.altered.clicks add column note string");
    send("altered.clicks", 900, 902, HourlyIngestTest::event);
    run(options, Instant.now());
    assertEquals("12=3 13=2", hours("lake.altered.clicks"));
  }

  /** Release 262c6f7 wrote the same two tables and snapshot properties, and no list of ids. */
  @Test
  void tablesWithoutAListOfIdsKeepTheirDeletionsAndOpenHours() throws Exception {
    Stage.topic("older.clicks", 1, Map.of());
    Map<String, String> options = options("older");
    send("older.clicks", 895, 905, HourlyIngestTest::event);
    run(options, NOON.plusSeconds(5_400));
    sql("delete from lake.older.clicks where event_id = 'e895'");
    send("older.clicks", 894, 895, HourlyIngestTest::event);
    run(options, NOON.plusSeconds(5_400));
    sql("drop table lake.older.clicks_published_ids");
    // Deleted before its hour is closed.
    sql("delete from lake.older.clicks_raw where event_id = 'e904'");
    send("older.clicks", 893, 896, HourlyIngestTest::event);
    run(options, Instant.now());
    assertEquals("12=6 13=4", hours("lake.older.clicks"));
  }

  /** Release 262c6f7 read uncommitted records, so its checkpoints can lie in a transaction. */
  @Test
  void anOpenTransactionDelaysLaterRecordsAndLosesNone() throws Exception {
    Stage.topic("pending.clicks", 1, Map.of());
    Map<String, String> options = options("pending");
    Map<String, String> uncommitted = options("pending");
    uncommitted.put("kafka.isolation.level", "read_uncommitted");
    Stage.produce(
        Map.of("transactional.id", "pending", "transaction.timeout.ms", 600_000),
        shop -> {
          shop.producer().initTransactions();
          shop.producer().beginTransaction();
          try {
            for (int i = 0; i < 2; i++) {
              shop.send(new ProducerRecord<>("pending.clicks", event(i).getBytes(UTF_8)));
              shop.producer().flush();
              run(i == 0 ? uncommitted : options, Instant.now());
              assertEquals("12=1", hours("lake.pending.clicks"));
            }
          } catch (Exception e) {
            throw new AssertionError(e);
          }
          shop.producer().commitTransaction();
        });
    Stage.awaitTransactions("pending.clicks", 1);
    run(options, Instant.now());
    assertEquals("12=2", hours("lake.pending.clicks"));
  }
}
