package io.byssus.sinks.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.net.InetAddresses;
import com.google.protobuf.ByteString;
import com.standardwebhooks.Webhook;
import com.standardwebhooks.exceptions.WebhookVerificationException;
import com.sun.net.httpserver.HttpServer;
import io.byssus.sinks.delivery.Outcome;
import io.byssus.sinks.delivery.Outcome.Kind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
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
    Map<Integer, Kind> kinds =
        Map.of(
            400,
            Kind.REJECTED,
            413,
            Kind.REJECTED,
            422,
            Kind.REJECTED,
            401,
            Kind.ERROR,
            503,
            Kind.ERROR,
            410,
            Kind.GONE,
            429,
            Kind.THROTTLED,
            502,
            Kind.OVERLOADED,
            504,
            Kind.OVERLOADED);
    kinds.forEach(
        (code, kind) -> {
          status = code;
          assertEquals(
              new Outcome.Failed(name + " returned status " + code, 0, kind), send(receiver));
        });
    status = 429;
    headers = Map.of("Retry-After", "7");
    assertEquals(
        new Outcome.Failed(name + " returned status 429", 7_000, Kind.THROTTLED), send(receiver));
    status = 503;
    ZonedDateTime later = ZonedDateTime.now(ZoneOffset.UTC).plusHours(1);
    headers = Map.of("Retry-After", DateTimeFormatter.RFC_1123_DATE_TIME.format(later));
    assertTrue(((Outcome.Failed) send(receiver)).retryAfterMs() > 3_000_000);
    assertEquals(Kind.THROTTLED, kind(receiver));
    headers = Map.of("Retry-After", "9".repeat(30));
    assertEquals(Long.MAX_VALUE, ((Outcome.Failed) send(receiver)).retryAfterMs());
    status = 307;
    headers = Map.of("Location", "/elsewhere");
    assertTrue(((Outcome.Failed) send(receiver)).reason().endsWith("redirects are not followed"));
    assertEquals(14, requests.size());
  }

  @Test
  void onlyAClientErrorWithTheHeaderIsADeadLetterAtOnce() {
    Receiver receiver = receiver(secret('a'), false);
    headers = Map.of("byssus-dead-letter", "true");
    assertEquals(Outcome.DONE, send(receiver));
    status = 500;
    assertEquals(Kind.ERROR, kind(receiver));
    status = 422;
    assertInstanceOf(Outcome.Rejected.class, send(receiver));
    headers = Map.of("byssus-dead-letter", "false");
    assertEquals(Kind.REJECTED, kind(receiver));
  }

  /** The test's server acts as the proxy, and no name service is called. */
  @Test
  void onlyAProxyMayResolveANameAndTheAddressCheckRemains() {
    ProxySelector proxy = ProxySelector.of(server.getAddress());
    ReceiverAddress.Resolver unknown =
        host -> {
          throw new UnknownHostException(host);
        };
    assertEquals(Outcome.DONE, send(routed("hooks.invalid", unknown, proxy)));
    assertEquals("hooks.invalid", requests.get(0).firstValue("Host").orElseThrow());

    assertFails("UnknownHost", routed("hooks.invalid", unknown, HttpClient.Builder.NO_PROXY));
    for (String loopback : List.of("0x7f000001", "0177.0.0.01", "017700000001")) {
      assertFails("UnknownHost", routed(loopback, unknown, proxy));
    }
    InetAddress[] linkLocal = {InetAddresses.forString("169.254.1.2")};
    assertFails("link-local", routed("hooks.invalid", host -> linkLocal, proxy));
    assertEquals(1, requests.size());
  }

  @Test
  void onlyAJsonObjectWithinTheLimitIsStored() {
    Receiver receiver = receiver(secret('a'), true);
    response = "{\"score\":0.10}";
    assertEquals(new Outcome.Accepted(ByteString.copyFromUtf8(response)), send(receiver));
    String large = "{\"a\":\"" + "x".repeat(1 << 20) + "\"}";
    for (String invalid : List.of("", "[1]", "{} {}", "\ufeff{}", large)) {
      response = invalid;
      assertEquals(Kind.REJECTED, kind(receiver));
    }
    assertEquals(Outcome.DONE, send(receiver(secret('a'), false)));
  }

  @Test
  void anIncompleteBodyMattersOnlyIfItIsStored() {
    declaredBytes = 100;
    assertEquals(Outcome.DONE, send(receiver(secret('a'), false)));
    assertInstanceOf(Outcome.Failed.class, send(receiver(secret('a'), true)));
    status = 422;
    assertEquals(Kind.REJECTED, kind(receiver(secret('a'), true)));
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

  private static Receiver routed(String host, ReceiverAddress.Resolver names, ProxySelector proxy) {
    String url = "http://" + host + "/token";
    return new Receiver(
        new WebhookSpec(url, "hook", Optional.empty(), Map.of(), 1, false, false),
        new ReceiverAddress(URI.create(url), names, proxy),
        file -> secret('a'),
        Clock.systemUTC(),
        ForkJoinPool.commonPool());
  }

  private static void assertFails(String text, Receiver receiver) {
    String reason = assertInstanceOf(Outcome.Failed.class, send(receiver)).reason();
    assertTrue(reason.contains(text), reason);
  }

  private static Kind kind(Receiver receiver) {
    return assertInstanceOf(Outcome.Failed.class, send(receiver)).kind();
  }

  private static Outcome send(Receiver receiver) {
    return receiver.send(MESSAGE).join();
  }

  private static String secret(char letter) {
    return "whsec_" + Base64.getEncoder().encodeToString(("" + letter).repeat(32).getBytes(UTF_8));
  }
}
