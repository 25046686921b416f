import io.byssus.spark.HistoryExport;
import io.byssus.spark.HourlyIngest;
import java.util.Map;
import org.apache.spark.sql.SparkSession;

/** The Spark side of LakeRebuildTest. Arguments: a Kafka broker and a folder. */
public final class HistoryJob {
  public static void main(String[] arguments) throws Exception {
    String folder = arguments[1];
    SparkSession spark =
        SparkSession.builder()
            .config("spark.sql.catalog.lake", "org.apache.iceberg.spark.SparkCatalog")
            .config("spark.sql.catalog.lake.type", "hadoop")
            .config("spark.sql.catalog.lake.warehouse", folder + "/lake")
            .getOrCreate();
    HourlyIngest.run(
        spark,
        Map.of(
            "kafka.bootstrap.servers",
            arguments[0],
            "topics",
            "orders",
            "table",
            "lake.events.orders",
            "checkpoint",
            folder + "/checkpoint"));
    spark.sql("delete from lake.events.orders where event_id = '7'");
    HistoryExport.run(spark, Map.of("table", "lake.events.orders", "to", folder + "/export"));
    spark.stop();
  }
}
