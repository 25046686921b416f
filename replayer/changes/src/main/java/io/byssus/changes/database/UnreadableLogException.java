package io.byssus.changes.database;

import org.apache.kafka.connect.errors.ConnectException;

/** The database's log has an entry that a stream cannot pass, however often it is restarted. */
public final class UnreadableLogException extends ConnectException {
  private static final long serialVersionUID = 1;

  /** Creates an exception whose message names the entry; the cause may be null. */
  public UnreadableLogException(String message, Throwable cause) {
    super(message, cause);
  }
}
