package io.byssus.changes.postgres;

import com.fasterxml.jackson.core.JsonGenerator;
import io.byssus.changes.database.LogPosition;
import java.io.IOException;

/**
 * The position of a change.
 *
 * @param timeline increases with each failover
 * @param lsn where the change's transaction committed
 * @param row how many changes of the same table precede it in the transaction
 */
record WalPosition(int timeline, long lsn, int row) implements LogPosition {
  @Override
  public void write(JsonGenerator json) throws IOException {
    json.writeNumberField("timeline", timeline);
    json.writeNumberField("lsn", lsn);
    json.writeNumberField("row", row);
  }

  @Override
  public int compareTo(LogPosition other) {
    var that = (WalPosition) other;
    return lsn == that.lsn ? Integer.compare(row, that.row) : Long.compare(lsn, that.lsn);
  }
}
