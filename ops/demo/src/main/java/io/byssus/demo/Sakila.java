package io.byssus.demo;

import io.byssus.mariadb.EmbeddedMariaDb;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** The Sakila sample database, which README.md beside the files gives credit for. */
final class Sakila {
  /** How many tables it has. */
  static final int TABLES = 16;

  private Sakila() {}

  static void load(EmbeddedMariaDb database, Path folder) throws IOException {
    for (String part : new String[] {"sakila-schema.sql.gz", "sakila-data.sql.gz"}) {
      Path file = folder.resolve(part);
      try (InputStream dump = Sakila.class.getResourceAsStream("/io/byssus/demo/sakila/" + part)) {
        Files.copy(dump, file);
      }
      database.load(file);
    }
  }
}
