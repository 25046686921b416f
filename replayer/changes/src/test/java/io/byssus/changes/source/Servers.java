package io.byssus.changes.source;

import io.byssus.kafka.EmbeddedKafka;
import io.byssus.mariadb.DatabaseServer;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.mariadb.EmbeddedMySql;
import io.byssus.tables.mysql.DatabaseConnection.Engine;
import io.byssus.testkit.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One MariaDB, one MySQL and one Kafka for all tests of this JVM, started when a test first asks.
 */
public final class Servers {
  private static Path folder;
  private static EmbeddedMariaDb mariadb;
  private static EmbeddedMySql mysql;
  private static EmbeddedKafka kafka;

  private Servers() {}

  /** The MariaDB. */
  public static synchronized EmbeddedMariaDb mariadb() {
    try {
      if (mariadb == null) {
        mariadb = EmbeddedMariaDb.start(folder().resolve("mariadb"));
      }
      return mariadb;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The MySQL; skips the calling test if it is not installed. */
  public static synchronized EmbeddedMySql mysql() {
    try {
      if (mysql == null) {
        mysql = EmbeddedMySql.start(mysqld(), folder().resolve("mysql"), 0, List.of());
      }
      return mysql;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The shared server of an engine. */
  public static DatabaseServer of(Engine engine) {
    return engine == Engine.MYSQL ? mysql() : mariadb();
  }

  /** Starts another server, which the caller stops. Port 0 is any free port. */
  public static DatabaseServer start(Engine engine, Path data, int port, String... options)
      throws IOException {
    return engine == Engine.MYSQL
        ? EmbeddedMySql.start(mysqld(), data, port, List.of(options))
        : EmbeddedMariaDb.start(data, port, List.of(options));
  }

  /** {@code -Dbyssus.mysqld=FILE} selects another version than the installed one. */
  private static String mysqld() {
    return Optional.ofNullable(System.getProperty("byssus.mysqld"))
        .orElseGet(Program.MYSQL::require);
  }

  /** The Kafka. */
  public static synchronized EmbeddedKafka kafka() {
    try {
      if (kafka == null) {
        kafka = EmbeddedKafka.start(folder().resolve("kafka"));
      }
      return kafka;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path folder() throws IOException {
    if (folder == null) {
      folder = Files.createTempDirectory("changes-test-");
      Runtime.getRuntime().addShutdownHook(new Thread(Servers::stop, "stop-servers"));
    }
    return folder;
  }

  private static synchronized void stop() {
    if (mariadb != null) {
      mariadb.kill();
    }
    if (mysql != null) {
      mysql.kill();
    }
    if (kafka != null) {
      kafka.close();
    }
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      System.err.println(folder + " was not deleted: " + e);
    }
  }
}
