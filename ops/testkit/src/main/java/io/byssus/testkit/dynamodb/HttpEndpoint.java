package io.byssus.testkit.dynamodb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A minimal HTTP server on loopback. The JDK's server does not let a handler set the Date. */
final class HttpEndpoint implements AutoCloseable {
  record Response(int status, Instant date, byte[] body) {}

  interface Handler {
    /** Header names are in lower case. An exception closes the connection without a response. */
    Response handle(Map<String, String> headers, byte[] body) throws IOException;
  }

  private static final DateTimeFormatter DATE =
      DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
          .withZone(ZoneOffset.UTC);

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
  private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
  private final Handler handler;

  HttpEndpoint(Handler handler) throws IOException {
    this.handler = handler;
    start(this::accept);
  }

  private static void start(Runnable task) {
    Thread.ofPlatform().name("fake-dynamodb").daemon().start(task);
  }

  String url() {
    return "http://127.0.0.1:" + listener.getLocalPort();
  }

  private void accept() {
    try {
      while (true) {
        Socket socket = listener.accept();
        connections.add(socket);
        start(() -> serve(socket));
      }
    } catch (IOException e) {
      if (!listener.isClosed()) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private void serve(Socket socket) {
    try (socket) {
      socket.setTcpNoDelay(true);
      var in = new BufferedInputStream(socket.getInputStream());
      while (true) {
        Map<String, String> headers = headers(in);
        byte[] body = in.readNBytes(Integer.parseInt(headers.get("content-length")));
        Response response = handler.handle(headers, body);
        var out = new ByteArrayOutputStream();
        out.writeBytes(
            String.join(
                    "\r\n",
                    "HTTP/1.1 " + response.status + " Status",
                    "Date: " + DATE.format(response.date),
                    "Content-Type: application/x-amz-json-1.0",
                    "Content-Length: " + response.body.length,
                    "\r\n")
                .getBytes(ISO_8859_1));
        out.writeBytes(response.body);
        out.writeTo(socket.getOutputStream());
      }
    } catch (IOException closed) {
      connections.remove(socket);
    }
  }

  private static Map<String, String> headers(InputStream in) throws IOException {
    Map<String, String> headers = new HashMap<>();
    line(in);
    for (String line = line(in); !line.isEmpty(); line = line(in)) {
      String[] parts = line.split(":", 2);
      headers.put(parts[0].toLowerCase(Locale.ROOT), parts[1].strip());
    }
    return headers;
  }

  private static String line(InputStream in) throws IOException {
    var line = new StringBuilder();
    for (int c = in.read(); c != '\n'; c = in.read()) {
      if (c < 0) {
        throw new EOFException();
      }
      line.append((char) c);
    }
    return line.toString().strip();
  }

  @Override
  public void close() {
    try {
      listener.close();
      for (Socket socket : connections) {
        socket.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
