package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.testkit.proxy.FaultProxy;
import io.byssus.testkit.proxy.ProxyLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LostBinlogTest {
  private final EmbeddedMariaDb database = Servers.mariadb();

  @Test
  void theRowsOfATransactionComeOnceThoughKafkaIsSlowAndTheServerEndsTheBinlog() throws Exception {
    database.execute("CREATE DATABASE lost", "CREATE TABLE lost.t(id INT PRIMARY KEY, v TEXT)");
    try (var capture = Capture.of("lost", Capture.spec(database.port(), "lost.t"))) {
      capture.until(r -> r.isEnd() && r.partition() == 2);
      // More than is read ahead of what was taken.
      database.execute("INSERT INTO lost.t SELECT seq, REPEAT('x', 8000) FROM lost.seq_1_to_2000");
      capture.until(r -> !r.isEnd());
      // Longer than the server is ever silent.
      TimeUnit.SECONDS.sleep(5);
      capture.until(r -> r.key().equals("{\"id\":500}"));
      endBinlogReaders();
      List<Capture.Written> all = capture.untilByAny(r -> r.key().equals("{\"id\":2000}"));
      assertEquals(
          IntStream.rangeClosed(1, 2000).mapToObj(id -> "{\"id\":" + id + "}").toList(),
          all.stream().filter(r -> !r.isEnd()).map(Capture.Written::key).toList());
    }
  }

  @Test
  void aSilentServerIsNamedAndCaptureResumesWhileTheOldConnectionStaysDead() throws Exception {
    database.execute("CREATE DATABASE silent", "CREATE TABLE silent.t(id INT PRIMARY KEY)");
    try (var loop = new ProxyLoop();
        FaultProxy link = loop.open(local(0), local(database.port()));
        var capture = Capture.of("silent", Capture.spec(link.port(), "silent.t"))) {
      capture.untilReady();
      database.execute("INSERT INTO silent.t VALUES (1)");
      capture.until(r -> r.key().equals("{\"id\":1}"));
      link.abandonConnections();
      database.execute("INSERT INTO silent.t VALUES (2)");
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(25);
      while (error(capture).isEmpty()) {
        assertTrue(System.nanoTime() - deadline < 0, "the silence was not detected");
        capture.poll();
      }
      String name = "the database at 127.0.0.1:" + link.port();
      assertEquals(name + " is not responding; capture resumes when it does", error(capture));
      capture.untilByAny(r -> r.key().equals("{\"id\":2}"));

      // A task that starts during an outage waits instead of failing.
      capture.stopTask();
      link.cut();
      capture.poll();
      assertTrue(error(capture).startsWith(name + " cannot be queried"), error(capture));
      database.execute("INSERT INTO silent.t VALUES (3)");
      link.heal();
      capture.until(r -> r.key().equals("{\"id\":3}"));
      assertEquals("", error(capture));
    }
  }

  private static InetSocketAddress local(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  private static String error(Capture capture) {
    return capture.parts().get(0).getError();
  }

  private void endBinlogReaders() throws SQLException {
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement();
        ResultSet readers =
            statement.executeQuery(
                "SELECT id FROM information_schema.processlist WHERE command = 'Binlog Dump'")) {
      while (readers.next()) {
        database.execute("KILL " + readers.getLong(1));
      }
    }
  }
}
