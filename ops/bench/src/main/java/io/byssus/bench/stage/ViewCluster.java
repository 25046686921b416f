package io.byssus.bench.stage;

import io.byssus.bench.ceilings.BareJoin;
import io.byssus.bench.ceilings.BareReader;
import io.byssus.client.After;
import io.byssus.client.Key;
import io.byssus.client.OperationOptions;
import io.byssus.client.admin.ConflictRule;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.cluster.JvmShape;
import io.byssus.clustermap.Threads;
import io.byssus.tables.ChangeTopics;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A cluster with a replayer and a captured database, on which documents of orders are kept. For use
 * by one thread.
 */
public final class ViewCluster implements AutoCloseable {
  private static final int REPLAYER_HEAP = 1024;
  private static final Duration LIMIT = Duration.ofMinutes(5);

  /** The database's own orders begin far above those of {@link OrderChanges}. */
  private static final String TABLES =
      """
      CREATE TABLE bench.%1$s_orders (id INT PRIMARY KEY, customer_id INT, note VARCHAR(100))
      CREATE TABLE bench.%1$s_customers (id INT PRIMARY KEY, name VARCHAR(50))
      CREATE TABLE bench.%1$s_items (id INT PRIMARY KEY, order_id INT, product_id INT)
      CREATE TABLE bench.%1$s_products (id INT PRIMARY KEY, name VARCHAR(50))
      INSERT INTO bench.%1$s_orders (id) VALUES (100000000)
      """;

  private static final String VIEW =
      """
      apiVersion: byssus/v1
      kind: View
      metadata: {name: %1$s}
      spec:
        partitions: 4
        from: bench
        atomicity: %2$s
        table: bench.%1$s_orders
        joins:
          - {name: customer, one: bench.%1$s_customers, by: customer_id}
      """;
  private static final String TO_ONE = "  document: {note: row.note, customer: row.customer.name}";
  private static final String TO_MANY =
      """
          - name: items
            many: bench.%1$s_items
            by: order_id
            joins: [{name: product, one: bench.%1$s_products, by: product_id}]
        document:
          note: row.note
          customer: row.customer.name
          products: row.items.map(i, i.product.name)
      """;

  private final ReplayerCluster cluster;
  private final CapturedDatabase database;
  private final Map<String, OrderChanges> views = new HashMap<>();
  private Closing joins = new Closing();
  private IndexedCustomers indexed;
  private WalletChain wallets;

  private ViewCluster(ReplayerCluster cluster, CapturedDatabase database) {
    this.cluster = cluster;
    this.database = database;
  }

  /** Starts all. */
  static ViewCluster start(Stage stage) throws Exception {
    return ReplayerCluster.start(
        stage,
        JvmShape.longLived(REPLAYER_HEAP),
        cluster ->
            new ViewCluster(
                cluster, cluster.add(CapturedDatabase.start(stage.newFolder("mariadb")))));
  }

  /** What is captured. */
  public CapturedDatabase database() {
    return database;
  }

  /**
   * Has a view keep the documents of the table {@code NAME_orders}; returns when all can be read.
   */
  public OrderChanges view(String name, OrderChanges.Shape shape) throws Exception {
    if (!views.containsKey(name)) {
      views.put(name, create(name, shape));
    }
    return views.get(name);
  }

  private OrderChanges create(String name, OrderChanges.Shape shape) throws Exception {
    database.execute(TABLES.formatted(name).lines().toArray(String[]::new));
    cluster.client().definitions().apply(CapturingCluster.source(cluster, database));
    cluster.serve(
        "View",
        name,
        1,
        (VIEW + (shape.toMany() ? TO_MANY : TO_ONE))
            .formatted(name, shape.transactional() ? "transaction" : "row"));
    int source =
        cluster.client().definitions().get("ChangeSource", "bench").generations().get(0).number();
    return loaded(name, "bench.changes.bench." + source + ".bench." + name + "_", true, shape);
  }

  /** Updates an order of a view, and returns how long it then takes to read that commit. */
  public Duration readOwnCommit(String name) throws SQLException {
    String note = UUID.randomUUID().toString();
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      statement.executeUpdate(
          "UPDATE bench.%s_orders SET note = '%s' WHERE id = 100000000".formatted(name, note));
      long start = System.nanoTime();
      String document =
          cluster
              .client()
              .views()
              .get(name, Key.of("100000000"), After.now())
              .orElseThrow()
              .valueUtf8();
      if (!document.contains(note)) {
        throw new IllegalStateException(
            "a read after a commit returned a stale document: " + document);
      }
      return Duration.ofNanos(System.nanoTime() - start);
    }
  }

  /** Creates a table and its aggregate, with the atomicity {@code row} or {@code transaction}. */
  public SummedRows summed(String atomicity) throws Exception {
    return new SummedRows(cluster, database, atomicity);
  }

  /** A view with an index, which the first call creates. */
  public IndexedCustomers indexed() throws Exception {
    if (indexed == null) {
      indexed = new IndexedCustomers(cluster, database);
    }
    return indexed;
  }

  /** A chain of three definitions, which the first call creates. */
  public WalletChain wallets() throws Exception {
    if (wallets == null) {
      wallets = new WalletChain(cluster, database);
    }
    return wallets;
  }

  /** Has Kafka Streams' own join keep them, with a sink that writes as a view's does. */
  public OrderChanges join(String name, OrderChanges.Shape shape) throws Exception {
    cluster
        .client()
        .admin()
        .createNamespace(NamespaceSettings.of(name).withConflictRule(ConflictRule.VERSION));
    EventTopic.create(cluster.kafka(), name);
    for (String table : OrderChanges.TABLES) {
      EventTopic.create(cluster.kafka(), name + "-" + table);
    }
    joins.add(new BareJoin(cluster.kafka(), name + "-", shape.toMany(), name));
    var closed = new AtomicBoolean();
    FutureTask<Void> sink = new FutureTask<>(() -> carry(name, closed));
    Threads.start("bench-sink", sink);
    joins.<AutoCloseable>add(
        () -> {
          closed.set(true);
          sink.get();
        });
    return loaded(name, name + "-", false, shape);
  }

  /** Ends what {@link #join} has started. */
  public void endJoins() throws Exception {
    Closing ended = joins;
    joins = new Closing();
    ended.close();
  }

  private Void carry(String name, AtomicBoolean closed) throws TimeoutException {
    try (BareReader results = new BareReader(cluster.kafka(), name, LIMIT);
        Filling filling = new Filling(cluster.client().namespace(name))) {
      while (!closed.get()) {
        results.pollRecords(
            record -> {
              // No order is deleted: a result without a value is followed by its document.
              if (record.value() != null) {
                String key = new String(record.key(), StandardCharsets.UTF_8);
                filling.put(
                    Key.of(key.substring(key.indexOf(':') + 1, key.length() - 1)),
                    record.value(),
                    OperationOptions.defaults().withVersion(record.offset() + 1));
              }
            });
      }
    }
    return null;
  }

  private OrderChanges loaded(
      String name, String topics, boolean captured, OrderChanges.Shape shape) throws Exception {
    OrderChanges orders =
        cluster.add(
            new OrderChanges(
                cluster.kafka(), topics, captured, shape, cluster.client().namespace(name)));
    if (captured && shape.transactional()) {
      orders.writeCuts(ChangeTopics.ofTable(topics).cuts());
    }
    orders.load();
    return orders;
  }

  @Override
  public void close() throws Exception {
    try (cluster) {
      endJoins();
    }
  }
}
