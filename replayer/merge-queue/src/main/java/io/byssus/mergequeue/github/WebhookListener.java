package io.byssus.mergequeue.github;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.byssus.clustermap.Threads;
import io.byssus.runtime.config.HostPort;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;

/** Takes webhooks over HTTP. Whose signature is wrong is refused before anything is read of it. */
final class WebhookListener implements AutoCloseable {
  private static final int MOST_BYTES = 5 << 20;
  private static final int THREADS = 8;

  private final HttpServer server;
  private final ExecutorService threads = Threads.pool("webhooks", THREADS);
  private final String secret;
  private final Consumer<Webhook> pullRequests;

  private WebhookListener(HttpServer server, String secret, Consumer<Webhook> pullRequests) {
    this.server = server;
    this.secret = secret;
    this.pullRequests = pullRequests;
  }

  /**
   * Listens.
   *
   * @param secret with which GitHub signs
   * @param pullRequests is given every event of a pull request. Where it throws, GitHub shows the
   *     delivery as failed, and it can be sent again there
   */
  static WebhookListener start(HostPort listen, String secret, Consumer<Webhook> pullRequests)
      throws IOException {
    // A slow sender must not keep a thread for ever.
    System.setProperty("sun.net.httpserver.maxReqTime", "30");
    HttpServer server = HttpServer.create(listen.toSocketAddress(), 0);
    var listener = new WebhookListener(server, secret, pullRequests);
    server.setExecutor(listener.threads);
    server.createContext("/", listener::handle);
    server.start();
    return listener;
  }

  int port() {
    return server.getAddress().getPort();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      if (!exchange.getRequestMethod().equals("POST")) {
        answer(exchange, 405, "webhooks are sent by POST");
        return;
      }
      byte[] body = exchange.getRequestBody().readNBytes(MOST_BYTES + 1);
      if (body.length > MOST_BYTES) {
        answer(exchange, 413, "more than 5 MiB");
        return;
      }
      if (!Webhook.isSigned(
          body, exchange.getRequestHeaders().getFirst("X-Hub-Signature-256"), secret)) {
        answer(exchange, 401, "the signature is missing or wrong: compare the secrets");
        return;
      }
      if ("pull_request".equals(exchange.getRequestHeaders().getFirst("X-GitHub-Event"))) {
        try {
          Webhook.read(body).ifPresent(pullRequests);
        } catch (RuntimeException e) {
          answer(exchange, 503, String.valueOf(e.getMessage()));
          return;
        }
      }
      answer(exchange, 200, "ok");
    }
  }

  private static void answer(HttpExchange exchange, int status, String text) throws IOException {
    byte[] body = text.getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
    exchange.sendResponseHeaders(status, body.length);
    exchange.getResponseBody().write(body);
  }

  @Override
  public void close() {
    server.stop(1);
    threads.shutdownNow();
  }
}
