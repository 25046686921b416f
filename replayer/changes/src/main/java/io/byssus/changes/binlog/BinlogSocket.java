package io.byssus.changes.binlog;

import io.byssus.runtime.net.ProbedSockets;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;

/**
 * The socket of a binlog connection, which also fails if the server's heartbeats stop. Only the
 * time spent waiting in a read counts, so a slow consumer causes no failure.
 */
final class BinlogSocket extends Socket {
  /** A server may be silent while it searches a file for the first transaction to send. */
  private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(30);

  /** After that, an idle server sends a heartbeat at least every two seconds. */
  private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(12);

  private boolean streaming;

  BinlogSocket() throws SocketException {
    setSoTimeout((int) SEARCH_TIMEOUT.toMillis());
    try {
      ProbedSockets.probe(this);
    } catch (IOException e) {
      throw (SocketException) new SocketException(e.getMessage()).initCause(e);
    }
  }

  /** Records that the server has found the start. Called by the thread that reads. */
  void streaming() {
    streaming = true;
  }

  @Override
  public InputStream getInputStream() throws IOException {
    return new FilterInputStream(super.getInputStream()) {
      @Override
      public int read() throws IOException {
        var one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
      }

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        if (streaming) {
          setSoTimeout((int) HEARTBEAT_TIMEOUT.toMillis());
        }
        try {
          return in.read(bytes, offset, length);
        } catch (SocketTimeoutException e) {
          // After any other exception, the library would continue in the middle of an event.
          throw (SocketException) new SocketException("the server sends nothing").initCause(e);
        }
      }
    };
  }
}
