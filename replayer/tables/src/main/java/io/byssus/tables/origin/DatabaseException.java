package io.byssus.tables.origin;

/** A request to a database failed. */
public final class DatabaseException extends Exception {
  private static final long serialVersionUID = 1;

  /** The failures that callers handle differently. */
  public enum Kind {
    /** The login was refused. */
    LOGIN_REFUSED,
    /** The user may not read the table. */
    NOT_ALLOWED,
    /** The stream has not reached the table's current definition yet. */
    NOT_READY,
    /** Any other failure; a retry may succeed. */
    OTHER
  }

  private final Kind kind;

  /** Wraps a driver's exception and keeps its message. */
  public DatabaseException(Kind kind, Exception cause) {
    super(cause.getMessage(), cause);
    this.kind = kind;
  }

  /** The kind of failure. */
  public Kind kind() {
    return kind;
  }
}
