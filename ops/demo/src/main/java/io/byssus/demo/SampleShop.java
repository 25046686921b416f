package io.byssus.demo;

import io.byssus.cli.core.SamplePlugin;
import io.byssus.cli.text.ShellText;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Replication;
import io.byssus.runtime.kafka.Topics;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;

/** The database and the events of the tutorial. */
public final class SampleShop implements SamplePlugin {
  private static final String TOPIC = "shop-clicks";
  private static final List<String> PAGES = List.of("/tea", "/teapot", "/checkout");

  /** Also repairs an interrupted first start. The grant is the one that the manual documents. */
  @SuppressWarnings("InlineFormatString")
  private static final String SQL =
      """
      CREATE OR REPLACE USER capture IDENTIFIED BY '%s';
      GRANT SELECT, SHOW DATABASES, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO capture;
      CREATE OR REPLACE DATABASE shop CHARACTER SET utf8mb4;
      USE shop;
      CREATE TABLE customers (customer_id INT PRIMARY KEY, name VARCHAR(80), email VARCHAR(80) UNIQUE);
      CREATE TABLE products (product_id INT PRIMARY KEY, title VARCHAR(80));
      CREATE TABLE orders (
        order_id INT PRIMARY KEY, customer_id INT REFERENCES customers (customer_id), status VARCHAR(20));
      CREATE TABLE items (
        order_id INT REFERENCES orders (order_id), product_id INT REFERENCES products (product_id),
        price DECIMAL(8,2), PRIMARY KEY (order_id, product_id));
      INSERT INTO customers VALUES (1, 'Ada', 'ada@example.org');
      INSERT INTO products VALUES (1, 'Tea'), (2, 'Teapot');
      INSERT INTO orders VALUES (17, 1, 'open');
      INSERT INTO items VALUES (17, 1, 4.50), (17, 2, 21.25)
      """;

  @Override
  public AutoCloseable start(Path directory, int port, String kafka, Consumer<String> report)
      throws IOException {
    EmbeddedMariaDb database = EmbeddedMariaDb.start(directory.resolve("mariadb"), port, List.of());
    try {
      Path loaded = directory.resolve("loaded");
      if (!Files.exists(loaded)) {
        database.execute(SQL.formatted(EmbeddedMariaDb.CAPTURE_PASSWORD));
        sendEvents(new KafkaClients(kafka));
        Files.createFile(loaded);
      }
      Path client =
          writeScript(
              directory.resolve("sql"),
              Stream.concat(database.client().stream(), Stream.of("--skip-ssl")).toList());
      writeScript(
          directory.resolve("java"),
          List.of(
              Path.of(System.getProperty("java.home"), "bin", "java").toString(),
              "-Xmx256m",
              "--enable-native-access=ALL-UNNAMED",
              "-DBYSSUS_LOG_LEVEL=WARN",
              "-cp",
              System.getProperty("java.class.path")));
      report.accept(
          "the sample database is at mariadb://%s@127.0.0.1:%d/shop with the password %s; %s opens its SQL client"
              .formatted(
                  EmbeddedMariaDb.CAPTURE_USER,
                  database.port(),
                  EmbeddedMariaDb.CAPTURE_PASSWORD,
                  client));
      return database;
    } catch (IOException | RuntimeException e) {
      database.close();
      throw e;
    }
  }

  private static void sendEvents(KafkaClients kafka) {
    try (Topics topics = kafka.topics("sample");
        var producer = kafka.producer("byssus-sample", Map.of())) {
      topics.create(TOPIC, 1, Map.of("retention.ms", "-1"), Replication.BROKER_DEFAULT);
      for (int id = 0; id < PAGES.size(); id++) {
        Instant time =
            Instant.now().truncatedTo(ChronoUnit.SECONDS).minusSeconds(PAGES.size() - id);
        String event =
            "{\"user\":\"ada\",\"id\":%d,\"time\":\"%s\",\"page\":\"%s\"}"
                .formatted(id + 1, time, PAGES.get(id));
        Topics.get(
            producer.send(new ProducerRecord<>(TOPIC, event.getBytes(StandardCharsets.UTF_8))),
            "write a sample event");
      }
    }
  }

  private static Path writeScript(Path file, List<String> command) throws IOException {
    Files.writeString(file, "#!/bin/sh\nexec " + ShellText.command(command) + " \"$@\"\n");
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }
}
