package io.byssus.systemtests.mergequeue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.byssus.systemtests.mergequeue.FakeRepository.Delivery;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Serves a {@link FakeRepository} as GitHub documents its REST API: tokens, pages with links,
 * redirects after a rename, rate limits, and signed webhooks.
 */
final class FakeGitHub implements AutoCloseable {
  static final String SECRET = "a-secret";

  /** Smaller than any page that a client asks for, so that every list has to be followed. */
  private static final int PAGE = 7;

  private static final String BY_ID = "/repositories/1";
  private static final JsonMapper JSON = new JsonMapper();

  final FakeRepository repository = new FakeRepository();

  /** Method, path and body of each accepted write, in order. */
  final List<String> writes = new CopyOnWriteArrayList<>();

  /** Requests that broke a rate limit. */
  final List<String> violations = new CopyOnWriteArrayList<>();

  /** The status with which requests for a path fail. */
  final Map<String, Integer> refusals = new ConcurrentHashMap<>();

  /** Conditional requests that do not count against the rate limit. */
  final AtomicInteger unchanged = new AtomicInteger();

  volatile String token = "a-token";

  private final HttpServer server;
  private final HttpClient http = HttpClient.newHttpClient();
  private final Duration writeInterval;
  private long lastWriteNanos;
  private volatile int pendingRetryAfter;
  private volatile long pausedUntilNanos = System.nanoTime();

  FakeGitHub(Duration writeInterval) throws IOException {
    this.writeInterval = writeInterval;
    this.lastWriteNanos = System.nanoTime() - writeInterval.toNanos();
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::handle);
    server.start();
  }

  URI api() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  /** Refuses the next request with {@code Retry-After}. */
  void limit(int seconds) {
    pendingRetryAfter = seconds;
  }

  boolean isPaused() {
    return System.nanoTime() - pausedUntilNanos < 0;
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String method = exchange.getRequestMethod();
      String path = exchange.getRequestURI().getPath();
      String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
      boolean write = !method.equals("GET");
      long now = System.nanoTime();
      if (isPaused() || (write && now - lastWriteNanos < writeInterval.toNanos())) {
        violations.add(method + " " + path);
      }
      lastWriteNanos = write ? now : lastWriteNanos;
      String relative = path.replaceFirst("^(/repos/[^/]+/[^/]+|" + BY_ID + ")", "");
      if (pendingRetryAfter > 0) {
        exchange.getResponseHeaders().set("Retry-After", Integer.toString(pendingRetryAfter));
        pausedUntilNanos = now + Duration.ofSeconds(pendingRetryAfter).toNanos();
        pendingRetryAfter = 0;
        fail(exchange, 403, "You have exceeded a secondary rate limit");
      } else if (!exchange
          .getRequestHeaders()
          .getFirst("Authorization")
          .equals("Bearer " + token)) {
        fail(exchange, 401, "Bad credentials");
      } else if (!path.startsWith(BY_ID) && !path.equals("/repos/" + repository.name + relative)) {
        String query = exchange.getRequestURI().getRawQuery();
        exchange
            .getResponseHeaders()
            .set("Location", api() + BY_ID + relative + (query == null ? "" : "?" + query));
        fail(exchange, write ? 307 : 301, "Moved Permanently");
      } else if (refusals.containsKey(relative)) {
        fail(exchange, refusals.getOrDefault(relative, 500), "Refused");
      } else if (write) {
        write(exchange, relative, body);
      } else {
        read(exchange, relative);
      }
    }
  }

  private void write(HttpExchange exchange, String path, String body) throws IOException {
    if (path.startsWith("/statuses/")) {
      String description = JSON.readTree(body).path("description").asText();
      if (description.length() > 140 || description.codePoints().anyMatch(c -> c > 0xFFFF)) {
        fail(exchange, 422, "Validation Failed");
        return;
      }
    } else {
      int number = Integer.parseInt(path.split("/", -1)[2]);
      switch (exchange.getRequestMethod()) {
        case "DELETE" -> repository.unlabel(number);
        case "PATCH" -> repository.edit(number, "bridge", "closed", pull -> pull.open = false);
        default -> repository.edit(number, "bridge", "commented", pull -> {});
      }
    }
    writes.add(exchange.getRequestMethod() + " " + path + " " + body);
    respond(exchange, 200, Map.of());
  }

  private void read(HttpExchange exchange, String path) throws IOException {
    URI uri = exchange.getRequestURI();
    Map<String, String> query = new HashMap<>();
    for (String pair : Optional.ofNullable(uri.getRawQuery()).orElse("").split("&", -1)) {
      String[] parts = pair.split("=", 2);
      query.put(parts[0], URLDecoder.decode(parts[parts.length - 1], UTF_8));
    }
    Optional<Object> found = repository.read(path, query);
    if (found.isEmpty()) {
      fail(exchange, 404, "Not Found");
    } else if (found.get() instanceof List<?> all) {
      int page = Integer.parseInt(query.getOrDefault("page", "1"));
      if (all.size() > page * PAGE) {
        String next = uri.toString().replaceFirst("&page=\\d+", "") + "&page=" + (page + 1);
        exchange.getResponseHeaders().set("Link", "<" + api() + next + ">; rel=\"next\"");
      }
      List<?> items = all.stream().skip((page - 1L) * PAGE).limit(PAGE).toList();
      String last = path.substring(path.lastIndexOf('/') + 1);
      respond(
          exchange, 200, last.startsWith("check-") ? Map.of(last.replace('-', '_'), items) : items);
    } else {
      respond(exchange, 200, found.get());
    }
  }

  private void fail(HttpExchange exchange, int status, String message) throws IOException {
    respond(exchange, status, Map.of("message", message));
  }

  private void respond(HttpExchange exchange, int status, Object body) throws IOException {
    byte[] bytes = JSON.writeValueAsBytes(body);
    String link = exchange.getResponseHeaders().getFirst("Link");
    String etag = "\"" + Objects.hash(Arrays.hashCode(bytes), link) + "\"";
    exchange.getResponseHeaders().set("ETag", etag);
    if (status == 200 && etag.equals(exchange.getRequestHeaders().getFirst("If-None-Match"))) {
      unchanged.incrementAndGet();
      exchange.sendResponseHeaders(304, -1);
      return;
    }
    // Without this, the separate packets of header and body wait for a delayed acknowledgement.
    exchange.getResponseHeaders().set("Connection", "close");
    exchange.sendResponseHeaders(status, bytes.length);
    exchange.getResponseBody().write(bytes);
  }

  /** Delivers a webhook, and returns the status of the response. */
  int deliver(int port, String secret, Delivery delivery) throws Exception {
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(secret.getBytes(UTF_8), "HmacSHA256"));
    byte[] signature = mac.doFinal(delivery.body().getBytes(UTF_8));
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/"))
            .header("X-GitHub-Event", delivery.type())
            .header("X-Hub-Signature-256", "sha256=" + HexFormat.of().formatHex(signature))
            .POST(HttpRequest.BodyPublishers.ofString(delivery.body()))
            .build();
    return http.send(request, BodyHandlers.discarding()).statusCode();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
