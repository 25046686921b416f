package io.byssus.changes.source;

import io.byssus.keys.TableName;
import io.byssus.tables.origin.DatabaseException;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.connect.errors.ConnectException;

/** Reports the snapshots that keep failing or restarting. Not thread-safe. */
final class CopyErrors {
  /** After this many failures or restarts in a row the table reports an error. */
  private static final int QUIET_FAILURES = 4;

  private final CaptureStatus status;
  private final Map<TableName, Integer> restarts = new HashMap<>();

  CopyErrors(CaptureStatus status) {
    this.status = status;
  }

  /** Describes a failure of the temporary files. */
  static DatabaseException ofDisk(IOException e) {
    String problem = "failed to store the keys of rows in " + System.getProperty("java.io.tmpdir");
    return new DatabaseException(DatabaseException.Kind.OTHER, new IOException(problem, e));
  }

  /**
   * Records a failure, or fails the task if a retry needs a new one.
   *
   * @param failures the number of the table's failures in a row
   * @return whether the failure is lasting
   */
  boolean failed(TableName table, DatabaseException e, int failures) {
    if (e.kind() == DatabaseException.Kind.LOGIN_REFUSED) {
      // The password may have changed, which only a new task reads.
      throw new ConnectException(
          "the database rejected the login of the capture user: " + e.getMessage(), e);
    }
    if (e.kind() == DatabaseException.Kind.NOT_ALLOWED) {
      status.failing(
          table,
          ("the database user may not read this table; execute GRANT SELECT ON %s for that user,"
                  + " and the table's snapshot then starts automatically")
              .formatted(table));
      return true;
    }
    if (e.kind() == DatabaseException.Kind.OTHER && failures > QUIET_FAILURES) {
      status.failing(
          table,
          "its snapshot failed and will be retried: %s; fix the cause, or remove %s from 'tables'"
              .formatted(CaptureFault.text(e), table));
    }
    return e.kind() != DatabaseException.Kind.NOT_READY && failures > QUIET_FAILURES;
  }

  void restarted(TableName table, String why) {
    int count = restarts.merge(table, 1, Integer::sum);
    if (count > QUIET_FAILURES) {
      status.restarting(
          table,
          ("its snapshot was restarted %d times in a row, most recently because %s; avoid DDL and"
                  + " truncations on the table until the snapshot completes")
              .formatted(count, why));
    }
  }

  void succeeded(TableName table) {
    restarts.remove(table);
    status.succeeded(table);
  }
}
