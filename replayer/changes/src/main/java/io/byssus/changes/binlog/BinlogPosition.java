package io.byssus.changes.binlog;

import com.fasterxml.jackson.core.JsonGenerator;
import io.byssus.changes.database.LogPosition;
import java.io.IOException;
import java.util.Comparator;

/**
 * A position in the binlog of one server, ordered by file and offset.
 *
 * @param file a name that ends in the file's number
 * @param offset bytes from the start of the file
 * @param gtid the transaction of a change, or null
 * @param row the index of a changed row within its event
 * @param server the {@code server_id} of the server that has the file; 0 if it is not needed
 */
record BinlogPosition(String file, long offset, String gtid, int row, long server)
    implements LogPosition {
  private static final Comparator<BinlogPosition> ORDER =
      Comparator.comparingLong((BinlogPosition p) -> number(p.file))
          .thenComparingLong(BinlogPosition::offset);

  BinlogPosition(String file, long offset) {
    this(file, offset, null, 0, 0);
  }

  /** The same position with its server, which subscriptions need to compare published positions. */
  BinlogPosition on(long serverId) {
    return new BinlogPosition(file, offset, gtid, row, serverId);
  }

  @Override
  public int compareTo(LogPosition other) {
    return ORDER.compare(this, (BinlogPosition) other);
  }

  @Override
  public void write(JsonGenerator json) throws IOException {
    json.writeStringField("gtid", gtid);
    json.writeStringField("file", file);
    json.writeNumberField("pos", offset);
    json.writeNumberField("row", row);
    json.writeNumberField("server", server);
  }

  /** The number at the end of a file's name. */
  static long number(String file) {
    return Long.parseLong(file.substring(file.lastIndexOf('.') + 1));
  }
}
