package io.byssus.mariadb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class EmbeddedMariaDbTest {
  @TempDir Path folder;

  @Test
  void whatWasCommittedOutlivesAKill() throws Exception {
    int port;
    Path dump = folder.resolve("dump.sql");
    Files.writeString(
        dump,
        """
        DELIMITER //
        CREATE TRIGGER shop.twice BEFORE INSERT ON shop.items FOR EACH ROW BEGIN SET NEW.n = NEW.n * 2; END//
        DELIMITER ;
        INSERT INTO shop.items VALUES (21);
        """);
    try (var server = EmbeddedMariaDb.start(folder.resolve("data"))) {
      port = server.port();
      server.execute("CREATE DATABASE shop", "CREATE TABLE shop.items(n INT PRIMARY KEY)");
      server.load(dump);
      server.kill();
      assertThrows(SQLException.class, server::connect);
    }
    try (var server = EmbeddedMariaDb.start(folder.resolve("data"), port, List.of())) {
      assertEquals(port, server.port());
      assertEquals("42", value(server, "SELECT n FROM shop.items"));
      assertEquals("ROW", value(server, "SELECT @@binlog_format"));
      assertTrue(value(server, "SELECT @@gtid_current_pos").startsWith("0-1-"));
      Files.writeString(dump, "no SQL");
      String message = assertThrows(IOException.class, () -> server.load(dump)).getMessage();
      assertTrue(message.contains("You have an error in your SQL syntax"), message);
    }
  }

  @Test
  void aStartingServerKeepsTheTemporaryTablesOfAnother() throws Exception {
    Path data = folder.resolve("first");
    try (var first = EmbeddedMariaDb.start(data);
        Connection connection = first.connect();
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE TEMPORARY TABLE mysql.scratch(n INT) ENGINE = Aria");
      EmbeddedMariaDb.start(folder.resolve("second")).close();
      assertEquals(data.toString(), value(first, "SELECT @@tmpdir"));
      try (Stream<Path> files = Files.list(data)) {
        assertTrue(files.anyMatch(file -> file.getFileName().toString().startsWith("#sql")));
      }
    }
  }

  @Test
  void aServerThatDoesNotStartSaysWhatItLogged() {
    String message =
        assertThrows(
                IOException.class,
                () -> EmbeddedMariaDb.start(folder.resolve("data"), 0, List.of("--no-such-option")))
            .getMessage();
    assertTrue(message.contains("unknown option '--no-such-option'"), message);
  }

  private static String value(EmbeddedMariaDb server, String sql) throws SQLException {
    try (Connection connection = server.connect();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      rows.next();
      return rows.getString(1);
    }
  }
}
