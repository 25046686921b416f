package io.byssus.dispatcher.http;

import static io.byssus.dispatcher.http.HttpFixture.GET;
import static io.byssus.dispatcher.http.HttpFixture.SCAN;
import static io.byssus.dispatcher.http.HttpFixture.await;
import static io.byssus.dispatcher.http.HttpFixture.request;
import static io.byssus.dispatcher.http.HttpSocket.envelope;
import static io.byssus.dispatcher.http.HttpSocket.gunzip;
import static io.byssus.dispatcher.http.HttpSocket.gzip;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.primitives.Bytes;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.rpc.ErrorInfo;
import io.byssus.dispatcher.http.HttpSocket.Envelope;
import io.byssus.dispatcher.http.HttpSocket.Response;
import io.byssus.model.CallHeaders;
import io.byssus.testkit.Background;
import io.grpc.Grpc;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules of the Connect specification, as bytes on a socket. */
@Tag("integration")
final class ConnectProtocolTest {
  private final HttpFixture server = new HttpFixture();

  ConnectProtocolTest() throws IOException {}

  @AfterEach
  void stop() throws IOException {
    server.close();
  }

  @Test
  void unaryCallsShareAConnectionAndPrintZeroValuesAndExactNumbers() throws IOException {
    HttpSocket socket = server.connect();
    for (String field : List.of("partitionKey", "partition_key")) {
      byte[] body = ("{\"key\": {\"" + field + "\": \"aGk=\"}}").getBytes(UTF_8);
      Response response =
          socket.send("POST", GET, body, "Content-Type: application/JSON; charset=UTF-8").read();

      assertEquals(200, response.status());
      assertEquals("application/json", response.headers().get("content-type"));
      assertEquals(
          "{\"record\":{\"value\":\"aGk=\",\"version\":\"18446744073709551615\",\"expiresMs\":\"0\"}}\n",
          response.text());
    }
    await(() -> server.listener.openCalls() == 0);
    // A call stops being open before it is counted.
    var succeeded = server.metrics.find("byssus.grpc.calls").tag("status", "OK");
    await(() -> succeeded.counter() != null && succeeded.counter().count() == 2);
  }

  @Test
  void eachErrorHasItsConnectCodeAndHttpStatus() throws IOException {
    Map<String, String> expected =
        Map.ofEntries(
            Map.entry("INVALID_REQUEST", "400 invalid_argument"),
            Map.entry("NAMESPACE_CHANGED", "400 failed_precondition"),
            Map.entry("UNAUTHENTICATED", "401 unauthenticated"),
            Map.entry("PERMISSION_DENIED", "403 permission_denied"),
            Map.entry("NAMESPACE_NOT_FOUND", "404 not_found"),
            Map.entry("NAMESPACE_EXISTS", "409 already_exists"),
            Map.entry("OVERLOADED", "429 resource_exhausted"),
            Map.entry("INDETERMINATE", "500 unknown"),
            Map.entry("BACKUP_DAMAGED", "500 data_loss"),
            Map.entry("NOT_SUPPORTED", "501 unimplemented"),
            Map.entry("NO_REPLICA", "503 unavailable"),
            Map.entry("DEADLINE_PASSED", "504 deadline_exceeded"));
    for (Map.Entry<String, String> each : expected.entrySet()) {
      assertEquals(each.getValue() + ": as requested", server.get(each.getKey()).error());
    }
    assertEquals("Bearer", server.get("UNAUTHENTICATED").headers().get("www-authenticate"));
  }

  @Test
  void errorDetailsAreUnpaddedProtobufWithAReadableCopy() throws IOException {
    JsonArray details = server.get("OVERLOADED").json().getAsJsonArray("details");

    JsonObject info = details.get(0).getAsJsonObject();
    assertEquals("google.rpc.ErrorInfo", info.get("type").getAsString());
    assertEquals("OVERLOADED", info.getAsJsonObject("debug").get("reason").getAsString());
    byte[] value = Base64.getDecoder().decode(info.get("value").getAsString());
    assertEquals("OVERLOADED", ErrorInfo.parseFrom(value).getReason());
    assertEquals(
        "{\"type\":\"google.rpc.RetryInfo\",\"value\":\"CgUQgMLXLw\",\"debug\":{\"retryDelay\":\"0.100s\"}}",
        details.get(1).toString());
  }

