package io.byssus.sinks.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.standardwebhooks.Webhook;
import com.standardwebhooks.exceptions.WebhookVerificationException;
import com.sun.net.httpserver.HttpServer;
import io.byssus.sinks.WebhookSpec;
import io.byssus.sinks.delivery.Outcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpHeaders;
import java.time.Clock;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class ReceiverTest {
  private static final Message MESSAGE =
      new Message("msg_1", ByteString.copyFromUtf8("{\"city\":\"Tromsø\"}"));

  private final List<HttpHeaders> requests = new CopyOnWriteArrayList<>();
  private HttpServer server;
  private String name;
  private volatile String received;
  private volatile int status = 200;
  private volatile int declaredBytes;
  private volatile String response = "{}";
  private volatile Map<String, String> headers = Map.of();

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            received = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            requests.add(HttpHeaders.of(exchange.getRequestHeaders(), (header, value) -> true));
            headers.forEach(exchange.getResponseHeaders()::add);
            exchange.sendResponseHeaders(status, declaredBytes);
            exchange.getResponseBody().write(response.getBytes(UTF_8));
            exchange.getResponseBody().flush();
          }
        });
    server.start();
    name = "the receiver at 127.0.0.1:" + server.getAddress().getPort();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void theReferenceLibraryAcceptsEitherSecretAndNoOther() throws Exception {
    assertEquals(Outcome.DONE, send(receiver(secret('a') + "\n" + secret('b'), false)));
    new Webhook(secret('a')).verify(received, requests.get(0));
    new Webhook(secret('b')).verify(received, requests.get(0));
    assertThrows(
        WebhookVerificationException.class,
        () -> new Webhook(secret('c')).verify(received, requests.get(0)));
  }

  @Test
  void statusesAreClassifiedAndNoMessageHasThePathOrTheBody() {
    Receiver receiver = receiver(secret('a'), false);
    response = "a secret";
    for (int code : List.of(400, 413, 422)) {
      status = code;
      assertEquals(new Outcome.Rejected(name + " returned status " + code), send(receiver));
    }
    status = 429;
    headers = Map.of("Retry-After", "7");
    assertEquals(new Outcome.Failed(name + " returned status 429", 7_000, true), send(receiver));
    status = 503;
    ZonedDateTime later = ZonedDateTime.now(ZoneOffset.UTC).plusHours(1);
    headers = Map.of("Retry-After", DateTimeFormatter.RFC_1123_DATE_TIME.format(later));
    assertTrue(((Outcome.Failed) send(receiver)).retryAfterMs() > 3_000_000);
    status = 307;
    headers = Map.of("Location", "/elsewhere");
    assertTrue(((Outcome.Failed) send(receiver)).reason().endsWith("redirects are not followed"));
    assertEquals(6, requests.size());
  }

  @Test
  void onlyAJsonObjectWithinTheLimitIsStored() {
    Receiver receiver = receiver(secret('a'), true);
    response = "{\"score\":0.10}";
    assertEquals(new Outcome.Accepted(ByteString.copyFromUtf8(response)), send(receiver));
    String large = "{\"a\":\"" + "x".repeat(1 << 20) + "\"}";
    for (String invalid : List.of("", "[1]", "{} {}", "\ufeff{}", large)) {
      response = invalid;
      assertInstanceOf(Outcome.Rejected.class, send(receiver));
    }
    assertEquals(Outcome.DONE, send(receiver(secret('a'), false)));
  }

  @Test
  void anIncompleteBodyMattersOnlyIfItIsStored() {
    declaredBytes = 100;
    assertEquals(Outcome.DONE, send(receiver(secret('a'), false)));
    assertInstanceOf(Outcome.Failed.class, send(receiver(secret('a'), true)));
    status = 422;
    assertInstanceOf(Outcome.Rejected.class, send(receiver(secret('a'), true)));
  }

  @Test
  void anInvalidSecretSendsNothingAndIsNotShown() {
    for (String text : List.of("", "whsec_c2hvcnQ=", "hunter2!", (secret('a') + "\n").repeat(3))) {
      String reason = ((Outcome.Failed) send(receiver(text, false))).reason();
      assertEquals(
          name
              + " was not called: secret file hook must have one or two lines, each with whsec_ and"
              + " at least 24 bytes in Base64; create one with: echo whsec_$(openssl rand -base64"
              + " 32)",
          reason);
    }
    assertEquals(List.of(), requests);
  }

  private Receiver receiver(String secret, boolean store) {
    String url = "http://127.0.0.1:" + server.getAddress().getPort() + "/token";
    var spec = new WebhookSpec(url, "hook", Optional.empty(), Map.of(), 1, false, store);
    return new Receiver(spec, file -> secret, Clock.systemUTC(), ForkJoinPool.commonPool());
  }

  private static Outcome send(Receiver receiver) {
    return receiver.send(MESSAGE).join();
  }

  private static String secret(char letter) {
    return "whsec_" + Base64.getEncoder().encodeToString(("" + letter).repeat(32).getBytes(UTF_8));
  }
}
