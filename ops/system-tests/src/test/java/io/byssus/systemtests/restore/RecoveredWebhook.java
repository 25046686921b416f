package io.byssus.systemtests.restore;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The receiver of the sink {@code hook}, which follows the view {@code orders}. */
final class RecoveredWebhook implements AutoCloseable {
  private static final JsonMapper JSON = new JsonMapper();
  private static final String SINK =
      """
      ---
      apiVersion: byssus/v1
      kind: Sink
      metadata: {name: hook}
      spec: {from: View/orders, webhook: {url: 'http://127.0.0.1:%d/', secretFile: hook}}
      """;

  private final HttpServer server;
  private final List<String> types = new CopyOnWriteArrayList<>();

  RecoveredWebhook(Path secrets) throws IOException {
    String secret = "whsec_" + Base64.getEncoder().encodeToString(new byte[32]);
    Files.writeString(secrets.resolve("hook"), secret, UTF_8);
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::receive);
    server.start();
  }

  String definition() {
    return SINK.formatted(server.getAddress().getPort());
  }

  /** The {@code type} of each request so far. */
  List<String> types() {
    return types;
  }

  private void receive(HttpExchange exchange) throws IOException {
    try (exchange) {
      types.add(JSON.readTree(exchange.getRequestBody()).get("type").asText());
      exchange.sendResponseHeaders(204, -1);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
