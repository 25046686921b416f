package io.byssus.demo;

import io.byssus.client.ByssusClient;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.mariadb.EmbeddedMariaDb;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;

/**
 * The demo of materialised views: documents made of the rows of many tables of a real MariaDB,
 * which follow changes by SQL, and each compared with what one query says. It either runs to its
 * end or throws what was not so.
 */
public final class ViewsDemo {
  /** How many steps it has. */
  public static final int STEPS = 5;

  private static final int SERVERS = 2;
  private static final int REPLAYERS = 2;

  private final DemoScreen screen;
  private final DemoCluster throwAway;

  /**
   * A demo.
   *
   * @param main the main class that runs the roles
   * @param temporary where temporary files go
   */
  public ViewsDemo(DemoScreen screen, String main, Path temporary) {
    this.screen = screen;
    this.throwAway = new DemoCluster(screen, main, temporary);
  }

  /**
   * Runs it. All processes have ended and all files are removed when this returns, and also when
   * the JVM has been asked to end before.
   *
   * @throws CheckFailed where something that the demo shows is not so
   */
  public void run() throws IOException, InterruptedException {
    try {
      throwAway.run(usual -> usual.withNodes(1, SERVERS, 1).withReplayers(REPLAYERS), this::steps);
    } catch (SQLException e) {
      throw new CheckFailed("the database refused a statement: " + e.getMessage(), e);
    }
  }

  private void steps(ClusterProcesses cluster, Path folder, Summary summary)
      throws IOException, InterruptedException, SQLException {
    screen.step("Start MariaDB with the Sakila sample database, and a cluster with 2 replayers");
    try (EmbeddedMariaDb database = EmbeddedMariaDb.start(folder.resolve("mariadb"))) {
      Sakila.load(database, folder);
      new StartStep(screen, summary).start(cluster, SERVERS);
      Files.writeString(
          Files.createDirectories(folder.resolve("secrets")).resolve("sakila"),
          EmbeddedMariaDb.CAPTURE_PASSWORD);
      try (ByssusClient client = Patience.client(cluster.addresses(NodeRole.DISPATCHER))) {
        DocumentsStep documents = new DocumentsStep(screen, summary, client, database);

        screen.step("Apply one YAML file: films with their actors, customers with their rentals");
        documents.apply();

        screen.step("Compare every document with the answer of one SQL query");
        documents.compare("documents that equal the database's own answer");

        screen.step("Change rows by SQL, and wait until documents show it");
        new DocumentChangesStep(screen, summary, client, database).run();

        screen.step("Compare every document once more");
        documents.compare("the same after the changes");
      }
    }
  }
}
