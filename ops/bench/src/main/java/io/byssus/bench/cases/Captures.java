package io.byssus.bench.cases;

import io.byssus.bench.ceilings.BareConnectMain;
import io.byssus.bench.ceilings.BareReader;
import io.byssus.bench.engine.BenchCase;
import io.byssus.bench.engine.BenchCase.Ceiling;
import io.byssus.bench.engine.Conduct;
import io.byssus.bench.engine.Contender;
import io.byssus.bench.engine.NotInstalledException;
import io.byssus.bench.engine.Running;
import io.byssus.bench.engine.Target;
import io.byssus.bench.stage.CapturedDatabase;
import io.byssus.bench.stage.CapturedPostgres;
import io.byssus.bench.stage.CapturingCluster;
import io.byssus.bench.stage.GrowingTable;
import io.byssus.bench.stage.ReadyProcess;
import io.byssus.bench.stage.Stage;
import io.byssus.cluster.JavaCommand;
import io.byssus.cluster.JvmShape;
import io.byssus.mariadb.EmbeddedMariaDb;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Rows of MariaDB or PostgreSQL until they can be read from a namespace, against bare Kafka Connect
 * with Debezium's connector until they can be read from a topic. Each has a database of its own,
 * and exactly-once on.
 */
final class Captures {
  private static final int REPLAYER_HEAP = 1024;
  private static final String POSTGRES_CONNECTOR = "BYSSUS_BENCH_POSTGRES_CONNECTOR";
  private static final int BATCH = 50_000;
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final double SECOND_MILLIS = 1_000;

  /** Each starts a database, a Kafka and a cluster of its own: only where it is named. */
  private static final Conduct RATES = new Conduct(8, 1, 1, true);

  /** Longer, so that the slowest in a hundred are more than a few. */
  private static final Conduct LATENCIES = new Conduct(4, 1, 3, true);

  private final Stage stage;

  /** The load under which both are probed, rows a second; found by the subject, opened first. */
  private double perSecond;

  private Captures(Stage stage) {
    this.stage = stage;
  }

  static List<BenchCase> on(Stage stage) {
    Captures captures = new Captures(stage);
    return List.of(
        new BenchCase(
            "changes",
            "throughput of 100-byte rows, from insertion into MariaDB until they are readable in"
                + " Byssus",
            "rows/s",
            new Contender("change capture into a namespace", captures::mirrored),
            List.of(
                new Ceiling(
                    new Contender("bare Kafka Connect into a topic", captures::bare),
                    Target.atLeast(0.5))),
            RATES),
        new BenchCase(
            "change-to-readable",
            "p99 latency from a row's commit in MariaDB until it is readable, at half of the peak"
                + " throughput",
            "ms",
            new Contender("change capture into a namespace", captures::probedMirror),
            List.of(
                new Ceiling(second(), Target.atMost(1)),
                new Ceiling(
                    new Contender("bare Kafka Connect into a topic", captures::probedBare),
                    Target.none())),
            LATENCIES),
        new BenchCase(
            "changes-postgresql",
            "throughput of 100-byte rows, from insertion into PostgreSQL until they are readable in"
                + " Byssus",
            "rows/s",
            new Contender("change capture into a namespace", captures::mirroredPostgres),
            List.of(
                new Ceiling(
                    new Contender("bare Kafka Connect into a topic", captures::barePostgres),
                    Target.atLeast(0.5))),
            RATES));
  }

  static Contender second() {
    return new Contender("a second", () -> length -> SECOND_MILLIS);
  }

  /** Knows when rows can be read. */
  private interface Arrival {
    /** Waits until so many rows can be read. */
    void await(long rows) throws Exception;
  }

  private static double rowsPerSecond(GrowingTable database, Arrival arrival, Duration length)
      throws Exception {
    return OneThread.perSecond(
        () -> {
          database.insert(BATCH);
          arrival.await(database.rows());
          return BATCH;
        },
        length);
  }

  private Running mirrored() throws Exception {
    return rate(CapturingCluster.start(stage, JvmShape.longLived(REPLAYER_HEAP)));
  }

  private Running mirroredPostgres() throws Exception {
    return rate(CapturingCluster.startWithPostgres(stage, JvmShape.longLived(REPLAYER_HEAP)));
  }

