package io.byssus.demo;

import io.byssus.client.ByssusClient;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.mariadb.EmbeddedMariaDb;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;

/** MariaDB and a temporary cluster that can capture it. */
final class DatabaseCluster {
  private static final int REPLAYERS = 2;

  private DatabaseCluster() {}

  /** The steps of a demo that follow the start. */
  interface Steps {
    void run(ClusterProcesses cluster, EmbeddedMariaDb database, ByssusClient client, Path folder)
        throws IOException, InterruptedException, SQLException;
  }

  /**
   * Starts both as the first step, and runs the other steps.
   *
   * @param contents describes the database in the title of the step
   * @throws CheckFailed if a check of the steps fails
   */
  static void run(
      DemoScreen screen, String main, Path temporary, int servers, String contents, Steps steps)
      throws IOException, InterruptedException {
    try {
      new DemoCluster(screen, main, temporary)
          .run(
              usual -> DemoCluster.withReplayers(usual, servers, REPLAYERS),
              (cluster, folder) -> {
                screen.step("Start MariaDB with " + contents + ", and a cluster with 2 replayers");
                try (EmbeddedMariaDb database = EmbeddedMariaDb.start(folder.resolve("mariadb"))) {
                  new StartStep(screen).start(cluster, servers);
                  try (ByssusClient client =
                      Patience.client(cluster.addresses(NodeRole.DISPATCHER))) {
                    steps.run(cluster, database, client, folder);
                  }
                }
              });
    } catch (SQLException e) {
      throw new CheckFailed("the database refused a statement: " + e.getMessage(), e);
    }
  }
}
