package io.byssus.changes.source;

import com.github.shyiko.mysql.binlog.network.ServerException;
import com.google.common.base.Throwables;
import io.byssus.changes.database.UnreadableLogException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.connect.errors.ConnectException;

/** Names what ends a capture, with the next step. */
final class CaptureFault {
  /** The error of MySQL and MariaDB for a binlog that is missing or damaged. */
  private static final int BINLOG_UNREADABLE = 1236;

  /** Messages that only repeat their cause, or state that there is one. */
  private static final Pattern WRAPPER =
      Pattern.compile(
          "An exception occurred in the change event producer|Error while processing event at"
              + "|null\\b|([a-z]+\\.)+\\w+(Exception|Error)\\b");

  private CaptureFault() {}

  /**
   * The fault of a source, by what Debezium threw.
   *
   * @param source the change source's name
   */
  static ConnectException named(RuntimeException fault, String source) {
    return new ConnectException(
        text(fault)
            + (isUnreadable(fault)
                ? "; capture cannot read the database's log beyond this point. If the error"
                    + " persists, skip the unread changes with: byssus changes snapshot "
                    + source
                : "; capture retries automatically"),
        fault);
  }

  /** Whether the database's log is the cause, and not a connection, a query or Kafka. */
  static boolean isUnreadable(Throwable fault) {
    boolean unreadable = false;
    for (Throwable cause : Throwables.getCausalChain(fault)) {
      if (cause instanceof ServerException error) {
        return error.getErrorCode() == BINLOG_UNREADABLE;
      } else if (cause instanceof UnreadableLogException) {
        unreadable = true;
      } else if (cause instanceof SQLException || cause instanceof KafkaException) {
        unreadable = false;
      }
    }
    return unreadable;
  }

  /** Describes a failure by the messages of its causes, from the context to the root cause. */
  static String text(Throwable fault) {
    List<String> messages = new ArrayList<>();
    for (Throwable cause : Throwables.getCausalChain(fault)) {
      String message = cause.getMessage();
      if (message == null && cause.getCause() == null) {
        messages.add(cause.getClass().getSimpleName());
      } else if (message != null
          && !WRAPPER.matcher(message).lookingAt()
          && messages.stream().noneMatch(earlier -> earlier.contains(message))) {
        messages.add((cause instanceof SQLException ? "database error: " : "") + message);
      }
    }
    return messages.isEmpty() ? fault.toString() : String.join(": ", messages);
  }
}
