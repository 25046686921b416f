package io.byssus.changes.binlog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.changes.source.Capture;
import io.byssus.changes.source.Servers;
import io.byssus.mariadb.DatabaseServer;
import io.byssus.runtime.net.ProbedSockets;
import io.byssus.tables.mysql.DatabaseConnection;
import io.debezium.config.Configuration;
import io.debezium.connector.mariadb.MariaDbConnectorConfig;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
class ServerConnectionsTest {
  @ParameterizedTest
  @ValueSource(strings = {"mariadb", "mysql"})
  void aSuccessorWithoutPrivilegesEndsOnlyTheSessionOfItsName(String engine) throws Exception {
    DatabaseServer server = engine.equals("mysql") ? Servers.mysql() : Servers.mariadb();
    server.execute("CREATE USER successor");
    try (Connection vanished = connect(server, "shop");
        Connection other = connect(server, "crm");
        Connection successor = connect(server, "shop");
        Statement statement = vanished.createStatement()) {
      assertThrows(SQLException.class, () -> statement.execute("DO SLEEP(60)"));
      assertTrue(other.isValid(60));
      try (Statement query = successor.createStatement();
          ResultSet timeout = query.executeQuery("SELECT @@wait_timeout")) {
        assertTrue(timeout.next());
        assertEquals(20, timeout.getInt(1));
      }
    }
  }

  @Test
  void theConnectionsOfDebeziumDetectALostServer() throws Exception {
    var origin = (DatabaseConnection) Capture.spec(Servers.mariadb(), "shop.t").origin();
    var jdbc =
        Configuration.from(BinlogDatabase.settings(origin, file -> DatabaseServer.CAPTURE_PASSWORD))
            .edit()
            .with("topic.prefix", "probed")
            .build();
    try (var debezium = new ExactConnection(jdbc, new MariaDbConnectorConfig(jdbc))) {
      var driver = debezium.connection().unwrap(org.mariadb.jdbc.Connection.class);
      assertEquals(ProbedSockets.class.getName(), driver.getContext().getConf().socketFactory());
      assertEquals(60_000, driver.getNetworkTimeout());
    }
  }

  private static Connection connect(DatabaseServer server, String name) throws SQLException {
    Connection connection =
        DatabaseConnection.connect("127.0.0.1", server.port(), Map.of("user", "successor"));
    try (Statement session = connection.createStatement()) {
      ServerConnections.replaceSession(session, name);
    }
    return connection;
  }
}
