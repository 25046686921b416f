package io.byssus.spark;

import java.util.List;
import java.util.Map;
import org.apache.spark.sql.SparkSession;

/** One run in a process of its own, which ends at a step without a chance to clean up. */
final class KilledRun {
  /** As SIGKILL leaves it. */
  static final int EXIT = 137;

  static final List<String> FLAGS =
      List.of(
          "-Xmx768m",
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "--sun-misc-unsafe-memory-access=allow",
          "-Dspark.master=local[2]",
          "-Dspark.ui.enabled=false",
          "-Dspark.driver.host=127.0.0.1",
          "-Dspark.driver.bindAddress=127.0.0.1",
          "-Dspark.sql.shuffle.partitions=2");

  private KilledRun() {}

  /** Arguments: Kafka's address, a folder, the step or none, and the prefix of the topics. */
  public static void main(String[] arguments) throws Exception {
    String folder = arguments[1];
    SparkSession spark =
        SparkSession.builder()
            .config("spark.sql.catalog.lake", "org.apache.iceberg.spark.SparkCatalog")
            .config("spark.sql.catalog.lake.type", "hadoop")
            .config("spark.sql.catalog.lake.warehouse", folder + "/lake")
            .getOrCreate();
    if (!arguments[2].equals("none")) {
      Trap.set(
          Step.valueOf(arguments[2]),
          () -> {
            Runtime.getRuntime().halt(EXIT);
            return new IllegalStateException();
          });
    }
    HourlyIngest.run(
        spark,
        Map.of(
            "kafka.bootstrap.servers",
            arguments[0],
            "topics",
            "(" + arguments[3] + ")\\.(.+)",
            "table",
            "lake.$1.$2",
            "checkpoint",
            folder + "/checkpoint"));
    spark.stop();
  }
}
