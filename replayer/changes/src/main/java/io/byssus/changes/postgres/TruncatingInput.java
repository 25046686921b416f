package io.byssus.changes.postgres;

import io.byssus.runtime.LibraryField;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.PGStream;
import org.postgresql.core.QueryExecutorBase;
import org.postgresql.core.VisibleBufferedInputStream;

/**
 * Truncates long values in a connection's {@code CopyData} messages before the driver reads them.
 * The driver allocates each message whole, and a message can have up to 1 GB. A row that exceeded
 * the heap would end the process at every start.
 */
final class TruncatingInput extends InputStream {
  private static final int HEADER_BYTES = 1 + Integer.BYTES;
  private static final int BUFFER_BYTES = 8192;
  private static final int TIMEOUT_MILLIS = 60_000;
  private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);
  private static final LibraryField STREAM = new LibraryField(QueryExecutorBase.class, "pgStream");
  private static final LibraryField INPUT = new LibraryField(PGStream.class, "pgInput");

  private final DataInputStream in;
  private final Socket socket;
  private final WireFormat format;
  private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);

  /** Bytes that were read and not yet returned: a header, or a whole truncated message. */
  private ByteBuffer pending = EMPTY;

  /** How many bytes of the current message follow {@link #pending} in the input. */
  private int remaining;

  private TruncatingInput(InputStream in, Socket socket, WireFormat format) {
    this.in = new DataInputStream(new BufferedInputStream(in, BUFFER_BYTES));
    this.socket = socket;
    this.format = format;
  }

  /** Filters the input of an idle connection. The driver has no public hook above TLS. */
  static void install(Connection connection, WireFormat format) throws SQLException {
    try {
      var executor = connection.unwrap(BaseConnection.class).getQueryExecutor();
      var stream = (PGStream) STREAM.get(executor).orElseThrow();
      InputStream plain =
          ((VisibleBufferedInputStream) INPUT.get(stream).orElseThrow()).getWrapped();
      var filter = new TruncatingInput(plain, stream.getSocket(), format);
      INPUT.set(stream, new VisibleBufferedInputStream(filter, BUFFER_BYTES));
      // The new input does not know the timeout yet.
      stream.setNetworkTimeout(stream.getNetworkTimeout());
    } catch (IOException e) {
      throw new SQLException(e.getMessage(), "08006", e);
    }
  }

  @Override
  public int read() throws IOException {
    var one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    if (!pending.hasRemaining() && remaining == 0 && !nextMessage()) {
      return -1;
    }
    if (pending.hasRemaining()) {
      int count = Math.min(length, pending.remaining());
      pending.get(bytes, offset, count);
      if (!pending.hasRemaining()) {
        pending = EMPTY;
        header.clear();
      }
      return count;
    }
    int count = in.read(bytes, offset, Math.min(length, remaining));
    remaining -= Math.max(count, 0);
    return count;
  }

  /** Returns false at the end of the input. After a timeout, the call can be repeated. */
  private boolean nextMessage() throws IOException {
    while (header.hasRemaining()) {
      int count = in.read(header.array(), header.position(), header.remaining());
      if (count < 0) {
        return false;
      }
      header.position(header.position() + count);
    }
    int length = header.getInt(1) - Integer.BYTES;
    if (header.get(0) == 'd' && length > WireFormat.MAX_TEXT_BYTES) {
      pending = truncate(length);
    } else {
      pending = header.flip();
      remaining = length;
    }
    return true;
  }

  private ByteBuffer truncate(int length) throws IOException {
    // The driver polls with a timeout of a millisecond, and then reads again.
    int timeout = socket.getSoTimeout();
    socket.setSoTimeout(TIMEOUT_MILLIS);
    var out = new ByteArrayOutputStream();
    out.write(header.array());
    try {
      format.truncate(in, length, out);
    } catch (IOException e) {
      socket.close();
      throw new IOException("a large row was received only in part", e);
    }
    socket.setSoTimeout(timeout);
    return ByteBuffer.wrap(out.toByteArray()).putInt(1, out.size() - 1);
  }

  @Override
  public int available() throws IOException {
    return pending.hasRemaining() ? pending.remaining() : in.available();
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
