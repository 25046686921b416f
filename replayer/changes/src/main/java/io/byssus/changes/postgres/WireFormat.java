package io.byssus.changes.postgres;

import io.byssus.model.Limits;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** The formats in which the server sends rows, and how to truncate the values in each. */
enum WireFormat {
  /** A line of {@code COPY}, as {@link RowCursor} reads it. */
  COPY_TEXT {
    @Override
    void truncate(DataInputStream in, int length, OutputStream out) throws IOException {
      var chunk = new byte[CHUNK_BYTES];
      int valueBytes = 0;
      boolean escaped = false;
      for (int left = length; left > 0; left -= CHUNK_BYTES) {
        int count = Math.min(left, CHUNK_BYTES);
        in.readFully(chunk, 0, count);
        int kept = 0;
        for (int i = 0; i < count; i++) {
          byte b = chunk[i];
          boolean separates = b == '\t' || b == '\n';
          if (separates || valueBytes < MAX_TEXT_BYTES) {
            chunk[kept++] = b;
          }
          // An escape sequence is one byte of the value.
          escaped = b == '\\' && !escaped;
          valueBytes = separates ? 0 : valueBytes + (escaped ? 0 : 1);
        }
        out.write(chunk, 0, kept);
      }
    }
  },

  /** A message of the replication stream, whose content {@link Pgoutput} reads. */
  PGOUTPUT {
    // The letter w, two LSNs and a time.
    private static final int PREFIX_BYTES = 25;

    @Override
    void truncate(DataInputStream in, int length, OutputStream bytes) throws IOException {
      var out = new DataOutputStream(bytes);
      copy(in, PREFIX_BYTES, out);
      int type = in.readByte();
      out.writeByte(type);
      int left = length - PREFIX_BYTES - 1;
      if (type != 'I' && type != 'U' && type != 'D') {
        copy(in, left, out);
        return;
      }
      left -= copy(in, Integer.BYTES, out);
      while (left > 0) {
        left -= tuple(in, out);
      }
    }

    // Copies a tuple with its tag, and returns the number of bytes read.
    private int tuple(DataInputStream in, DataOutputStream out) throws IOException {
      int read = copy(in, 1, out) + Short.BYTES;
      int columns = in.readShort();
      out.writeShort(columns);
      for (int i = 0; i < columns; i++) {
        int form = in.readByte();
        out.writeByte(form);
        read++;
        if (form == 't') {
          int length = in.readInt();
          int kept = Math.min(length, MAX_TEXT_BYTES);
          out.writeInt(kept);
          in.skipNBytes(length - copy(in, kept, out));
          read += Integer.BYTES + length;
        }
      }
      return read;
    }

    private int copy(DataInputStream in, int count, OutputStream out) throws IOException {
      var bytes = new byte[count];
      in.readFully(bytes);
      out.write(bytes);
      return count;
    }
  };

  /**
   * The length to which values are truncated. Such a value is still too large to be published, even
   * if the text is hexadecimal.
   */
  static final int MAX_TEXT_BYTES = 4 * Limits.MAX_VALUE_BYTES;

  private static final int CHUNK_BYTES = 64 << 10;

  /** Copies a message of {@code length} bytes, without the ends of its long values. */
  abstract void truncate(DataInputStream in, int length, OutputStream out) throws IOException;
}