  @Test
  void aServiceSeesTheClientsAddressAndOnlyItsPublicHeaders() throws IOException {
    HttpSocket socket = server.connect();
    String[] headers = {
      "Authorization: Bearer t",
      "X-Request-Id: mine-1",
      "X-Byssus-Criticality: sheddable",
      "X-Byssus-Paid: true",
      "X-Byssus-Caller: cert:root",
      "Byssus-Peer-Bin: AAAA"
    };
    Response response = socket.send("POST", GET, request("a"), headers).read();

    assertEquals("mine-1", response.headers().get("x-request-id"));
    assertEquals("mine-1", server.lastHeaders.get(CallHeaders.REQUEST_ID));
    assertEquals("Bearer t", server.lastHeaders.get(CallHeaders.AUTHORIZATION));
    assertEquals("sheddable", server.lastHeaders.get(CallHeaders.CRITICALITY));
    assertNull(server.lastHeaders.get(CallHeaders.PAID));
    assertNull(server.lastHeaders.get(CallHeaders.CALLER));
    assertEquals(
        new InetSocketAddress("127.0.0.1", socket.localPort()),
        server.lastAttributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
  }

  @Test
  void aStreamEndsWithItsResultAndAlwaysHasTheStatus200() throws IOException {
    Response complete = server.scan("a").read();
    List<Envelope> envelopes = complete.envelopes();

    assertEquals("application/connect+json", complete.headers().get("content-type"));
    assertEquals(List.of(0, 0, 2), envelopes.stream().map(Envelope::flags).toList());
    assertEquals("{\"records\":[],\"nextPageToken\":\"AAAA\"}", envelopes.get(0).text());
    assertEquals("{}", envelopes.get(2).text());

    Response failed = server.scan("NO_REPLICA").read();
    assertEquals(3, failed.envelopes().size());
    assertEquals("200 unavailable: as requested", failed.streamError());
  }

  @Test
  void aStreamOverHttp10EndsWithTheConnection() throws IOException {
    byte[] body = envelope(0, request("a"));
    String head =
        "POST %s HTTP/1.0\r\n"
            + "Host: localhost\r\n"
            + "Content-Type: application/connect+json\r\n"
            + "Content-Length: %s\r\n\r\n";

    Response response =
        server.connect().write(head.formatted(SCAN, body.length)).write(body).read();

    assertNull(response.headers().get("transfer-encoding"));
    assertEquals(3, response.envelopes().size());
  }

  @Test
  void aStreamsRequestMustBeExactlyOneEnvelope() throws IOException {
    byte[] one = envelope(0, request("a"));
    for (byte[] body :
        List.of(
            new byte[0],
            request("a"),
            Bytes.concat(one, one),
            new byte[] {0, -1, -1, -1, -1},
            envelope(1, gzip(request("a"))),
            envelope(2, request("a")))) {
      assertStarts("200 invalid_argument: request ", server.send("POST", SCAN, body).streamError());
    }
    assertEquals(0, server.started.get());
    await(() -> server.listener.openCalls() == 0);
  }

  @Test
  void aTimeoutCancelsTheHandlerAndZeroDoesNotStartIt() throws IOException {
    assertStarts("504 deadline_exceeded", server.get("a", "Connect-Timeout-Ms: 0").error());
    for (String invalid : List.of("-1", "+1", "1.5", "10000000000", "")) {
      assertStarts(
          "400 invalid_argument: Connect-Timeout-Ms",
          server.get("a", "Connect-Timeout-Ms: " + invalid).error());
    }
    assertEquals(0, server.started.get());

    Response late = server.get("held", "Connect-Timeout-Ms: 50");
    assertStarts("504 deadline_exceeded", late.error());
    assertTrue(late.text().contains("DEADLINE_PASSED"), late.text());
    assertStarts(
        "200 deadline_exceeded",
        server.scan("silent", "Connect-Timeout-Ms: 50").read().streamError());
    await(() -> server.listener.openCalls() == 0);
    assertEquals(200, server.get("a", "Connect-Timeout-Ms: 9999999999").status());
  }

  @Test
  void aClientThatDisconnectsCancelsItsCall() throws IOException {
    HttpSocket unary = server.connect().send("POST", GET, request("held"));
    HttpSocket stream = server.scan("silent");
    assertEquals(200, stream.readHead().status());
    await(() -> server.started.get() == 2);

    unary.close();
    stream.close();

    await(() -> server.cancelled.get() == 2 && server.listener.openCalls() == 0);
  }

  @Test
  void gzipIsNegotiatedForUnaryCalls() throws IOException {
    String key = "A".repeat(4_000);
    byte[] plain = ("{\"key\": {\"partitionKey\": \"" + key + "\"}}").getBytes(UTF_8);

    Response inferred = server.send("POST", GET, gzip(plain), "Content-Encoding: gzip");
    assertEquals("gzip", inferred.headers().get("content-encoding"));
    assertTrue(gunzip(inferred.body()).contains(key));
    assertTrue(
        gunzip(server.send("POST", GET, plain, "Accept-Encoding: br, gzip").body()).contains(key));
    for (String refusal : List.of("br", "identity, gzip", "gzip;q=0")) {
      assertTrue(
          server.send("POST", GET, plain, "Accept-Encoding: " + refusal).text().contains(key));
    }
    assertEquals(200, server.send("POST", GET, new byte[0], "Content-Encoding: gzip").status());
    assertStarts(
        "400 invalid_argument: request is not valid gzip",
        server.get("a", "Content-Encoding: gzip").error());
    assertEquals(
        "501 unimplemented: the encoding 'br' is not supported; use gzip or identity",
        server.get("a", "Content-Encoding: br").error());
  }

  @Test
  void aStreamCompressesEachLargeMessageSeparately() throws IOException {
    Response response =
        server.send(
            "POST", SCAN, envelope(1, gzip(request("a"))), "Connect-Content-Encoding: gzip");

    assertEquals("gzip", response.headers().get("connect-content-encoding"));
    assertNull(response.headers().get("content-encoding"));
    assertEquals(List.of(0, 1, 2), response.envelopes().stream().map(Envelope::flags).toList());
    assertStarts("{\"records\":[]", gunzip(response.envelopes().get(1).message()));
  }

  @Test
  void onlyPublicMethodsWithOneRequestAreServed() throws IOException {
    for (String path :
        List.of(
            "/byssus.kv.v1.KvService/get",
            "/byssus.internal.v1.ControlPlaneService/Heartbeat",
            "/grpc.health.v1.Health/Check")) {
      assertStarts("404 unimplemented", server.send("POST", path, new byte[0]).error());
    }
    assertStarts(
        "200 unimplemented: byssus.kv.v1.KvService/WriteStream streams its requests",
        server
            .send(
                "POST",
                "/byssus.kv.v1.KvService/WriteStream",
                new byte[0],
                "Content-Type: application/connect+json")
            .streamError());
    Response get = server.send("GET", GET + "?encoding=json&message=%7B%7D", new byte[0]);
    assertEquals(405, get.status());
    assertEquals("POST", get.headers().get("allow"));
    assertStarts("400 invalid_argument", server.get("a", "Connect-Protocol-Version: 2").error());
    assertEquals(0, server.started.get());
  }

  @Test
  void aStoppingDispatcherFinishesOpenCallsAndRefusesNewOnes() throws Exception {
    HttpSocket open = server.connect().send("POST", GET, request("held"));
    Runnable respond = server.awaitHeld();

    CompletableFuture<Void> closed =
        Background.run(server.listener::close).thenRun(server.http::close);
    await(() -> server.get("a").text().contains("SHUTTING_DOWN"));
    respond.run();

    assertEquals(200, open.read().status());
    closed.join();
    assertEquals(0, open.awaitClosed());
  }

  static void assertStarts(String prefix, String actual) {
    assertTrue(actual.startsWith(prefix), actual);
  }
}
