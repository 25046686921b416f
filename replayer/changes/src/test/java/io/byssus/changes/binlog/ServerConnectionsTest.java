package io.byssus.changes.binlog;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.changes.database.AddressCheck;
import io.byssus.changes.source.Capture;
import io.byssus.changes.source.Servers;
import io.byssus.mariadb.DatabaseServer;
import io.byssus.ports.FreePorts;
import io.byssus.runtime.net.ProbedSockets;
import io.byssus.tables.mysql.DatabaseConnection;
import io.byssus.tables.origin.DatabaseException;
import io.byssus.testkit.proxy.FaultProxy;
import io.byssus.testkit.proxy.ProxyLoop;
import io.debezium.config.Configuration;
import io.debezium.connector.mariadb.MariaDbConnectorConfig;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.connect.errors.ConnectException;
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
    Configuration jdbc = settings(Servers.mariadb().port());
    try (var debezium = new ExactConnection(jdbc, new MariaDbConnectorConfig(jdbc))) {
      var driver = debezium.connection().unwrap(org.mariadb.jdbc.Connection.class);
      assertEquals(ProbedSockets.class.getName(), driver.getContext().getConf().socketFactory());
      assertEquals(60_000, driver.getNetworkTimeout());
    }
  }

  @Test
  void theConnectionsOfDebeziumLeaveNoTransactionOpen() throws Exception {
    Configuration jdbc = settings(Servers.mariadb().port());
    try (var debezium = new ServerConnections(jdbc, new MariaDbConnectorConfig(jdbc)).open()) {
      assertTrue(debezium.connection().getAutoCommit());
      debezium.close();
      assertTrue(debezium.connection().getAutoCommit(), "after connecting again");
    }
  }

  @Test
  void anUnreachableAddressConfirmsNoEndAndAnotherServerWithTheSameIdEndsTheTask()
      throws Exception {
    try (var loop = new ProxyLoop();
        FaultProxy address = loop.open(local(0), local(Servers.mariadb().port()))) {
      Configuration jdbc = settings(address.port());
      ServerConnections server = watch(jdbc, new BinlogClient(jdbc));
      try {
        AddressCheck check = check(server);
        Supplier<Optional<String>> same = check.request(false);
        await().until(() -> same.get().isEmpty());

        address.redirect(local(FreePorts.nextUntilExit()));
        Supplier<Optional<String>> other = check.request(false);
        await().until(() -> check.failure().isPresent());
        server.check(false);

        address.redirect(local(Servers.mysql().port()));
        assertTrue(failure(server).contains("has changed: it is "), failure(server));
        assertTrue(other.get().isPresent());
      } finally {
        server.stop();
      }
    }
  }

  @Test
  void aRejectedLoginEndsTheTaskSoThatTheNextReadsTheNewPassword() throws Exception {
    Servers.mariadb().execute("CREATE USER rotated", "GRANT BINLOG MONITOR ON *.* TO rotated");
    Configuration jdbc =
        settings(Servers.mariadb().port())
            .edit()
            .with("database.user", "rotated")
            .with("database.password", "")
            .build();
    ServerConnections server = watch(jdbc, new BinlogClient(jdbc));
    try {
      AddressCheck check = check(server);
      Servers.mariadb().execute("ALTER USER rotated IDENTIFIED BY 'second'");
      Supplier<Optional<String>> request = check.request(false);
      assertTrue(failure(server).contains("rejected the login"), failure(server));
      assertTrue(request.get().isPresent());
    } finally {
      server.stop();
    }
  }

  @Test
  void aBinlogConnectionToAnotherServerEndsTheTask() throws Exception {
    var binlog = new BinlogClient(settings(Servers.mysql().port()));
    binlog.setEventDeserializer(RawEvent.deserializer());
    binlog.setBlocking(false);
    binlog.setKeepAlive(false);
    // Only this connector's sessions have the other id, because the server is shared.
    Configuration jdbc =
        settings(Servers.mariadb().port())
            .edit()
            .with("database.user", "root")
            .with("database.password", "")
            .with("driver.sessionVariables", "server_id=2")
            .build();
    ServerConnections server = watch(jdbc, binlog);
    try {
      binlog.connect();
      assertTrue(failure(server).contains("server_id 1 instead of 2"), failure(server));
    } finally {
      server.stop();
    }
  }

  private static ServerConnections watch(Configuration jdbc, BinlogClient binlog)
      throws SQLException {
    var server = new ServerConnections(jdbc, new MariaDbConnectorConfig(jdbc));
    try (ExactConnection first = server.open()) {
      first.connection();
    }
    server.watch(binlog);
    return server;
  }

  private static AddressCheck check(ServerConnections server) throws DatabaseException {
    return server.end(end -> new BinlogBarrier(end, null, null)).address().orElseThrow();
  }

  private static String failure(ServerConnections server) {
    return await()
        .pollInSameThread()
        .until(
            () -> {
              try {
                server.check(false);
                return "";
              } catch (ConnectException e) {
                return e.getMessage();
              }
            },
            message -> !message.isEmpty());
  }

  private static Configuration settings(int port) {
    var origin = (DatabaseConnection) Capture.spec(port, "shop.t").origin();
    return Configuration.from(
            BinlogDatabase.settings(origin, file -> DatabaseServer.CAPTURE_PASSWORD))
        .edit()
        .with("topic.prefix", "probed")
        .build();
  }

  private static InetSocketAddress local(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  private static Connection connect(DatabaseServer server, String name) throws SQLException {
    Connection connection =
        DatabaseConnection.connect(
            "127.0.0.1", server.port(), Map.of("user", "successor", "sslMode", "disable"));
    try (Statement session = connection.createStatement()) {
      ServerConnections.replaceSession(session, name);
    }
    return connection;
  }
}
