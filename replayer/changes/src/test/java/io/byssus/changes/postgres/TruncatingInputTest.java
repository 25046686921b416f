package io.byssus.changes.postgres;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.byssus.clustermap.Threads;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyOut;

/** Fails if an upgrade of the driver removes or bypasses the private fields of the filter. */
@Tag("integration")
class TruncatingInputTest {
  @SuppressWarnings("InlineFormatString")
  private static final String URL =
      "jdbc:postgresql://127.0.0.1:%d/shop?user=app&sslmode=disable&gssEncMode=disable"
          + "&assumeMinServerVersion=12&socketTimeout=30";

  @Test
  void theDriverReceivesALongValueTruncated() throws Exception {
    try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var server = new FutureTask<>(() -> serve(listener));
      Threads.start("postgres", server);
      try (Connection connection =
          DriverManager.getConnection(URL.formatted(listener.getLocalPort()))) {
        TruncatingInput.install(connection, WireFormat.COPY_TEXT);
        CopyOut rows =
            connection.unwrap(PGConnection.class).getCopyAPI().copyOut("COPY t TO STDOUT");
        String row = new String(rows.readFromCopy(), ISO_8859_1);
        assertEquals(WireFormat.MAX_TEXT_BYTES, row.indexOf("\tend\n"));
        assertNull(rows.readFromCopy());
        assertEquals("COPY t TO STDOUT\0", server.get(30, TimeUnit.SECONDS));
      }
    }
  }

  /** Accepts a login, responds to one query with one row, and returns the query. */
  private static String serve(ServerSocket listener) throws IOException {
    try (Socket socket = listener.accept()) {
      var in = new DataInputStream(socket.getInputStream());
      var out = new DataOutputStream(socket.getOutputStream());
      in.skipNBytes(in.readInt() - Integer.BYTES);
      send(out, 'R', "\0\0\0\0");
      send(out, 'S', "server_version\0" + "17.0\0");
      send(out, 'Z', "I");
      assertEquals('Q', in.readByte());
      byte[] query = in.readNBytes(in.readInt() - Integer.BYTES);
      send(out, 'H', "\0\0\2\0\0\0\0");
      send(out, 'd', "x".repeat(WireFormat.MAX_TEXT_BYTES + 100) + "\tend\n");
      send(out, 'c', "");
      send(out, 'C', "COPY 1\0");
      send(out, 'Z', "I");
      return new String(query, ISO_8859_1);
    }
  }

  private static void send(DataOutputStream out, char type, String body) throws IOException {
    out.writeByte(type);
    out.writeInt(Integer.BYTES + body.length());
    out.write(body.getBytes(ISO_8859_1));
  }
}
