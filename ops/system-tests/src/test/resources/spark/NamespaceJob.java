import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.spark.SparkException;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.streaming.Trigger;

/** The Spark side of SparkNamespacesTest. Arguments: the dispatcher's address and a folder. */
public final class NamespaceJob {
  private static SparkSession spark;

  public static void main(String[] arguments) throws Exception {
    Path folder = Path.of(arguments[1]);
    spark = SparkSession.builder().getOrCreate();
    for (String name : List.of("places", "failed", "slow")) {
      spark.sql(
          "create temporary view %s using byssus options (endpoints '%s', namespace '%1$s')"
              .formatted(name, arguments[0]));
    }
    filter(folder);
    failTask();
    stream(arguments[0], folder);
    killTask(folder);
    spark.stop();
  }

  private static void filter(Path folder) throws IOException {
    spark.sql(
        """
        insert into places
        select if(id = 200, string(x'ff00'), 'k' || id % 100) as partition_key,
            string(id) as sort_key, 'v' as value
        from range(201)
        """);
    for (String condition : Files.readAllLines(folder.resolve("filters"))) {
      Dataset<Row> rows = spark.table("places").where(condition);
      System.out.printf(
          "result: %d rows, %d tasks%n",
          rows.collectAsList().size(), rows.javaRDD().getNumPartitions());
    }
  }

  private static void failTask() {
    try {
      spark.sql(
          """
          insert into failed
          select string(id) as partition_key, if(id < 19999, 'v', raise_error('last row')) as value
          from range(0, 20000, 1, 1)
          """);
    } catch (Exception e) {
      System.out.println("result: failed " + e.getMessage().contains("last row"));
    }
  }

  private static void stream(String endpoints, Path folder) throws Exception {
    spark
        .readStream()
        .format("rate-micro-batch")
        .option("rowsPerBatch", 10)
        .load()
        .selectExpr("string(value) as partition_key", "'v' as value")
        .writeStream()
        .format("byssus")
        .option("endpoints", endpoints)
        .option("namespace", "streamed")
        .option("checkpointLocation", folder.resolve("checkpoint").toString())
        .trigger(Trigger.AvailableNow())
        .start()
        .awaitTermination();
  }

  /** Cancels a load when the test creates a file, and waits until the killed task has ended. */
  private static void killTask(Path folder) {
    CompletableFuture<Void> cancel =
        CompletableFuture.runAsync(
            () -> {
              await(() -> Files.exists(folder.resolve("cancel")));
              spark.sparkContext().cancelAllJobs();
            });
    try {
      spark.sql(
          """
          insert into slow
          select string(id) as partition_key, 'v' as value from range(0, 5000, 1, 1)
          """);
    } catch (Exception e) {
      System.out.println("result: cancelled " + (e instanceof SparkException));
    }
    cancel.join();
    await(
        () ->
            Arrays.stream(spark.sparkContext().statusTracker().getExecutorInfos())
                .allMatch(executor -> executor.numRunningTasks() == 0));
  }

  private static void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
  }
}
