package io.byssus.systemtests.harm;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** Creates a shop's tables, and reads and writes its orders until it is closed. */
final class Application implements AutoCloseable {
  /** Every value of a masked or left-out column starts with this text, and no other value does. */
  static final String HIDDEN = "top-secret";

  /** The columns of {@code orders} that no migration drops or renames. */
  static final List<String> COLUMNS =
      List.of("id", "shop_id", "cents", "fee", "status", "note", "card_token", "address");

  private static final int SHOPS = 20;
  private static final int PAUSE_MILLIS = 25;
  private static final String INSERT = "INSERT INTO orders (" + String.join(", ", COLUMNS) + ") ";

  private final RandomGenerator random;
  private final FutureTask<Void> load;
  private volatile boolean closed;
  private int lastId;

  Application(Database database, Statements statements, RandomGenerator random, int rows)
      throws SQLException {
    this.random = random;
    lastId = rows;
    createTables(database, rows);
    load =
        new FutureTask<>(
            () -> {
              try (Connection session = database.connect()) {
                while (!closed) {
                  statements.run(session, Step.of(nextStatement()));
                  TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
                }
              }
              return null;
            });
    new Thread(load, "application-" + database.name()).start();
  }

  private static void createTables(Database database, int rows) throws SQLException {
    database.reset();
    try (Connection session = database.connect()) {
      Database.execute(
          session,
          "CREATE TABLE schema_migrations (version varchar(255) PRIMARY KEY)",
          "CREATE TABLE django_migrations (id int PRIMARY KEY, app text, name text)",
          "CREATE TABLE flyway_schema_history (installed_rank int PRIMARY KEY, type text)",
          "CREATE TABLE shops (id int PRIMARY KEY, title text)",
          "INSERT INTO shops SELECT n, CONCAT('shop ', n) FROM " + database.series(SHOPS),
          "CREATE TABLE users (id int PRIMARY KEY, name text, password_hash text, passport text)",
          "INSERT INTO users SELECT n, 'Ada', CONCAT('%s', n), CONCAT('%s', -n) FROM %s"
              .formatted(HIDDEN, HIDDEN, database.series(10)),
          """
          CREATE TABLE orders (id int PRIMARY KEY, shop_id int NOT NULL, cents int NOT NULL,
            fee int NOT NULL, status varchar(20), note varchar(100), card_token text, address text)\
          """,
          INSERT
              + "SELECT n, n %% %d + 1, n * 7 %% 1000, n %% 30, 'open', NULL, '%s', '%s' FROM %s"
                  .formatted(SHOPS, HIDDEN, HIDDEN, database.series(rows)));
    }
  }

  private String nextStatement() {
    int id = random.nextInt(lastId) + 1;
    int shop = random.nextInt(3) == 0 ? 7 : random.nextInt(SHOPS) + 1;
    return switch (random.nextInt(6)) {
      case 0 ->
          INSERT
              + "VALUES (%d, %d, 100, 20, 'new', NULL, '%s', '%s')"
                  .formatted(++lastId, shop, HIDDEN, HIDDEN);
      case 1 -> "DELETE FROM orders WHERE id = " + id;
      case 2 ->
          "UPDATE orders SET shop_id = %d, cents = cents + 1 WHERE id = %d".formatted(shop, id);
      case 3 ->
          "UPDATE orders SET status = 'paid', card_token = '%s%d' WHERE id = %d"
              .formatted(HIDDEN, shop, id);
      default -> "SELECT * FROM orders WHERE id = " + id;
    };
  }

  /**
   * Ends the load.
   *
   * @throws ExecutionException if a statement has failed
   */
  void finish() throws InterruptedException, ExecutionException {
    closed = true;
    load.get();
  }

  @Override
  public void close() {
    closed = true;
  }
}
