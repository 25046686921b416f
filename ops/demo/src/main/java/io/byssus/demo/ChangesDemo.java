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
 * The demo of change data capture: a real MariaDB whose tables are mirrored, changed by SQL while a
 * replayer is killed, and compared row by row. It either runs to its end or throws what was not so.
 */
public final class ChangesDemo {
  /** How many steps it has. */
  public static final int STEPS = 6;

  private static final int SERVERS = 2;
  private static final int REPLAYERS = 2;
  private static final String DEFINITIONS =
      """
      apiVersion: byssus/v1
      kind: ChangeSource
      metadata:
        name: sakila
      spec:
        mariadb:
          address: 127.0.0.1:%d
          user: %s
          passwordFile: sakila
        tables: [sakila.*]
      ---
      apiVersion: byssus/v1
      kind: Sink
      metadata:
        name: sakila
      spec:
        from: sakila
      """;

  private final DemoScreen screen;
  private final DemoCluster throwAway;

  /**
   * A demo.
   *
   * @param main the main class that runs the roles
   * @param temporary where temporary files go
   */
  public ChangesDemo(DemoScreen screen, String main, Path temporary) {
    this.screen = screen;
    this.throwAway = new DemoCluster(screen, main, temporary);
  }

  /**
   * Runs it. All processes have ended and all files are removed when this returns, and also when
   * the JVM is told to end before.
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
        MirrorStep mirror = new MirrorStep(screen, summary, client, database);

        screen.step("Apply one YAML file; every table becomes a namespace");
        mirror.apply(
            DEFINITIONS.formatted(database.port(), EmbeddedMariaDb.CAPTURE_USER), Sakila.TABLES);

        screen.step("Compare every row of every table with its record");
        mirror.compare("rows of the snapshot that equal their record");

        screen.step("Change rows by SQL, and kill a replayer in between");
        new RowChangesStep(screen, summary, client, database).run(cluster);

        screen.step("Compare every row of every table once more");
        mirror.compare("rows after the changes that equal their record");

        screen.step("Find and repair rows that a foreign key changed, which MariaDB does not log");
        new VerifyStep(screen, summary, client, database).run();
      }
    }
  }
}
