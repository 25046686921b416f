package io.byssus.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * One S3 bucket in memory, on a loopback port, whose responses a test can replace. It checks no
 * signature and does not page its listings.
 */
public final class FakeS3 implements AutoCloseable {
  /** The bucket's URL. */
  public static final String URL = "s3://bucket";

  private final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpServer server;
  private volatile Interceptor interceptor = (exchange, key) -> {};

  /** Receives each request first. Unless it responds or throws, the bucket serves the request. */
  @FunctionalInterface
  public interface Interceptor {
    /** Receives a request for an object, or with an empty key for a listing. */
    void intercept(HttpExchange exchange, String key) throws IOException, InterruptedException;
  }

  /** Starts the server, and disables the AWS SDK's instance metadata look-ups in this JVM. */
  public FakeS3() throws IOException {
    System.setProperty("aws.disableEc2Metadata", "true");
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(threads);
    server.createContext("/bucket", this::handle);
    server.start();
  }

  /** The server's URL. */
  public String endpoint() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** Writes a file with dummy credentials into a directory. */
  public static Path credentialsFile(Path directory) throws IOException {
    return Files.writeString(
        directory.resolve("credentials"),
        "[default]\naws_access_key_id=dummy\naws_secret_access_key=dummy\n");
  }

  /** Replaces the interceptor. */
  public void intercept(Interceptor next) {
    interceptor = next;
  }

  /** Responds with an error document. */
  public static void reject(HttpExchange exchange, int status, String code) throws IOException {
    respond(exchange, status, "<Error><Code>" + code + "</Code></Error>");
  }

  /** Responds with a text. */
  public static void respond(HttpExchange exchange, int status, String body) throws IOException {
    respond(exchange, status, body.getBytes(UTF_8));
  }

  private static void respond(HttpExchange exchange, int status, byte[] body) throws IOException {
    exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
    if (body.length > 0) {
      exchange.getResponseBody().write(body);
    }
    exchange.close();
  }

  private void handle(HttpExchange exchange) throws IOException {
    String key = exchange.getRequestURI().getPath().replaceFirst("/bucket/?", "");
    byte[] body = exchange.getRequestBody().readAllBytes();
    try {
      interceptor.intercept(exchange, key);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return;
    }
    if (exchange.getResponseCode() != -1) {
      return;
    }
    byte[] stored = objects.get(key);
    if (key.isEmpty()) {
      respond(exchange, 200, listing(parameters(exchange.getRequestURI().getRawQuery())));
    } else if (exchange.getRequestMethod().equals("PUT")) {
      objects.put(key, body);
      respond(exchange, 200, "");
    } else if (exchange.getRequestMethod().equals("DELETE")) {
      objects.remove(key);
      respond(exchange, 204, "");
    } else if (stored == null) {
      reject(exchange, 404, "NoSuchKey");
    } else {
      respond(exchange, 200, stored);
    }
  }

  private String listing(Map<String, String> query) {
    String prefix = query.getOrDefault("prefix", "");
    Set<String> entries = new TreeSet<>();
    objects
        .subMap(prefix, prefix + Character.MAX_VALUE)
        .forEach(
            (key, content) -> {
              int slash = query.containsKey("delimiter") ? key.indexOf('/', prefix.length()) : -1;
              entries.add(
                  slash < 0
                      ? "<Contents><Key>%s</Key><Size>%s</Size></Contents>"
                          .formatted(key, content.length)
                      : "<CommonPrefixes><Prefix>%s/</Prefix></CommonPrefixes>"
                          .formatted(key.substring(0, slash)));
            });
    return "<ListBucketResult><IsTruncated>false</IsTruncated>%s</ListBucketResult>"
        .formatted(String.join("", entries));
  }

  static Map<String, String> parameters(String form) {
    Map<String, String> parameters = new HashMap<>();
    for (String pair : form.split("&", -1)) {
      String[] parts = pair.split("=", 2);
      parameters.put(parts[0], parts.length == 1 ? "" : URLDecoder.decode(parts[1], UTF_8));
    }
    return parameters;
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
