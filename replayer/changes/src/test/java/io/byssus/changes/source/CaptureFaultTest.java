package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.github.shyiko.mysql.binlog.network.ServerException;
import io.byssus.changes.database.UnreadableLogException;
import io.debezium.DebeziumException;
import java.sql.SQLException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.connect.errors.ConnectException;
import org.junit.jupiter.api.Test;

class CaptureFaultTest {
  private static final String NEXT_STEP = "; capture retries automatically";

  @Test
  void aCauseWithoutAMessageIsNamedWithItsContext() {
    var cause = new DebeziumException("the event at binlog.000001:4", new NullPointerException());
    assertEquals("the event at binlog.000001:4: NullPointerException" + NEXT_STEP, message(cause));
  }

  @Test
  void theTableOfAFailedSnapshotIsKept() {
    var cause =
        new DebeziumException(
            new ConnectException("Snapshotting of table shop.t failed", new SQLException("full")));
    assertEquals(
        "Snapshotting of table shop.t failed: database error: full" + NEXT_STEP, message(cause));
  }

  @Test
  void theWordsOfAMessageDoNotMakeTheLogUnreadable() {
    var cause = new SQLException("Table 'shop.purged_orders' is full, error code = 1236");
    assertEquals("database error: " + cause.getMessage() + NEXT_STEP, message(cause));
    assertFalse(isUnreadable(new ServerException("binlog purged", 1045, "28000")));
  }

  @Test
  void error1236IsRecognisedInAnyLanguage() {
    var cause = new DebeziumException(new ServerException("Datei fehlt", 1236, "HY000"));
    assertTrue(isUnreadable(cause));
    assertTrue(message(cause).endsWith("with: byssus changes snapshot shop"), message(cause));
  }

  @Test
  void anEventIsNotUnreadableIfAQueryOrKafkaHasFailed() {
    assertTrue(isUnreadable(new UnreadableLogException("event", new IllegalStateException())));
    assertFalse(isUnreadable(new UnreadableLogException("event", new SQLException("gone"))));
    assertFalse(isUnreadable(new UnreadableLogException("event", new TimeoutException("slow"))));
  }

  private static boolean isUnreadable(Exception cause) {
    return CaptureFault.isUnreadable(thrown(cause));
  }

  private static ConnectException thrown(Exception cause) {
    return new ConnectException("An exception occurred in the change event producer.", cause);
  }

  private static String message(Exception cause) {
    return CaptureFault.named(thrown(cause), "shop").getMessage();
  }
}
