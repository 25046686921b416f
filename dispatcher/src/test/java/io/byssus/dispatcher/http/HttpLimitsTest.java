package io.byssus.dispatcher.http;

import static io.byssus.dispatcher.http.ConnectProtocolTest.assertStarts;
import static io.byssus.dispatcher.http.HttpConnection.MAX_BODY_BYTES;
import static io.byssus.dispatcher.http.HttpFixture.GET;
import static io.byssus.dispatcher.http.HttpFixture.accepted;
import static io.byssus.dispatcher.http.HttpFixture.await;
import static io.byssus.dispatcher.http.HttpFixture.request;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Large, slow and numerous clients cannot exhaust the port. */
@Tag("integration")
final class HttpLimitsTest {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final Duration SHORT = Duration.ofMillis(300);
  private static final String HEAD =
      "POST " + GET + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n";
  private static final String TOO_LARGE = "invalid_argument: request must be at most 8388608 bytes";

  private HttpFixture server;

  private void start(int maxConnections, long maxBytes, Duration timeout) throws IOException {
    server = new HttpFixture(new PortLimits(maxConnections, maxBytes, timeout), 100);
  }

  @AfterEach
  void stop() throws IOException {
    server.close();
  }

  private static byte[] padded(String namespace, int bytes) {
    String request = new String(request(namespace), UTF_8);
    return (request + " ".repeat(bytes - request.length())).getBytes(UTF_8);
  }

  @Test
  void aBodyIsLimitedHoweverItIsSent() throws IOException {
    server = new HttpFixture();
    byte[] large = padded("a", MAX_BODY_BYTES + 1);

    assertEquals(200, server.send("POST", GET, padded("a", MAX_BODY_BYTES)).status());
    assertStarts("413 " + TOO_LARGE, server.send("POST", GET, large).error());
    String chunked = HEAD + "Transfer-Encoding: chunked\r\n\r\n800001\r\n";
    assertStarts("413 " + TOO_LARGE, server.connect().write(chunked).write(large).read().error());
    assertStarts(
        "400 " + TOO_LARGE,
        server.send("POST", GET, HttpSocket.gzip(large), "Content-Encoding: gzip").error());
    assertEquals(1, server.started.get());
  }

  @Test
  void aClientThatAsksFirstIsRefusedBeforeItSendsItsBody() throws IOException {
    server = new HttpFixture();
    String head = HEAD + "Expect: 100-continue\r\nContent-Length: ";

    assertEquals(413, server.connect().write(head + "99999999999\r\n\r\n").read().status());
    HttpSocket small = server.connect().write(head + "2\r\n\r\n");
    assertEquals(100, small.read().status());
    assertEquals(200, small.write("{}").read().status());
  }

  @Test
  void invalidHttpIsRefusedAndEndsTheConnection() throws IOException {
    server = new HttpFixture();

    assertEquals(431, server.get("a", "X-Long: " + "x".repeat(17 << 10)).status());
    for (String request :
        List.of(
            "nonsense\r\n\r\n",
            HEAD + "Content-Length: -1\r\n\r\n",
            HEAD + "Content-Length: 2\r\nContent-Length: 3\r\n\r\n{} ",
            HEAD + "Transfer-Encoding: chunked\r\n\r\nzz\r\n")) {
      HttpSocket socket = server.connect().write(request);
      assertStarts("400 invalid_argument: request is not valid HTTP", socket.read().error());
      assertEquals(0, socket.awaitClosed());
    }
    assertEquals(0, server.started.get());
  }

  @Test
  void aPipelinedRequestIsNotExecuted() throws IOException {
    server = new HttpFixture();
    HttpSocket socket = server.connect().write((HEAD + "Content-Length: 2\r\n\r\n{}").repeat(2));

    assertEquals(200, socket.read().status());
    assertEquals(0, socket.awaitClosed());
    assertEquals(1, server.started.get());
  }

  @Test
  void stalledClientsAreDisconnectedButASilentStreamIsNot() throws IOException {
    start(64, 64 << 20, SHORT);
    HttpSocket silent = accepted(() -> server.scan("silent"));
    accepted(() -> server.scan("flood"));
    List<HttpSocket> stalled =
        List.of(
            server.connect(),
            server.connect().write(HEAD),
            server.connect().write(HEAD + "Content-Length: 9\r\n\r\n{"));
    HttpSocket trickling = server.connect().write(HEAD + "X-Slow: ");

    assertThrows(IOException.class, () -> await(() -> trickling.write("x") == null));
    for (HttpSocket socket : stalled) {
      assertEquals(0, socket.awaitClosed());
    }
    await(() -> server.cancelled.get() == 1 && server.listener.openCalls() == 1);
    // The handler produced no more than the sockets' buffers hold.
    long produced = (long) server.flooded.get() * HttpFixture.FLOOD_MESSAGE_BYTES;
    assertTrue(produced > 0 && produced < 16 << 20, produced + " bytes");
    silent.close();
    await(() -> server.cancelled.get() == 2);
  }

  @Test
  void aNewConnectionReplacesAnIdleOneButNotABusyOne() throws Exception {
    start(2, 64 << 20, LONG);
    HttpSocket busy = server.connect().send("POST", GET, request("held"));
    Runnable respond = server.awaitHeld();
    HttpSocket idle = server.connect();

    server.scan("silent").readHead();

    assertEquals(0, idle.awaitClosed());
    assertEquals(0, server.connect().awaitClosed());
    respond.run();
    assertEquals(200, busy.read().status());
  }

  @Test
  void largeRequestsShareAMemoryLimitThatSmallOnesIgnore() throws Exception {
    start(64, 100_000, LONG);
    HttpSocket first = server.connect().send("POST", GET, padded("held", 100_000));
    Runnable respond = server.awaitHeld();

    assertStarts("429 resource_exhausted", server.send("POST", GET, padded("a", 20_000)).error());
    assertEquals(200, server.get("a").status());

    respond.run();
    first.read();
    assertEquals(200, server.send("POST", GET, padded("a", 100_000)).status());
  }

  @Test
  void aResponseThatIsNotReadMakesRoomForOthers() throws IOException {
    start(64, 1 << 20, LONG);
    HttpSocket stalled = server.connect().send("POST", GET, request("large"));
    int length = Integer.parseInt(stalled.readHead().headers().get("content-length"));

    assertEquals(length, server.get("large").body().length);

    assertTrue(stalled.awaitClosed() < length);
  }

  @Test
  void httpCallsCountTowardsTheListenersLimit() throws Exception {
    server = new HttpFixture(new PortLimits(64, 64 << 20, LONG), 1);
    server.connect().send("POST", GET, request("held"));
    server.awaitHeld();

    // A refused request is not parsed.
    assertStarts(
        "429 resource_exhausted: this process is already handling 1 calls",
        server.send("POST", GET, "not JSON".getBytes(UTF_8)).error());
  }
}
