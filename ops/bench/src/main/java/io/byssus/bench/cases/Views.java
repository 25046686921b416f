package io.byssus.bench.cases;

import io.byssus.bench.engine.BenchCase;
import io.byssus.bench.engine.BenchCase.Ceiling;
import io.byssus.bench.engine.Conduct;
import io.byssus.bench.engine.Contender;
import io.byssus.bench.engine.Running;
import io.byssus.bench.engine.Target;
import io.byssus.bench.load.Operation;
import io.byssus.bench.stage.IndexedCustomers;
import io.byssus.bench.stage.OrderChanges;
import io.byssus.bench.stage.OrderChanges.Shape;
import io.byssus.bench.stage.Stage;
import io.byssus.bench.stage.SummedRows;
import io.byssus.bench.stage.ViewCluster;
import io.byssus.clustermap.Threads;
import io.byssus.runtime.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;

/** Materialised views: from changed rows until their documents can be read. */
final class Views {
  private static final int CHANGES = 40_000;
  private static final int READERS = 32;
  private static final Tables TO_ONE = new Tables("one", new Shape(CHANGES, 4_000, false));
  private static final Tables TO_MANY = new Tables("many", new Shape(CHANGES, 4_000, true));
  private static final Tables SMALL = new Tables("small", new Shape(CHANGES, 1, false));
  private static final Tables LARGE = new Tables("large", new Shape(500_000, 1, false));
  private static final Duration PROBE_INTERVAL = Duration.ofMillis(10);
  private static final Duration IDLE_INTERVAL = Duration.ofMillis(250);

  /** Rounds of changes before the engine's own warm-up, which ends too soon for five JVMs. */
  private static final int WARM_UPS = 6;

  /** Bursts of changes do not warm up capture, or the code that handles small batches. */
  private static final Duration LATENCY_WARM_UP = Duration.ofMinutes(2);

  private static final Conduct CONDUCT = new Conduct(4, 1, 5, true);

  private final Stage stage;

  private record Tables(String name, Shape shape) {
    Tables transactional() {
      return new Tables(
          "whole" + name, new Shape(shape.orders(), shape.customers(), shape.toMany(), true));
    }
  }

  private Views(Stage stage) {
    this.stage = stage;
  }

  /** Those with the large table are the first: its load warms the processes up for the others. */
  static List<BenchCase> on(Stage stage) {
    Views views = new Views(stage);
    List<Ceiling> second = List.of(new Ceiling(Captures.second(), Target.atMost(1)));
    return List.of(
        new BenchCase(
            "views-large-table",
            "rate of document updates in a view that joins 500,000 orders with their customer,"
                + " compared with a view of 40,000 orders",
            "documents/s",
            new Contender("a view of 500,000 orders", () -> rate(views.view(LARGE))),
            List.of(
                new Ceiling(
                    new Contender("a view of 40,000", () -> rate(views.view(SMALL))),
                    Target.none())),
            CONDUCT),
        new BenchCase(
            "views-fan-out",
            "maximum latency from a row's commit until its view document is readable, while a"
                + " change to another row updates 500,000 documents",
            "ms",
            new Contender("a view with one joined row", views::besideFanOut),
            second,
            new Conduct(1, 2, 1, true)),
        new BenchCase(
            "change-to-document",
            "p99 latency from a row's commit until its view document is readable, at half of the"
                + " peak throughput",
            "ms",
            new Contender("a view with one joined row", () -> views.atHalfLoad(TO_ONE)),
            second,
            CONDUCT),
        views.againstStreams("views", "orders with their customer", TO_ONE.transactional(), 10_000),
        views.againstStreams(
            "views-to-many",
            "orders with their customer, three items and the items' products",
            TO_MANY.transactional(),
            4_000),
        views.againstRows("transactions", "views", TO_ONE),
        views.againstRows("transactions-to-many", "views-to-many", TO_MANY),
        new BenchCase(
            "transactions-aggregate",
            "rate of row changes that pass from a database through an aggregate, compared with"
                + " 'atomicity: row'",
            "changes/s",
            new Contender("atomicity: transaction", () -> views.summed("transaction")),
            List.of(
                new Ceiling(
                    new Contender("atomicity: row", () -> views.summed("row")),
                    Target.atLeast(0.7))),
            CONDUCT),
        new BenchCase(
            "commit-to-document",
            "the latency of the case change-to-document with 'atomicity: transaction'",
            "ms",
            new Contender(
                "a view with one joined row", () -> views.atHalfLoad(TO_ONE.transactional())),
            List.of(
                new Ceiling(new Contender("half a second", () -> length -> 500), Target.atMost(1))),
            CONDUCT),
        new BenchCase(
            "after-now",
            "median time from a commit until a read with --after now has returned its document, on"
                + " an idle cluster",
            "ms",
            new Contender("a view with one joined row", views::afterNow),
            List.of(new Ceiling(new Contender("150 ms", () -> length -> 150), Target.atMost(1))),
            new Conduct(4, 1, 2, true)),
        new BenchCase(
            "views-find",
            "pages of 20 documents from an index of a view, through the dispatcher, "
                + READERS
                + " calls in flight",
            "pages/s",
            new Contender("a page of 20 from an index", () -> reads(stage.views().indexed()::find)),
            List.of(
                new Ceiling(
                    new Contender(
                        "MultiGet of 20 documents", () -> reads(stage.views().indexed()::multiGet)),
                    Target.atLeast(0.4))),
            new Conduct(4, 1, 1, true)),
        besidePlainPage(
            stage, "views-find-merged", "merged from 100 values", IndexedCustomers::findMerged),
        besidePlainPage(
            stage,
            "views-find-filtered",
            "with a filter that rejects nine of ten entries",
            IndexedCustomers::findFiltered));
  }