  private static Running rate(CapturingCluster<?> cluster) {
    return Running.of(
        length -> rowsPerSecond(cluster.database(), cluster::awaitRows, length), cluster);
  }

  private Running probedMirror() throws Exception {
    var cluster = CapturingCluster.start(stage, JvmShape.longLived(REPLAYER_HEAP));
    rowsPerSecond(cluster.database(), cluster::awaitRows, Duration.ZERO);
    double half = rowsPerSecond(cluster.database(), cluster::awaitRows, Duration.ZERO) / 2;
    perSecond = half;
    return Running.of(
        length -> CaptureProbes.p99(cluster.database(), half, cluster::probes, length), cluster);
  }

  /** Kafka Connect and Kafka, each in a process of its own, and what is captured. */
  private record Bare<D extends GrowingTable>(D database, ReadyProcess kafka, ReadyProcess connect)
      implements AutoCloseable {
    BareReader reader(String schema, String table) throws Exception {
      String topic = connect.output() + "." + schema + "." + table;
      return new BareReader(kafka.output(), topic, LIMIT);
    }

    @Override
    public void close() throws Exception {
      try (database;
          kafka) {
        connect.close();
      }
    }
  }

  private Bare<CapturedDatabase> startBare() throws Exception {
    CapturedDatabase database = CapturedDatabase.start(stage.newFolder("mariadb"));
    return startBare(
        database,
        JvmShape.longLived(REPLAYER_HEAP),
        kafka ->
            BareConnectMain.arguments(
                kafka,
                database.port(),
                EmbeddedMariaDb.CAPTURE_USER,
                EmbeddedMariaDb.CAPTURE_PASSWORD));
  }

  /** The function returns the arguments of Kafka Connect, given Kafka's address. */
  private <D extends GrowingTable> Bare<D> startBare(
      D database, JvmShape jvm, Function<String, List<String>> arguments) throws Exception {
    try {
      ReadyProcess kafka = stage.startKafka();
      try {
        JavaCommand connect =
            new JavaCommand(
                jvm, Map.of(), BareConnectMain.class.getName(), arguments.apply(kafka.output()));
        return new Bare<>(database, kafka, stage.start("connect", connect));
      } catch (Exception e) {
        try (kafka) {
          throw e;
        }
      }
    } catch (Exception e) {
      try (database) {
        throw e;
      }
    }
  }

  private Running bare() throws Exception {
    return rate(startBare(), CapturedDatabase.NAME);
  }

  /** Byssus does not use Debezium's PostgreSQL connector, so it does not ship it. */
  private Running barePostgres() throws Exception {
    Path connector = Path.of(System.getenv().getOrDefault(POSTGRES_CONNECTOR, ""));
    if (!Files.isRegularFile(connector)) {
      throw new NotInstalledException(
          "set "
              + POSTGRES_CONNECTOR
              + " to the jar of io.debezium:debezium-connector-postgres:3.8.0.Final to measure this"
              + " baseline");
    }
    // The connector needs the class loader of Debezium's shared classes, so it is not a plug-in.
    List<String> flags = new ArrayList<>(JvmShape.longLived(REPLAYER_HEAP).flags());
    flags.add("-cp");
    flags.add(
        System.getProperty("java.class.path") + File.pathSeparator + connector.toAbsolutePath());
    CapturedPostgres database = CapturedPostgres.start(stage.newFolder("postgresql"));
    return rate(
        startBare(
            database,
            new JvmShape(REPLAYER_HEAP, flags),
            kafka ->
                BareConnectMain.postgresArguments(kafka, database.port(), CapturedPostgres.NAME)),
        "public");
  }

  private static Running rate(Bare<?> bare, String schema) throws Exception {
    BareReader reader = bare.reader(schema, CapturedDatabase.ROWS);
    return Running.of(
        length -> rowsPerSecond(bare.database(), reader::readUntil, length),
        () -> {
          try (bare) {
            reader.close();
          }
        });
  }

  private Running probedBare() throws Exception {
    Bare<CapturedDatabase> bare = startBare();
    BareReader reader = bare.reader(CapturedDatabase.NAME, CapturedDatabase.PROBES);
    return Running.of(
        length ->
            CaptureProbes.p99(
                bare.database(),
                perSecond,
                ids -> reader.poll(key -> ids.accept(CaptureProbes.id(key))),
                length),
        () -> {
          try (bare) {
            reader.close();
          }
        });
  }
}
