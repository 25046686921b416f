package io.byssus.systemtests.counting;

/** What happens to a pipeline while its application writes. {@link Operator} performs it. */
enum Action {
  /** Begins every run. The event stream's connection breaks before its first change. */
  SUBSCRIBE,
  SNAPSHOT_SOURCE,
  SNAPSHOT_TABLE,
  NEW_LOGIN,
  NEW_LOGIN_WHILE_DOWN,
  NEW_PASSWORD,
  NEW_PASSWORD_WHILE_DOWN,
  NEW_ADDRESS,
  NEW_ADDRESS_WHILE_DOWN,
  /** Rebuilds the source with the same columns. */
  EDIT_SOURCE,
  /** Rebuilds the source with other columns. */
  EDIT_COLUMNS,
  /** Rebuilds the source while the receiver fails and the subscribers are disconnected. */
  EDIT_SOURCE_DURING_OUTAGE,
  /** Rebuilds the source while the database is unreachable. */
  EDIT_SOURCE_WHILE_DOWN,
  /** Replaces a revoked login and changes the columns in one step. */
  EDIT_COLUMNS_AND_LOGIN_WHILE_DOWN,
  EDIT_WEBHOOK,
  ROLL_BACK_SOURCE,
  ROLL_BACK_WEBHOOK,
  /** Promotes a standby that has every commit. */
  SWITCH_PRIMARY,
  /** Purges the binlog or drops the replication slot while capture is disconnected. */
  LOSE_LOG,
  DISCONNECT_SUBSCRIBERS,
  RECEIVER_400,
  RECEIVER_401,
  RECEIVER_422,
  RECEIVER_429,
  RECEIVER_500,
  RECEIVER_503,
  RECEIVER_REFUSES_CONNECTIONS;

  /** Whether a warning that names the period may replace the changes of this action. */
  boolean mayMissChanges() {
    return this == LOSE_LOG || this == EDIT_COLUMNS_AND_LOGIN_WHILE_DOWN;
  }
}
