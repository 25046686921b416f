package io.byssus.systemtests.counting;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.standardwebhooks.Webhook;
import com.standardwebhooks.exceptions.EmptyWebhookSecretException;
import com.standardwebhooks.exceptions.WebhookVerificationException;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpHeaders;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A webhook receiver that follows the manual's rules. A test can make it fail. */
public final class Receiver implements AutoCloseable {
  public static final String SECRET = "whsec_" + Base64.getEncoder().encodeToString(new byte[32]);

  private static final int ACCEPTED = 204;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final int port;
  private final Listener inbox;
  private final Map<String, String> bodies = new HashMap<>();
  private final Map<List<String>, Long> sequences = new HashMap<>();
  private HttpServer server;
  private volatile int status;
  private volatile int failedRequests;

  /** Gets the requests, one at a time. */
  public interface Listener {
    /**
     * Gets a change.
     *
     * @param data the row, or a JSON null for a deletion
     * @param ignored whether a receiver must ignore the change because of its sequence number
     */
    void add(JsonNode key, JsonNode data, boolean ignored);

    /** Gets a breach of the protocol. */
    void addViolation(String text);
  }

  public Receiver(int port, Listener inbox) throws IOException {
    this.port = port;
    this.inbox = inbox;
    recover();
  }

  public String url() {
    return "http://127.0.0.1:" + port;
  }

  /** Responds to every request with this status, and stores nothing. */
  void failWith(int failure) {
    failedRequests = 0;
    status = failure;
  }

  /** The number of requests since {@link #failWith}. */
  int failedRequests() {
    return failedRequests;
  }

  void refuseConnections() {
    if (server != null) {
      server.stop(0);
      server = null;
    }
  }

  void recover() throws IOException {
    status = ACCEPTED;
    if (server == null) {
      server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
      server.createContext("/", this::receive);
      server.start();
    }
  }

  private synchronized void receive(HttpExchange exchange) throws IOException {
    try (exchange) {
      String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
      int response = status;
      if (response == ACCEPTED) {
        store(HttpHeaders.of(exchange.getRequestHeaders(), (name, value) -> true), body);
      } else {
        failedRequests++;
      }
      exchange.sendResponseHeaders(response, -1);
    }
  }

  private void store(HttpHeaders headers, String body) throws IOException {
    try {
      new Webhook(SECRET).verify(body, headers);
    } catch (WebhookVerificationException | EmptyWebhookSecretException e) {
      inbox.addViolation(e.getMessage() + ": " + body);
    }
    String earlier = bodies.putIfAbsent(headers.firstValue("webhook-id").orElseThrow(), body);
    if (earlier != null && !earlier.equals(body)) {
      inbox.addViolation("one id has two bodies: " + earlier + " and " + body);
    }
    JsonNode payload = JSON.readTree(body);
    JsonNode data = payload.path("data");
    if (payload.path("type").asText().equals("row.deleted") == data.isObject()) {
      inbox.addViolation("the type contradicts the data: " + body);
    }
    long sequence = payload.required("sequence").asLong();
    List<String> key = payload.path("key").valueStream().map(JsonNode::asText).toList();
    boolean ignored = sequence <= sequences.getOrDefault(key, Long.MIN_VALUE);
    sequences.merge(key, sequence, Math::max);
    inbox.add(payload.path("key"), data, ignored);
  }

  @Override
  public void close() {
    refuseConnections();
  }
}
