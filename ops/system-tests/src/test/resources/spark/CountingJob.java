import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.byssus.spark.TableIngest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.spark.sql.SparkSession;

/**
 * The Spark side of EveryChangeTest. Arguments: a dispatcher, a folder and a port. {@code
 * /load?SOURCE} runs the job once, and {@code /read?SOURCE} returns the events that it has stored.
 */
public final class CountingJob {
  public static void main(String[] arguments) throws IOException {
    Path folder = Path.of(arguments[1]);
    SparkSession spark =
        SparkSession.builder()
            .config("spark.sql.catalog.lake", "org.apache.iceberg.spark.SparkCatalog")
            .config("spark.sql.catalog.lake.type", "hadoop")
            .config("spark.sql.catalog.lake.warehouse", folder + "/lake")
            .config("spark.log.level", "WARN")
            // Each table is small and has its own plans, so compiling them costs more than it saves.
            .config("spark.sql.codegen.wholeStage", "false")
            .config("spark.sql.adaptive.enabled", "false")
            .config("spark.sql.shuffle.partitions", "1")
            .config("spark.sql.ui.explainMode", "simple")
            .config("spark.sql.ui.retainedExecutions", "10")
            .config("spark.ui.retainedJobs", "10")
            .config("spark.ui.retainedStages", "10")
            .getOrCreate();
    var address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[2]));
    HttpServer server = HttpServer.create(address, 0);
    server.setExecutor(Executors.newFixedThreadPool(2));
    server.createContext("/load", call -> respond(call, source -> load(spark, arguments[0], source)));
    server.createContext("/read", call -> respond(call, source -> read(spark, source)));
    server.start();
    Files.createFile(folder.resolve("spark.ready"));
  }

  private static String load(SparkSession spark, String dispatcher, String source) {
    TableIngest.run(
        spark,
        Map.of("endpoints", dispatcher, "source", source, "table", "lake.counted." + source));
    return "";
  }

  private static String read(SparkSession spark, String source) {
    return spark
        .sql(
            "SELECT sequence, op, key[0], get_json_object(after, '$.n')"
                + " FROM lake.counted.%s_changes WHERE is_event".formatted(source))
        .collectAsList()
        .stream()
        .sorted(Comparator.comparing(row -> row.getLong(0)))
        .map(row -> row.get(1) + " " + row.get(2) + " " + row.get(3))
        .collect(Collectors.joining("\n"));
  }

  private static void respond(HttpExchange call, UnaryOperator<String> work) throws IOException {
    int status = 200;
    String body;
    try {
      body = work.apply(call.getRequestURI().getQuery());
    } catch (Exception e) {
      e.printStackTrace();
      status = 500;
      body = e.toString();
    }
    try (call) {
      call.sendResponseHeaders(status, 0);
      call.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
    }
  }
}
