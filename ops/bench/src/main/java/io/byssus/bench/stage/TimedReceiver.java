package io.byssus.bench.stage;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.hash.Hashing;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.byssus.clustermap.Threads;
import io.byssus.runtime.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.BitSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeoutException;

/**
 * An HTTP server on loopback that checks webhook requests, and responds after a fixed latency. Each
 * request must be signed and report the creation of the next rows of an {@link EventTopic}.
 */
public final class TimedReceiver implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final int NO_CONTENT = 204;
  private static final int KEY_BYTES = 32;
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String PAYLOAD =
      """
      {"type":"row.created","timestamp":"%s","key":{"user":"%s","at":"%s/%s"},\
      "data":{"number":%s},"sequence":%s}\
      """;

  private final Duration latency;
  private final int concurrency;
  private final byte[] key = new byte[KEY_BYTES];
  private final ExecutorService threads = Threads.perTask("bench-receiver");
  private final HttpServer server;

  // Guarded by this.
  private final BitSet answered = new BitSet();
  private int expected;
  private int inFlight;
  private boolean measuring;
  private long firstNanos;
  private long lastNanos;
  private String problem = "";

  /** Causes requests. */
  @FunctionalInterface
  public interface Sender {
    /** Causes one request for each number from {@code first} on; need not wait for them. */
    void send(int first, int count) throws Exception;
  }

  /** Starts listening. More than {@code concurrency} requests in flight fail the measurement. */
  public TimedReceiver(Duration latency, int concurrency) throws IOException {
    this.latency = latency;
    this.concurrency = concurrency;
    new SecureRandom().nextBytes(key);
    server = HttpServer.create(new InetSocketAddress(HOST, 0), 0);
    server.setExecutor(threads);
    server.createContext("/", this::receive);
    server.start();
  }

  URI url() {
    return URI.create("http://" + HOST + ":" + server.getAddress().getPort() + "/hook");
  }

  String secret() {
    return "whsec_" + Base64.getEncoder().encodeToString(key);
  }

  /** A signed request like the one that a sink sends for an event. */
  public HttpRequest request(int number) {
    String user = EventTopic.user(number);
    String body = PAYLOAD.formatted(EventTopic.TIME, user, EventTopic.TIME, number, number, number);
    return HttpRequest.newBuilder(url())
        .header("Content-Type", "application/json")
        .header("webhook-id", "msg_" + number)
        .header("webhook-timestamp", "0")
        .header("webhook-signature", signature("msg_" + number, "0", body))
        .POST(HttpRequest.BodyPublishers.ofString(body, UTF_8))
        .build();
  }

  /**
   * Measures requests per second, from the first request until all have a response. A repeated
   * request takes time, but does not count.
   *
   * @throws IllegalStateException if a request was wrong
   * @throws TimeoutException if a request is missing
   */
  public double perSecond(int count, Sender sender) throws Exception {
    sender.send(expect(count), count);
    ReplayerCluster.await(this::isFinished, "the receiver to get all " + count + " requests");
    synchronized (this) {
      if (!problem.isEmpty()) {
        throw new IllegalStateException("the receiver got " + problem);
      }
      return count / ((lastNanos - firstNanos) / 1e9);
    }
  }

  private synchronized int expect(int count) {
    measuring = false;
    expected += count;
    return expected - count;
  }

  private synchronized boolean isFinished() {
    return !problem.isEmpty() || answered.nextClearBit(0) >= expected;
  }

  private void receive(HttpExchange exchange) throws IOException {
    long begin = System.nanoTime();
    try (exchange) {
      String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
      JsonNode payload = JSON.readTree(body);
      int number = payload.at("/data/number").asInt(-1);
      if (!isSigned(exchange.getRequestHeaders(), body)) {
        fail("a request with a wrong signature: " + body);
      } else if (!payload.path("type").asText().equals("row.created")
          || !payload.at("/key/user").asText().equals(EventTopic.user(number))
          || !begin(number, begin)) {
        fail("a request that matches no event: " + body);
      } else {
        Await.pauseUntil(begin + latency.toNanos());
        // Before the response, which lets the sender begin its next request.
        end(number);
      }
      exchange.sendResponseHeaders(NO_CONTENT, -1);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized boolean begin(int number, long nanos) {
    if (number < 0 || number >= expected) {
      return false;
    }
    if (++inFlight > concurrency) {
      fail("more than " + concurrency + " requests at a time");
    }
    if (!answered.get(number) && (!measuring || nanos - firstNanos < 0)) {
      measuring = true;
      firstNanos = nanos;
    }
    return true;
  }

  private synchronized void end(int number) {
    inFlight--;
    answered.set(number);
    lastNanos = System.nanoTime();
  }

  private synchronized void fail(String what) {
    problem = what;
  }

  private boolean isSigned(Headers headers, String body) {
    return signature(headers.getFirst("webhook-id"), headers.getFirst("webhook-timestamp"), body)
        .equals(headers.getFirst("webhook-signature"));
  }

  private String signature(String id, String timestamp, String body) {
    String signed = id + "." + timestamp + "." + body;
    byte[] mac = Hashing.hmacSha256(key).hashString(signed, UTF_8).asBytes();
    return "v1," + Base64.getEncoder().encodeToString(mac);
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
