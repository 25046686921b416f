package io.byssus.changes.binlog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.changes.source.Capture;
import io.byssus.mariadb.DatabaseServer;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.tables.mysql.DatabaseConnection;
import io.debezium.config.Configuration;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class FileStampsTest {
  @Test
  void anInterruptedThreadReadsTheStampOfTheRequestedFile(@TempDir Path folder) throws Exception {
    try (DatabaseServer server = EmbeddedMariaDb.start(folder.resolve("data"))) {
      server.execute("SET GLOBAL server_id = 2", "FLUSH BINARY LOGS");
      var config =
          Configuration.from(
              BinlogDatabase.settings(
                  (DatabaseConnection) Capture.spec(server, "a.b").origin(),
                  file -> DatabaseServer.CAPTURE_PASSWORD));
      assertEquals("2", FileStamps.serverId(FileStamps.read(config, "binlog.000002")));
      String stamp;
      Thread.currentThread().interrupt();
      try {
        stamp = FileStamps.read(config, "binlog.000001");
      } finally {
        assertTrue(Thread.interrupted());
      }
      assertEquals("1", FileStamps.serverId(stamp));
    }
  }
}