  private static BenchCase besidePlainPage(
      Stage stage, String name, String how, Consumer<IndexedCustomers> read) {
    return new BenchCase(
        name,
        "pages of 20 documents from an index, " + how + ", " + READERS + " calls in flight",
        "pages/s",
        new Contender(
            "a page " + how,
            () -> {
              IndexedCustomers customers = stage.views().indexed();
              return reads(() -> read.accept(customers));
            }),
        List.of(
            new Ceiling(
                new Contender("a page of one value", () -> reads(stage.views().indexed()::find)),
                Target.atLeast(0.1))),
        new Conduct(4, 1, 1, true));
  }

  /** Repeats a blocking read on several threads. */
  private static Running reads(Runnable read) {
    ExecutorService threads = Threads.pool("bench-reader", READERS, READERS);
    Operation operation =
        done -> {
          var unused =
              CompletableFuture.runAsync(read, threads)
                  .whenComplete((nothing, failure) -> done.accept(failure));
        };
    return Running.of(new Loads(operation, 1, READERS, () -> {}), threads::shutdownNow);
  }

  private BenchCase againstStreams(String name, String what, Tables tables, int perCore) {
    int cores = Runtime.getRuntime().availableProcessors();
    return new BenchCase(
        name,
        "rate of document updates in a view that joins " + what,
        "documents/s",
        new Contender("a view", () -> rate(view(tables))),
        List.of(
            new Ceiling(
                new Contender("Kafka Streams' foreign-key join and the SDK", () -> joined(tables)),
                Target.atLeast(1)),
            new Ceiling(
                new Contender(perCore + " a second and core", () -> length -> perCore * cores),
                Target.atLeast(1))),
        CONDUCT);
  }

  private BenchCase againstRows(String name, String like, Tables tables) {
    return new BenchCase(
        name,
        "the rate of the case " + like + ", compared with 'atomicity: row'",
        "documents/s",
        new Contender("atomicity: transaction", () -> rate(view(tables.transactional()))),
        List.of(
            new Ceiling(
                new Contender("atomicity: row", () -> rate(view(tables))), Target.atLeast(1))),
        CONDUCT);
  }

  private Running summed(String atomicity) throws Exception {
    SummedRows rows = stage.views().summed(atomicity);
    for (int round = 0; round < WARM_UPS; round++) {
      rows.perSecond();
    }
    return length -> rows.perSecond();
  }

  private OrderChanges view(Tables tables) throws Exception {
    return stage.views().view(tables.name, tables.shape);
  }

  private Running joined(Tables tables) throws Exception {
    ViewCluster cluster = stage.views();
    return Running.of(rate(cluster.join("joined-" + tables.name, tables.shape)), cluster::endJoins);
  }

  private static Running rate(OrderChanges orders) throws Exception {
    for (int round = 0; round < WARM_UPS; round++) {
      perSecond(orders);
    }
    return length -> perSecond(orders);
  }

  /** No two changes of a round concern the same document, so nothing is saved by merging. */
  private static double perSecond(OrderChanges orders) throws Exception {
    long begin = System.nanoTime();
    orders.change(CHANGES);
    orders.awaitLast();
    double seconds = (System.nanoTime() - begin) / 1e9;
    orders.awaitChanged(CHANGES);
    return CHANGES / seconds;
  }

  private Running atHalfLoad(Tables tables) throws Exception {
    OrderChanges orders = view(tables);
    double half = rate(orders).measure(Duration.ZERO) / 2;
    stage.report("measuring latency at " + Math.round(half) + " row changes per second");
    Running latency =
        length ->
            probed(tables, CaptureProbes.P99, CaptureProbes.steady(orders::change, half, length));
    latency.measure(LATENCY_WARM_UP);
    return latency;
  }

  private Running afterNow() throws Exception {
    Tables tables = TO_ONE.transactional();
    view(tables);
    return length -> {
      var nanos = new Histogram(2);
      for (long end = System.nanoTime() + length.toNanos(); System.nanoTime() - end < 0; ) {
        Await.pause(IDLE_INTERVAL);
        nanos.recordValue(stage.views().readOwnCommit(tables.name).toNanos());
      }
      return nanos.getValueAtPercentile(50) / 1e6;
    };
  }

  private Running besideFanOut() throws Exception {
    OrderChanges orders = view(LARGE);
    return length -> probed(LARGE, 100, orders::renameCustomers);
  }

  /** Probes are orders of the same view, committed in the database. */
  private double probed(Tables tables, int percentile, CaptureProbes.Work load) throws Exception {
    OrderChanges orders = view(tables);
    var probes = new CaptureProbes(stage.views().database(), tables.name + "_orders");
    double millis =
        probes.percentile(
            percentile,
            ids -> {
              Await.pause(PROBE_INTERVAL);
              orders.readable(probes.open()).forEach(ids::accept);
            },
            load);
    orders.awaitAll();
    return millis;
  }
}
