package io.byssus.changes.binlog;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.changes.source.Servers;
import io.byssus.mariadb.DatabaseServer;
import io.byssus.tables.mysql.DatabaseConnection;
import io.byssus.tables.origin.DatabaseException;
import io.byssus.testkit.Background;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("integration")
class VisibleCommitsTest {
  private static final int MAX_ATTEMPTS = 5;

  private final DatabaseServer mysql = Servers.mysql();

  @ParameterizedTest
  @CsvSource({"watching, *.*, 0", "locking, locking.*, 1"})
  void aCopyContainsATransactionThatIsLoggedButNotYetVisible(
      String name, String readable, int flushes) throws Exception {
    mysql.execute(
        "CREATE DATABASE " + name,
        "CREATE TABLE " + name + ".t(id INT PRIMARY KEY)",
        "CREATE USER " + name,
        "GRANT RELOAD, REPLICATION CLIENT ON *.* TO " + name,
        "GRANT SELECT ON " + readable + " TO " + name);
    String count = "SELECT COUNT(*) FROM " + name + ".t";
    try (Connection copy =
        DatabaseConnection.connect(
            "127.0.0.1", mysql.port(), Map.of("user", name, "sslMode", "disable"))) {
      var server = new ServerState(copy);
      mysql.execute("SET GLOBAL sync_binlog = 0, GLOBAL binlog_group_commit_sync_delay = 1000000");
      BinlogPosition before;
      CompletableFuture<Void> insert;
      int rows = 0;
      int visible;
      // MySQL delays a commit by one second at most, which a stalled thread can miss.
      do {
        rows++;
        before = server.binlogEnd();
        String sql = "INSERT INTO " + name + ".t VALUES (" + rows + ")";
        insert = Background.run(() -> mysql.execute(sql));
        awaitLogged(server, before);
        visible = number(copy, count);
      } while (visible == rows && rows < MAX_ATTEMPTS);
      assertEquals(rows - 1, visible);

      assertTrue(new VisibleCommits(System::nanoTime).position(copy, "t").compareTo(before) > 0);
      assertEquals(rows, number(copy, count));
      assertEquals(flushes, number(copy, "SHOW SESSION STATUS LIKE 'Com_flush'"));
      insert.get();
    } finally {
      mysql.execute("SET GLOBAL sync_binlog = DEFAULT, GLOBAL binlog_group_commit_sync_delay = 0");
    }
  }

  @Test
  void aTableCausesOneFlushInTenSecondsAndDoesNotDelayOthers() throws Exception {
    mysql.execute("CREATE USER flushing", "GRANT RELOAD, REPLICATION CLIENT ON *.* TO flushing");
    var nanos = new AtomicLong();
    var commits = new VisibleCommits(nanos::get);
    try (Connection copy =
        DatabaseConnection.connect(
            "127.0.0.1", mysql.port(), Map.of("user", "flushing", "sslMode", "disable"))) {
      commits.position(copy, "a");
      commits.position(copy, "a");
      commits.returned("a");
      assertEquals(
          DatabaseException.Kind.NOT_READY,
          assertThrows(DatabaseException.class, () -> commits.position(copy, "a")).kind());
      commits.returned("b");
      commits.position(copy, "b");
      commits.position(copy, "a");

      commits.returned("a");
      nanos.addAndGet(Duration.ofSeconds(10).toNanos());
      commits.position(copy, "a");
      assertEquals(3, number(copy, "SHOW SESSION STATUS LIKE 'Com_flush'"));
    }
  }

  private static void awaitLogged(ServerState server, BinlogPosition before) {
    await()
        .pollInterval(Duration.ofMillis(5))
        .until(() -> server.binlogEnd().compareTo(before) > 0);
  }

  private static int number(Connection connection, String query) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(query)) {
      row.next();
      return row.getInt(row.getMetaData().getColumnCount());
    }
  }
}
