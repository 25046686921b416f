package io.byssus.demo.planners;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.hash.Hashing;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Receives webhooks on loopback, verifies their signatures, and orders each customer's
 * notifications by their sequence. It responds to a storing webhook with the request's data.
 * Thread-safe.
 */
public final class WebhookReceiver implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final SecureRandom RANDOM = new SecureRandom();

  private final byte[] secret = new byte[32];
  private final HttpServer server;
  private final Map<String, String> bodies = new HashMap<>();
  private final Map<Integer, TreeMap<Long, Notification>> notifications = new HashMap<>();
  private final List<String> violations = new ArrayList<>();
  private int requests;
  private int repeats;
  private int calls;
  private String lastBody = "";

  private record Notification(String id, Optional<Instant> since) {}

  /**
   * What has arrived.
   *
   * @param requests of the notifying webhook
   * @param repeats those of them whose id had arrived before
   * @param calls of a storing webhook
   */
  public record Counts(int requests, int repeats, int calls) {}

  /** Starts to listen, and writes a new secret to the file {@code hook} in the directory. */
  public WebhookReceiver(Path secrets) throws IOException {
    RANDOM.nextBytes(secret);
    Files.writeString(
        Files.createDirectories(secrets).resolve("hook"),
        "whsec_" + Base64.getEncoder().encodeToString(secret));
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::receive);
    server.start();
  }

  /** The URL, without a path. */
  public String url() {
    return "http://" + HOST + ":" + server.getAddress().getPort();
  }

  private void receive(HttpExchange exchange) throws IOException {
    try (exchange) {
      String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
      Headers headers = exchange.getRequestHeaders();
      if (!isSigned(headers, body)) {
        violation("a request has a wrong signature: " + body);
        exchange.sendResponseHeaders(401, -1);
        return;
      }
      JsonNode payload = PlannersGraph.json(body);
      boolean computes = payload.path("type").asText().equals("row.compute");
      store(headers.getFirst("webhook-id"), body, payload, computes);
      if (computes) {
        byte[] response = payload.path("data").toString().getBytes(UTF_8);
        exchange.sendResponseHeaders(200, response.length);
        exchange.getResponseBody().write(response);
      } else {
        exchange.sendResponseHeaders(204, -1);
      }
    }
  }

  private boolean isSigned(Headers headers, String body) {
    String signed =
        headers.getFirst("webhook-id") + "." + headers.getFirst("webhook-timestamp") + "." + body;
    byte[] mac = Hashing.hmacSha256(secret).hashString(signed, UTF_8).asBytes();
    String expected = "v1," + Base64.getEncoder().encodeToString(mac);
    return Arrays.stream(String.valueOf(headers.getFirst("webhook-signature")).split(" ", -1))
        .anyMatch(given -> MessageDigest.isEqual(expected.getBytes(UTF_8), given.getBytes(UTF_8)));
  }

  private synchronized void store(String id, String body, JsonNode payload, boolean computes) {
    String earlier = bodies.putIfAbsent(id, body);
    if (earlier != null && !earlier.equals(body)) {
      violation("the id " + id + " has two bodies: " + earlier + " and " + body);
    }
    if (computes) {
      calls++;
      return;
    }
    requests++;
    repeats += earlier == null ? 0 : 1;
    lastBody = body;
    JsonNode data = payload.path("data");
    var notification =
        new Notification(
            id, data.isNull() ? Optional.empty() : Optional.of(PlannersGraph.since(data)));
    Notification same =
        notifications
            .computeIfAbsent(payload.path("key").path("user").asInt(), absent -> new TreeMap<>())
            .putIfAbsent(payload.path("sequence").asLong(), notification);
    if (same != null && !same.id.equals(id)) {
      violation("the ids " + same.id + " and " + id + " have one key and sequence: " + body);
    }
  }

  private synchronized void violation(String text) {
    violations.add(text);
  }

  /** The notified states of a customer, by sequence: a membership's start, or empty for an exit. */
  public synchronized List<Optional<Instant>> states(int customer) {
    return notifications.getOrDefault(customer, new TreeMap<>()).values().stream()
        .map(Notification::since)
        .toList();
  }

  /** The members that result from applying each customer's last notification to a first load. */
  public synchronized Map<Integer, Instant> members(Map<Integer, Instant> firstLoad) {
    Map<Integer, Instant> members = new HashMap<>(firstLoad);
    notifications.forEach(
        (customer, all) ->
            members.compute(customer, (id, old) -> all.lastEntry().getValue().since.orElse(null)));
    return members;
  }

  /** The numbers of requests so far. */
  public synchronized Counts counts() {
    return new Counts(requests, repeats, calls);
  }

  /** The body of the notification that arrived last. */
  public synchronized String lastBody() {
    return lastBody;
  }

  /** Describes each wrong signature, and each repetition with another id or body. */
  public synchronized List<String> violations() {
    return List.copyOf(violations);
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
