package io.byssus.demo;

import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.mariadb.EmbeddedMariaDb;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/** Changes rows by SQL, waits for each change to be readable, and kills a replayer meanwhile. */
final class RowChangesStep {
  private static final int CHANGES = 200;
  private static final String VICTIM = "replayer-1";

  private final DemoScreen screen;
  private final Namespace films;
  private final Namespace payments;
  private final EmbeddedMariaDb database;

  RowChangesStep(DemoScreen screen, ByssusClient client, EmbeddedMariaDb database) {
    this.screen = screen;
    this.films = client.namespace("sakila-film");
    this.payments = client.namespace("sakila-payment");
    this.database = database;
  }

  void run(ClusterProcesses cluster) throws SQLException, IOException, InterruptedException {
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      long begin = System.nanoTime();
      Latencies visible = change(statement, "before");
      screen.measured(
          "SQL updates, from commit until readable in Byssus", System.nanoTime() - begin, visible);

      cluster.process(VICTIM).kill();
      long killed = System.nanoTime();
      int deleted = statement.executeUpdate("DELETE FROM sakila.payment WHERE payment_id % 7 = 0");
      statement.executeUpdate("UPDATE sakila.customer SET active = 1 - active");
      change(statement, 1, "while a replayer is down");
      Patience.awaitReadable(
          "the deletion of payment 16044", () -> payments.get(Key.of("16044")).isEmpty());
      screen.measured(
          "killing a replayer, until all changes are readable", System.nanoTime() - killed);
      screen.line(
          String.format(
              "killed %s with SIGKILL, then deleted %,d rows and updated 599; the changes were"
                  + " readable %s after the kill",
              VICTIM, deleted, DemoScreen.seconds(System.nanoTime() - killed)));
      cluster.startEmbedded(VICTIM);
      cluster.awaitServing(java.util.List.of(VICTIM), Patience.STILL);
    }
  }

  private Latencies change(Statement statement, String title)
      throws SQLException, InterruptedException {
    Latencies latencies = new Latencies();
    for (int film = 1; film <= CHANGES; film++) {
      latencies.record(change(statement, film, title + " " + film));
    }
    return latencies;
  }

  /** Returns how long after its commit the change could be read. */
  private long change(Statement statement, int film, String title)
      throws SQLException, InterruptedException {
    statement.executeUpdate(
        "UPDATE sakila.film SET title = '" + title + "' WHERE film_id = " + film);
    String expected = "\"title\":\"" + title + "\"";
    Key key = Key.of(Integer.toString(film));
    return Patience.awaitReadable(
        "the new title of film " + film,
        () -> films.get(key).filter(record -> record.valueUtf8().contains(expected)).isPresent());
  }
}
