package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.keys.TableName;
import io.byssus.mariadb.DatabaseServer;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.mysql.DatabaseConnection;
import io.byssus.tables.mysql.DatabaseConnection.Engine;
import io.byssus.tables.origin.Tls;
import io.byssus.testkit.TestCertificate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLHandshakeException;
import org.apache.kafka.connect.errors.ConnectException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Capture from servers that accept only TLS. */
@Tag("slow")
class TlsTest {
  @TempDir Path folder;

  @ParameterizedTest
  @EnumSource
  void bothConnectionsVerifyCertificateAndHostName(Engine engine) throws Exception {
    var own = TestCertificate.create(folder.resolve("own"), "ip:127.0.0.1");
    var other = TestCertificate.create(folder.resolve("other"), "ip:127.0.0.1");
    String trusted = Files.readString(own.certificate());
    List<String> options =
        new ArrayList<>(List.of("--ssl-cert=" + own.certificate(), "--ssl-key=" + own.key()));
    if (engine == Engine.MARIADB) {
      options.add("--ssl");
    }
    try (DatabaseServer server =
        Servers.start(engine, folder.resolve("data"), 0, options.toArray(String[]::new))) {
      server.execute(
          "ALTER USER capture REQUIRE SSL",
          "CREATE DATABASE shop",
          "CREATE TABLE shop.t(id INT PRIMARY KEY)",
          "INSERT INTO shop.t VALUES (1)");
      try (Capture capture = capture(server, "127.0.0.1", Optional.of(trusted))) {
        var table = new MirroredTable(capture, "shop", "t");
        table.awaitSnapshots(1);
        server.execute(
            "ALTER TABLE shop.t ADD w INT DEFAULT 7", "INSERT INTO shop.t VALUES (2, 2)");
        table.awaitEqual(server);
        capture.stopTask();
        server.execute("INSERT INTO shop.t VALUES (3, 3)");
        table.awaitEqual(server);
      }
      UnaryOperator<String> secrets =
          file -> file.equals("ca") ? trusted : DatabaseServer.CAPTURE_PASSWORD;
      try (TableRows rows =
          TableRows.of(
              "test",
              "tls",
              spec(server, "127.0.0.1", true),
              secrets,
              new KafkaClients("none:1"))) {
        assertTrue(rows.open(new TableName("shop", "t")));
      }
      assertBinlogRefused(capture(server, "localhost", Optional.of(trusted)));
      assertBinlogRefused(capture(server, "127.0.0.1", Optional.empty()));
      assertRefused("TLS to the database", capture(server, "localhost", Optional.of(trusted)));
      assertRefused(
          "TLS to the database",
          capture(server, "127.0.0.1", Optional.of(Files.readString(other.certificate()))));
      assertRefused("TLS to the database", capture(server, "127.0.0.1", Optional.empty()));
      assertRefused(
          "certificateFile contains no PEM certificate",
          capture(server, "127.0.0.1", Optional.of("text")));
      assertRefused(
          "without 'tls'", Capture.of("plain-" + server.port(), Capture.spec(server, "shop.t")));
      server.execute("ALTER USER capture REQUIRE NONE", "SET GLOBAL require_secure_transport = ON");
      assertRefused(
          "add 'tls'", Capture.of("plain-" + server.port(), Capture.spec(server, "shop.t")));
    }
  }

  private static void assertRefused(String reason, Capture capture) {
    try (capture) {
      String message = assertThrows(ConnectException.class, capture::poll).getMessage();
      assertTrue(message.contains(reason), message);
    }
  }

  private static DatabaseConnection database(DatabaseServer server, String host, boolean file) {
    DatabaseConnection plain = (DatabaseConnection) Capture.spec(server, "shop.t").origin();
    return new DatabaseConnection(
        plain.engine(),
        new HostPort(host, server.port()),
        plain.user(),
        plain.passwordFile(),
        Optional.of(new Tls(file ? Optional.of("ca") : Optional.empty())));
  }

  private static ChangeSourceSpec spec(DatabaseServer server, String host, boolean file) {
    return new ChangeSourceSpec(
        database(server, host, file), List.of("shop.t"), List.of(), List.of(), 3);
  }

  /** Lets JDBC accept any certificate, so that the binlog connection is reached. */
  private static void assertBinlogRefused(Capture capture) {
    try (capture) {
      capture.config().put("driver.sslMode", "trust");
      Map<String, ?> offset =
          Map.of("file", "binlog.000001", "pos", 4L, "byssus_file_stamp", "1@1");
      var database = ChangeSourceConfig.database(capture.config());
      var failure = assertThrows(ConnectException.class, () -> database.obstacle(offset));
      assertInstanceOf(SSLHandshakeException.class, failure.getCause().getCause());
    }
  }

  private static Capture capture(DatabaseServer server, String host, Optional<String> pem) {
    Capture capture = Capture.of("tls-" + server.port(), spec(server, host, pem.isPresent()));
    pem.ifPresent(
        text -> capture.config().replaceAll((name, value) -> value.replace("${file:ca}", text)));
    return capture;
  }
}
