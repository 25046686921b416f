package io.byssus.dispatcher.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.byssus.runtime.config.HostPort;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** An HTTP client that sends exactly what a test specifies, and reads only when the test does. */
final class HttpSocket implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 30_000;

  private final Socket socket;
  private final InputStream in;

  record Envelope(int flags, byte[] message) {
    String text() {
      return new String(message, UTF_8);
    }
  }

  record Response(int status, Map<String, String> headers, byte[] body) {
    String text() {
      return new String(body, UTF_8);
    }

    JsonObject json() {
      return JsonParser.parseString(text()).getAsJsonObject();
    }

    /** The status, code and message of a unary error. */
    String error() {
      return status + " " + describe(json());
    }

    /** The code and message of the error that ends a stream. */
    String streamError() throws IOException {
      List<Envelope> all = envelopes();
      JsonObject end = JsonParser.parseString(all.get(all.size() - 1).text()).getAsJsonObject();
      return status + " " + describe(end.getAsJsonObject("error"));
    }

    private static String describe(JsonObject error) {
      return error.get("code").getAsString() + ": " + error.get("message").getAsString();
    }

    List<Envelope> envelopes() throws IOException {
      var stream = new DataInputStream(new ByteArrayInputStream(body));
      List<Envelope> all = new ArrayList<>();
      for (int flags = stream.read(); flags >= 0; flags = stream.read()) {
        all.add(new Envelope(flags, stream.readNBytes(stream.readInt())));
      }
      return all;
    }
  }

  HttpSocket(Socket socket, HostPort address) throws IOException {
    this.socket = socket;
    socket.setReceiveBufferSize(64 << 10);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.connect(address.toSocketAddress());
    in = new BufferedInputStream(socket.getInputStream());
  }

  static byte[] envelope(int flags, byte[] message) {
    return ByteBuffer.allocate(5 + message.length)
        .put((byte) flags)
        .putInt(message.length)
        .put(message)
        .array();
  }

  static byte[] gzip(byte[] plain) throws IOException {
    var compressed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(compressed)) {
      out.write(plain);
    }
    return compressed.toByteArray();
  }

  static String gunzip(byte[] compressed) throws IOException {
    return new String(
        new GZIPInputStream(new ByteArrayInputStream(compressed)).readAllBytes(), UTF_8);
  }

  int localPort() {
    return socket.getLocalPort();
  }

  HttpSocket write(String text) throws IOException {
    return write(text.getBytes(UTF_8));
  }

  HttpSocket write(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
    return this;
  }

  /** Sends a request. Each header is {@code Name: value}, and replaces a default of that name. */
  HttpSocket send(String verb, String path, byte[] body, String... headers) throws IOException {
    Map<String, String> all = new LinkedHashMap<>();
    List<String> lines =
        new ArrayList<>(
            List.of(
                "Host: localhost",
                "Content-Type: application/" + (path.endsWith("Scan") ? "connect+json" : "json"),
                "Content-Length: " + body.length));
    lines.addAll(List.of(headers));
    lines.forEach(line -> all.put(line.substring(0, line.indexOf(':')), line + "\r\n"));
    write(verb + " " + path + " HTTP/1.1\r\n" + String.join("", all.values()) + "\r\n");
    return write(body);
  }

  /** Reads only the status and the headers. */
  Response readHead() throws IOException {
    int status = Integer.parseInt(line().substring(9, 12));
    Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (String line = line(); !line.isEmpty(); line = line()) {
      String[] header = line.split(": ", 2);
      headers.put(header[0], header[1]);
    }
    return new Response(status, headers, new byte[0]);
  }

  Response read() throws IOException {
    return readBody(readHead());
  }

  Response readBody(Response head) throws IOException {
    var body = new ByteArrayOutputStream();
    if (head.headers().containsKey("transfer-encoding")) {
      for (int size = -1; size != 0; line()) {
        size = Integer.parseInt(line(), 16);
        body.write(in.readNBytes(size));
      }
    } else if (head.headers().containsKey("content-length")) {
      body.write(in.readNBytes(Integer.parseInt(head.headers().get("content-length"))));
    } else if (head.status() == 200) {
      in.transferTo(body);
    }
    return new Response(head.status(), head.headers(), body.toByteArray());
  }

  /** Waits until the server closes the connection, and returns how many bytes it sent before. */
  long awaitClosed() throws IOException {
    try {
      return in.transferTo(OutputStream.nullOutputStream());
    } catch (SocketException reset) {
      return 0;
    }
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int c = in.read(); c != '\n'; c = in.read()) {
      if (c < 0) {
        throw new EOFException("the connection ended after: " + line);
      }
      line.append((char) c);
    }
    return line.toString().strip();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
