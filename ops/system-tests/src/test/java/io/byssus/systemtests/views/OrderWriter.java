package io.byssus.systemtests.views;

import io.byssus.testkit.Seed;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * Changes rows at random: inserts, updates, deletions, moved foreign keys, parents that are deleted
 * and come back, changed primary keys, and transfers between accounts, one to four in a
 * transaction. Every written row gets a higher revision.
 */
final class OrderWriter implements Callable<Long> {
  private static final List<String> PARENTS = List.of("region", "customer", "product");
  private static final int REGIONS = 10;

  private final Orders database;
  private final int orders;
  private final int perSecond;
  private final BooleanSupplier enough;
  private final RandomGenerator random;
  private final AtomicLong changes = new AtomicLong();
  private int revision = 1;

  /**
   * @param orders how many there were at first
   * @param enough ends it
   */
  OrderWriter(Orders database, int orders, int perSecond, BooleanSupplier enough, Seed seed) {
    this.database = database;
    this.orders = orders;
    this.perSecond = perSecond;
    this.enough = enough;
    this.random = seed.random();
  }

  /** How many rows were changed. */
  long changes() {
    return changes.get();
  }

  @Override
  public Long call() throws InterruptedException {
    long begin = System.nanoTime();
    while (!enough.getAsBoolean()) {
      try (Connection connection = database.connect();
          Statement statement = connection.createStatement()) {
        connection.setAutoCommit(false);
        while (!enough.getAsBoolean()) {
          int rows = 0;
          for (int n = 1 + random.nextInt(4); n > 0; n--) {
            rows += change(statement);
          }
          connection.commit();
          changes.addAndGet(rows);
          long due = begin + changes.get() * TimeUnit.SECONDS.toNanos(1) / perSecond;
          TimeUnit.NANOSECONDS.sleep(Math.max(0, due - System.nanoTime()));
        }
      } catch (SQLException e) {
        // It was killed, or two transactions met; whatever was committed counts.
        TimeUnit.MILLISECONDS.sleep(100);
      }
    }
    return changes.get();
  }

  private int change(Statement statement) throws SQLException {
    revision++;
    int order = key(orders);
    int some = key(orders / 10);
    String parent = PARENTS.get(random.nextInt(PARENTS.size()));
    int key = parent.equals("region") ? key(REGIONS) : some;
    return switch (random.nextInt(12)) {
      case 0, 1 ->
          update(
              statement,
              "INSERT INTO shop.orders VALUES (%d, %d, %d, %d) ON DUPLICATE KEY UPDATE customer_id"
                  + " = VALUES(customer_id), revision = VALUES(revision)",
              order,
              some,
              random.nextInt(7),
              revision);
      case 2 ->
          update(
              statement,
              "UPDATE shop.orders SET place = %d, revision = %d WHERE id = %d",
              random.nextInt(7),
              revision,
              order);
      case 3 -> update(statement, "DELETE FROM shop.orders WHERE id = %d", order);
      case 4, 5 ->
          update(
              statement,
              "REPLACE INTO shop.line VALUES (%d, %d, %d, %d)",
              order,
              random.nextInt(4),
              some,
              revision);
      case 6 -> update(statement, "DELETE FROM shop.line WHERE order_id = %d", order);
      case 7 ->
          update(
              statement,
              "UPDATE shop.%s SET name = 'name %d', revision = %d WHERE id = %d",
              parent,
              revision,
              revision,
              key);
      case 8 -> update(statement, "DELETE FROM shop.%s WHERE id = %d", parent, key);
      case 9 ->
          parent.equals("customer")
              ? update(
                  statement,
                  "REPLACE INTO shop.customer VALUES (%d, %d, 'name %d', %d)",
                  key,
                  key(REGIONS),
                  revision,
                  revision)
              : update(
                  statement,
                  "REPLACE INTO shop.%s VALUES (%d, 'name %d', %d)",
                  parent,
                  key,
                  revision,
                  revision);
      case 10 ->
          update(
              statement,
              "UPDATE IGNORE shop.orders SET id = %d, revision = %d WHERE id = %d",
              key(orders),
              revision,
              order);
      default -> transfer(statement, some, key(orders / 10));
    };
  }

  private int transfer(Statement statement, int from, int to) throws SQLException {
    int amount = random.nextInt(100);
    String sql = "UPDATE shop.account SET balance = balance + %d, revision = %d WHERE id = %d";
    return update(statement, sql, -amount, revision, from)
        + update(statement, sql, amount, revision, to);
  }

  private int key(int count) {
    return 1 + random.nextInt(count);
  }

  private static int update(Statement statement, String sql, Object... values) throws SQLException {
    return statement.executeUpdate(sql.formatted(values));
  }
}
