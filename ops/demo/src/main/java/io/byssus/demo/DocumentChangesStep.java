package io.byssus.demo;

import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.mariadb.EmbeddedMariaDb;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/** Changes rows of several tables by SQL, and waits for documents to show it. */
final class DocumentChangesStep {
  private static final int CHANGES = 50;

  private final DemoScreen screen;
  private final Namespace films;
  private final EmbeddedMariaDb database;

  DocumentChangesStep(DemoScreen screen, ByssusClient client, EmbeddedMariaDb database) {
    this.screen = screen;
    this.films = client.namespace("films");
    this.database = database;
  }

  void run() throws SQLException, InterruptedException {
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      statement.execute("USE sakila");
      long begin = System.nanoTime();
      Latencies visible = new Latencies();
      for (int actor = 1; actor <= CHANGES; actor++) {
        visible.record(rename(statement, actor));
      }
      screen.measured(
          "renaming an actor, until the film's document is updated",
          System.nanoTime() - begin,
          visible);
      change(statement, "UPDATE film SET language_id = 2 WHERE film_id % 5 = 0");
      change(statement, "UPDATE language SET name = 'Esperanto' WHERE language_id = 1");
      change(statement, "UPDATE IGNORE film_actor SET actor_id = 200 WHERE actor_id = 3");
      change(
          statement,
          "UPDATE inventory SET film_id = 1 + film_id % 1000 WHERE inventory_id % 50 = 0");
      change(statement, "UPDATE address SET city_id = 1 + city_id % 600 WHERE address_id % 3 = 0");
      change(statement, "DELETE FROM payment WHERE payment_id % 7 = 0");
      change(statement, "UPDATE customer SET first_name = LOWER(first_name)");
    }
  }

  private void change(Statement statement, String sql) throws SQLException {
    screen.line(String.format("%,6d rows  %s", statement.executeUpdate(sql), sql));
  }

  /** Returns how long after its commit the change could be read. */
  private long rename(Statement statement, int actor) throws SQLException, InterruptedException {
    String name = "Renamed" + actor;
    String film;
    try (var row =
        statement.executeQuery("SELECT MIN(film_id) FROM film_actor WHERE actor_id = " + actor)) {
      row.next();
      film = row.getString(1);
    }
    statement.executeUpdate(
        "UPDATE actor SET first_name = '" + name + "' WHERE actor_id = " + actor);
    return Patience.awaitReadable(
        "the actor's new name " + name + " in the document of film " + film,
        () ->
            films
                .get(Key.of(film))
                .filter(record -> record.valueUtf8().contains(name + " "))
                .isPresent());
  }
}
