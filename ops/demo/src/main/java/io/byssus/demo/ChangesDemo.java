package io.byssus.demo;

import io.byssus.mariadb.EmbeddedMariaDb;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The demo of change data capture: a real MariaDB whose tables are mirrored, changed by SQL while a
 * replayer is killed, and compared row by row. It either runs to its end or throws what was not so.
 */
public final class ChangesDemo {
  /** How many steps it has. */
  public static final int STEPS = 6;

  @SuppressWarnings("InlineFormatString")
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

  private ChangesDemo() {}

  /** Runs the demo; see {@link Sakila#demonstrate}. */
  static void run(DemoScreen screen, String main, Path temporary)
      throws IOException, InterruptedException {
    Sakila.demonstrate(
        screen,
        main,
        temporary,
        (cluster, database, client) -> {
          MirrorStep mirror = new MirrorStep(screen, client, database);

          screen.step("Apply one YAML file that copies every table to a namespace");
          mirror.apply(
              DEFINITIONS.formatted(database.port(), EmbeddedMariaDb.CAPTURE_USER), Sakila.TABLES);

          screen.step("Compare every database row with its copy in Byssus");
          mirror.compare("rows copied correctly by the initial snapshot");

          screen.step("Change rows with SQL, and kill a replayer meanwhile");
          new RowChangesStep(screen, client, database).run(cluster);

          screen.step("Compare every row of every table once more");
          mirror.compare("rows copied correctly after the SQL changes");

          screen.step(
              "Change rows with the binlog disabled, then find and repair their stale copies");
          new VerifyStep(screen, client, database).run();
        });
  }
}
