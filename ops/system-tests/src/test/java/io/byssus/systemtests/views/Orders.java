package io.byssus.systemtests.views;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.byssus.mariadb.EmbeddedMariaDb;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A database with orders, and what its views must contain. It can be killed. Thread-safe. */
public final class Orders implements AutoCloseable {
  private static final String SOURCE_AND_ORDERS_VIEW =
      """
      apiVersion: byssus/v1
      kind: ChangeSource
      metadata: {name: shop}
      spec:
        partitions: 4
        mariadb: {address: "127.0.0.1:%d", user: %s, passwordFile: shop}
        tables: [shop.*]
      ---
      apiVersion: byssus/v1
      kind: View
      metadata: {name: orders}
      spec:
        from: shop
        partitions: %d
        table: shop.orders
        joins:
          - name: customer
            one: shop.customer
            by: customer_id
            joins: [{name: region, one: shop.region, by: region_id}]
          - name: lines
            many: shop.line
            by: order_id
            joins: [{name: product, one: shop.product, by: product_id}]
        document:
          revision: row.revision
          customer: row.customer.name
          region: row.customer.region.name
          lines: "row.lines.map(l, {'number': l.number, 'product': l.product.name})"
      """;

  private static final String OTHER_VIEWS =
      """
      ---
      apiVersion: byssus/v1
      kind: View
      metadata: {name: customers}
      spec:
        from: shop
        partitions: %d
        atomicity: row
        table: shop.customer
        joins:
          - {name: latest, many: shop.orders, by: customer_id, orderBy: place, descending: true, limit: 3}
        document:
          revision: row.revision
          name: row.name
          latest: row.latest.map(o, o.id)
        indexes: [%s]
      ---
      apiVersion: byssus/v1
      kind: View
      metadata: {name: accounts}
      spec: {from: shop, table: shop.account, partitions: %d, indexes: [%s]}
      """;

  /** MariaDB's own answer for every document. */
  static final Map<String, String> ANSWERS =
      Map.of(
          "orders",
          """
          SELECT o.id, JSON_OBJECT('revision', o.revision, 'customer', c.name, 'region', r.name,
            'lines', JSON_COMPACT(IFNULL((
              SELECT JSON_ARRAYAGG(JSON_OBJECT('number', l.number, 'product', p.name)
                ORDER BY l.number)
              FROM shop.line l LEFT JOIN shop.product p ON p.id = l.product_id
              WHERE l.order_id = o.id), '[]')))
          FROM shop.orders o LEFT JOIN shop.customer c ON c.id = o.customer_id
            LEFT JOIN shop.region r ON r.id = c.region_id\
          """,
          "customers",
          """
          SELECT c.id, JSON_OBJECT('revision', c.revision, 'name', c.name,
            'latest', JSON_COMPACT(IFNULL((
              SELECT JSON_ARRAYAGG(o.id ORDER BY o.n) FROM (
                SELECT id, customer_id, ROW_NUMBER() OVER (
                  PARTITION BY customer_id ORDER BY place DESC, id DESC) AS n FROM shop.orders) o
              WHERE o.customer_id = c.id AND o.n <= 3), '[]')))
          FROM shop.customer c\
          """,
          "accounts",
          "SELECT id, JSON_OBJECT('id', id, 'balance', balance, 'revision', revision) FROM"
              + " shop.account");

  private static final JsonMapper JSON = new JsonMapper();

  private final Path data;
  private final int port;
  private volatile EmbeddedMariaDb server;

  private Orders(Path data, EmbeddedMariaDb server) {
    this.data = data;
    this.port = server.port();
    this.server = server;
  }

  /**
   * Starts it with full tables.
   *
   * @param orders how many there are; all else follows from it
   */
  public static Orders start(Path data, int orders) throws IOException {
    EmbeddedMariaDb server = EmbeddedMariaDb.start(data);
    String some = "FROM shop.seq_1_to_" + orders / 10;
    server.execute(
        "CREATE DATABASE shop",
        "CREATE TABLE shop.region (id INT PRIMARY KEY, name VARCHAR(50), revision INT)",
        "CREATE TABLE shop.customer (id INT PRIMARY KEY, region_id INT, name VARCHAR(50),"
            + " revision INT)",
        "CREATE TABLE shop.product (id INT PRIMARY KEY, name VARCHAR(50), revision INT)",
        "CREATE TABLE shop.orders (id INT PRIMARY KEY, customer_id INT, place INT, revision INT)",
        "CREATE TABLE shop.line (order_id INT, number INT, product_id INT, revision INT,"
            + " PRIMARY KEY (order_id, number))",
        "CREATE TABLE shop.account (id INT PRIMARY KEY, balance INT, revision INT)",
        "INSERT INTO shop.region SELECT seq, CONCAT('region ', seq), 1 FROM shop.seq_1_to_10",
        "INSERT INTO shop.customer SELECT seq, 1 + seq % 10, CONCAT('customer ', seq), 1 " + some,
        "INSERT INTO shop.product SELECT seq, CONCAT('product ', seq), 1 " + some,
        "INSERT INTO shop.account SELECT seq, 0, 1 " + some,
        "INSERT INTO shop.orders SELECT seq, 1 + seq % "
            + orders / 10
            + ", seq % 7, 1 FROM"
            + " shop.seq_1_to_"
            + orders,
        "INSERT INTO shop.line SELECT seq, 1, 1 + seq % "
            + orders / 10
            + ", 1 FROM"
            + " shop.seq_1_to_"
            + orders);
    return new Orders(data, server);
  }

  String definitions(int partitions) {
    return sourceAndOrdersView(partitions) + OTHER_VIEWS.formatted(partitions, "", partitions, "");
  }

  /** As {@link #definitions}, with an index on the customers and one on the accounts. */
  String indexedDefinitions(int partitions) {
    return sourceAndOrdersView(partitions)
        + OTHER_VIEWS.formatted(
            partitions,
            "{name: named, by: name, orderBy: {revision: number}}",
            partitions,
            "{name: balances, orderBy: {balance: number}}");
  }

  /** All definitions, with another name for the change source. */
  String definitions(String source, int partitions) {
    return definitions(partitions).replaceAll("(name|from): shop", "$1: " + source);
  }

  /** The definitions of the change source {@code shop} and the view {@code orders}. */
  public String sourceAndOrdersView(int partitions) {
    return SOURCE_AND_ORDERS_VIEW.formatted(port, EmbeddedMariaDb.CAPTURE_USER, partitions);
  }

  /** Executes SQL statements. */
  public void execute(String... statements) {
    server.execute(statements);
  }

  Connection connect() throws SQLException {
    return server.connect();
  }

  void truncateProducts() {
    server.execute("TRUNCATE shop.product");
  }

  void kill() {
    server.kill();
  }

  void startAgain() throws IOException {
    server = EmbeddedMariaDb.start(data, port, List.of());
  }

  /** The documents that a view must have, by their keys. */
  public Map<String, JsonNode> documents(String view) throws SQLException, IOException {
    Map<String, JsonNode> documents = new TreeMap<>();
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      statement.execute("SET group_concat_max_len = 1000000");
      try (ResultSet rows = statement.executeQuery(ANSWERS.get(view))) {
        while (rows.next()) {
          documents.put(rows.getString(1), JSON.readTree(rows.getString(2)));
        }
      }
    }
    return documents;
  }

  @Override
  public void close() {
    server.close();
  }
}
