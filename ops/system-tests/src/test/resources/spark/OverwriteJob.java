import io.byssus.client.ByssusClient;
import java.util.Iterator;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.streaming.Trigger;

/** The Spark side of SparkNamespacesTest's overwrites. Arguments: dispatcher, folder, path. */
public final class OverwriteJob {
  private static final String INSERT = "insert overwrite prices select ";
  private static final String FAILS_ONCE =
      """
      partition_key,
      if(partition_key = '7'
              and not java_method('java.lang.System', 'setProperty', 'failed.once', 'true') <=> 'true',
          raise_error('first attempt'), value || 'b') as value
      from prices where int(partition_key) < 50
      """;
  private static SparkSession spark;
  private static String endpoint;
  private static String via;

  public static void main(String[] arguments) throws Exception {
    endpoint = arguments[0];
    via = arguments[2];
    // Each task may fail once.
    spark = SparkSession.builder().master("local[2,2]").getOrCreate();
    spark.sql(
        "create temporary view prices using byssus"
            + " options (endpoints '%s', namespace 'prices', via '%s')".formatted(endpoint, via));

    run("written", "", OverwriteJob::write);
    run(
        "failed",
        "last row",
        () ->
            spark.sql(
                INSERT
                    + "string(id) as partition_key, if(id < 99, 'bad', raise_error('last row'))"
                    + " as value from range(0, 100, 1, 2)"));
    run("empty", "minRecords", () -> spark.sql(INSERT + "* from prices where sort_key = 'x'"));
    run("stream", "cannot overwrite", () -> stream(arguments[1]));
    run("retried", "", () -> spark.sql(INSERT + FAILS_ONCE));
    System.out.println("result: failed once " + System.getProperty("failed.once"));
    scanDuringRollback();
    spark.stop();
  }

  private static Object write() {
    spark
        .range(0, 100, 1, 2)
        .selectExpr("string(id) as partition_key", "'a' as value")
        .write()
        .format("byssus")
        .option("endpoints", endpoint)
        .option("namespace", "prices")
        .option("via", via)
        .mode("overwrite")
        .save();
    return null;
  }

  private static Object stream(String folder) throws Exception {
    spark
        .readStream()
        .format("rate-micro-batch")
        .option("rowsPerBatch", 1)
        .load()
        .groupBy()
        .count()
        .selectExpr("'k' as partition_key", "string(count) as value")
        .writeStream()
        .format("byssus")
        .outputMode("complete")
        .option("endpoints", endpoint)
        .option("namespace", "prices")
        .option("checkpointLocation", folder + "/checkpoint")
        .trigger(Trigger.AvailableNow())
        .start()
        .awaitTermination();
    return null;
  }

  /** A local iterator runs each task only when its rows are needed. */
  private static void scanDuringRollback() {
    Iterator<Row> rows = spark.table("prices").select("value").toLocalIterator();
    rows.hasNext();
    try (ByssusClient client = ByssusClient.connect(endpoint)) {
      client.loads().rollBack("prices");
    }
    System.out.println("result: scanned " + summary(rows));
  }

  private static void run(String name, String error, Callable<?> job) {
    String outcome = error.isEmpty() ? "" : " without an error";
    try {
      job.call();
    } catch (Exception e) {
      outcome = !error.isEmpty() && e.getMessage().contains(error) ? "" : " " + e;
    }
    Iterator<Row> rows = spark.table("prices").select("value").collectAsList().iterator();
    System.out.println("result: " + name + outcome + " " + summary(rows));
  }

  private static String summary(Iterator<Row> rows) {
    Set<String> values = new TreeSet<>();
    int count = 0;
    for (; rows.hasNext(); count++) {
      values.add(rows.next().getString(0));
    }
    return count + " " + values;
  }
}
