package io.byssus.changes.binlog;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.github.shyiko.mysql.binlog.BinaryLogClient;
import io.byssus.changes.source.Capture;
import io.byssus.changes.source.Servers;
import io.byssus.mariadb.DatabaseServer;
import io.byssus.tables.mysql.DatabaseConnection;
import io.byssus.testkit.Background;
import io.debezium.config.Configuration;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class LookAheadTest {
  private final DatabaseServer mysql = Servers.mysql();

  @Test
  void aScanWaitsForAStatementThatIsLoggedButNotYetSynced() throws Exception {
    mysql.execute("CREATE DATABASE scanned", "CREATE TABLE scanned.t(id INT PRIMARY KEY)");
    try (Connection connection =
        DatabaseConnection.connect(
            "127.0.0.1", mysql.port(), Map.of("user", "root", "sslMode", "disable"))) {
      var server = new ServerState(connection);
      BinlogPosition before = server.binlogEnd();
      mysql.execute("SET GLOBAL sync_binlog = 1, GLOBAL binlog_group_commit_sync_delay = 1000000");
      CompletableFuture<Void> ddl =
          Background.run(() -> mysql.execute("ALTER TABLE scanned.t ADD v INT"));
      BinlogPosition end =
          await()
              .pollInterval(Duration.ofMillis(5))
              .until(server::binlogEnd, position -> position.compareTo(before) > 0);

      assertEquals(
          Optional.of(1), new LookAhead(this::client).between(before, end).map(List::size));
      ddl.get();
    } finally {
      mysql.execute("SET GLOBAL sync_binlog = DEFAULT, GLOBAL binlog_group_commit_sync_delay = 0");
    }
  }

  private BinaryLogClient client() {
    var origin = (DatabaseConnection) Capture.spec(mysql.port(), "scanned.t").origin();
    var client =
        new BinlogClient(
            Configuration.from(
                BinlogDatabase.settings(origin, file -> DatabaseServer.CAPTURE_PASSWORD)));
    client.setKeepAlive(false);
    client.setEventDeserializer(RawEvent.deserializer());
    return client;
  }
}
