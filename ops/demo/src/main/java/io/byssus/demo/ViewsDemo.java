package io.byssus.demo;

import java.io.IOException;
import java.nio.file.Path;

/**
 * The demo of materialised views: documents made of the rows of many tables of a real MariaDB,
 * which follow changes by SQL, and each compared with what one query says. It either runs to its
 * end or throws what was not so.
 */
public final class ViewsDemo {
  /** How many steps it has. */
  public static final int STEPS = 5;

  private ViewsDemo() {}

  /** Runs the demo; see {@link Sakila#demonstrate}. */
  static void run(DemoScreen screen, String main, Path temporary)
      throws IOException, InterruptedException {
    Sakila.demonstrate(
        screen,
        main,
        temporary,
        (cluster, database, client) -> {
          DocumentsStep documents = new DocumentsStep(screen, client, database);

          screen.step(
              "Define two views: films with their actors, and customers with their rentals");
          documents.apply();

          screen.step("Compare every document with the result of an SQL query");
          documents.compare("documents that match the SQL result");

          screen.step("Change rows with SQL, and wait until the documents are updated");
          new DocumentChangesStep(screen, client, database).run();

          screen.step("Compare every document once more");
          documents.compare("documents that match the SQL result after the changes");
        });
  }
}
