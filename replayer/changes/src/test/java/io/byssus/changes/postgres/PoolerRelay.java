package io.byssus.changes.postgres;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.byssus.clustermap.Threads;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Relays connections to a server. Like PgBouncer, it replaces the process ID in {@code
 * BackendKeyData}. It records the statements that clients send.
 */
final class PoolerRelay implements AutoCloseable {
  final List<String> statements = new CopyOnWriteArrayList<>();

  private final ServerSocket listener = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
  private final List<IOException> disconnects = new CopyOnWriteArrayList<>();

  PoolerRelay(int serverPort) throws IOException {
    Threads.start("pooler", () -> accept(serverPort));
  }

  int port() {
    return listener.getLocalPort();
  }

  private void accept(int serverPort) {
    try {
      while (true) {
        Socket client = listener.accept();
        var server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
        Threads.start("pooler-requests", () -> relay(client, server, true));
        Threads.start("pooler-responses", () -> relay(server, client, false));
      }
    } catch (IOException e) {
      disconnects.add(e);
    }
  }

  private void relay(Socket from, Socket to, boolean fromClient) {
    try (from;
        to) {
      var in = new DataInputStream(from.getInputStream());
      var out = new DataOutputStream(to.getOutputStream());
      // A client's first message has no type.
      for (boolean typed = !fromClient; ; typed = true) {
        int type = typed ? in.readUnsignedByte() : 0;
        byte[] body = in.readNBytes(in.readInt() - Integer.BYTES);
        if (fromClient && (type == 'Q' || type == 'P')) {
          statements.add(new String(body, ISO_8859_1).replace("\0", ""));
        } else if (!fromClient && type == 'K') {
          body[0] ^= 0x40;
        }
        if (typed) {
          out.write(type);
        }
        out.writeInt(body.length + Integer.BYTES);
        out.write(body);
      }
    } catch (IOException e) {
      disconnects.add(e);
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }

  @Override
  public String toString() {
    return "statements: " + statements + ", disconnects: " + disconnects;
  }
}
