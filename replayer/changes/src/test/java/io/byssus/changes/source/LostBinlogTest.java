package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.mariadb.EmbeddedMariaDb;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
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
