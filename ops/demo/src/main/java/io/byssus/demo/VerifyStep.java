package io.byssus.demo;

import io.byssus.client.ByssusClient;
import io.byssus.client.operations.OperationDescription;
import io.byssus.mariadb.EmbeddedMariaDb;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;

/** Has the mirrors verified after changes that the database's log lacks, and repaired. */
final class VerifyStep {
  private final DemoScreen screen;
  private final ByssusClient client;
  private final EmbeddedMariaDb database;

  VerifyStep(DemoScreen screen, ByssusClient client, EmbeddedMariaDb database) {
    this.screen = screen;
    this.client = client;
    this.database = database;
  }

  void run() throws SQLException {
    int payments;
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      statement.execute("SET sql_log_bin = 0");
      payments =
          statement.executeUpdate(
              "UPDATE sakila.payment SET amount = amount + 1 WHERE customer_id = 1");
    }
    long begin = System.nanoTime();
    OperationDescription found = verify(Map.of());
    screen.measured(
        "comparing all rows with their copies, without pausing writes", System.nanoTime() - begin);
    if (found.progress().problems() == 0) {
      throw new CheckFailed(
          payments
              + " payments were changed, but the verification found no difference: "
              + found.result());
    }
    OperationDescription repaired = verify(Map.of("repair", "true"));
    require(repaired);
    require(verify(Map.of()));
    screen.checked(
        "rows changed without a binlog entry, then repaired", found.progress().problems());
  }

  private static void require(OperationDescription clean) {
    if (clean.progress().problems() > 0) {
      throw new CheckFailed(
          "rows still differ from their copies after the repair: " + clean.result());
    }
  }

  private OperationDescription verify(Map<String, String> arguments) {
    OperationDescription ended =
        Patience.awaitSuccess(
            client, client.operations().start("verify", "Sink", "sakila", arguments));
    ended.result().lines().forEach(screen::line);
    return ended;
  }
}
