package io.byssus.demo;

import io.byssus.client.ByssusClient;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.mariadb.EmbeddedMariaDb;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;

/** The Sakila sample database, which README.md beside the files gives credit for. */
final class Sakila {
  /** How many tables it has. */
  static final int TABLES = 16;

  private static final int SERVERS = 2;

  private Sakila() {}

  /** Loads the database, and stores the password with which the cluster in the folder reads it. */
  static void load(EmbeddedMariaDb database, Path folder) throws IOException {
    for (String part : new String[] {"sakila-schema.sql.gz", "sakila-data.sql.gz"}) {
      Path file = folder.resolve(part);
      try (InputStream dump = Sakila.class.getResourceAsStream("/io/byssus/demo/sakila/" + part)) {
        Files.copy(dump, file);
      }
      database.load(file);
    }
    Files.writeString(
        Files.createDirectories(folder.resolve("secrets")).resolve("sakila"),
        EmbeddedMariaDb.CAPTURE_PASSWORD);
  }

  /** The steps of a demo that follow the start. */
  interface Steps {
    void run(ClusterProcesses cluster, EmbeddedMariaDb database, ByssusClient client)
        throws IOException, InterruptedException, SQLException;
  }

  /**
   * Starts MariaDB with Sakila and a temporary cluster that can capture it, and runs the steps.
   *
   * @throws CheckFailed if a check of the steps fails
   */
  static void demonstrate(DemoScreen screen, String main, Path temporary, Steps steps)
      throws IOException, InterruptedException {
    DatabaseCluster.run(
        screen,
        main,
        temporary,
        SERVERS,
        "the Sakila sample database",
        (cluster, database, client, folder) -> {
          load(database, folder);
          steps.run(cluster, database, client);
        });
  }
}
