package io.byssus.changes.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.postgresql.copy.CopyOut;

/**
 * The rows of a {@code COPY} in text format. Only one row is in memory, however wide the rows are.
 * The session is unusable until the last row has been read.
 */
final class RowCursor {
  private final CopyOut copy;

  RowCursor(CopyOut copy) {
    this.copy = copy;
  }

  /** Returns the texts of the next row, with null for NULL; null after the last row. */
  String[] next() throws SQLException {
    byte[] line = copy.readFromCopy();
    return line == null ? null : parse(line);
  }

  /** Splits a line that ends with a line feed. Unescapes it in place. */
  private static String[] parse(byte[] line) {
    List<String> values = new ArrayList<>();
    int length = 0;
    boolean isNull = false;
    int next = 0;
    while (next < line.length) {
      byte b = line[next++];
      if (b == '\t' || b == '\n') {
        values.add(isNull ? null : new String(line, 0, length, UTF_8));
        length = 0;
        isNull = false;
      } else if (b == '\\') {
        byte escaped = line[next++];
        isNull = escaped == 'N';
        line[length++] = unescape(escaped);
      } else {
        line[length++] = b;
      }
    }
    return values.toArray(String[]::new);
  }

  private static byte unescape(byte escaped) {
    return switch (escaped) {
      case 'b' -> '\b';
      case 'f' -> '\f';
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'v' -> 0x0b;
      default -> escaped;
    };
  }
}
